#!/usr/bin/env bash
# The shell idioms of the README, the manuals and the examples: none gets to its work without its lock.
# They are taken out of the documents, and run in each shell against a mount that grants, refuses, stops
# while they wait, is absent, and is dead.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

need flock
# Each document, with the least number of idioms that it must yield.
declare -A documents=([README.md]=2 [tools/docs/README.md]=36 [tools/docs/lokt.5.md]=14 [tools/docs/loktfs.8.md]=0
	[tools/docs/lokt.1.md]=6 [tools/docs/lokt-guard.7.md]=0 [tools/docs/lokt-cluster.7.md]=2 [tools/docs/lokt-formats.5.md]=0
	[tools/mosaic/README.md]=0 [tools/playground/README.md]=0)
shells=()
for shell in bash dash zsh 'busybox sh'; do
	! command -v "${shell% *}" >/dev/null || shells+=("$shell")
done

# ---- taking them out ----

descriptor='exec [0-9][<>]+[^&`<>]|flock( -[a-z]+)* [0-9]|\) [0-9][<>]'
acquires="$descriptor|flock .*/|lokt (guard|lock|freeze|renew|exists) |renew >&"
acquires+='|(>|mkdir )[^ ]*/(leases|freezes|run)/'
idioms=() origins=()

# add ORIGIN TEXT: the command that it protects becomes `job`. If it has none, the next line is that.
add() {
	local text
	text=$(sed -E "s,^([0-9*/-]+ +){5},,; s,^ExecStart=,,; s,^[^ ]*/bin/lokt,lokt,; s,^sudo ,,; s, +# .*,,; s,(~/\.local)?/mnt/lokt,$M,g
		s,(\./|/srv/)[a-z.]+|\.\.\.|systemctl [a-z]+|make$|echo it works|sleep 30,job,g; s, --mount ~/trial,," <<<"$2")
	[[ $text =~ (^|[\ \'])job($|[\ \'\;]) ]] || text+=$'\njob'
	idioms+=("$text") origins+=("$1")
}

# from_blocks FILE: each statement in a block of code, except in transcripts and other languages.
from_blocks() {
	local line text=
	while IFS= read -r line; do
		text+=${text:+$'\n'}$line
		[ "$line" = '```' ] || bash -n <<<"$text" 2>/dev/null || continue
		[[ ! $text =~ $acquires ]] || add "$1" "$text"
		text=
	done < <(awk '/^ *```/ { inside = !inside; other = /python|js/; if (!inside) print "```"; next }
		/^\$ / { other = 1 } inside && !other' "$1")
}

# from_transcripts FILE: each different command of a transcript that has a job. A lock in /run/lock is meant to work
# without Lokt, and the line with flock's flags shows a refusal.
from_transcripts() {
	local line
	while IFS= read -r line; do
		add "$1" "$line"
	done < <(sed -nE '\, /run/lock/| guard -xn ,d; s/ &$//; s,^\$ ((.* )?(\./|/srv/).*),\1,p' "$1" | sort -u)
}

# from_prose FILE: each piece of code in a sentence that opens or locks a descriptor.
from_prose() {
	local span spans='`[^`]+`' prose
	prose=$(awk '/^ *```/ { inside = !inside; next } !inside' "$1")
	while IFS= read -r span; do
		add "$1" "${span:1:-1}"
	done < <(grep -oE "$spans" <<<"$prose" | grep -E "$descriptor")
	same "$1: code that is not marked as such" "" "$(sed -E "s/$spans//g" <<<"$prose" | grep -E "$descriptor")"
}

cd "$lib_tree" || exit 1
for file in "${!documents[@]}"; do
	before=${#idioms[@]}
	from_blocks "$file"
	from_transcripts "$file"
	from_prose "$file"
	within "idioms in $file" "${documents[$file]}" 99 $((${#idioms[@]} - before))
done
# Readers copy single lines of an example, without its `set -e`.
before=${#idioms[@]}
while IFS=: read -r file line; do
	add "$file" "$line"
done < <(grep -E "^[[:space:]]*($descriptor|echo .*>.*/freezes/)" examples/*.sh)
within "idioms in the examples" 3 99 $((${#idioms[@]} - before))
add examples/cron.sh "\$sh $lib_tree/examples/cron.sh backup job"
add examples/deploy.sh "\$sh $lib_tree/examples/deploy.sh job web"
add examples/agents.sh "\$sh $lib_tree/examples/agents.sh ada take main.c && job"
cd "$T" || exit 1

# ---- running them ----

mkdir bin ran
printf '#!/bin/sh\n: >"$RAN"\n' >bin/job
printf '#!/bin/sh\n[ "$1" != mount ] && exec "%s" "$@"\n' "$LOKT" >bin/lokt
printf '#!/bin/sh\nexit 1\n' >bin/systemctl # no idiom may reach the real one
printf '#!/bin/sh\n' >bin/git
chmod +x bin/*
ln -s m/locks m/run .
ln -s m a
ln -s m trial
: >rows.csv
export PATH=$T/bin:$PATH LOKT_MOUNT=$M mount=$M host=web BUILD_ID=1 BRANCH=feature/login

# run NUMBER SHELL: runs one idiom. The file ran/NUMBER.SHELL appears if it gets to its job.
run() {
	# shellcheck disable=SC2086 # two words
	RAN=$T/ran/$1.$2 sh=${2/zsh/bash} $2 -c "${idioms[$1]}" >"$T/out" 2>&1 </dev/null
}

# launch NUMBER…: runs these in every shell, in the background; sets pids.
launch() {
	local i shell
	pids=()
	for i; do
		for shell in "${shells[@]}"; do
			run "$i" "$shell" &
			pids+=($!)
		done
	done
}

# went_on: waits for them, and prints those that got to their job.
went_on() {
	local file
	[ ${#pids[@]} = 0 ] || wait "${pids[@]}"
	for file in ran/*; do
		[ -e "$file" ] || continue
		file=${file#ran/}
		echo "${origins[${file%.*}]}, ${file#*.}: ${idioms[${file%.*}]%%$'\n'*}"
	done
	rm -f ran/*
}

# stop WHEN: none of those that were launched got to its job.
stop() {
	went_on >report
	same "idioms that continue $1" "" "$(<report)"
}

# Nothing is mounted. The test must notice an idiom that does not stop.
add planted "exec 9>/mnt/lokt/locks/x; flock 9"
launch $((${#idioms[@]} - 1))
went_on >report
grep -q '^planted, bash' report || fail "an idiom that continues is not noticed"
unset 'idioms[-1]'
launch "${!idioms[@]}"
stop "while nothing is mounted"
same "files below the mount point" "" "$(ls -A "$M")"

# Each gets to its job on a mount that grants. The log then tells which of them lock or create something.
lokt_start
takers=()
for i in "${!idioms[@]}"; do
	[[ ! ${idioms[i]} =~ ^(lokt|echo)\ renew ]] || continue # needs the hold of an earlier line
	before=$(wc -l <"$M/audit.jsonl")
	for shell in "${shells[@]}"; do
		run "$i" "$shell"
		rm "ran/$i.$shell" || fail "${origins[i]}, $shell: ${idioms[i]} says: $(<out)"
		for lock in "$L"/*; do # leases and cooldowns
			[ "$lock" = "$L/*" ] || "$LOKT" unlock --force "${lock##*/}" >/dev/null 2>&1
		done
		rm -rf "$M"/{freezes,run}/*
	done
	[[ $(tail -n "+$((before + 1))" "$M/audit.jsonl") != *'"event":"'@(acquire|create)'"'* ]] || takers+=("$i")
done
within "idioms that take something" 20 99 ${#takers[@]}

# Without BUILD_ID, all pipelines would have one label.
mapfile -t pipelines < <(for i in "${!idioms[@]}"; do [[ ${idioms[i]} != *BUILD_ID* ]] || echo "$i"; done)
within "idioms with BUILD_ID" 3 99 ${#pipelines[@]}
BUILD_ID='' launch "${pipelines[@]}"
stop "without BUILD_ID"
rm -f "$M"/freezes/*

# Everything is taken. Some are refused, and the others wait until the daemon stops.
while read -r name; do
	case $name in
	run/*) exec {fd}>"$M/$name" && flock "$fd" ;;
	*) echo 1h >"$M/leases/$name@owner=test" ;;
	esac || fail "cannot take $name"
done < <(jq -r 'select(.event | IN("acquire", "create")) | .path // .name // .names[]' "$M/audit.jsonl" | sort -u)
launch "${takers[@]}"
settled() {
	local waiting
	waiting=$(jq '[.locks[].waiters[].pid] | unique | length' "$M/status.json")
	((waiting > 0 && waiting == $(jobs -pr | wc -l)))
}
wait_until 20 settled || fail "they neither wait nor end: $(jobs -r)"
lokt_stop
stop "after a refusal, or when the daemon stops"

S=$T/s2 lokt_start
lokt_slay
launch "${!idioms[@]}"
stop "on a dead mount"
