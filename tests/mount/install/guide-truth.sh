#!/usr/bin/env bash
# suites: once
# Checks that the guide's recipes never report a job in trouble as "ok", on one host and on a cluster. When root runs this
# test, two ordinary users run the recipes.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/move-lib.sh" || exit 1
. "$lib_tree/tests/harness/others.sh" || exit 1

need git gzip
! is_root || others_ready
mkdir -p home/.local/bin srv && cp "$LOKT" "$lib_tree/examples/chat-alert.sh" home/.local/bin
cat "$lib_tree"/tools/docs/{README,lokt-jobs.7,lokt-cron.7}.md >"$T/guide.md"

# job PATH: a stand-in that notes its run, and then does what the file NAME.does says.
job() {
	printf '#!/bin/sh\nname=$(basename "$0" .sh)\necho "$name" >>ran\n[ ! -e "$name.does" ] || . "./$name.does"\n' |
		install /dev/stdin "$1"
}
for program in srv/{backup,prune,export,upload,copy,mirror,thumbs,scrub,upgrade,deploy}.sh home/.local/bin/{curl,systemctl}; do
	job "$program"
done

# does NAME SCRIPT: from now on that stand-in runs this script.
does() {
	echo "$2" >"work/$1.does"
}

# by WHO LINE: this user runs the line. Without root each user is the test's own.
by() {
	local user=()
	! is_root || user=(as "$1")
	"${user[@]}" env -C work HOME="$T/home" PATH="$T/home/.local/bin:$PATH" sh -c "umask 0; $2"
}

# recipe TEXT [EDIT]: prints the guide's only block with this text. Of a crontab it prints the variables and that line.
recipe() {
	local block
	block=$("$lib_tree/tests/harness/helpers/manual" block "$T/guide.md" "$1") || fail "the guide has no single block with $1"
	awk -v text="$1" '!/^[0-9*]/ || index($0, text)' <<<"$block" |
		sed -E "s/^[0-9*]\S* +(\S+ +){4}//; s,(/srv|\.)/([a-z]+\.sh),$T/srv/\2,g; s,/home/ada,$T/home,; ${2-}"
}

# runs WHO TEXT [EDIT]: the user runs that recipe. Prints the stand-ins that have run.
runs() {
	local line
	line=$(recipe "${@:2}") || exit
	install -m 666 /dev/null work/ran
	by "$1" "$line" >said 2>&1 </dev/null
	xargs <work/ran
}

# trouble_is DESCRIPTION NAMES: these jobs are in trouble, as the second host sees it.
trouble_is() {
	catch_up "$first" "$second"
	same "$1" "$2" "$("$LOKT" jobs --trouble --json --mount "$T/$second" | jq -r '.jobs[].name' | sort | xargs)"
}

has_waiters() {
	[ "$(status "$1" '.waiters | length')" = "$2" ]
}

nightly='backup --try --overdue-after 26h -- lokt' weekly='guard prune' ping='trouble >/dev/null'

shared_lock() {
	does backup 'exit 1'
	same "the backup" backup "$(runs "$ada" "$nightly")"
	same "the prune" prune "$(on "$second" && runs "$ada" "$weekly")"
	check "work by hand" by "$ada" 'lokt guard repo -- true'
	trouble_is "other work hides no failed backup" backup
	if is_root; then
		does backup true
		same "a colleague's backup" backup "$(runs "$bob" "$nightly")"
		trouble_is "a colleague hides none" backup
		same "a stranger's --ack" 4 "$(by "$carol" 'lokt jobs --ack backup' 2>said; echo $?)"
		check "the colleague's watch ends" by "$bob" 'lokt jobs --forget backup'
		trouble_is "it stays" backup
	fi

	does backup true
	hold holder repo
	runs "$ada" "$nightly" >ran &
	local backup=$!
	wait_until 10 has_waiters repo 1 || fail "the backup does not wait: $(<said)"
	check "why" grep -q 'lokt, waiting for repo' <(by "$ada" 'lokt why backup')
	trouble_is "a wait is no success" backup
	let_go "$holder"
	wait $backup
	trouble_is "a success" ""
}

