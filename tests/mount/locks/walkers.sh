#!/usr/bin/env bash
# suites: checked first
# Programs that copy or search the whole mount finish, and take no lock: tar, rsync, cp -r, grep -r, rg and backups.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

need python3
lokt_start
hold holder held
queue waiter held
before=$(count true)

same "the root lists no file that never ends" \
	"README, audit.jsonl, declared, files, freezes, jobs, jobs.json, jobs.txt, leases, locks, metrics, recent.txt, renew, run, status, status.json, status.txt, why" "$(ls -m -w 0 "$M")"
check "which is there by its name" test -r "$M/audit"
same "renew reads as empty" "" "$(cat "$M/renew")"

# They open with O_NOFOLLOW: a held lock and a free one are refused at once.
cat >"$T/open.py" <<'EOF'
import errno, os, sys
for path in sys.argv[1:]:
    try:
        os.open(path, os.O_RDONLY | os.O_NOFOLLOW)
        sys.exit(f"{path} was opened")
    except OSError as error:
        assert error.errno == errno.EACCES, error
EOF
check "locks are refused" python3 "$T/open.py" "$L/held" "$L/free" "$L/held@shared"
same "the reason" "locks/held@shared: copying and searching do not acquire a lock; open it without O_NOFOLLOW" \
	"$(cat "$M/why")"
cp -r "$M" "$T/copy" 2>"$T/said"
same "all but the lock is copied" "cp: cannot open '$L/held' for reading: permission denied" "$(sed s/Permission/permission/ "$T/said")"
check "whole" jq -e '.locks[0].name == "held"' "$T/copy/status.json"
grep -rs nothing-has-this "$M"
if command -v rg >/dev/null; then
	for folder in "$M" "$L" m m/locks; do
		timeout 60 rg -q nothing-has-this "$folder" 2>/dev/null
		[ $? != 124 ] || fail "ripgrep waits in $folder"
	done
fi
check "tar sees no file change that does not" tar -cf "$T/copy.tar" -C "$M" --exclude=locks .
check "tar" jq -e '.locks[0].name == "held"' <(tar -xOf "$T/copy.tar" ./status.json)
same "tar stores a table" held "$(tar -xOf "$T/copy.tar" ./status.txt | awk 'NR == 2 { print $1 }')"
same "cp copies it" held "$(awk 'NR == 2 { print $1 }' "$T/copy/status.txt")"
same "nothing was asked for" "$before" "$(count true)"

# Whoever names a lock gets it, for writing with O_NOFOLLOW too.
let_go "$holder"
granted "$waiter"
let_go "$waiter"
exec 9<"$L/held" || fail "a shell cannot take it by reading"
exec 9<&-
check "for writing" python3 -c 'import os, sys; os.open(sys.argv[1], os.O_RDWR | os.O_NOFOLLOW)' "$L/held"
