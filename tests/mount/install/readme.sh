#!/usr/bin/env bash
# suites: once extra long
# Pastes each block of the README whole into an interactive bash and zsh, for an ordinary user with a blank in the home's path.
# Each transcript's output must appear, and no command may fail unless its transcript shows a refusal.
#
# The reader's sudo has a stand-in, cc is this machine's compiler, and etcd is there as the playground would install it. No other
# program is supplied. debian.sh runs the quickstart and the tests, first-day.sh has a real systemd, and root-install.sh runs
# root's install.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/others.sh" || exit 1

need git meson zsh etcd ip make pgrep /usr/bin/python3
own_mounts
others_mount
. "$lib_tree/tests/harness/terminal.sh" || exit 1
readme=$lib_tree/README.md name=$(id -un "$user") tree=$T/home/lokt
mkdir -p "$tree" /etc/systemd/system
git -C "$lib_tree" ls-files -z | tar -C "$lib_tree" --null -T - -c | tar -C "$tree" -x || skip "this is no checkout"
trap 'terminal_end; as_user "${home-}/.local/bin/lokt" demo playground stop --dir "$tree/.lokt/demo/playground" 2>/dev/null
	umount -l /mnt/lokt "$T/cache" 2>/dev/null' EXIT
mkdir blocks cache
printf '#!/bin/sh\necho worked\n' | install /dev/stdin "$tree/job.sh"
printf '#!/bin/sh\nlokt exists deploy && echo built\n' | install /dev/stdin "$tree/build.sh"
ops=61100
{ grep -v '^ops:' /etc/group && echo "ops:x:$ops:"; } | install -m 644 /dev/stdin group
check "the team's group" mount --bind group /etc/group
[ ! -e /etc/fstab ] || mount --bind /dev/null /etc/fstab
awk '/^```/ { file = file ? "" : sprintf("blocks/%02d.%s", ++count, substr($0, 4)); next } file { print >file }' "$readme"
[ ! -d "$UNPACKED" ] || check "the cache, where the user can reach it" mount --bind -o ro "$UNPACKED/.." cache

# machine_renew: the machine has never had Lokt. The setuid program exists only in this test's mount namespace.
machine_renew() {
	for directory in /mnt /run /srv /var/lib/lokt /etc/systemd/system; do
		[ ! -d $directory ] || mount -t tmpfs -o mode=755 none $directory || fail "cannot cover $directory"
	done
	install -D -m 4755 "$(type -P setpriv)" /run/setuid/setpriv
	install -D -t /run/bin "$(type -P etcd)"
	printf '#!/bin/sh\nexec %s "$@"\n' "$(type -P "${CC:-cc}")" | install /dev/stdin /run/bin/cc
	printf '#!/bin/sh\nexec /run/setuid/setpriv --reuid 0 --regid 0 --clear-groups -- "$@"\n' | install /dev/stdin /run/bin/sudo
	mkdir "$home"
	chown -R "$user" "$T/home"
}

appears() {
	tm capture-pane -t show -pJS - >said && grep -qE -- "$1" said
}

awaited() {
	wait_until 30 eval 'appears "$pattern" || ! sleep 0.1' || fail "$shell: no '$pattern' in: $(<said)"
}

# enter TEXT [OUTPUT]: pastes the text, waits for each line of the output, and then for the prompt. The screen is in $T/said.
enter() {
	local pattern
	press -R \; clear-history -t show \; set-buffer "$1" \; paste-buffer -p -t show
	press Enter
	while read -r pattern; do
		if [ "$pattern" = '^C' ]; then press C-c; else awaited; fi
	done < <(sed -E "s/[][{}()*+?.|]/\\\\&/g; s/…/.*/g; s/\bada\b/$name/; s/ +/ +/g; /^\^C$/!s/^/^ ?/" <<<"${2-}")
	pattern='^ready> *$' awaited
}

# works TEXT [OUTPUT]: the same, and no command fails, except by Ctrl-C.
works() {
	enter "$@"
	refute "$shell: a command fails: $(<said)" grep -P 'FAILED (?!130)\d' said
}

# transcript TEXT: pastes its commands. One of them fails for each refusal that it shows.
transcript() {
	local output refusals
	output=$(grep -v '^\$ ' <<<"$1")
	refusals=$(grep -cE '^(bash|lokt): ' <<<"$output")
	# Each shell words its errors differently.
	enter "$(sed -n 's/^\$ //p' <<<"$1")" "$(sed -E 's/^bash: .*: .(.*)/…\1/' <<<"$output")"
	same "$shell: the commands that fail in: $(<said)" "$refusals" "$(grep -cP 'FAILED (?!130)\d' said)"
}

# cron_line TEXT: runs its command as cron would. The backup is the user's own script, which the machine lacks.
cron_line() {
	enter "env -i HOME=\"\$HOME\" PATH=/usr/bin:/bin sh -c '${1#*  }' 2>>~/log; lokt jobs; lokt why backup" \
		$'backup …failed\n…| …/srv/backup.sh'
}

# colleague WHO LINE: another user runs the line, with root's install. The output is in $T/said.
colleague() {
	as "$1" env -i -C / PATH=/run/bin:/usr/bin:/bin bash -c "$2" >said 2>&1
}

