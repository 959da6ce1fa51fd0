#!/usr/bin/env bash
# suites: once
# What the pages tell a user to do to the files of their account. The line for ~/.bashrc reports trouble in an interactive shell
# and lets rsync in. The instructions for uninstalling lead to a command that installs the restored crontab.
# shellcheck disable=SC2016 # Markdown's backticks, and the text of a script
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

need rsync setsid
mkdir -p ~/.local/bin && cp "$LOKT" "$lib_tree/tests/harness/helpers/crontab" ~/.local/bin
export LOKT_MOUNT=$M
lokt_start

# The line needs no PATH. The stand-in for ssh reads ~/.bashrc, as bash does under sshd.
bashrc() {
	grep -oP '[^`]+(?=` into `~/.bashrc)' "$lib_tree/tools/docs/lokt-jobs.7.md" >~/.bashrc || fail "no line for ~/.bashrc"
	code 3 guard backup --overdue-after 26h -c 'exit 3'
	check "an interactive shell" grep -q '^backup' <(PATH=/usr/bin:/bin setsid -w bash -ic true 2>&1 </dev/null)
	printf '#!/bin/sh\nshift\nBASH_ENV=~/.bashrc exec bash -c "$*"\n' | install /dev/stdin ssh
	echo data >sent
	rsync -e ./ssh sent "host:$T/received" >said 2>&1 || fail "rsync fails while a job is in trouble: $(<said)"
	check "the copy" cmp sent received
}

# uninstall PAGE HEADING: follows that section's link about the conversion, and runs the first command that it finds there.
uninstall() {
	local anchor command
	anchor=$(sed -n "/^#* $2\$/,/--remove/p" "$lib_tree/$1" | grep -oP '\[[^]]*undo[^]]*\]\(\S*lokt-cron.7.md#\K[^)]+') ||
		fail "$1 has no link about undoing the conversion"
	command=$(sed -n "/^#* ${anchor//-/ }\$/I,\$p" "$lib_tree/tools/docs/lokt-cron.7.md" | grep -m 1 -A 1 '^```sh' | tail -n 1)
	printf '%s\n' "LOKT_MOUNT=$M" '@daily true' >original
	~/.local/bin/lokt cron original >~/.crontab 2>said
	check "the conversion" grep -q ' guard ' ~/.crontab
	PATH=~/.local/bin:$PATH sh -ec "$command" >said 2>&1 || fail "$command: $(<said)"
	same "the crontab after the steps of $1" "$(<original)" "$(<~/.crontab)"
}

bashrc
uninstall README.md Uninstall
uninstall tools/docs/loktfs.8.md Uninstalling
