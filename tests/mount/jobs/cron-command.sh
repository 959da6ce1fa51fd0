#!/usr/bin/env bash
# suites: checked first
# lokt cron: the form of a converted line, each reason to leave one, --undo, and bad input.
# shellcheck disable=SC2088 # a crontab's text
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/others.sh" || exit 1

mkdir -p bin 'my jobs' && ln -s "$LOKT" "$lib_tree/tests/harness/helpers/crontab" bin
PATH=$T/bin:$PATH
lokt_start "$(for_others)"

# convert LINE…: converts a crontab with these lines from line 4 on, and undoes that. $new has the last line.
convert() {
	printf '%s\n' "LOKT_MOUNT = \"$M\"" "HOME=$T" "PATH=/usr/bin:$T/bin" "$@" >old
	./bin/lokt cron old >new 2>said || fail "it fails: $(<said)"
	check "--undo of $*" cmp old <(lokt cron --undo <new 2>undone)
	new=$(tail -n 1 new)
}

# becomes LINE WANTED: "guard NAME" stands for the words that each converted line has.
becomes() {
	convert "$1"
	same "$1" "$2" "$(sed -E "s,$T/bin/lokt (guard \S+)-[0-9a-f]{6} --try --close,\1,; s/--overdue-after //" <<<"$new")"
}

# sections_exist: the notes cite a section, and each is in the page that they name.
sections_exist() {
	local page section
	sed -n 's/.* see "\(.*\)" in \(lokt-[a-z]*\)(7)$/\2.7 \1/p' said >cited
	check "a section in: $(<said)" test -s cited
	while read -r page section; do
		check "the section $section" "$MANUAL" text "$page" "$section"
	done <cited
}

# stays NOTE LINE…: the last line stays, and its note has this text.
stays() {
	convert "${@:2}"
	same "a line that must stay" "${*: -1}" "$new"
	check "the note for $new: $(<said)" grep -q "line $(($# + 2)) is unchanged: .*$1" said
	! grep -q '; see "' said || sections_exist
}

names() {
	grep -oP ' guard \K\S+' new | sort -u | wc -l
}

becomes $' -0 3\t* * *  -n cd app && ./backup.sh \t' $' -0 3\t* * *  -n guard backup 30h -c \'cd app && ./backup.sh\' \t'
told "converted 1 line, and left 0"
told "after a reboot"
check "the end of its watch" grep -qE "lokt jobs --forget backup-\w{6} --mount $M$" undone
check "a job that has never run has no watch" grep -q "if the job has run" undone
echo "@reboot $LOKT mount $M" | lokt cron --undo >/dev/null 2>said
same "the note about the entry of lokt mount --boot" \
	"lokt: line 1 is unchanged: it starts the mount at boot; remove it by hand if you no longer need Lokt" "$(<said)"
echo "@reboot '/opt/my tools/lokt' mount /mnt/lokt >/dev/null 2>&1" | lokt cron --undo >/dev/null 2>said
told "remove it by hand"
for line in 'lokt mount && /srv/worker' 'lokt mount; lokt guard w -- /srv/worker' '/srv/worker & loktfs /mnt/lokt'; do
	echo "@reboot $line" | lokt cron --undo >/dev/null 2>said
	told "edit it by hand"
done
becomes '@hourly restic backup /home >>~/b.log 2>&1' "@hourly guard restic-backup 3h -c 'restic backup /home' >>~/b.log 2>&1"
becomes '@weekly cd a && job 2>>log' "@weekly guard job 8d -c 'cd a && job 2>>log'"
becomes '@monthly job 2>>/dev/null' "@monthly guard job 32d -c 'job 2>>/dev/null'"
becomes '0 0 8-14 * */7 A=b mysql -u me secret' "0 0 8-14 * */7 guard mysql 36d -c 'A=b mysql -u me secret'"
becomes '@daily dump | gzip >db.gz' "@daily guard dump 30h -- /bin/bash -o pipefail -c 'dump | gzip >db.gz'"
becomes '@daily test -x job && curl https://a/b.php' "@daily guard curl 30h -c 'test -x job && curl https://a/b.php'"
becomes '@daily $REDIS -a hunter2 save' "@daily guard REDIS 30h -c '\$REDIS -a hunter2 save'"
becomes '@daily python3 -c "login(hunter2)"' "@daily guard job 30h -c 'python3 -c \"login(hunter2)\"'"
becomes '1,31 * * * * job' "1,31 * * * * guard job 90m -c 'job'"
becomes '1,32 * * * * job' "1,32 * * * * guard job 3h -c 'job'"
becomes '*/5 0-23 * * * job' "*/5 0-23 * * * guard job 2h -c 'job'"
becomes '* * * * * sleep 9; php artisan tick' "* * * * * guard artisan-tick --shared 61m -c 'sleep 9; php artisan tick'"
told "line 4 may still overlap"
told "a job with --shared may overlap"
told "line 4 has a ';'"

