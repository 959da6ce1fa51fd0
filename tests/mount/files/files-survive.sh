#!/usr/bin/env bash
# suites: checked first
# Processes write to files in files/ while the server is killed and upgraded. Every write that returned is there, once. Then
# both processes of the daemon are killed, and the next daemon finds the same names, contents and sizes.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/files-lib.sh" || exit 1

need jq python3
# writer N: appends to a file that all writers share, rewrites its own file, and notes every write that returned.
writer() {
	local i
	exec 3>>"$F/all" 4>>"$T/noted.$1"
	for ((i = 0; ; i++)); do
		echo "$1 $i" >&3 && echo "$1 $i" >"$F/own.$1" || fail "writer $1 cannot write"
		echo "$1 $i" >&4
	done
}
# written: the number of writes that were noted.
written() {
	cat "$T"/noted.* | wc -l
}
more_written() {
	[ "$(written)" -gt $((before + 100)) ]
}

lokt_start
writers=()
for n in 1 2 3 4; do
	: >"$T/noted.$n"
	writer $n &
	writers+=($!)
done
for round in kill kill upgrade kill upgrade kill; do
	before=$(written)
	wait_until 20 more_written || fail "$round: the writers do not go on"
	if [ $round = kill ]; then
		lokt_die
	else
		check "an upgrade" "$LOKTFS" --upgrade "$M"
		lokt_started
	fi
done
before=$(written)
wait_until 20 more_written || fail "the writers do not go on at last"
for pid in "${writers[@]}"; do
	die TERM "$pid"
done
same "what is there twice" "" "$(sort "$F/all" | uniq -d)"
same "what returned and is not there" "" "$(comm -23 <(sort "$T"/noted.*) <(sort "$F/all"))"
lines=$(wc -l <"$F/all") # the kernel splits a line that crosses a page into two writes
within "changes of the file" "$lines" $((lines + $(stat -c %s "$F/all") / 4096)) "$(version "$F/all")"
for n in 1 2 3 4; do
	read -r _ last < <(tail -n 1 "$T/noted.$n")
	read -r _ own <"$F/own.$n" || own=$((last + 1)) # the writer was killed after it truncated the file
	within "the last of writer $n" "$last" $((last + 1)) "$own"
done

# Both processes are killed at once, while a folder has every kind of file.
mkdir -p "$F/a/b" "$R/c"
echo one >"$F/a/file"
ln "$F/a/file" "$F/a/b/link"
ln -s ../a/file "$F/a/b/symlink"
mv "$F/own.1" "$F/a/moved"
rm "$F/own.2"
head -c 300000 /dev/urandom >"$F/large"
truncate -s 100000 "$F/large"
chmod 640 "$F/large"
echo $$ >"$R/c/pid"
tree "$F" >"$T/files"
tree "$R" >"$T/run"
count=$(version "$F/all")
lokt_kill
lokt_start
check "files/" diff "$T/files" <(tree "$F")
check "run/" diff "$T/run" <(tree "$R")
[ "$(version "$F/all")" -ge "$count" ] || fail "a version goes back"
rm "$F/a/file" "$F/a/moved"
lokt_die
lokt_stop
lokt_start
check "strays" no_strays
cat "$M/audit.jsonl" >"$T/log"
verify_chain "$T/log"
lokt_stop
