#!/usr/bin/env bash
# tools/test NAME… on a made-up project: it builds and runs only what is named, and asks for the packages that this needs.
set -u
tree=$(realpath "$(dirname "$0")/../..")
PATH+=:$tree/.cache/bin
command -v jq >/dev/null || { echo "SKIP: no jq here" && exit 77; }
T=$(mktemp -d) && cd "$T" || exit 1
trap 'rm -rf "$T"' EXIT
mkdir -p tools tests/{harness/helpers,locks} && cp "$tree"/tools/{test,build.sh} tools
cp "$tree/tests/harness/helpers/pick.py" tests/harness/helpers
printf '#!/bin/sh\necho "$1" >>asked\n' | install /dev/stdin tools/deps
echo 'test -e needed' >tests/locks/hold.sh
cat >meson.build <<'END'
project('made-up')
sh = find_program('sh')
needed = custom_target('needed', output: 'needed', command: ['touch', '@OUTPUT@'], build_by_default: true)
broken = custom_target('broken', output: 'broken', command: ['false'], build_by_default: true)
test('hold', sh, args: files('tests/locks/hold.sh'), depends: needed)
test('hold-on-cluster', sh, args: files('tests/locks/hold.sh'), depends: needed, suite: 'extra')
test('two words', sh, args: ['-c', 'true'])
test('long', sh, args: ['-c', 'true'], suite: 'proof')
test('fails', sh, args: ['-c', 'false'])
test('skips', sh, args: ['-c', 'exit 77'])
test('unbuilt', sh, args: ['-c', 'true'], depends: broken)
END

runner=tools/test

fail() {
	printf 'FAIL: %s; it said:\n%s\n' "$1" "$(<said)"
	exit 1
}

# ends CODE LINE ARGUMENT…: tools/test exits with this code, and its last line matches.
ends() {
	rm -f asked
	"$runner" "${@:3}" >said 2>&1
	[ $? = "$1" ] && tail -n 1 said | grep -qx -e "$2" || fail "tools/test ${*:3} does not end with $1 and '$2'"
}

ends 64 "tools/test: no test is named 'hodl'; similar names are hold" hold hodl
[ ! -e build-quick/needed ] || fail "it builds despite an unknown name"

# A test without dependencies must not make meson build everything.
ends 0 '1 passed, 0 failed, 0 skipped' 'two words'
[ ! -e build-quick/needed ] || fail "it builds what the test does not need"

ends 0 '1 passed, 0 failed, 0 skipped' hold hold.sh tests/locks/hold.sh ./tests/locks/hold.sh "$(pwd -P)/tests/locks/hold.sh"
[ "$(<asked)" = functional ] || fail "it asks for the packages of all tests"
ends 1 '0 passed, 1 failed, 0 skipped' unbuilt
ends 1 '1 passed, 1 failed, 1 skipped' fails skips hold-on-cluster.sh
grep -qx test asked || fail "a test in extra does not get its packages"
ends 0 '1 passed, 0 failed, 0 skipped' proof
grep -qx test asked || fail "a proof does not get its packages"

# A folder or a pattern leaves out the long tests, unless it has no others.
for word in tests/locks ./tests/locks/ 'hol*' '*-on-*'; do
	ends 0 '1 passed, 0 failed, 0 skipped' "$word"
done
ends 1 '0 passed, 1 failed, 1 skipped' '[fs]*s'
ends 64 "tools/test: no test is named 'x.'.*" 'x*'

ends 64 '.*the long runs' --all hold
"$runner" --list >said 2>/dev/null
[ "$(paste -sd , said)" = 'fails,hold,hold-on-cluster,long,skips,two words,unbuilt' ] || fail "the list is wrong"

echo "test('long', sh, args: ['-c', 'true'])" >>meson.build
ends 64 "tools/test: 2 tests are named 'long'; rename one" hold
