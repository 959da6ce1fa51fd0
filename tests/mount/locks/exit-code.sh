#!/usr/bin/env bash
# suites: checked kernel
# A hold with overdue= takes the exit code of its opener. Where Lokt cannot know how the job ended, there is no outcome.
# shellcheck disable=SC2016
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/records-lib.sh" || exit 1

need dash flock python3
lokt_start
cd "$T" || exit 1
printf '#!/bin/sh\nexit $1\n' >job && chmod +x job && mkfifo go
runs=0

# ends WANTED OPTIONS COMMAND…: runs the command with a new lock file in $LOCK. WANTED is the exit code in its record.
ends() {
	export LOCK=$L/job$((++runs))$2
	"${@:3}"
	settled
	recorded "$1" "${*:3}"
}

# recorded WANTED DESCRIPTION: the last job has ended with this exit code, or with null.
recorded() {
	wait_until 5 grep -qs '"last":{' "$M/jobs/job$runs" || fail "$2: no run has ended"
	same "$2" "$1" "$(jq '.jobs[0].last.exit' "$M/jobs/job$runs")"
}

# leaves WANTED OPTIONS CODE [COMMAND]: the opener exits with CODE. Its child runs COMMAND afterwards, and exits with 9.
leaves() {
	export LOCK=$L/job$((++runs))$2
	( { read -r <go; eval "${4-}"; exit 9; } & exit "$3" ) 9>"$LOCK"
	echo >go
	recorded "$1" "a child outlives exit $3 of $2 ${4-}"
}

watch=@overdue=1h
for shell in bash dash 'busybox sh' zsh; do
	read -ra sh <<<"$shell"
	command -v "${sh[0]}" >/dev/null || continue
	for code in 0 3; do
		ends $code $watch "${sh[@]}" -c "( ./job $code; exit ) 9>\$LOCK"
		ends $code $watch "${sh[@]}" -c "exec 9>\$LOCK; ./job $code; exit"
	done
	ends null $watch "${sh[@]}" -c '{ false; } 9>$LOCK; exit 0'
done
same "a success and a failure" "false true" "$(record job1 .trouble) $(record job3 .trouble)"
ends null $watch dash -c './job 3 9>$LOCK; exit 0'
for code in 0 3; do
	ends $code $watch bash -c "flock \$LOCK ./job $code"
	! command -v node >/dev/null ||
		ends $code $watch node -e "fs.openSync(process.env.LOCK, 'w'); process.exitCode = $code"
done
ends null $watch python3 -c 'import os; lock = open(os.environ["LOCK"], "w")'
ends null $watch python3 -c $'import os\nwith open(os.environ["LOCK"], "w"): os.system("false")'
# The descriptor closes in execve(2), and then in the exit of a thread that is not the first.
ends null $watch python3 -c 'import os; os.open(os.environ["LOCK"], os.O_RDWR); os.execl("job", "job", "0")'
ends 3 $watch python3 -c 'import ctypes, os, threading, time; os.open(os.environ["LOCK"], os.O_RDWR)
threading.Thread(target=lambda: (time.sleep(0.1), os._exit(3))).start(); ctypes.CDLL(None).pthread_exit(0)'
ends null $watch bash -c 'exec 9>$LOCK; kill $$' 2>/dev/null
same_end "a signal" "killed 15" "$(record "job$runs" '.last | "\(.reason) \(.signal)"')"

leaves null $watch 0
leaves 3 $watch 3
ends null $watch bash -c 'exec 9>$LOCK; exec > >(tee log); exit 0'
ends 0 $watch,bind=pid bash -c 'exec 9>$LOCK; { read -r <go; } & exit 0'
echo >go

ends 0 $watch bash -c 'exec 9>$LOCK; echo exit 0 >&9; exit 3'
ends 4 $watch bash -c 'exec 9>$LOCK; echo exit 4 >&9; exit 0'
leaves 0 $watch 3 'echo exit 0 >&9'
for early in 'echo outcome exit 4 >&9' 'echo "$1@token=$(jq .token <&9) outcome exit 4" >"$0/renew"'; do
	ends 4 $watch bash -c "exec 9<>\$LOCK; $early; exit 0" "$M" "job$((runs + 1))"
	same "no exit code follows $early" 1 "$(count ".name == \"job$runs\" and .exit")"
done

ends null $watch bash -c 'exec 9<>$LOCK; rm "${LOCK%@*}@token=$(jq .token <&9)"; exit 0'
touch "$M/declared/backup@overdue=1h"
for spec in backup cooling@every=1h; do
	( exit 0 ) 9>"$L/$spec"
	settled
	same "$spec, without overdue= in its own name" "auto-prune null" \
		"$(events ".name == \"${spec%@*}\" and .held_ms" | jq -r '"\(.event) \(.exit)"')"
done
# These flags mark the open of `lokt guard`.
ends null $watch python3 -c 'import os; os.open(os.environ["LOCK"], os.O_DSYNC | os.O_ASYNC); os._exit(0)'
