#!/usr/bin/env bash
# suites: checked kernel
# After a restart, a slow search of /proc lets the mount answer. A try and the commands about one name wait for its
# result. It finds a holder that keeps handing its descriptor to a child.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
need python3 flock
own_pids env
export LOKT_MOUNT=$M
with_library blind

# is_sought NAME: the mount answers that the hold is still there, and that it knows no process for it.
is_sought() {
	[ "$(status "$1" '.holder | [.orphan, .kept_by]' -c)" = '[true,null]' ]
}

lokt_start
for _ in {1..15}; do sleep 900 & done
hold staying stays # keeps the old mount in use
hold first first
hold second second
hold pool pool@slots=2
hold shown shown
hold resized resized@slots=2
flock -F "$M/run/file" sleep 900 &
locker=$!
wait_until 5 state_is run%2Ffile held || fail "flock gets no lock"
lokt_stop
echo 'slow /proc/.' >blind
lokt_start
sleep 1 # ended holds stay for the server's first second anyway

# The other holders end during the search for the first, so they need a search of their own.
die KILL "$first"
wait_until 5 is_sought first || fail "the mount does not answer during the search"
die KILL "$second"
die KILL $locker
expect 'open EAGAIN' "open:rw:$L/stays@try"
wait_until 5 is_sought run%2Ffile || fail "the end of flock is not noticed"
take rival second@try
flock -n "$M/run/file" true &
locker=$!
code 3 exists first
granted "$rival"
wait $locker || fail "flock -n is refused for a holder that has ended"
let_go "$rival"

die KILL "$pool"
wait_until 5 is_sought pool || fail "the end of the pool's holder is not noticed"
expect 'open OK' "open:rw:$L/pool@slots=3,try"

die KILL "$shown"
die KILL "$resized"
wait_until 5 is_sought resized || fail "the end of the resized pool's holder is not noticed"
"$LOKT" status shown --json >shown.json &
code 0 declare resized --slots 3
wait $!
same "lokt status of an ended job" free "$(jq -r .state shown.json)"

# Each child has ended before the listing gets to it.
python3 -c 'import os, time
while not os.path.exists("over"):
    time.sleep(0.002)
    if os.fork(): os._exit(0)' 9<>"$L/forks"
lokt_stop

forks_keep_the_lock() {
	lokt_launch
	expect 'open ETIMEDOUT' "open:rw:$L/forks@timeout=5s"
}

# Sysbox caches ns_last_pid. In LXC, /proc/loadavg has another namespace's last pid.
if cat /proc/sys/kernel/ns_last_pid >last_pid; then
	check "the stand-in for Sysbox" mount --bind last_pid /proc/sys/kernel/ns_last_pid
	forks_keep_the_lock
	echo '0.10 0.10 0.10 1/900 30000' >loadavg
	umount -l /proc/sys/kernel/ns_last_pid
	lokt_stop
	check "the stand-in for lxcfs" mount --bind loadavg /proc/loadavg
fi
forks_keep_the_lock
: >over
: >blind
wait_until 20 state_is forks free || fail "the lock stays without a holder"
same "the live holder" "$staying" "$(status stays .holder.kept_by)"