maintenance() {
	local recipe='--under-lease --close -- ./upgrade.sh' edit='s/ deploy / backup /'
	does backup 'exit 1'
	same "the backup" backup "$(runs "$ada" "$nightly")"
	check "Ada may freeze her job" "$LOKT" declare backup --user "$(by "$ada" 'id -u')" --group none
	same "the maintenance" upgrade "$(runs "$ada" "$recipe" "$edit")"
	check "it leaves no lease or freeze" state_is backup free
	trouble_is "maintenance hides no failed backup" backup
	check "the declaration gets the watch" "$LOKT" declare backup --overdue-after 26h
	trouble_is "a declaration hides none" backup
	same "more maintenance" upgrade "$(runs "$ada" "$recipe" "$edit")"
	trouble_is "nor does maintenance of a declared job" backup
}

# message: prints what the guide's line sends without its key, if it sends anything. chat-hook.sh tests the JSON.
message() {
	rm -f work/sent
	echo https://chat.example/hook >work/.chat-hook
	runs "$ada" '.trouble text' 's/ text$//' >/dev/null
	[ ! -e work/sent ] || cat work/sent
}

# The backup has failed.
alerts() {
	does curl '[ "$4" != -d ] || echo "$5" >sent'
	same "the first message" "backup exit=2" "$(message)"
	same "the same list" "" "$(message)"
	same "a ping in trouble" "" "$(runs "$ada" "$ping")"
	check "--ack" by "$ada" 'lokt jobs --ack backup'
	same "a ping after --ack" curl "$(runs "$ada" "$ping")"
	same "the message after --ack" "exit=0" "$(message)"

	does prune 'exit 1'
	same "a second job fails" prune "$(runs "$bob" "$weekly")"
	same "a ping after that" "" "$(runs "$ada" "$ping")"
	check "its message" grep -qE '^prune( \(\S+\))? exit=2$' <(message)
	same "the first fails again" backup "$(runs "$ada" "$nightly")"
	mv work/curl.does sends && does curl 'exit 22'
	same "a message that is not delivered" "" "$(message)"
	mv sends work/curl.does
	check "it is sent again" grep -q '^backup prune.* exit=2$' <(message)
	same "the message without a mount" "exit=3" "$(LOKT_MOUNT=$T/srv message)"
	code 0 jobs --ack backup prune
}

# The script leaves a helper, which ends when the test closes descriptor 8.
helper() {
	mkfifo -m 666 work/agent && exec 8<>work/agent
	does backup 'cat 8>&- <agent >/dev/null 2>&1 & exit 1'
	same "a script that fails" backup "$(runs "$ada" 'backup --try --overdue-after 26h -- /srv' 's/backup/agent/' 8>&-)"
	check "its helper keeps the lock" state_is agent held
	trouble_is "the failure shows at once" agent
	exec 8>&-
	wait_until 10 state_is agent free || fail "the helper does not end"
	trouble_is "the helper's end is no success" agent
	code 0 jobs --forget agent
}

whole_line() {
	does export 'echo data; echo broken >&2; exit 1'
	same "a line under -c" export "$(runs "$ada" 'guard sales')"
	trouble_is "its last command counts" sales
	hold holder sales
	same "a skipped start" "" "$(on "$second" && runs "$ada" 'guard sales')"
	let_go "$holder"
	same "the data and the log" "data broken" "$(<work/sales.csv) $(head -n 1 work/sales.log)"
	code 0 jobs --forget sales
	same "a Sunday" scrub "$(runs "$ada" 'guard scrub' 's/date \+.%u/echo 7/')"
	same "a Monday" "" "$(runs "$ada" 'guard scrub' 's/date \+.%u/echo 1/')"
	trouble_is "a Monday is no failure" ""
}

exit_codes() {
	does export 'exit 1'
	same "a pipe that fails" export "$(runs "$ada" 'guard export')"
	trouble_is "gzip hides no failure" export
	does export true && does upload 'exit 1'
	same "both commands" "export upload" "$(runs "$ada" 'guard export')"
	trouble_is "the first command hides none" export
	does upload true
	same "both succeed" "export upload" "$(runs "$ada" 'guard export')"
	does copy 'exit 23'
	same "an error" copy "$(runs "$ada" '= 24')"
	trouble_is "an error is a failure" copy
	same "its exit code" 23 "$(jq '.jobs[0].last.exit' "$M/jobs/copy")"
	does copy 'kill -KILL $$'
	by "$ada" "$(recipe '= 24')" 2>said
	same "the code of a killed script" 137 $?
	does copy 'exit 24'
	same "a warning" copy "$(runs "$ada" '= 24')"
	trouble_is "a warning is none" ""
}