for command in 'curl -s URL' '/usr/bin/curl -sofile URL' 'curl --fail-early URL' 'curl URL && rm -f a' 'curl -f URL && curl URL'; do
	becomes "@daily $command" "@daily guard curl 30h -c '$command'"
	told "line 4 has curl without -f"
done
for command in 'curl -fsS URL' 'curl -sSLf URL' 'curl URL --fail' 'curl --fail-with-body URL' 'curl -f a;curl -f b' 'job >curl.log'; do
	convert "@daily $command"
	told "converted 1 line"
	refute "a note about $command" grep 'without -f' said
done

convert '@reboot lokt mount' A=1 '0 3 * * * job' A=2 '0 9 * * * job' A=1 '0 15 * * * job'
same "jobs with equal variables, and their merged watch" "2 2" "$(names) $(grep -c 'after 15h' new)"
refute "a warning although the crontab mounts" grep 'after a reboot' said
{ cat new && echo '@daily job'; } >longer
lokt cron longer >new 2>said
same "names after a plain line is added" 3 "$(names)"
told "line 11 may overlap another line"

stays 'byte order mark' $'\xef\xbb\xbf@daily job'
stays 'guard already' '@daily lokt guard a -- cd b && job'
stays 'at boot' '@reboot job'
stays 'cannot be read' '5/10 * * * * job'
stays 'never starts' '0 0 30 2 * job'
stays 'too rarely' '0 0 29 2 * job'
stays "user's name" '@daily root job'
stays SHELL SHELL=/bin/fish '@daily job'
stays '|' SHELL=/bin/zsh '@daily job | gzip'
stays 'too long' "@daily job $(printf 'x%.0s' {1..950})"
stays Ansible '#Ansible: backup' '@daily job'
stays Puppet '# Puppet Name: backup' A=1 '@daily job'
stays Ansible '# Ansible managed' '# END ANSIBLE MANAGED BLOCK' '@daily job'
convert '# no longer managed by Ansible' '#Ansible: a' '@daily a' '@daily b' '#Ansible: c' '#@daily c' '@daily d' '# '{BEGIN,END}' ANSIBLE MANAGED BLOCK' '@daily e'
same "the jobs after managed ones" 3 "$(names)"
stays Chef '# Chef Name: backup' 'MAILTO="ada"' '@daily job'
stays Chef '# Generated by Chef Infra Client. Changes will be overwritten.' '# a comment' '@daily a' '@daily job'
stays Salt '# Lines below here are managed by Salt, do not edit' '# SALT_CRON_IDENTIFIER:a' '@daily a' '@daily job'
stays Salt '# This file is managed by Salt.' '@daily job'
convert '@daily a' '# Chef Name: b' '@daily b' '@daily c' '# Lines below here are managed by Salt, do not edit'
same "the jobs beside those of Chef and Salt" 2 "$(names)"
convert '@daily job'
plain=$new
while IFS='|' read -r tool begin end; do
	stays "$tool" "$begin" '@daily a' '' '# END ANSIBLE MANAGED BLOCK' '@daily job'
	convert "$begin" '@daily a' "$end" '@daily job'
	same "the job after the block of $tool" "$plain" "$new"
	same "a converted line in that block" '@daily job' "$(printf '%s\n' "$begin" "$plain" "$end" | lokt cron --undo 2>said | sed -n 2p)"
	told "if $tool adds guard"