# team_follow TEXT: changes to the team's mount, lets colleagues try it, and returns to the private one. A copy of the reader's
# programs stands in for root's install, which would build them again.
team_follow() {
	local freeze member=$bob:$bob:$ops
	freeze=$(sed -n 's,^\$ \(echo .*/freezes/.*\),\1,p' "$readme")
	works wait
	check "root's state" mount -t tmpfs -o mode=755 none /var/lib
	works "${1/sudo tools\/install/sudo cp ~/.local/bin/lokt ~/.local/bin/loktfs /run/bin}" 'Lokt now serves all users at /mnt/lokt'
	check "any user takes a lock" colleague "$carol" 'lokt guard db -- true'
	refute "a user outside the group freezes" colleague "$carol" "$freeze"
	check "a member freezes" colleague "$member" "$freeze"
	enter 'lokt guard db -- true' $'lokt: db is frozen by …repairs\nFAILED 2'
	enter 'lokt guard db -E 75 -- true' 'FAILED 75'
	enter "lokt guard other -E 75 -c 'exit 2'" 'FAILED 2'
	works 'lokt lock other 1h'
	check "a member releases by force" colleague "$member" 'lokt unlock other --force'
	works "$(<"$sharing")" worked
	quoted 'lokt queue gpu'
	works 'sudo lokt unmount --forget /mnt/lokt && sudo rmdir /mnt/lokt'
	check "root's state is gone" umount -l /var/lib
	rm /run/bin/lokt{,fs}
	works "$(tail -n 2 "$installing")"
}

# follow FILE: pastes one block. The mosaic is smaller, so that it ends soon.
follow() {
	local text
	text=$(sed 's/lokt demo mosaic/& --grid 8x8 --workers 8/; s/2304 tiles/64 tiles/' "$1")
	case ${1##*.}:$text in
	python:*) works "/usr/bin/python3 $T/$1" 'only one process is here at a time' ;;
	crontab:*) cron_line "$text" ;;
	console:*) transcript "$text" ;;
	*--boot*) enter "$text" '…@reboot' ;;
	*playground*) works "$text" && works "(cd / && PATH=/none $(sed -n 's/.*Stop with: //p' said))" ;;
	*admins=*) team_follow "$text" ;;
	*tools/install*)
		lokt_start
		works "$text" "    sudo '$home/.local/bin/loktfs' --upgrade $M"
		lokt_stop
		check "the manual" test -s "$home/.local/share/man/man1/lokt.1"
		;;
	*) works "$text" ;;
	esac
	pasted=$((pasted + 1))
}

# quoted COMMAND [OUTPUT]: a sentence of the README has this command, and it works.
quoted() {
	check "the README has $1" grep -qF "\`$1\`" "$readme"
	works "$@"
}

# tasks_follow: pastes each line of the table of tasks.
tasks_follow() {
	local task count=0
	while IFS= read -r task; do
		case $task in
		*build.sh*) works "$task" $'built\nworked' ;;
		*) works "$task" worked ;;
		esac
		count=$((count + 1))
	done < <(sed -n '/^| task |/,/^$/s/^| .* | `\(.*\)` |$/\1/p' "$readme")
	same "the tasks" 5 $count
}

tm new-session -d -s show -x 300 -y 50 cat || fail "no terminal"
for shell in 'bash --norc' 'zsh -f'; do
	home="$T/home/a ${shell% *} user" pasted=0
	machine_renew
	# The playground gets its default ports in a network namespace. A container has no USER.
	tm respawn-pane -k -t show unshare -n sh -c 'ip link set lo up && exec "$@"' sh setpriv --reuid="$user" --regid="$user" --clear-groups \
		env -i -C "$tree" LD_PRELOAD="$LD_PRELOAD" HOME="$home" PATH=/run/bin:/usr/bin:/bin TERM=screen LANG=C.UTF-8 \
		CFLAGS='-O0 -fno-lto' PS1='ready> ' "$(PATH=/usr/bin:$T/cache/bin type -P "${shell% *}")" "${shell#* }"
	sees '^ready>'
	works "trap 'echo FAILED \$?' ERR"
	enter $'false\ntrue' 'FAILED 1'
	# team_follow pastes the block about a fair pool, which is for the team's mount.
	installing=$(grep -l '^tools/install' blocks/*) sharing=$(grep -l -e --fair blocks/*)
	for block in blocks/*; do
		[ "$block" = "$sharing" ] || follow "$block"
	done
	same "the pasted blocks" 13 $pasted
	tasks_follow
	check "the mosaic has used the mount" as_user grep -q '"name":"mosaic"' /mnt/lokt/audit.jsonl
	works wait
	works examples/playground.sh
	works 'cp ~/.local/bin/lokt-playground ~/new && mv ~/new ~/.local/bin/lokt-playground' # as a reinstall does
	quoted 'tools/install --remove'
	same "the playground's processes that are left" "" "$(pgrep -f "^$home/.local/bin/lokt-playground")"
	check "the logs stay" test -d "$home/.local/state/lokt"
	same "mounts that are left" 0 "$(grep -c ' fuse.loktfs ' /proc/self/mounts)"
	same "files that are left" "" "$(find "$home/.local" ! -type d ! -path '*/state/*')"
done
