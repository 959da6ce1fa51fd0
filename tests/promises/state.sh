#!/usr/bin/env bash
# Checks that this build starts from a state directory that another version wrote, and loses nothing.
#
#	state.sh PREFIX SAMPLE
#
# PREFIX is a build directory or an installation. SAMPLE is an archive that make-state.sh made: a state directory, and
# what has to be found in it. The script works on a copy.
#
# Leases and freezes last 30 days at most, so the samples are dated 2099: a daemon that starts on one finds another boot
# and a wall clock that went back, and gives each lease and freeze its whole TTL again. Holds of open files end with
# their machine, so each must be logged as `auto-prune` with the reason `reboot`.
# Exit: 0 nothing is lost · 1 something is · 77 not root.
set -u
export LC_ALL=C
unset LOKT_MOUNT LOKT_OWNER LOKT_AGENT_ID NOTIFY_SOCKET
[ $# -eq 2 ] && [ -f "$2" ] || { echo "usage: state.sh PREFIX SAMPLE" >&2; exit 64; }
[ "$(id -u)" = 0 ] || { echo "SKIP: needs root"; exit 77; }
loktfs=$1/sbin/loktfs lokt=$1/bin/lokt
[ -x "$loktfs" ] || loktfs=$1/loktfs lokt=$1/lokt

passed=0 failed=0 highest=0
T=$(mktemp -d) || exit 1
M=$T/mount S=$T/state
clean() {
	! mountpoint -q "$M" || umount "$M" || umount -l "$M"
	gone "$S"
	rm -rf --one-file-system "$T"
}
trap clean EXIT
trap 'exit 130' INT TERM HUP

# is WHAT WANTED GOT
is() {
	if [ "$2" = "$3" ]; then
		passed=$((passed + 1))
	else
		failed=$((failed + 1))
		printf 'FAILED: %s\n  wanted: %.300s\n  got:    %.300s\n' "$1" "$2" "$3"
	fi
}

# member OBJECT KEY: the first such member of a line of JSON
member() {
	[[ $1 =~ \"$2\":(\"([^\"]*)\"|([^],}]*)) ]] && echo "${BASH_REMATCH[2]}${BASH_REMATCH[3]}"
}

# gone STATE: waits until no daemon has that state directory; its socket goes last
gone() {
	local i
	for ((i = 0; i < 100; i++)); do
		[ -e "$1/lock" ] || return 0
		flock -n "$1/lock" true && ! compgen -G "$1/upgrade.*" >/dev/null && return
		sleep 0.05
	done
}

# state_of PATH: everything about a file except its times, as in make-state.sh
state_of() {
	stat -c '%f %u:%g %h %s' "$1" | tr '\n' ' '
	if [ -L "$1" ]; then readlink "$1"; elif [ -f "$1" ]; then sha256sum <"$1" | cut -c 1-16; else echo -; fi
}

# kept: every lease, cooldown, freeze, job and file is unchanged; $1 says when
kept() {
	local kind name owner uid token ttl renewals line left
	while read -r kind name owner uid token ttl renewals; do
		case $kind in
		lease)
			line=$(cat "$M/leases/$name@owner=$owner" 2>&1)
			is "$1: lease $name" "$name $owner $uid $token $ttl held" \
				"$([[ $line = *\"$name\"* ]] && echo "$name") $(member "$line" owner) $(member "$line" uid) $(member "$line" token) $(member "$line" ttl_ms) $(member "$line" state)"
			line=$(<"$M/status/$name.json") line=${line#*\"holders\":} line=${line#*\"owner\":\""$owner"\"}
			is "$1: its renewals, kind" "$renewals lease" "$(member "$line" renewals) $(member "$line" kind)"
			left=$(member "$line" remaining_ms)
			is "$1: its 30 days" yes "$( ((left > ttl - 600000 && left <= ttl)) && echo yes || echo "$left")"
			;;
		slot) is "$1: the slot at $name" "$owner" "$(member "$(<"$M/status/$name.json")" slot)" ;;
		fair) is "$1: $name is fair" true "$(member "$(<"$M/status/$name.json")" fair)" ;;
		named) # POOL LABEL SLOTS
			is "$1: the slots of $owner in $name" "$uid" \
				"$(sed -E 's/.*"slot_names":\{[^[]*\[([^]]*)\].*/\1/; s/"//g' "$M/leases/$name@owner=$owner")"
			;;
		take) # NAME TAKE SLOTS
			line=$(<"$M/status/$name.json")
			[[ $line =~ \"slot_list\":(\[[0-9,]*\]) ]] && left=${BASH_REMATCH[1]} || left=[]
			is "$1: the slots at $name" "$owner $uid" "$(member "$line" take) $left"
			;;
		retry) # NAME ATTEMPT AFTER_MS RUN_TOKEN
			line=$(<"$M/status/$name.json")
			is "$1: the retry of $name" "$owner $uid $token" \
				"$(member "$line" attempt) $(member "$line" after_ms) $(member "$line" run_token)"
			;;
		reason) is "$1: the reason of $name" "$owner" "$(member "$(<"$M/leases/$name")" reason)" ;;
		label) # NAME LABEL UID SPARES
			line=$(<"$M/freezes/$name@label=$owner") left=$(member "$line" spares)
			is "$1: the label $owner" "$uid $token" "$(member "$line" uid) ${left:--}"
			;;
		declared) is "$1: declared/$name" "$owner $uid $token" "$(stat -c '%u %g %a' "$M/declared/$name")" ;;
		untold) is "$1: the silent run of $name" true "$(member "$(<"$M/jobs/$name")" untold)" ;;
		wants) is "$1: the refused watch of $name" true "$(member "$(<"$M/jobs/$name")" wants_watch)" ;;
		run) is "$1: the lease $name is a run" "" "$(member "$(<"$M/status/$name.json")" no_run_of)" ;;
		visitor)
			is "$1: the lease $name is no run" "$name" "$(member "$(<"$M/status/$name.json")" no_run_of)"
			line=$(<"$M/jobs/$name")
			is "$1: the earlier visitors of $name" "f null" "$(member "$line" runs) $(member "$line" refused_ts)"
			;;
		exit) is "$1: the last run of $name" "$owner" "$(member "$(<"$M/status/$name.json")" exit)" ;;
		job) # NAME UID RUNS FAILURES OVERDUE_MS
			line=$(<"$M/jobs/$name") line=${line#*\"uid\":"$owner",} line=${line%%\"uid\":*}
			left=$(member "$line" overdue_ms) renewals=$(member "$line" runs)
			is "$1: the job $name" "$uid $token $ttl" "${renewals:--} $(member "$line" failures) ${left:--}"
			;;
		cooldown)
			line=$(<"$M/status/$name.json") line=${line#*\"cooldown\":}
			is "$1: cooldown $name" "$owner $uid $token $ttl" \
				"$(member "$line" owner) $(member "$line" uid) $(member "$line" token) $(member "$line" every_ms)"
			left=$(member "$line" remaining_ms)
			is "$1: its 30 days" yes "$( ((left > ttl - 600000 && left <= ttl)) && echo yes || echo "$left")"
			;;
		freeze) # NAME OWNER UID TTL
			line=$(cat "$M/freezes/${name//\//%2F}" 2>&1)
			is "$1: freeze $name" "$name $owner $uid $token" \
				"$(member "$line" name) $(member "$line" owner) $(member "$line" uid) $(member "$line" ttl_ms)"
			left=$(member "$line" remaining_ms)
			is "$1: its 30 days" yes "$( ((left > token - 600000 && left <= token)) && echo yes || echo "$left")"
			;;
		file) # MODE USER:GROUP LINKS SIZE CONTENTS PATH
			is "$1: files/$renewals" "$name $owner $uid $token $ttl" "$(state_of "$M/files/$renewals" 2>&1)" ;;
		esac
	done <"$T/expected"
	is "$1: how many files" "$(grep -c ^file "$T/expected")" "$(find "$M/files" -mindepth 1 | wc -l)"
	is "$1: run/ ended with its machine" "" "$(ls "$M/run")"
}