flaky() {
	does mirror 'exit 1'
	same "a failure" mirror "$(runs "$ada" 'guard mirror')"
	same "a ping without any success" "" "$(runs "$ada" 'last mirror')"
	does mirror true
	if is_root; then
		same "a colleague's success" mirror "$(runs "$bob" 'guard mirror')"
		same "a ping after that" "" "$(runs "$ada" 'last mirror')"
	fi
	same "a success" mirror "$(runs "$ada" 'guard mirror')"
	does mirror 'exit 1'
	same "another failure" mirror "$(runs "$ada" 'guard mirror')"
	same "a ping after a recent success" curl "$(runs "$ada" 'last mirror')"
	same "a ping after an old one" "" "$(runs "$ada" 'last mirror' 's/within 2h/within 1ms/')"
}

pool() {
	local line="lokt guard thumbs --slots 4 --try -q -E 0 --max-time 1h --overdue-after 2h -- $T/srv/thumbs.sh"
	install -m 666 /dev/null work/ran
	by "$ada" "$line" >said 2>&1
	same "a run in the pool" thumbs "$(<work/ran)"
	does thumbs 'exec sleep 1000'
	by "$ada" "${line/max-time 1h/max-time 100ms}" >said 2>&1
	trouble_is "a run that hangs" thumbs
}

# The pipeline of the older commit arrives last, and supersedes that of the newer one.
latest() {
	local commit='git -C origin -c user.name=ada -c user.email=ada@example.org commit -q --allow-empty -m' line newer
	check "two commits" by "$ada" "git init -q -b main origin && $commit old && git clone -q origin old && $commit new && git clone -q origin new"
	line=$(recipe '--latest -E 0')
	does deploy 'git log -1 --format=%s >>../deployed' && cp work/deploy.does work/old && cp work/deploy.does work/new
	hold holder deploy
	by "$ada" "cd new && $line" >>output 2>&1 &
	newer=$!
	wait_until 10 has_waiters deploy 1 || fail "the deploy does not wait: $(<output)"
	(on "$second" && by "$ada" "cd old && $line") >>output 2>&1 &
	wait $newer || fail "the superseded pipeline fails: $(<output)"
	let_go "$holder"
	wait $! || fail "the last pipeline fails: $(<output)"
	same "what is deployed" new "$(<work/deployed)"
}

# A host never comes back from its reboot, and the second host retires it.
reboots() {
	local turn
	turn=$(sed -n 's/^\tturn lock \(.*--wait .*\) &&$/lokt lock reboot --owner %H \1/p' "$lib_tree/examples/reboots/lokt-reboot")
	check "the first turn" by "$ada" "${turn/\%H/one}"
	check "the same host again" by "$ada" "${turn/\%H/one}"
	same "the days of its lease" 30 "$(status reboot '.holder.ttl_ms / 86400000')"
	on "$second"
	turn=${turn/\%H/two}
	refute "the round goes on" by "$ada" "${turn/timeout 4h/timeout 100ms}"
	check "a retired host" by "$ada" "$(grep -o 'lokt unlock reboot --owner HOST' "$lib_tree/examples/reboots/README.md" | sed s/HOST/one/)"
	check "the round continues" by "$ada" "$turn"
}

# recipes FIRST SECOND: the jobs start on the first host, and a few on the second.
recipes() {
	first=$1 second=$2
	rm -rf work && mkdir -m 777 work
	on "$first"
	shared_lock
	maintenance
	alerts
	helper
	whole_line
	exit_codes
	flaky
	pool
	latest
	reboots
}

single alone "$(for_others)"
recipes alone alone
lokt_stop

etcd_start 1 --unsafe-no-fsync
host_start a "$(for_others session_ttl=1m)"
host_start b "$(for_others session_ttl=1m)"
recipes a b
