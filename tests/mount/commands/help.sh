#!/usr/bin/env bash
# suites: checked first
# Each help fits 80 columns, and begins with an example that runs as printed.
. "${BASH_SOURCE[0]%/*}/../../harness/lib.sh" || exit 1

lokt_start
cd "$T" || exit 1
mkdir bin
ln -s "$LOKT" "$lib_tree/tests/harness/helpers/crontab" bin
printf '%s\n' "LOKT_MOUNT=$M" '@daily ./backup.sh' >~/.crontab
export PATH=$T/bin:$PATH LOKT_MOUNT=$M BRANCH=feature/login LOKT_ROOT=$T/root
for job in backup build; do
	printf '#!/bin/sh\necho ran >>%s.runs\n' $job >$job.sh
	chmod +x $job.sh
done

# fits WORD…: no line of this command's help is wider than a terminal.
fits() {
	same "long lines in the help of 'lokt $*'" "" "$(lokt "$@" --help | LC_ALL=C.UTF-8 grep -E '.{81}')"
}

# example WORD…: the example in the first lines of this command's help succeeds.
example() {
	local lines
	lines=$(lokt "$@" --help | head -n 8 | sed -n '/^Example: /,/^$/s/^    //p')
	[[ $lines = *"lokt $*"* ]] || fail "the help of 'lokt $*' does not begin with an example"
	sh -ec "$lines" >said 2>&1 </dev/null || fail "$lines: exit code $?: $(<said)"
	echo "${1-}" >>tried
}

commands=$(lokt --help | awk '/^  [a-z]/ { print $1 }')
for command in "" $commands "demo mosaic" "demo playground" "demo playground bench"; do
	# shellcheck disable=SC2086 # words
	fits $command
done

# An alias is named in the row of what it stands for.
same "rows for aliases" "" "$({ lokt --help && lokt guard --help; } | grep -E '^  (run|list|ls|--nonblock|--nb) ')"
same "the first flags of guard" "--try --timeout --overdue-after" \
	"$(lokt guard --help | sed -nE 's/^  (-., )?(--[a-z-]+).*/\2/p' | head -n 3 | xargs)"

example
for command in guard cron jobs why last status queue top stats audit lock renew unlock freeze unfreeze declare \
	exists wait name prime mount doctor export import "demo mosaic" unmount; do
	# shellcheck disable=SC2086 # words
	example $command
done
same "the jobs that ran" "ran ran ran" "$(cat backup.runs build.runs | xargs)"
same "commands without an example" version "$(grep -vxFf tried <<<"$commands")"
