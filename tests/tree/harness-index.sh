#!/usr/bin/env bash
# harness/helpers/index finds a comment for each function that tests may call, and reports a function that lacks one.
set -u
index=$(realpath "$(dirname "$0")/../harness/helpers/index")
"$index" --check || exit 1
T=$(mktemp -d) && cd "$T" || exit 1
trap 'rm -rf "$T"' EXIT
mkdir -p harness/helpers && cp "$index" harness/helpers

fail() {
	printf 'FAIL: %s; it said:\n%s\n' "$1" "$(<said)"
	exit 1
}

printf '%s\n' '# greet NAME [WORD…]: prints a' '# greeting. It is polite.' 'greet() { :; }' 'lib_own() { :; }' >harness/lib.sh
harness/helpers/index >said 2>&1 || fail "it refuses a good library"
[ "$(tr -s ' \n' ' ' <said)" = 'lib.sh greet NAME [WORD…] prints a greeting ' ] || fail "the index is wrong"

printf '%s\n' 'bare() { :; }' '# old: its name has changed.' 'renamed() { :; }' '# terse NAME' 'terse() { :; }' >>harness/lib.sh
echo lib_own >caller.sh
mkdir harness/lib && echo 'apart() { :; }' >harness/lib/part.sh
! harness/helpers/index --check >said 2>&1 || fail "it accepts functions without a comment"
for name in bare renamed terse lib_own; do
	grep -q "^lib.sh: $name is not described" said || fail "it does not report $name"
done
grep -q "^part.sh: apart is not described" said || fail "it does not read the parts of lib.sh"
