#!/usr/bin/env bash
# suites: checked
# lokt cron --system checks each line as its user, and refuses a lokt that another user could replace.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/others.sh" || exit 1
own_mounts
others_ready

cp "$LOKT" bin && LOKT=$T/bin/lokt
{ echo "web:x:61200:61200::$T/web:/bin/sh" && cat /etc/passwd; } >passwd
{ echo logs:x:61201:web && cat /etc/group; } >group
for file in passwd group; do check "the test's $file" mount --bind $file /etc/$file; done
install -d -o web web
install -d -g logs -m 770 logs
lokt_start allow_other

# convert LINE…: converts these lines, and checks --undo and a second pass.
convert() {
	printf '%s\n' "LOKT_MOUNT=$M" "$@" >old
	"$LOKT" cron --system old >new 2>said || fail "it fails: $(<said)"
	check "--undo by any user" cmp old <(as "$ada" bin/lokt cron --system --undo new 2>undone)
	check "a second pass" cmp new <("$LOKT" cron --system new 2>again)
}

# stays NOTE LINE…
stays() {
	convert "${@:2}"
	check "${*:2} stays" cmp old new
	told "$1"
}

names() {
	grep -oP ' guard \K\S+' new
}

convert '@daily root job' $'0 3 * * *\tweb\t -n job' '@daily web job >>own.log 2>&1' "@daily web job 2>>$T/logs/a" '@daily web root'
same "separate jobs" 5 "$(names | sort -u | wc -l)"
check "the user stays in front" grep -F $'0 3 * * *\tweb\t -n '"$LOKT guard job-" new
refute "a note" grep 'line [0-9]' said again
first=$(names | head -n 1)
convert '@hourly root job'
same "the name in another file" "$first" "$(names)"
convert SITE=b '@daily root job'
refute "other variables give the same name" grep -F "$first" new
convert '@daily root job' SITE=b '@hourly root job'
told "may overlap another line"

stays 'not a user' '@daily no-such-user job'
stays 'not a job' '@daily root'
stays 'log cannot' "@daily nobody job 2>>$T/logs/a"
stays 'log cannot' "HOME=$T" '@daily web job >>own.log 2>&1'
echo pgrep >web/alone
stays processes '@daily web sh alone'
code 0 declare 'deploy-*' --group logs --mount "$M"
stays declaration '@daily nobody deploy'
convert '@daily web deploy'
check "a member of the team" names
mkdir -m 700 closed && cp "$LOKT" closed
LOKT=closed/lokt stays 'cannot run this lokt' '@daily web job'

# ---- who may convert, and with which lokt ----
as "$ada" "$LOKT" cron --system old 2>said
same "without root" 64 $?
told "needs root"
mkdir -m 777 open
install -D -o web "$LOKT" owned/lokt
for directory in web/roots logs open; do install -D "$LOKT" $directory/lokt; done
ln -s web/roots/lokt behind && ln -s "$T/bin" web/hop && ln -s web/hop/ through && ln -s bin/../bin/lokt safe
for program in owned/lokt web/roots/lokt logs/lokt open/lokt ./behind through/lokt; do
	LOKT=$program code 64 cron --system old
	told "only root can replace"
done
LOKT=./safe code 0 cron --system old

lokt_stop
lokt_start
stays "would not find root's mount" '@daily web job'
lokt_stop
