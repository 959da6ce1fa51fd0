#!/usr/bin/env bash
# suites: checked first
# lokt why, and how refusals name who is in the way.
. "${BASH_SOURCE[0]%/*}/../../harness/lib.sh" || exit 1

lokt_start "$(for_others max_holds=6)"
export LOKT_MOUNT=$M
unset LOKT_OWNER LOKT_AGENT_ID LOKT_TOKEN
me=$(id -un)

# told REGEX: and this is in it.
told() {
	grep -Eq -- "$1" "$T/said" || fail "it does not say '$1' but: $(<"$T/said")"
}

untold() {
	! grep -Eq -- "$1" "$T/said" || fail "it says '$1': $(<"$T/said")"
}

# ---- free ----
code 0 why x
told '^x is free$'
told '^  lokt guard x -- COMMAND +takes it'
untold 'unlock|slots'
same "as JSON" "free [] null" "$("$LOKT" why --json x | jq -r '"\(.state) \(.denials) \(.ended)"')"

# ---- held by a process ----
hold holder x@owner=job-1,ttl=30m
queue waiter x@owner=bob
expect 'open EAGAIN' "open:rw:$L/x@try,owner=eve"
code 2 why x
told "^x is held by job-1 \(pid $holder, .*s, expires in 29 min .*\)\$"
told "^  held    by job-1 \(pid $holder: lokt-try\) since 2.*Z until 2.*Z\$"
told "^  queue   1\. bob \(pid $waiter\) for "
told '^  denied  eve \(pid [0-9]+\) .* ago: already held$'
told '^  lokt guard x -- COMMAND +waits'
told '^  lokt unlock x --force --token [0-9]+ +for an admin: force-releases'
told '^  ask job-1, which runs as you, to release it$'
code 2 why x --json
same "as JSON" "job-1 lokt-try bob eve" \
	"$(jq -r '"\(.holder.owner) \(.holders[0].command) \(.waiters[0].owner) \(.denials[0].owner)"' "$T/said")"
check "with what to do" jq -e '.advice | any(startswith("lokt unlock x --force --token "))' "$T/said"
die KILL "$waiter"
die KILL "$holder"
wait_until 5 happened '.event == "auto-prune"' || fail "nobody noticed"
code 0 why x
told '^  before  job-1 \(pid [0-9]+\) held it until .* ago: '
! keeps_exits && happened '.reason == "unknown"' || told '^  before  .* ago: killed by signal 9$'

# ---- one's own, through guard ----
code 2 guard x -- "$LOKT" why x
told 'lokt, running lokt\) .*; this command runs under it$'

# ---- a job that waits for a lock inside its own ----
hold holder repo
"$LOKT" guard x -- "$LOKT" guard middle -- "$LOKT" guard free+repo -q -- true &
wait_until 10 eval '[ "$(status repo ".waiters | length")" = 1 ]' || fail "the inner guard does not wait"
code 2 why x
told "^  held    by $me \(pid $!: lokt, waiting for repo\)"
told '^  lokt why repo +shows why its job waits$'
let_go "$holder"
wait $! || fail "the job fails"

# ---- a lease ----
check "a lease" "$LOKT" lock x --owner stage-1
code 2 why x
told '^x is held by stage-1 \(lease, '
told '^  ask stage-1, which runs as you, to release it$'
untold '--owner|releases your' # that would be to act as stage-1
LOKT_OWNER=stage-1 code 2 why x
told '^  lokt unlock x +releases your lease$'
untold 'ask|--force'
check "given back" "$LOKT" unlock x --owner stage-1

# ---- frozen ----
check "a freeze" "$LOKT" freeze @all --ttl 1m
code 2 why x
told "^x is frozen by $me, thaws in .*\(the whole mount is frozen\): no new holders"
told '^  lokt unfreeze @all +lifts'
told '^  lokt guard x --wait -- COMMAND +waits for the thaw'
code 3 unfreeze x
told 'x is still frozen .*; lift that with: lokt unfreeze @all$'
check "lifted" "$LOKT" unfreeze @all

# ---- together ----
hold one s@shared
hold two s@shared
code 2 guard s --try -- true
told "^lokt: s is held by $me \(pid $one, .*\) and 1 more\$"
code 2 why s
told 'lokt guard s --shared -- COMMAND +shares it'
queue waiter s
code 2 guard s --shared --try -- true
told ' and 1 more; 1 waits for it first$'
die KILL "$waiter"
let_go "$one" "$two"

hold one gpu@slots=3
hold two gpu@slots=3
code 1 guard gpu --slots 2 -- true
told '^lokt: gpu is in use with --slots 3, as set by [^ ]+ \(pid [0-9]+\); use the same value$'
code 1 guard gpu -- true
told 'with --slots 3'
code 2 why gpu
told '^gpu is held by .* and 1 more, 2 of 3 slots$'
told '^  lokt guard gpu --slots 3 -- COMMAND +takes a free slot'
let_go "$one" "$two"
hold one plain
code 1 guard plain --slots 2 -- true
told '^lokt: plain is in use without --slots, as set by [^ ]+ \(pid [0-9]+\); leave it out$'
let_go "$one"

