#!/usr/bin/env bash
# lokt import names what is wrong with a file, or what is in its way, and changes nothing.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/move-lib.sh" || exit 1

cd "$T" || exit 1
single old
furnish
"$LOKT" export >saved || fail "cannot export"
code 64 export saved
printf -v command '%q export' "$LOKT"
LOKT=bash code 1 -c "$command >/dev/full"
told "No space left"
if command -v script >/dev/null; then
	LOKT=script code 64 -qec "$command" /dev/null </dev/null
	told "is a terminal"
fi

# rejected CODE TEXT FILE: the import fails with these words. The log has no new line but those about the test's own doing.
rejected() {
	local seq
	seq=$(jq .log.seq "$M/status.json")
	code "$1" import "$3"
	told "$2"
	same "lines of the refused import" 0 "$(tail -n "+$((seq + 1))" "$M/audit.jsonl" | grep -vc '"event":"\(write\|release\)"')"
}

# edited CODE TEXT FILTER: the same for the export as an admin has edited it.
edited() {
	jq "del(.sha256) | $3" saved >edited || fail "jq $3"
	rejected "$1" "$2" edited
}

single new max_leases=6,max_file_size=1K,max_files=8
: >empty
head -c -100 saved >short
sed 's/"owner":"ci"/"owner":"cj"/' saved >changed
gzip <saved >packed
truncate -s 2G huge
rejected 1 "No such file" nowhere
rejected 1 "it is empty" empty
rejected 1 "cut short" short
rejected 1 "checksum is wrong" changed
rejected 1 "not what lokt export writes" packed
rejected 1 "not what lokt export writes" /dev/zero
rejected 1 "not what lokt export writes" old/status.json
rejected 1 "more than 1 GiB" huge
printf '{"a":%.0s' {1..2000} >deep
rejected 1 "nested more than" deep
edited 1 ".exported_ts is missing or invalid" '.exported_ts |= rtrimstr("Z")'
edited 1 "version 3 of the format" '.version = 3'
edited 1 ".leases[1].uid is missing or invalid" '.leases[1].uid = -1'
edited 1 "exceed 2^53" '.next_token = 9007199254740000'
for path in ../out "$T/out" dir/../../out %2E%2E/out; do
	edited 1 ".files[0].path is missing or invalid" ".files[0].path = \"$path\""
done
edited 1 "files/dir/link/out is in no folder" '.files += [.files[0] | .path = "dir/link/out"]'
edited 1 "hard link to no file" '(.files[] | select(.type == "hardlink")).target = "../status.json"'
edited 2 "in the export also leased by" '.leases += [.leases[0] | .owner = "twin"]'
edited 1 "max_leases=7, and the limit is 6" '.leases += [.leases[0] | .names = ["more"]]'
edited 1 "max_files=10, and the limit is 8" '.files += [.files[0] | .path = ("1", "2", "3", "4")]'
edited 1 "max_file_size is 1024" '.files[0].base64 = "AAAA" * 400'

hold job b
rejected 2 "cannot import the lease a+b of ci: b is in use by" saved
let_go "$job"
for spec in plain read 'rig@slots=3'; do
	echo 1h >"$M/leases/$spec"
	rejected 2 "${spec%@*} is leased by" saved
	rm "$M/leases/${spec%@*}"
done
mkdir outside && ln -s "$T/outside" new/files/dir && echo other >new/files/alias || exit 1
rejected 1 "files/dir: it exists with another type" saved
told "files/alias: it exists with other contents"
same "files outside the mount" "" "$(ls -A outside)"
rm new/files/{dir,alias}
sed 's/Z"/+00:00"/g' saved >zoned
code 0 import zoned
code 0 import saved

# A lack of memory is no damage. A sanitizer cannot work under such a limit.
! grep -q __asan_init "$LOKT" || exit 0
single large
for file in {1..8}; do
	head -c 1M /dev/urandom >"$M/files/$file"
done
"$LOKT" export >large.json || fail "cannot export"
for kib in {16000..48000..4000}; do
	(ulimit -v "$kib" && exec "$LOKT" import large.json) 2>>hungry
done
check "memory was short" grep -q memory hungry
refute "it blames the file" grep damaged hungry