done <<'END'
whenever|# Begin Whenever generated tasks for: shop at: 2026-03-01 12:00:00 +0000|# End Whenever generated tasks for: shop at: 2026-03-01 12:00:00 +0000
Plan|# Begin Plan generated jobs for: main|# End Plan generated jobs for: main
Deployer|###< shop|###> shop
Magento|#~ MAGENTO START 69dd2b02|#~ MAGENTO END 69dd2b02
Salt|#-- start managed zone --|#-- end managed zone --
END
stays 'log cannot' '@daily job >>none/log 2>&1'
stays 'log cannot' '@daily job 2>>~/bin'
stays 'log cannot' "LOGS=$T/none" '@daily job >>$LOGS/log 2>&1'
convert "LOGS=$T/none" "LOGS=$T" '@daily job >>$LOGS/log 2>&1' '@daily job >>/home/$LOGNAME/log 2>&1'
same "jobs whose logs have variables" 2 "$(names)"
echo 'pgrep -f alone' | tee 'my jobs/alone' | install /dev/stdin bin/alone
while IFS=: read -r note command; do
	stays "$note" "@daily $command"
done <<END
carriage:job$(printf '\r')
#:job # nightly
%:date +%F
backslash:job \\
|:job || echo failed
|:job | gzip >a && upload
|:echo a | logger
background:job &
cronic:cronic job
&>:job &>log
grep:/bin/grep a b
test:[ -f a ] && job
test:test -x a -a ! -d b && a
grep:egrep a b && job
|:tar c {a,b} | gzip
secret:db_password=a job
alert:cd sbin && ./chat-alert.sh - sent
own lock:flock -n a job
machine:update && reboot
secret:PGPASSWORD=a job
alert:check --trouble
previous run:run-this-one rsync a b
previous run:/usr/bin/killall -9 rsync 2>/dev/null; rsync a b
previous run:killall -q -u ada ssh 'job.sh' >log 2>&1 || true; cd app && A=b nice -n 5 ./job.sh
previous run:killall python3; sleep 5; /usr/bin/python3 job.py
processes:alone
processes:sh "\$HOME"/bin/alone
processes:sh '$T/my jobs/alone'
END

for command in 'killall -HUP rsyslogd' 'killall firefox; rm -r .cache/firefox' 'killall ssh; ssh-add' 'job; killall job' \
	'job && killall player && player' 'job --not run-this-one a'; do
	convert "@daily $command"
	told "converted 1 line"
done

echo pgrep >"$M/files/script" && ln -s "$M/files/script" link && mkfifo fifo
convert "@daily job $L/x $M/audit link fifo"
same "a line that names files of the mount, and the locks that it took" "1 0" "$(names) $(count '.event == "acquire"')"

code 0 declare 'pool-*' --everyone --slots 2 --mount "$M"
stays declaration '* * * * * pool'
if is_root; then
	cp "$LOKT" lokt
	code 0 declare 'job-*' --user 0 --mount "$M"
	convert '@daily job'
	check "a stranger's line stays" cmp old <(as "$ada" ./lokt cron old 2>said)
	told "a declaration would refuse"
fi

# ---- edited lines ----
undo() {
	lokt cron --undo <<<"@daily /bin/lokt guard mine $1" 2>said
}
same "harmless edits" "@daily job" "$(undo "-q --try --close --overdue-after 2d --shared -c 'job' -q")"
same "an added --max-time" "@daily job" "$(undo "--try --close --max-time 1h30m --overdue-after 2d -c 'job'")"
for edit in "--every 1h -c 'job'" "-c 'job' --every 1h" "-c 'a; b' && ping" "-c 'a; b' >>log 2>&1"; do
	same "$edit" "@daily /bin/lokt guard mine --try --close $edit" "$(undo "--try --close $edit")"
	told "line 1 is unchanged"
done

