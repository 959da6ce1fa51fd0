#!/usr/bin/env bash
# suites: once
# Each line for ssh in the README and the manual keeps a deploy of two commands under the lock, and records a failure of the second.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

lokt_start
mkdir bin
ln -s "$LOKT" bin/lokt
export LOKT_MOUNT=$M PATH=$T/bin:$PATH
printf '#!/bin/sh\nlokt exists deploy && echo held >seen\nexit 5\n' | install /dev/stdin restart

# As ssh(1) does, it joins the words after the host, and gives them to a shell.
ssh() {
	while [[ $1 = -* ]]; do shift; done
	sh -c "${*:2}"
}

for page in "$lib_tree"/README.md "$lib_tree"/tools/docs/*.md; do
	"$MANUAL" code "$page"
done | grep '^ssh .*lokt guard' | sort -u >taught
check "a line with -tt is taught" grep -q '^ssh -tt ' taught
while read -r line; do
	rm -f seen
	eval "${line/JOB/'true && ./restart'}" </dev/null
	same "the exit code of $line" 5 $?
	check "the second command of $line runs under the lock" test -e seen
	code 2 last deploy
	told "exit 5"
done <taught
