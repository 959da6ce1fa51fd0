#!/usr/bin/env bash
# suites: checked
# Checks that a job in trouble stays in trouble when its watch is put into a declaration, when install(1) replaces the
# declaration's file, and after an export and import.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/move-lib.sh" || exit 1
. "$lib_tree/tests/harness/records-lib.sh" || exit 1

# verdicts: each watched job, and whether it is in trouble.
verdicts() {
	jq -r '[.jobs[] | select(.watch) | "\(.name):\(.trouble)"] | join(" ")' "$M/jobs.json"
}

single old
for name in acked declared failed; do
	run $name@overdue=1h 'exit 3'
done
run well@overdue=1h 'exit 0'
run late@overdue=1ms
is_overdue late
run late@overdue=1h
echo ack >"$M/jobs/acked"
: >"$M/declared/declared@overdue=2h"
echo nightly >description
check "install replaces the declaration" install -m 644 description "$M/declared/declared@overdue=2h"
wanted="acked:false declared:true failed:true late:true well:false"
same "before the export" "$wanted" "$(verdicts)"

for next in new newer; do
	"$LOKT" export >saved || fail "cannot export"
	single $next
	run failed@overdue=1h
	code 0 import saved
	same "after the import into $next" "$wanted" "$(verdicts)"
done
run failed@overdue=1h 'exit 0'
code 0 import saved
same "a later success counts" false "$(record failed .trouble)"

# A move keeps the time that a refused start has earned, even if the freeze got another TTL since.
echo 1h >"$M/freezes/stopped"
expect 'open EBUSY' "open:rd:$L/stopped@overdue=1ms"
is_overdue stopped
echo 2h >"$M/freezes/stopped"
"$LOKT" export | jq 'del(.sha256) | (.watches[] | select(.name == "stopped").overdue_ms) = 3600000' >saved
single last
code 0 import saved
rm "$M/freezes/stopped"
same "after the thaw" false "$(record stopped .trouble)"
