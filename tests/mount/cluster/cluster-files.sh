#!/usr/bin/env bash
# suites: checked kernel
# run/ and files/ are the same on all hosts, also when hosts race, servers crash and a machine reboots.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1
. "$lib_tree/tests/harness/files-lib.sh" || exit 1

# race STEP…: a process on each host does this in files/, with the host's name for each %. `won` lists the hosts where the
# first step succeeded.
race() {
	local host pids=()
	for host in a b c; do
		(cd $host/files && exec "$TRY" "${@//%/$host}") >out.$host &
		pids+=($!)
	done
	wait "${pids[@]}"
	won=
	for host in a b c; do
		[[ ! $(<out.$host) =~ ^[a-z]+\ OK ]] || won+=$host
	done
	catch_up a b c
}

etcd_start 1
host_start a
stranger=()
[ "$(id -u)" != 0 ] || stranger=(setpriv --reuid 61001)
host_start b ${stranger:+allow_other}
real=$LOKTFS
with_library dying
dying x b 0
host_start c
LOKTFS=$real

head -c 300000 /dev/urandom >large
for folder in run files; do
	mkdir a/$folder/d && cp large a/$folder/d/f && catch_up b && ln b/$folder/d/f b/$folder/hard &&
		ln -s d/f b/$folder/soft && catch_up c && chmod 640 c/$folder/soft && mv c/$folder/d c/$folder/e ||
		fail "cannot change $folder/"
	catch_up a b
	check "the contents" cmp large b/$folder/e/f
	same "$folder/" "$(tree c/$folder)" "$(tree a/$folder)"
done

check "removed files" python3 "$lib_tree/tests/harness/helpers/removed.py" "$T/a" "$T/b"
at a && at c
check "listings" listings_follow "$T/a" "$T/b"

for step in open:wr+creat+excl:lock unlink:lock mkdir:lock rmdir:lock symlink:lock rename:lock:% link:hard:lock; do
	race $step
	same "winners of $step" 1 ${#won}
done
race open:wr+creat+trunc:truncated
same "creators without O_EXCL" abc "$won"
race open:wr+creat+append:lines write:%{0..9}
same "appends" "$(echo {a,b,c}{0..9})" "$(fold -w 2 b/files/lines | sort -sk1.1,1.1 | paste -sd' ')"

# A removed file stays while another host has it open. The large write has to wait for its user's name.
exec 8>b/files/open
exec 9<b/files/open
catch_up a
rm a/files/open
at b && lokt_die
"${stranger[@]}" dd bs=300000 status=none <large >&8 || fail "cannot write to the removed file"
catch_up a b c a b c
refute "its name is gone" test -e b/files/open
cmp large - <&9 || fail "the removed file has changed"
exec 8>&- 9>&-

# The server crashes before each reply in turn, until the story has no more. Each change happens once.
at c
cd c/files || exit 1
for ((point = 1; ; point++)); do
	dying r b $point
	check "point $point" "$TRY" open:wr+creat+excl+append:new write:x close rename:new:at$point
	read -r _ _ left _ <"$T/dying"
	dying x b 0
	same "point $point" x "$(<at$point)"
	[ "$left" = 00000 ] || break
done
cd "$T" || exit 1
within "crashes" 6 40 "$(jq .daemon.restarts c/status.json)"
dying x a 2 11
race open:wr+creat+append:crashes write:%{0..9}
dying x b 0
same "appends with crashes" "$(echo {a,b,c}{0..9})" "$(fold -w 2 b/files/crashes | sort -sk1.1,1.1 | paste -sd' ')"
wait_until 5 logs_agree a b c || fail "the logs differ"

# A reboot removes only this host's unused files in run/. Another boot id needs a mount namespace.
unshare -m true 2>/dev/null || exit 0
touch b/run/stale b/run/used b/files/kept a/run/other
exec 9<a/run/used
at b && lokt_stop
echo 01234567-89ab-cdef-0123-456789000001 >boot_id
unshare -m sh -c 'umount -l -a -t fuse.loktfs; mount --bind boot_id /proc/sys/kernel/random/boot_id && exec "$@"' - \
	"$LOKTFS" -f -o "state=$S,cluster=test,host=b,$ETCD_OPTIONS" "$M" >>daemon.log 2>&1 9<&- &
rebooted=$!
removed() {
	catch_up a c && [ ! -e "$1" ]
}
wait_until 10 removed a/run/stale || fail "the stale file stays"
check "the others stay" ls a/run/used a/run/other a/files/kept
exec 9<&-
wait_until 10 removed a/run/used || fail "the file stays after its close"
kill $rebooted
finished $rebooted
