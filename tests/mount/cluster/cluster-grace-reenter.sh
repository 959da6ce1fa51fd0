#!/usr/bin/env bash
# suites: checked
# During an outage, guard --reenter in a job of guard --grace waits, and lokt unmount refuses.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1
. "$lib_tree/tests/harness/guard-lib.sh" || exit 1

# job NAME FLAG…: starts a job that runs a step with these flags once NAME.go exists.
job() {
	mkfifo "$1.go"
	# shellcheck disable=SC2016 # the inner shell expands it
	guard "$1" --grace=1h -- sh -c 'echo $$ >"$1.pid"; : <"$1.go"
		env -u LOKT_TOKEN "$0" guard "$@" --reenter -- touch "$1.ran"' "$LOKT" "$@"
}

# step NAME…: starts each step, which says that it waits.
step() {
	local name
	for name; do
		: >"$name.go"
		says "$name" "cannot check the ancestor's hold"
	done
}

etcd_start 1
host_start a
job down
job timed -w 300ms
job loading -n
job reader -n --shared
lokt_stop
step down timed
returns timed 1
code 1 guard down --reenter -- true # it has no such ancestor

etcd_kill "${!ETCD_PIDS[@]}"
lokt_start "cluster=test,host=a,$ETCD_OPTIONS,bg"
step loading reader
code 2 unmount "$M"
told "may hold one"
etcd_resume "${!ETCD_URLS[@]}"
returns down 0
returns loading 0
returns reader 2
same "the steps that ran" "./down.ran ./loading.ran" "$(echo ./*.ran)"

# The command has ended, and its background process keeps the lease. Another one, without the descriptor, reenters after
# --max-time.
mkfifo late.go
cat >script <<'END'
(: <late.go; exec "$1" guard late --reenter -- ./work comer) &
END
# shellcheck disable=SC2016 # the inner shell expands it
guard late --grace 1h --max-time $((4 * ${LOKT_TEST_PATIENCE:-1})) --kill-after 5m -- \
	sh -c './deaf late & ./wrap sh script "$0"' "$LOKT"
returns late 0
says late max-time
sleep 0.5 # the warden checks again whether it needs its descriptor
: >late.go
works comer
kill -KILL "$(<late.pid)"
code 2 guard late -w 1 -- true
kill -KILL "$(<comer.pid)"
check "the lease ends with the inner job" wait_until 5 state_is late free

# Without --max-time the release does not depend on the warden, so a --try right after the job is not skipped.
guard prompt --grace 1h -- sh -c './work prompt & ./wrap sh -c "./work bystander &"'
returns prompt 0
works bystander
awk '/^PPid:/ { print $2 }' "/proc/$(<prompt.pid)/status" >warden.pid
kill -STOP "$(<warden.pid)"
finish prompt
kill -CONT "$(<warden.pid)"