# reviewed NOTE SCHEDULE TIME…: these converted lines of one job stay, and get this note or none.
reviewed() {
	{ echo "LOKT_MOUNT=$M" && printf "%s /bin/lokt guard mine --try --close --overdue-after %s -c 'job'\n" "${@:2}"; } >old
	lokt cron old >new 2>said
	check "converted lines stay" cmp old new
	same "the note for ${*:2}" "$1" "$(sed -n 's/^lokt: line .*its schedule \([^;]*\);.*/\1/p; /^lokt: line/p' said)"
}
reviewed '' @daily 25h
reviewed '' @daily 5d
reviewed '' '*/5 * * * *' 2h
reviewed '' '0 6 * * 1-4' 26h '0 6 * * 5' 74h
reviewed 'needs --overdue-after 30h' @daily 1d
reviewed 'needs --overdue-after 90h' '0 6 * * 1-4' 26h '0 6 * * 5' 30h
reviewed 'needs only --overdue-after 30h' @daily 121h

# ---- lines that kill their previous run, and that an earlier release has converted ----
# review FLAGS: the notes for a converted line are in the file said.
review() {
	printf '%s\n' "LOKT_MOUNT=$M" "@daily /bin/lokt guard mine --try --close --overdue 30h $1" >old
	lokt cron old >new 2>said
	check "a converted line stays" cmp old new
}
review "-c 'killall job; job'"
told "line 2 begins by killing its previous run"
told "lokt jobs --forget mine --mount $M"
review "--shared -c 'killall job; job'"
refute "a note although no run is skipped" grep 'line 2' said
review "-c 'job' --max-time 1h"
told "line 2 has a flag after its quoted command"

command='run-this-one fetch'
name=run-this-one-fetch-$(printf '%s' "$(uname -n) $(id -u) $command" | sha256sum | cut -c -6)
stays 'previous run' "@daily $command"
refute "a note about a watch that it does not have" grep -e --forget said
code 0 guard "$name" --overdue-after 30h --mount "$M" -- true
stays 'previous run' "@daily $command"
check "the line that forgets the watch" sh -ec "$(grep -o "lokt jobs --forget $name .*" said || echo false)"
refute "the watch is left" test -e "$M/jobs/$name"

# ---- errors ----
printf '%s\n' "LOKT_MOUNT=$M" '@daily a' "LOKT_MOUNT=$T/none" '@daily b' >lost
LOKT_MOUNT=$M lokt cron lost >new 2>said
same "without a mount" 1 $?
check "it prints its input" cmp lost new
code 1 cron <(grep -v @daily lost)
lokt cron old >/dev/full 2>said
same "a failed write" 1 $?
code 1 cron /dev/zero
told NUL
code 1 cron <(yes)
told "1 MiB"
code 1 cron --undo <(yes)
told "larger than any conversion of 1 MiB"
{
	printf '%s\n' "LOKT_MOUNT=$M" '@daily /bin/true'
	yes "#$(printf '%0998d' 0)" | head -c $((1048576 - 100 - ${#M}))
	printf '\n%s\n' '@daily /bin/true a' '@daily /bin/true b'
} >large
lokt cron large >grown 2>said || fail "a crontab of nearly 1 MiB is not converted: $(<said)"
check "it grows past 1 MiB" test "$(wc -c <grown)" -gt 1048576
check "--undo restores it" cmp large <(lokt cron --undo grown 2>said)
code 1 cron missing
code 64 cron old new
if command -v script >/dev/null; then
	check "the usage on a terminal" grep -q 'usage: lokt cron' <(script -qc 'lokt cron' /dev/null </dev/null)
fi

for word in cd source export A=/b; do
	PATH=$T/bin code 127 guard x --mount "$M" -- "$word" a
	told "-c 'THE WHOLE LINE'; "
done
sections_exist
advice=$(grep -oP "for a pipe use: .* \K-- .*'THE WHOLE LINE'" said) || fail "no advice for a pipe: $(<said)"
eval "code 1 guard x --mount '$M' ${advice/THE WHOLE LINE/cd . \&\& false | gzip >dump.gz}"
code 126 guard x --mount "$M" -- . ./env
told "-c 'THE WHOLE LINE'; "

# A tool's line stays unchanged even if its job is watched.
convert '@daily true deployed'
check "the deployed job" env LOKT_MOUNT="$M" sh -c "${new#@daily }"
stays whenever '# Begin Whenever generated tasks for: shop' '@daily true deployed'