tar -C "$T" -xzf "$2" && mkdir "$M" || exit 1
cat "$S"/log.* >"$T/old"

# A start reads the newest file alone: each of the others is the newest once, so that every line is understood.
for file in "$S"/log.*; do
	mkdir "$T/one" && cp -p "$file" "$T/one"
	said=$("$loktfs" -o "state=$T/one" "$M" 2>&1 </dev/null)
	is "every line of ${file##*/} is read" "0 " "$? $(grep -E 'fail|damaged' <<<"$said")"
	! mountpoint -q "$M" || umount "$M"
	gone "$T/one"
	rm -r "$T/one"
done

said=$("$loktfs" -o "state=$S" "$M" 2>&1 </dev/null)
is "loktfs starts" 0 $?
mountpoint -q "$M" || { echo "$said"; echo "$passed passed, $((failed + 1)) failed"; exit 1; }
is "it finds no damage" "" "$(grep -E 'fail|damaged' <<<"$said")"
kept "at first"

audit=$T/new
cat "$M/audit.jsonl" >"$audit"
is "the history is there, to the byte" same "$(cmp -n "$(stat -c %s "$T/old")" "$T/old" "$audit" && echo same)"
while read -r kind a b _; do
	case $kind in
	open) is "the hold with the token $a ended with the machine" reboot \
		"$(member "$(grep "\"event\":\"auto-prune\".*\"token\":$a," "$audit")" reason)" ;;
	aside) is "$a is left alone" same "$(tar -xzOf "$2" "state/$a" | cmp - "$S/$a" && echo same)" ;;
	seq) is "the chain goes on" "$((a + 1)) $b" \
		"$(line=$(grep -m 1 "\"seq\":$((a + 1))," "$audit"); member "$line" seq) $(member "$(grep -m 1 "\"seq\":$((a + 1))," "$audit")" prev)" ;;
	token) highest=$a ;;
	esac
