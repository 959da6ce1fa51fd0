#!/usr/bin/env bash
# suites: checked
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
edited 1 "version 6 of the format" '.version = 6'
edited 1 ".leases[1].uid is missing or invalid" '.leases[1].uid = 0.5'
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

# Each bound, as [member, least, most]; of a text it is the length. One jq writes an export for each value just beyond a bound,
# and two with all members at a bound. Those two pass the reader, and fail only for the file that they have twice.
jq -r 'def put($path; $n): setpath($path; if getpath($path) | type == "string" then "x" * $n // "" else $n end);
	def numbered: .leases[3] |= (.slot_list = [range(.take)]);
	def line($text): "\($text)\t\(tojson)";
	del(.sha256) | .files = [first(.files[] | select(.type == "file")) | .path = "x" | (., ., .)]
	| .leases = [first(.leases[] | select(.names == ["plain"])) | ., (. + {slots: 3, take: 1, slot_list: [0]} | (., ., .))]
	| .freezes[0].reason = "x" | .cooldowns[0].names = ["x"]
	| .next_token as $next | 4294967295 as $u32 | 2592000000 as $month | 9223372035 as $seconds
	| [(path((.leases, .cooldowns)[0].token) | [., 1, $next - 1]),
		(path((.leases, .cooldowns, .freezes, .files)[0].uid, .files[0].gid) | [., 0, $u32 - 1]),
		(path((.leases, .freezes)[0].ttl_ms, .cooldowns[0].every_ms) | [., 1, $month]),
		(path((.leases, .cooldowns, .freezes)[0].owner) | [., 1, 64]),
		(path((.leases, .cooldowns)[0].names[0], .freezes[0].name) | [., 1, 128]),
		(path(.cooldowns[0] | .attempt, .after_ms) | [., 0, $u32]),
		(path(.files[0] | .atime, .mtime) | [., -$seconds, $seconds]),
		(path(.files[0] | .atime_nsec, .mtime_nsec) | [., 0, 999999999]),
		[path(.cooldowns[0].run_token), 0, 9007199254740991], [path(.cooldowns[0].exit), 0, 255],
		[path(.cooldowns[0].signal), 0, 64], [path(.freezes[0].reason), 1, 127], [path(.files[0].path), 1, 255],
		[path(.leases[1].slots), 2, $u32], [path(.leases[2].slot_list[0]), 0, 2], [path(.leases[3].take), 1, 3]] as $bounds
	| ((1, 2) as $side | reduce $bounds[] as $row (.; put($row[0]; $row[$side])) | numbered | line("is there twice")),
		($bounds[] as [$path, $least, $most] | put($path; $least - 1, $most + 1) | numbered
			| line(".\($path[0])[\($path[1])].\($path[2]) is missing or invalid")),
		(.version = 0 | line(".version is missing")), (.next_token = (0, 9007199254740992) | line(".next_token is missing"))
	' saved >bounds || fail "jq cannot write the exports"
while IFS=$'\t' read -r text json; do
	echo "$json" >edited
	code 1 import edited
	told "$text"
done <bounds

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
