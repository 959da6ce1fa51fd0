#!/usr/bin/env bash
# suites: once
# Every block of the guide runs as it stands and prints what the guide shows, for an ordinary user and for root.
# harness/helpers/transcript.py has the rules. readme.sh and root-install.sh run tools/install and lokt cron, and first-day.sh the timer.
# guide-lock-files.sh protects and clears the mount point, guide-ssh.sh runs the line for ssh, and whenever.sh the Ruby.
# named-guide.sh runs the fixture for pytest, and the jobs for test boards. queue.sh cancels and advances real waiters.
# guide-ci-steps.sh runs the pipeline, and guide-files.sh the chapter without lokt.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/others.sh" || exit 1

need python3 flock hostname
# lokt-jobs(7) and lokt-cron(7) are typed at the place where the guide refers to them.
guide=$T/guide.md
cat "$lib_tree"/tools/docs/lokt-{jobs,cron}.7.md >"$T/inserted.md"
sed "/^## With cat and echo alone/,/^## A watched/{/^## A watched/!d}; /^## A watched cron job/r $T/inserted.md" "$lib_tree/tools/docs/README.md" >"$guide"
# A job in the background is a stand-in, so that no check depends on the time. boot.sh tests --boot.
# The crontab's line runs too, so the board has one more run of the backup.
rules=(--skip '^ssh |^job_type |tools/install|systemctl --user|runs-on|here\b|crontab -l|/etc/cron.d|d=DIR|/stray|import pytest|--cancel 1316|--first 1342|guard board' --replace 'date \+\\%u' 'echo 7' --replace /srv/ "$T/srv/" --replace 'sleep 10 &' './work.sh &'
	--replace ' --boot(\n.*)\nIt comes back.*' '\1' --replace '(backup +ok +)\.' '\1..')
# The guide shows a terminal, where `declare` leaves out the columns that are empty.
rules+=(--replace '(--group web\n.*FREEZE)\n(.*)' '\1 SLOTS OVERDUE\n\2 - -' --replace '(SLOTS)\n(.*)' '\1 OVERDUE\n\2 -')

# follow NAME [ARGUMENT…]: the user of this name follows the guide, in a new home. The arguments are for transcript.py.
follow() {
	local home=$T/$1 count
	mkdir -p "$home/.local/bin" "$home/www" "$T/srv"
	cp "$LOKT" "$LOKTFS" "$lib_tree/examples/chat-alert.sh" "$home/.local/bin"
	printf '#!/bin/sh\nexit 1\n' | install /dev/stdin "$home/.local/bin/systemctl" # never the real one
	printf '#!/bin/sh\n' | install /dev/stdin "$home/.local/bin/curl"
	cp "$home"/.local/bin/{curl,git} # guide-truth.sh has the real git
	: >"$home/rows.csv"
	echo https://chat.example/hook >"$home/.chat-hook"
	chown -R "$1" "$home"
	count=$(env -C "$home" -u XDG_STATE_HOME -u LOKT_OWNER -u LOKT_AGENT_ID HOME="$home" PATH="$home/.local/bin:$PATH" \
		TMPDIR="$T" PYTHONUTF8=1 BRANCH=feature/login python3 "$lib_tree/tests/harness/helpers/transcript.py" "$guide" "${rules[@]}" \
		"${@:2}") || fail "the guide is wrong for $1"
	same "the commands in the guide" 107 "$count"
}

# The sentences name flags too.
for command in guard cron lock unlock freeze unfreeze wait stats jobs last audit mount declare queue; do "$LOKT" $command --help; done >help
while read -r flag; do
	check "lokt has no flag $flag" grep -qE -e "$flag([ ,]|$)" help
done < <(grep -v '^systemctl\|systemctl --failed\|cp --backup\|--no-pager' "$guide" | grep -oE -e '--[a-z][a-z-]+' | sort -u)

# The user's systemd does not serve this HOME.
in_home=(--replace '(serves you at .*)' '\1\nlokt: the mount is inside your home, …')

# follow_alone NAME [ARGUMENT…]: the same without sudo. The user's own mount stands in for root's.
follow_alone() {
	export LOKT_MOUNT=$T/$1/.local/mnt/lokt
	follow "$@" --replace /home/ada "$T/$1" --replace '(?<![\w/])ada\b' "$1" --replace '(?<=["> ])/mnt/lokt' "$LOKT_MOUNT" \
		--replace 'sudo (lokt \w+ gpu(\.| --everyone --slots named))' '\1' \
		"${in_home[@]}" --skip '^sudo |^lokt unmount' --ignore 'lokt: commands may use another'
}

if ! is_root; then
	# Without a mount namespace, the mounts of other tests are in sight.
	name=$(id -un) || skip "this user has no name"
	follow_alone "$name"
	exit
fi

own_mounts
others_mount
{ echo web:x:61100: && cat /etc/group; } >group
check "the group web" mount --bind group /etc/group
trap 'umount -l /mnt/lokt 2>/dev/null' EXIT
unset LOKT_MOUNT

# forget: the machine has never had a mount of root's.
forget() {
	for folder in /mnt /run /var/lib /etc/systemd/system; do
		[ ! -d $folder ] || mount -t tmpfs -o mode=755 none $folder || fail "cannot cover $folder"
	done
}

# Root's mount is the system's from the start, so the guide mounts it a second time.
forget
follow root --replace 'serves you' 'serves all users' --replace '(~|/home/ada)/\.local/mnt' /mnt --replace /home/ada "$T/root" \
	--replace '\bada\b' root --replace '(sudo lokt mount)\n' '\1\nloktfs: read the log in …\n'
code 0 unmount

forget
name=$(id -un "$user")
follow "$name" --replace /home/ada "$T/$name" --replace '\bada\b' "$name" \
	"${in_home[@]}" --launcher "setpriv --reuid=$user --regid=$user --groups=61100"
code 0 unmount

forget
rm -r "${T:?}/$name"
follow_alone "$name" --launcher "setpriv --reuid=$user --regid=$user --clear-groups"
check "the end of that mount" as_user env HOME="$T/$name" "$T/$name/.local/bin/lokt" unmount
