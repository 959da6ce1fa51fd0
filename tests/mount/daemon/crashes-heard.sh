#!/usr/bin/env bash
# suites: once first
# The harness fails a test for each kind of crash and report, even if the test sees none of it. It excuses an intended crash.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

# inner LINE: runs a test that has this as its second line.
inner() {
	printf '. %q\n%s\ntrue\n' "$lib_tree/tests/harness/lib.sh" "$1" >inner.sh
	bash "${@:2}" inner.sh >said 2>&1
}

# fails LINE TEXT…: such a test fails, and prints each text.
fails() {
	local text
	! inner "$1" || fail "a test passes with: $1"
	for text in "${@:2}"; do told "$text"; done
}

inner 'lokt_start; lokt_die ABRT; lokt_die SEGV' || fail "an intended crash fails the test: $(<said)"
fails 'lokt_start; lokt_die ABRT; kill -ABRT $D; wait_until 5 lib_dead $D' 'crashed: SIGABRT' 'ended: Aborted; starting another'
fails 'lokt_start; "$LOKT" guard x --mount $M -- sh -c "kill -SEGV \$PPID"' 'lokt (pid' 'crashed: SIGSEGV'
fails 'x=$(smae a b c 2>/dev/null)' 'inner.sh:2: smae: command not found'
fails 'x=$(same what 1 2)' 'inner.sh:2: FAIL: what'
fails 'refute what grep word missing' 'inner.sh:2: FAIL: what' 'missing: No such file'

LOKT_TEST_KEEP=1 TMPDIR=$T inner 'same traced "" "$({ true; } 2>&1)"' -x || fail "the trace changes a test: $(<said)"
told '+inner.sh:2: same traced'
told "The test's files are in $(echo "$T"/lokt-test.*)"

echo 'smae a b c; true' >alone.sh
refute "a script without lib.sh passes with an unknown command" "$lib_tree/tests/harness/helpers/strict" ./alone.sh

# The sanitized build is always gcc's, so a machine without gcc has no such reports.
type -P gcc >/dev/null || exit 0
cat >faulty.c <<'END'
#include <assert.h>
#include <limits.h>
#include <stdlib.h>
int main(int argc, char **argv)
{
	assert(*argv[1] != 'a');
	for (int i = 0; *argv[1] == 'l' && i < 9; i++)
		*argv = malloc(9);
	return *argv[1] == 'o' ? INT_MAX - 1 + argc : 0;
}
END
gcc -fsanitize=address,undefined -o loktfs faulty.c && ./loktfs none || skip "gcc has no working sanitizers here"
fails "$T/loktfs assert 2>&-" "faulty.c:6: main: Assertion"
fails "$T/loktfs leak 2>&-" 'LeakSanitizer: detected memory leaks'
fails "$T/loktfs overflow 2>&-" 'runtime error: signed integer overflow'
