#!/usr/bin/env bash
# suites: checked first
# Another user's symbolic link is followed if it points to a folder below the link's own folder. It never leads to a file.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/others.sh" || exit 1
others_ready
need python3 tar
lokt_start allow_other
F=$M/files

# shows TEXT COMMAND…: the daemon has to see the command asleep in readlink(2), which a busy machine may delay.
shows() {
	[[ $("${@:2}") = *"$1" ]]
}
archived() {
	tar -cC "$F" current | tar -tv
}

echo precious >"$T/victim"
as "$bob" bash -c 'cd "$1" && mkdir -p v2 releases/v2 && echo ok | tee v2/f >releases/v2/f && ln -s v2 releases/last' bash "$F" ||
	fail "cannot make the releases"
for target in v2 v2/ ./v2 releases/v2 releases/v2/ ./releases//v2/.; do
	check "a link to $target" as "$bob" ln -sfn "$target" "$F/current"
	same "through $target" "ok ok" "$(cat "$F/current/f") $(as "$ada" cat "$F/current/f")"
	# Without CAP_SYS_PTRACE the daemon cannot see ada's system call. The end of this test checks what she reads then.
	! may_trace || check "readlink shows $target" wait_until 10 shows "$target" as "$ada" readlink "$F/current"
	check "ls shows $target" wait_until 10 shows " -> $target" ls -l "$F/current"
	check "tar stores $target" wait_until 10 shows " -> $target" archived
done
for target in . ../files/v2 v2/../v2 "$F/v2" /v2 releases/last releases/v3 releases/v2/f; do
	check "a link to $target" as "$bob" ln -sfn "$target" "$F/current"
	expect 'open EACCES' "open:rd:$F/current"
done

# The owner swaps the folder for a link to a file, again and again. ENOTDIR shows that a swap came just after the check.
as "$bob" ln -sfn releases/v2 "$F/current"
as "$bob" ln -s "$T/victim" "$F/releases/trap"
start_as "$bob" env PATH=/usr/bin:/bin python3 -c 'import ctypes, os, sys
os.chdir(sys.argv[1])
libc = ctypes.CDLL(None)
while libc.renameat2(-100, b"v2", -100, b"trap", 2) == 0:  # AT_FDCWD, RENAME_EXCHANGE
    pass' "$F/releases"
check "the race" python3 -c 'import errno, os, sys
hits = 0
while hits < 10:
    os.kill(int(sys.argv[2]), 0)
    for flags in os.O_WRONLY, os.O_WRONLY | os.O_CREAT:
        try:
            os.open(sys.argv[1], flags | os.O_TRUNC)
            sys.exit("the link led to a file")
        except OSError as error:
            hits += error.errno == errno.ENOTDIR' "$F/current" "$started"
die KILL "$started"
same "the victim" precious "$(<"$T/victim")"

# The kernel may still resolve a moved link in the folder where it found it. There its target is a file.
mkdir -m 1777 "$F/sticky" && echo precious >"$F/sticky/state.1"
as "$bob" ln -s state.1 "$F/sticky/x.pid"
expect 'open EACCES' "open:wr:$F/sticky/x.pid"
as "$bob" mv "$F/sticky/x.pid" "$F/x.pid"
expect 'open EACCES' "open:wr:$F/x.pid"

# A daemon that cannot see the caller's system call has to assume that it follows the link.
lokt_stop
printf '#!/bin/sh\nexec setpriv --bounding-set=-sys_ptrace "%s" "$@"\n' "$LOKTFS" >"$T/blind" && chmod +x "$T/blind"
LOKTFS=$T/blind lokt_start allow_other
as "$bob" mkdir "$F/releases/v3"
for pair in v2=v2 ./v2=./v2 releases/v3/=releases/v3/ releases/v3=releases/v3/; do
	as "$bob" ln -sfn "${pair%=*}" "$F/current"
	same "unseen: ${pair%=*}" "${pair#*=}" "$(as "$ada" readlink "$F/current")"
done
