#!/usr/bin/env bash
# suites: once
# Follows each step of "LINES WITH A NOTE" in lokt-cron(7), on one host and on a cluster. The job must do what it did before,
# and its failure must show.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1
need flock cronic gzip

mkdir -p srv "$HOME/.local/bin" && ln -s "$LOKT" "$HOME/.local/bin"
export SHELL=/bin/sh PATH=$T/srv:$PATH
install /dev/stdin srv/job <<'END'
#!/bin/sh
echo "${0##*/} $* $PGPASSWORD" >>ran
echo data
echo notice >&2
case $0 in */"$BROKEN") exit 5 ;; */stop.sh | */start.sh) exit 0 ;; esac
while [ -e slow ]; do sleep 0.05; done
exit "$STATUS"
END
for job in {queue,import,fetch,send,dump,stop,save,start}.sh root; do ln -s job "srv/$job"; done
"$MANUAL" code lokt-cron.7 'LINES WITH A NOTE' | sed "s,/srv/,$T/srv/,g" >section
"$MANUAL" block lokt-cron.7 PGPASSWORD | sed "s,/srv/,$T/srv/,g" | install -m 700 /dev/stdin srv/script
printf '%s\n' '#!/bin/sh' "job 'a&b#c' $(printf 'x%.0s' {1..950})" | install -m 700 /dev/stdin srv/long

# convert LINE…: prints the last line after lokt cron. The notes are in $T/said.
convert() {
	printf '%s\n' "LOKT_MOUNT=$M" "$@" | "$LOKT" cron 2>said | tail -n 1
}

# start STATUS LINE: runs a line as cron does, in work/. Its job exits with STATUS.
start() {
	STATUS=$1 env -C work "$SHELL" -c "$(sed -E 's/^(\S+ +){5}//; s/\\%/%/g' <<<"$2")" 2>&1 | cat
}

# effects STATUS LINE: prints what cron would mail, and the files that the line writes. cronic's report quotes the command.
effects() {
	rm -rf work && mkdir work
	start "$@" | sed '/^Cronic detected/,+1d'
	(cd work && cksum ./*)
}

# follows OLD NEW: the line NEW, converted unless it has a guard, is a safe replacement of OLD.
follows() {
	local new name status
	new=$(convert "$2")
	name=$(grep -oP '^.*? guard \K\S+' <<<"$new") || fail "$2 is not converted: $(<said)"
	for status in 0 3; do
		same "the effects of $new with exit $status" "$(effects $status "$1")" "$(effects $status "$new")"
		check "its job has run" test -s work/ran
		code 0 wait "$name"
		code $((status ? 2 : 0)) jobs --trouble "$name"
	done
}

# noted OLD NEW: OLD gets a note that names the section, and NEW follows it.
noted() {
	convert "$1" >/dev/null
	told "LINES WITH A NOTE"
	follows "$@"
}

# alone FIRST SECOND: the line SECOND does not start its job while that of FIRST runs.
alone() {
	rm -f work/ran && touch work/slow
	start 0 "$1" >/dev/null &
	local first=$!
	wait_until 10 test -s work/ran || fail "$1 does not start"
	start 0 "$2" >/dev/null &
	wait_until 10 lib_dead $! || fail "$2 overlaps"
	rm work/slow
	wait $first
	check "the end of the flock" flock work/queue.lock true
	same "the runs" 1 "$(wc -l <work/ran)"
}

# semicolon: whichever step of the recipe for ';' fails, all steps run, and the job fails with the first failed step's code.
semicolon() {
	local line name broken status wanted
	line=$(convert "SHELL=$SHELL" "$(grep '^0.*/stop.sh' section)")
	name=$(grep -oP ' guard \K\S+' <<<"$line") || fail "the recipe is not converted: $(<said)"
	while read -r -u 7 broken status wanted; do
		rm -f work/ran
		BROKEN=$broken STATUS=$status env -C work "$SHELL" -c "${line#0 2 \* \* \* }" >/dev/null 2>&1
		same "the exit code in $SHELL if $broken fails and save.sh has $status" "$wanted" $?
		same "its steps" "stop.sh save.sh start.sh" "$(xargs <work/ran)"
		code 0 wait "$name"
		code $((wanted ? 2 : 0)) jobs --trouble "$name"
	done 7<<-'END'
		stop.sh 0 5
		save.sh 0 5
		start.sh 0 5
		start.sh 3 3
		nothing 0 0
	END
}

steps() {
	local old new count=0 at='0 2 * * * ' guard="$LOKT guard own --try --close --overdue-after 30h"
	while read -r -u 7 _ old && read -r -u 7 new; do
		[ "$new" != 'set -o pipefail' ] || new="$at $T/srv/script"
		noted "$old" "$new"
		[[ $old != *flock* ]] || { alone "$new" "$new" && alone "$old" "$new" && alone "$new" "$old"; }
		count=$((count + 1))
	done 7< <(grep -A 1 --no-group-separator '^# [0*]' section)
	same "the section's examples" 6 $count
	semicolon
	SHELL=/bin/bash semicolon

	noted "$at cronic job 'a  b'" "$at cronic $guard -c 'job '\"'\"'a  b'\"'\"''"
	noted "$at job 2>&1 | grep -v ." "$at $guard -c 'job' 2>&1 | grep -v ."
	noted "0 2 * * fri-sun job" "0 2 * * fri-sun $guard -- job"
	noted "$at $(tail -n 1 srv/long)" "$at $T/srv/long"
	noted "$at job # nightly" "$at job"
	noted "$at job &" "$at job"
	SHELL=/bin/bash noted "$at job &>log" "$at job >log 2>&1"
	SHELL=/bin/bash noted "$at job >log && job &>>log" "$at job >log && job >>log 2>&1"
	noted "$at $T/srv/script || echo failed" "$at $guard --shared -c $T/srv/script || echo failed"
	noted "$at root" "$at $T/srv/root"

	old="$at job >>$M.logs/job 2>&1"
	same "a line without its log's directory" "$old" "$(convert "$old")"
	mkdir "$M.logs"
	follows "$old" "$old"

	new=$(convert '* * * * * job each minute')
	noted '* * * * * job each minute' "${new/--shared /}"
	alone "${new/--shared /}" "${new/--shared /}"

	# The steps of the other sections that notes name: Ansible's host in the name, an edited time, and a shared lock.
	new=$(convert "$at job")
	follows "$at job" "${new/ --try/-web1.example.org --try}"
	follows "$at job" "${new/--overdue-after 30h/--max-time 1h --overdue-after 2d}"
	follows "$at job" "${new/ -c / -- $LOKT guard repo --wait --timeout none -c }"
}

export LOKT_MOUNT=$M
lokt_start
steps
etcd_start 1 --unsafe-no-fsync
host_start a session_ttl=1m
steps