done <"$T/expected"
"$lokt" --mount "$M" audit verify >/dev/null 2>&1
is "lokt audit verify" 0 $?
(exec 9>"$M/locks/free@try") 2>/dev/null
is "@all is frozen" 1 $?

umount "$M"
gone "$S"
"$loktfs" -o "state=$S" "$M" </dev/null 2>/dev/null
is "it starts again" 0 $?
kept "after a restart"

# thaw FILE: lifts that freeze, which may be another user's.
thaw() {
	rm "$M/freezes/$1@uid=$(stat -c %u "$M/freezes/$1")"
}

[ ! -e "$M/freezes/@all" ] || thaw @all
line=$(exec 9<>"$M/locks/free@try" && head -n 1 <&9)
token=$(member "$line" token)
is "fencing tokens go on growing" yes "$( ((${token:-0} > highest)) && echo yes || echo "$token after $highest")"
declare -A ended=() # by token: a group has a line for each name
while read -r kind name owner uid token _; do
	if [[ $kind = lease || $kind = cooldown ]]; then
		[ -z "${ended[$token]-}" ] || continue
		ended[$token]=1
	fi
	case $kind in
	cooldown)
		rm "$M/locks/$name@cooldown=$token"
		is "cooldown $name can be cleared" 0 $? ;;
	lease)
		if [ "$uid" = "$(id -u)" ]; then
			touch "$M/leases/$name@owner=$owner"
			is "lease $name can be renewed" 0 $?
			grep -qxE "(run|visitor) $name" <"$T/expected" && outcome=,exit=0 || outcome=
			rm "$M/leases/$name@owner=$owner$outcome"
		else # another user's can only be broken
			rm "$M/locks/$name@token=$token"
		fi
		is "lease $name can be released" 0 $? ;;
	run) is "the success of the lease $name ends the trouble" false "$(member "$(<"$M/jobs/$name")" trouble)" ;;
	visitor) is "the success of the lease $name ends no trouble" true "$(member "$(<"$M/jobs/$name")" trouble)" ;;
	wants)
		"$lokt" --mount "$M" jobs --trouble "$name" >/dev/null 2>&1
		is "lokt jobs --trouble $name" 3 $? ;;
	label)
		rm "$M/freezes/$name@label=$owner"
		is "label $owner can be lifted" 0 $? ;;
	freeze)
		[[ $name != */* ]] || { flock -n "$M/$name" true; is "$name is frozen" 1 $?; }
		[ "$name" = @all ] || { thaw "${name//\//%2F}"; is "freeze $name can be lifted" 0 $?; } ;;
	esac
done <"$T/expected"
while IFS= read -r file; do
	(flock -n 9 && echo >&9) 9>>"$file"
	is "${file#"$M/"} is neither locked nor fenced" 0 $?
done < <(find "$M/files" -type f)
is "nothing is left" '"locks":[],"freezes":[]' "$(grep -o '"locks":.*"freezes":\[[^]]*\]' "$M/status.json")"

echo "$passed passed, $failed failed"
[ $failed -eq 0 ]
