#!/usr/bin/env bash
# suites: once
# The crontab lines of lokt-jobs(7) for nightly and watched jobs do what it says, on one host and on a cluster.
# Root's test runs them as an ordinary user. guide.sh checks that each line runs as it stands.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/move-lib.sh" || exit 1

user=()
! is_root || user=(setpriv --reuid 61001 --regid 61001 --clear-groups)
mkdir -p home/.local/bin srv && mkdir -m 777 work home/www && cp "$LOKT" home/.local/bin
for program in srv/{backup,dump,photos,rotate,invoices}.sh home/.local/bin/curl; do
	printf '#!/bin/sh\necho "${0##*/}" >>ran\nexit $STATUS\n' | install /dev/stdin "$program"
done
printf '#!/bin/sh\necho "${LOKT_MOUNT##*/}"\n' | install /dev/stdin home/.local/bin/hostname

ping='/lokt jobs --trouble.*monitor'

# cron PATTERN STATUS [EDIT]: starts the page's line that matches, whose job exits with STATUS. Prints what has run.
cron() {
	local line
	line=$(grep -E "^[0-9*].*$1" "$lib_tree/tools/docs/lokt-jobs.7.md" | sed -E "s/^(\S+ +){5}//; s,/srv/,$T/srv/,; ${3-}")
	[[ -n $line && $line != *$'\n'* ]] || fail "lokt-jobs(7) has no single line for $1"
	rm -f work/ran
	"${user[@]}" env -C work HOME="$T/home" PATH="$T/home/.local/bin:$PATH" STATUS="$2" sh -c "$line" >said 2>&1
	cat work/ran 2>/dev/null
}

# no_mail WHEN: neither of the two lines that ping prints anything, since cron would mail that every ten minutes.
no_mail() {
	local line
	for line in "$ping" 'last mirror.*monitor'; do
		cron "$line" 0 >/dev/null
		same "what $line prints $1" "" "$(<said)"
	done
}

# published: starts the line of the web page. Prints the files in its folder, and the page's headline.
published() {
	cron html 0
	echo "$(ls home/www): $(grep -oP '<h1[^>]*>\K[^<]*' home/www/jobs.html)"
}

# watch_of NAME: the hours from its last success until it is overdue.
watch_of() {
	jq '.jobs[0] | [.watch.due_ts, .last_success_ts] | map(.[:19] + "Z" | fromdate) | (.[0] - .[1]) / 3600' "$M/jobs/$1"
}

# recipes FIRST SECOND: the starts take turns on these hosts.
recipes() {
	on "$1"
	same "a ping without a watch" "" "$(cron "$ping" 0)"
	no_mail "without a watch"
	same "the watched line" backup.sh "$(cron 'backup.*26h -- /srv' 0)"
	same "a ping when all is well" curl "$(cron "$ping" 0)"

	same "the night's first start" dump.sh "$(cron dump 1)"
	on "$2"
	same "another host's start at that time" "" "$(cron dump 0)"
	same "a ping on that host after the failure" "" "$(cron "$ping" 0)"
	same "the next hour" dump.sh "$(cron dump 0 's/retry 50m/retry 1ms/; s/--try/-w 1m/')"
	same "the hour after a success" "" "$(cron dump 0 's/retry 50m/retry 1ms/')"

	same "the laptop's first try" photos.sh "$(cron photos 1)"
	same "its next try is silent" "" "$(cron photos 0 && cat said)"
	code 2 jobs --trouble
	told photos
	same "the page in trouble" "jobs.html: 1 job in trouble" "$(published)"
	same "a ping in trouble" "" "$(cron "$ping" 0)"
	no_mail "in trouble"
	same "its try after an hour" photos.sh "$(cron photos 0 's/retry 1h/retry 1ms/; s/--try/-w 1m/')"
	same "its try after a success" "" "$(cron photos 0 's/retry 1h/retry 1ms/')"
	code 0 jobs --trouble
	same "a new terminal when all is well" "" "$(<said)"

	same "Friday" "invoices.sh 74" "$(cron '5 .*invoices' 0) $(catch_up "$2" && watch_of invoices)"
	on "$1"
	same "Monday" "invoices.sh 26" "$(cron '1-4 .*invoices' 0) $(catch_up "$1" && watch_of invoices)"

	same "the job of one host" rotate.sh "$(cron hostname 1)"
	on "$2"
	same "the job of the other" rotate.sh "$(cron hostname 0)"
}

single alone "$(for_others)"
recipes alone alone
same "a ping for all" curl "$(cron "$ping" 0)"
lokt_stop
same "a ping without the daemon" "" "$(cron "$ping" 0)"
no_mail "without the daemon"
same "the page without the daemon" "jobs.html: The mount is down or not ready" "$(published)"
cron html 0 's/^/ulimit -c 0; ulimit -f 1; /'
check "a page that was cut short is not published" grep -q '</html>' home/www/jobs.html

etcd_start 1 --unsafe-no-fsync
host_start a "$(for_others session_ttl=1m)"
host_start b "$(for_others session_ttl=1m)"
recipes a b
code 2 jobs --trouble
same "one host's success hides no failure" logs-a "$(awk 'NR > 1 { print $1 }' said)"

# A nightly cooldown outlasts the window of starts, also with the extra hour of autumn. It is over before the next night
# even if the job is repeated in the evening.
while read -r first last hours; do
	within "the hours of a nightly --every" $((last - first + 2)) 6 "$hours"
done < <(sed -nE 's/^0 ([0-9]) /0 \1-\1 /; s/^0 ([0-9])-([0-9]) .*--every ([0-9]+)h.*/\1 \2 \3/p' "$lib_tree/tools/docs/lokt-jobs.7.md")
