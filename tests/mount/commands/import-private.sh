#!/usr/bin/env bash
# suites: checked
# At no moment of an import are a file's contents outside its folder, whose mode may be all that protects them.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/move-lib.sh" || exit 1
need strace

single old
mkdir -m 700 "$M/files/private"
echo salary >"$M/files/private/pay"
ln "$M/files/private/"{pay,link}
"$LOKT" export >saved || fail "the export"
wanted=$(picture)

# The first rename is the folder's, the second the file's, and the third the link's.
for rename in 2 3; do
	single "new$rename"
	strace -o /dev/null -e trace=renameat2 -e "inject=renameat2:error=EIO:signal=KILL:when=$rename" "$LOKT" import saved &>said
	check "rename $rename: the import has written the contents" grep -rq salary "$M/files"
	same "rename $rename: what is outside the folder" private "$(ls -A "$M/files")"
	"$LOKT" export >half || fail "an export after half an import"
	refute "the export has a temporary file" grep -F .lokt-import half
	code 0 import saved
	same "rename $rename: the mount after a second import" "$wanted" "$(picture)"
done
