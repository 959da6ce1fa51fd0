#!/usr/bin/env bash
# suites: checked first
# Removes or truncates the stored contents of a file, or damages the daemon's log. Checks that the daemon reports the
# damage, and that all other files stay intact.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
skip_on_cluster 'Locks and files are stored in etcd, not in the state directory'
. "$lib_tree/tests/harness/files-lib.sh" || exit 1

need jq python3
# told PATTERN: the daemon has written this message.
told() {
	grep -qE "$1" "$T/daemon.log"
}
# stored FILE: the path of its contents in the state directory.
stored() {
	echo "$S/contents/$(jq -r "select(.path == \"$1\" and .event == \"create\").node" "$M/audit.jsonl")"
}
lokt_start
mkdir "$F/d"
for name in kept cut missing; do
	echo "123456789" >"$F/d/$name"
done
cut=$(stored files/d/cut) missing=$(stored files/d/missing)
lokt_stop
truncate -s 4 "$cut"
rm "$missing"
lokt_start
check "it is said" told 'the contents of 2 files in .* are missing or cut, the first of them files/d/cut: 4 of 10 bytes'
same "what is there" "123456789 1234 " "$(cat "$F/d/kept") $(cat "$F/d/cut") $(cat "$F/d/missing")"
check "it is written again" eval 'echo again >"$F/d/missing"'
same "what it has then" again "$(cat "$F/d/missing")"

# A kill can come before the log has a file's smaller size. The next upgrade must not take the log for damaged.
echo 123456789 >"$F/short"
wait_until 5 happened '.event == "write" and .path == "files/short"' || fail "the size is not logged"
echo 1 >"$F/short"
lokt_kill
lokt_start
hold holder held
next=$(jq .log.next_token "$M/status.json")
check "an upgrade" "$LOKTFS" --upgrade "$M"
lokt_started
same "the holder after it" "$holder" "$(status held .holder.pid)"
same "the next token" "$next" "$(jq .log.next_token "$M/status.json")"
same "the shortened file" 1 "$(<"$F/short")"
let_go "$holder"

# The end of the log is damaged: the file that was named there is gone, but its contents are saved.
tree "$F" >"$T/files"
echo lost >"$F/d/lost"
lost=$(stored files/d/lost)
lokt_stop
file=$(lib_stored | tail -n 1)
sed -i '\|"files/d/lost"|s/create/cremate/' "$file"
lokt_start
check "the rest is there" diff "$T/files" <(tree "$F")
check "it is said" told '1 files were named only in lost lines .*contents/set-aside'
same "what was in it" lost "$(cat "$S"/contents/set-aside.*."${lost##*/}")"
echo other >"$F/d/other"
same "a new file has only its own" other "$(cat "$F/d/other")"
lokt_stop

# The daemon serves even if no contents can be opened.
rm -r "$S/contents"
echo odd >"$S/contents"
lokt_start
check "the names are there" test -e "$F/d/kept"
refute "a write" eval 'echo x >"$F/d/kept"'
check "a lock" "$TRY" "open:rw:$L/x" close
lokt_stop
