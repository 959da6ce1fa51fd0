#!/usr/bin/env bash
# suites: checked first
# A command line of flock(1) also works with guard, or else guard's first error suggests a line that works and takes
# the intended lock.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

need flock
lokt_start
export LOKT_MOUNT=$M PATH=$LOKT_BUILD:$PATH SHELL=/bin/sh
mkdir "$T/srv" "$T/other"
ln -s srv "$T/link"
ln -s srv/x.lock "$T/dangling"
cd "$T" || exit 1

# advised ARG…: lokt refuses these arguments. $line is what it advises.
advised() {
	code 64 "$@"
	line=$(<"$T/said")
	line=${line##*: }
}

# follow CODE: that line exits with this code.
follow() {
	local rc
	sh -c "$line" >"$T/out" 2>&1
	rc=$?
	same "$line, which says: $(<"$T/out")" "$1" $rc
}

# ---- flock's spellings ----
hold holder busy
for flags in -xn -en '--exclusive --nonblock' --nonblocking --nb '-x -w 0.01'; do
	# shellcheck disable=SC2086 # words
	code 7 guard $flags x -c 'exit 7'
	# shellcheck disable=SC2086
	code 1 guard $flags -E 1 busy --command true
done
SHELL=$BASH code 0 guard x -c 'echo "$0"'
same "the shell of -c" "$BASH" "$(<"$T/said")"
SHELL='' code 0 guard x -c 'echo "$0"'
same "the default shell" /bin/sh "$(<"$T/said")"
for wrong in '-x -s x -c true' '-x --slots 2 x -c true' 'x -c echo hello' 'x -c true -- true' 'x -c' \
	'-- ./x.lock'; do
	# shellcheck disable=SC2086
	code 64 guard $wrong
	refute "a line is advised for: $wrong" grep ': lokt guard' "$T/said"
done
# npm and git append their user's arguments, which must not become guard's.
for words in 'x -c true -s' 'x -nc true --shared' 'x --command=true -n' 'x -ctrue --help' 'x -c true -c false' '-c true x' \
	'./x.lock -c true -n -w 5'; do
	# shellcheck disable=SC2086
	code 64 guard $words
	told "all flags go before -c"
done
code 0 guard x -- sh -c 'cd . && test "$@"' sh -s "$LOKT"
code 64 guard -- "$LOKT" true
told ": lokt guard NAME -- $LOKT true"

# These only look like flock's.
code 0 guard --wait 10 -- lokt exists 10
code 0 guard x -w5sec --owner me -- true
code 0 guard x --owner --verbose -- true
code 0 guard x --owner -c -- true

# A bare word is a file for flock. In guard's own form it stays a name.
touch plain.lock "$M/run/linked"
ln -s "$M/run/linked" linked
advised guard -n ./plain.lock -c true
by_path=$line
advised guard -n plain.lock -c true
same "the advice for a bare lock file" "$by_path" "$line"
advised guard -n linked true
same "the advice for a link into run/" "flock -n $M/run/linked true" "$line"
code 0 guard -n plain.lock -- lokt exists plain.lock

# The name for a text does not change when a file of that name appears.
for text in 'my job.lock' 'my job'; do
	advised guard -n "$text" true
	before=$line
	touch "$text"
	advised guard -n "$text" true
	same "the advice for '$text' once it exists" "$before" "$line"
done
advised guard -n './my job.lock' true
by_path=$line
advised guard -n 'my job.lock' true
same "the advice for a bare lock file with a blank" "$by_path" "$line"

# ---- one refusal is enough ----
for words in "guard -n $T/x.lock" 'guard --wait 10 ./x.lock' 'guard --wait=10 x' 'guard --verbose -x -w .5 .lock' \
	'guard -n -w 5 srv' 'flock --nb srv/x.lock' 'guard -n run/x.lock' "guard -s -w 1.5 -E 0 -o $M/run/x.lock" \
	'guard -w none run/x.lock' 'guard locks/x' 'guard feature/login' 'guard -n -- ./x.lock' 'guard -- run/x.lock' \
	'guard -n -- new.lock' 'guard -nw5 ./x.lock' 'guard -xnw 5 x' 'guard -w.5 x' 'guard -n --timeout=5 x'; do
	for command in 'ls -d /' "-c 'ls -d / | cat'"; do
		eval "advised $words $command"
		follow 0
		same "the output of $line" / "$(<"$T/out")"
	done
done
advised guard ./x.lock nice -- sh -c 'exit 7'
follow 7
advised lock ./x.lock -- sh -c 'exit 7'
follow 7
code 64 guard --bogus ./x.lock true
told "there is no flag '--bogus'"

# ---- the advised line takes the lock that was meant ----
advised guard -n "$T/srv/x.lock" true
exec 9>"$L/$(cut -d ' ' -f 4 <<<"$line")"
for path in srv/x.lock ./link/x.lock other/../srv//x.lock ./dangling; do
	advised guard -n "$path" true
	follow 2
done
advised guard -n other/x.lock true
follow 0
for path in "$L/busy" m/locks/x+busy locks/busy "$M/leases/busy"; do
	advised guard -n "$path" true
	follow 2
done
advised guard -n "$L/busy" true
LOKT_MOUNT=$T/other follow 2
exec 9>"$M/run/x.lock" && flock -s 9
advised guard -n -E 5 run/x.lock true
follow 5
advised guard -n -s run/x.lock true
follow 0
exec 9>&-

for text in ./x.lock srv/x.lock .lock locks/x "$L/x@shared" 'pro*d' 'a+b c' a@ttl=1s; do
	for command in freeze lock status pause; do
		code 64 "$command" "$text"
		refute "$command advises another lock for $text" grep 'lokt name' "$T/said"
	done
done
code 64 lock 'prod-*'
code 64 freeze a+b
refute "a group is made a name" grep 'lokt name' "$T/said"
for text in 'prod-*' 'a+b c' a@ttl=1s "$L/x@shared"; do
	code 64 guard "$text" true
	refute "guard advises another lock for $text" grep 'lokt name\|: lokt guard' "$T/said"
done

# ---- descriptors ----
for command in guard flock; do
	code 64 $command -n 9
	told "locks no descriptor"
done
code 0 lock 8 8>x.lock
told "leased the name '8', not a descriptor"
code 0 lock 77
refute "a warning for a plain number" grep descriptor "$T/said"

# As the help says, a script can replace the descriptor, and only -F depends on it.
code 3 guard y -F -c 'eval "exec $LOKT_FD>&1"; lokt wait y -w 1m && lokt exists y'
code 0 guard y -c 'eval "exec $LOKT_FD>&1"; lokt exists y'