# ---- groups ----
hold group b+a@ttl=1m
code 2 guard b --try -- true
told "^lokt: b is held by $me \(pid $group, .*, as a\+b\)\$"
code 2 guard c+b --timeout 50ms -- true
told '^lokt: c\+b: b is held by .*; gave up after '
code 2 why b
told 'in the group a\+b$'
code 0 status b
told ', as a\+b$'
queue waiter c+a
code 2 guard c --try -- true
told "^lokt: c is free, but $me \(pid $waiter\) waits for it first\$"
die KILL "$waiter"
let_go "$group"

# ---- for ever ----
code 2 guard x -- "$LOKT" guard x -- true
told '^lokt: x is held by .*; waiting would deadlock \(this command runs under that hold\)$'
for names in x x a+b; do # a repeated refusal is not logged
	code 2 guard "$names" -- "$LOKT" guard "$names" -- true
	told 'give the inner guard --reenter; inner jobs then do not block each other'
done
code 2 guard hourly --every 1h -- "$LOKT" guard hourly --every 1h -- true
told 'give the inner guard --reenter'
code 2 guard hourly --every 1h --try -- true
told 'cooldown'
for flag in --no-fork --quiet; do
	code 2 guard y -- "$LOKT" guard y "$flag" -- true
	refute "--reenter is advised with $flag" grep -e --reenter "$T/said"
done
code 0 guard x -- "$LOKT" guard x --reenter -- true
code 2 guard x --shared -- "$LOKT" guard x -- true
refute "--reenter is advised where it would not help" grep -e --reenter "$T/said"
mkfifo "$T/go"
"$LOKT" guard d1 -- bash -c 'read -r <"$1"; exec "$2" guard d2 -- true' bash "$T/go" "$LOKT" \
	2>"$T/first" &
first=$!
wait_until 5 state_is d1 held || fail "d1 is not held"
"$LOKT" guard d2 -- bash -c 'echo >"$1"; exec "$2" guard d1 -- true' bash "$T/go" "$LOKT" \
	2>"$T/second" &
second=$!
wait $first
first=$?
wait $second
same "one of them" 2 $((first + $?))
cat "$T/first" "$T/second" >"$T/said"
told 'waiting would deadlock \(pid [0-9]+ waits for d[12], pid [0-9]+ waits for d[12]\)$'
code 0 why d1
code 0 why d2
cat <("$LOKT" why d1) <("$LOKT" why d2) >"$T/said"
told '^  denied  .* ago: deadlock: pid [0-9]+ waits for d'

# ---- limits ----
for name in 1 2 3 4 5 6; do
	hold "limit$name" "l$name"
done
code 1 guard l7 -- true
told '^lokt: l7: you have reached the limit max_holds=6; .* a higher max_holds$'
let_go "$limit1" "$limit2" "$limit3" "$limit4" "$limit5" "$limit6"

# ---- without a name: what the mount knows of the caller's last request ----
if [ -e "$M/why" ]; then
	# shellcheck disable=SC2016 # for that shell
	"$BASH" -c 'exec 9>"$1/locks/x@tll=1s"; "$2" why' - "$M" "$LOKT" >"$T/said" 2>/dev/null
	told tll
else
	code 1 why
	told "$M/why is missing: .*loktfs --upgrade $M"
fi
mkdir -p "$T/plain"
echo '{}' >"$T/plain/status.json"
printf 'locks/x@tll=1s: unknown option tll\033\n' >"$T/plain/why"
code 0 why --mount "$T/plain"
told '^locks/x@tll=1s: unknown option tll\?$'
: >"$T/plain/why"
code 0 why --mount "$T/plain"
told '^no request of this shell'

# ---- usage ----
for bad in "why --json" "why a b" "why a/b" "why a+b" "why --frob a"; do
	# shellcheck disable=SC2086
	code 64 $bad
done

# ---- another user's: no advice that would not work ----
if [ "$(id -u)" = 0 ] && command -v setpriv >/dev/null; then
	other() {
		setpriv --reuid=65534 --regid=65534 --clear-groups "$@"
	}
	install -m 755 "$LOKT" "$T/lokt" # the build may be where another user cannot go
	other test -x "$T/lokt" || skip "another user cannot run $T/lokt"
	hold holder x
	other "$T/lokt" why x >"$T/said" 2>&1
	same "it may look" 2 $?
	told "^x is held by $me "
	untold 'unlock'
	told "^  ask $me to release it\$"
	let_go "$holder"
	check "root freezes" "$LOKT" freeze x --ttl 1m
	other "$T/lokt" why x >"$T/said" 2>&1
	told "^  ask $me to lift the freeze\$"
	untold 'unfreeze'
fi
