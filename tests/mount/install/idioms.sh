#!/usr/bin/env bash
# suites: once long
# The shell idioms of all pages and examples keep two jobs apart, in each shell. Every idiom meets a mount that grants,
# refuses, stops while it waits, is absent, and is dead. An idiom with files alone also meets a rival, a freeze, a job that
# closes its descriptors, and the end of its time limit. The idioms for scripts also run under `set -eu`.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/idioms-lib.sh" || exit 1

need flock
shells=()
for shell in bash dash zsh 'busybox sh'; do
	! command -v "${shell% *}" >/dev/null || shells+=("$shell")
done

# ---- taking them out ----

cd "$lib_tree" || exit 1
mapfile -t pages < <(find README.md core examples fs tools -name node_modules -prune -o -name '*.md' -print)
for page in "${pages[@]}"; do
	idioms_of_page "$page"
done
idioms_of_text fs/files/views/readme.txt
for script in examples/*.sh; do
	idioms_of_script "$script"
done
idiom_add examples/cron.sh "\$sh \$examples/cron.sh backup job"
idiom_add examples/deploy.sh "\$sh \$examples/deploy.sh job web"
idiom_add examples/agents.sh "\$sh \$examples/agents.sh ada take main.c || exit"
# lokt(5) shows a lease with options as a change to its script.
options=$("$MANUAL" block lokt.5 'true >$my') || fail "lokt(5) has no lease with options"
lease=$("$MANUAL" block lokt.5 'echo 10m >$my') || fail "lokt(5) has no script with a lease"
idiom_add tools/docs/lokt.5.md "($(sed 1d <<<"${lease/'echo 10m >$my'/$options}"))"
# lokt(5) uses gpu as a lock with one holder, and the guide declares it with named slots. Here that pool is called card.
idioms=("${idioms[@]/#lokt guard gpu -- /lokt guard card -- }")
idioms=("${idioms[@]/LOKT_SLOT_gpu/LOKT_SLOT_card}")

# Only these show a lease without a label, as a reservation by hand and in no recipe for a job.
same "leases without a label" $'README.md\nfs/files/views/readme.txt\ntools/docs/README.md\ntools/docs/lokt.5.md' \
	"$(grep -lP '[^>]> *[^ >]*leases/(?!\S*owner=)' "${pages[@]}" fs/files/views/readme.txt examples/*.sh | sort)"

# An interactive zsh has no comments. Their words become arguments, and a ; or > in them takes effect.
same "comments that zsh would run" "" "$(awk '/^ *```/ { inside = !inside && /`(sh|console)?$/ && !other; other = !inside && /[a-z]$/ }
	(inside || FILENAME ~ /txt$/) && /[^ ] +# |^ *#.*[;&|<>$(`"\047]/ { print FILENAME ": " $0 }' \
	README.md tools/{MAINTAINING,docs/*,demos/*/README}.md examples/{*,*/README}.md fs/files/views/readme.txt)"
cd "$T" || exit 1

# ---- running them ----

mkdir bin ran
# The job closes its descriptors, as ssh does. It works while the file $GATE exists.
cat >bin/job <<'END'
#!/bin/sh
exec 3>&- 4>&- 5>&- 6>&- 7>&- 8>&- 9>&-
echo step >>"$RAN"
while [ -e "${GATE-}" ]; do sleep 0.01; done
exit "${CODE:-0}"
END
printf '#!/bin/sh\n[ "$1" != mount ] && exec ${CUT:+timeout $CUT} "%s" "$@"\n' "$LOKT" >bin/lokt
printf '#!/bin/sh\nexit 1\n' >bin/systemctl # no idiom may reach the real one
printf '#!/bin/sh\n' | tee bin/systemd-notify >bin/git
printf '#!/bin/sh\nshift 2\nexec sh -c "$*"\n' >bin/ssh # after -tt HOST
chmod +x bin/*
ln -s m/{locks,leases,freezes,run} .
ln -s m a
touch {more,rows}.csv
export PATH=$T/bin:$PATH LOKT_MOUNT=$M mount=$M examples=$lib_tree/examples host=web BRANCH=feature/login

# shell_run SHELL TEXT: runs the text with -c, where a shell may replace itself by its last command. But `exec 9>` is
# taught only for script files, and `set -eu` begins one.
shell_run() {
	local how=(-c "$2")
	if [[ $2 = @(exec|set -eu)* ]]; then
		how=("$T/script.$BASHPID")
		echo "$2" >"${how[0]}"
	fi
	# shellcheck disable=SC2086 # two words
	sh=${1/zsh/bash} $1 "${how[@]}" >"$T/out" 2>&1 </dev/null
}

# strict TEXT: prints a script with `set -eu`, in which the job has a second step and another line follows the text.
# A text that joins its own steps with && keeps them, since a shell ignores set -e there.
strict() {
	echo 'set -eu'
	[[ $1 =~ job(\ \"[^\ ]*)?\ \&\& ]] || echo 'job() { env job; echo second >>"$RAN"; }'
	printf '%s\n' "$1" 'echo after >>"$RAN"'
}

# run NUMBER SHELL: runs one idiom, with STRICT as a strict script. The file ran/NUMBER.SHELL appears if it gets to its job,
# or to the line after it.
run() {
	local text=${idioms[$1]}
	[ -z "${STRICT-}" ] || text=$(strict "$text")
	RAN=$T/ran/$1.$2 shell_run "$2" "$text"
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

# mount_clear: ends all holds, cooldowns and freezes, and removes the lock files.
mount_clear() {
	local lock
	# The leases expire, because the next script would wait a second after a break.
	for lock in $(jq -r '.locks[] | .name as $name | .holders[] | select(.kind == "lease") | "\($name)@owner=\(.owner)"' "$M/status.json"); do
		echo 1ms 2>/dev/null >>"$M/leases/$lock"
	done
	for lock in "$L"/*; do
		[ "$lock" = "$L/*" ] || "$LOKT" unlock --force "${lock##*/}" >/dev/null 2>&1
	done
	rm -rf "$M"/{freezes,run}/*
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
idiom_add planted "exec 9>/mnt/lokt/locks/x; flock 9"
launch $((${#idioms[@]} - 1))
went_on >report
grep -q '^planted, bash' report || fail "an idiom that continues is not noticed"
unset 'idioms[-1]' 'origins[-1]'
# lokt waits a minute for a mount to appear, which guard-before-mount.sh tests. CUT ends that wait.
CUT=5 launch "${!idioms[@]}"
stop "while nothing is mounted"
# The lines of lokt-jobs(7) and lokt-cron(7) are for crontabs.
mapfile -t scripted < <(for i in "${!idioms[@]}"; do [[ ${origins[i]} = *lokt-@(jobs|cron)* ]] || echo "$i"; done)
STRICT=1 CUT=5 launch "${scripted[@]}"
stop "under set -eu while nothing is mounted"
same "files below the mount point" "" "$(ls -A "$M")"

# Each gets to its job on a mount that grants. The log then tells which of them lock or create something.
lokt_start
touch "$M"/declared/{card@slots=named,card.0}
takers=()
for i in "${!idioms[@]}"; do
	[[ ! ${idioms[i]} =~ ^(lokt|echo)\ renew ]] || continue # needs the hold of an earlier line
	before=$(wc -l <"$M/audit.jsonl")
	for shell in "${shells[@]}"; do
		run "$i" "$shell"
		rm "ran/$i.$shell" || fail "${origins[i]}, $shell: ${idioms[i]} says: $(<out)"
		mount_clear
	done
	[[ $(tail -n "+$((before + 1))" "$M/audit.jsonl") != *'"event":"'@(acquire|create)'"'* ]] || takers+=("$i")
done

# ---- two scripts with files alone, a and b ----

declare -A scripts=()

wrong() {
	fail "${origins[i]}, $shell: $1: $text"
}

status_has() {
	[[ $(<"$M/status.json") = *"$1"* ]]
}

is_held() {
	status_has '"holder":{'
}

has_settled() {
	[ -e "$1.ran" ] || lib_dead "${scripts[$1]}" || status_has '"waiters":[{'
}

# start SCRIPT: runs $text until its job works, it waits for the lock, or it has ended.
start() {
	rm -f "$1.ran"
	: >"$1.gate"
	RAN=$T/$1.ran GATE=$T/$1.gate shell_run "$shell" "$text" &
	scripts[$1]=$!
	wait_until 10 has_settled "$1" || wrong "it neither works, waits nor ends"
}

# finish SCRIPT: lets its job end, and returns its exit code.
finish() {
	rm "$1.gate"
	wait "${scripts[$1]}"
}

meets_rival() {
	CODE=7 start a
	is_held || wrong "the lock is free while the job runs"
	start b
	[ ! -e b.ran ] || wrong "two jobs run at once"
	is_held || wrong "a refused script releases its rival's lock"
	finish a
	[ $? = 7 ] || wrong "the job's exit code is lost"
	finish b
}

meets_freeze() {
	echo 1h >"$M/freezes/@all"
	start a
	[ ! -e a.ran ] || wrong "the job runs in a freeze"
	rm "$M/freezes/@all"
	finish a
}

meets_time_limit() {
	local name kind owner token
	[[ $text =~ leases/|ttl= ]] || return 0
	start a
	read -r name kind owner token < <(jq -r '.locks[0] | [.name, (.holder | .kind, .owner, .token)] | @tsv' "$M/status.json")
	if [ "$kind" = lease ]; then echo 1ms >>"$M/leases/$name@owner=$owner"; else echo "$name@token=$token 1ms" >"$M/renew"; fi
	wait_until 10 state_is "$name" free || wrong "its time does not run out"
	start b
	[ -e b.ran ] || wrong "the successor does not run"
	finish a && wrong "a late script succeeds"
	is_held || wrong "a late script releases its successor's lock"
	[ "$(<a.ran)" = step ] || wrong "a late script starts another step"
	finish b || wrong "the successor fails"
}

alone=0
for i in "${takers[@]}"; do
	[[ ${idioms[i]} =~ locks/|leases/|flock\ |examples/ ]] || continue
	alone=$((alone + 1))
	# Two containers can have the same $$. One slot makes the second script a rival.
	text=$(sed -E 's/\$\$/1/g; s/slots=[0-9]+/slots=1/' <<<"${idioms[i]}")
	for shell in "${shells[@]}"; do
		for scene in meets_rival meets_freeze meets_time_limit; do
			$scene
			mount_clear
		done
	done
done

# ---- under set -eu ----

# strictly CODE: runs $text as a strict script whose first step exits with this code. Sets steps to what has run.
strictly() {
	: >steps
	RAN=$T/steps CODE=$1 shell_run "$shell" "$(strict "$text")"
	local code=$?
	steps=$(<steps)
	return $code
}

is_free() {
	! is_held
}

strict_success() {
	strictly 0 && [[ $steps = step*after ]] || wrong "a strict script stops after a success: $(<out)"
}

# The leases of `lokt lock` and agents.sh are meant to outlast their scripts.
strict_failure() {
	strictly 3 && wrong "a strict script continues after a failure"
	[ "$steps" = step ] || wrong "the second step runs after the first has failed"
	[[ $text =~ lokt\ lock|agents.sh ]] || wait_until 10 is_free || wrong "a failed job keeps its lock"
	[[ $text != *'echo "exit'* ]] || same "the outcome of: $text" failed "$(jq -r '.jobs[] | select(.name == "backup").last.result' "$M/jobs.json")"
}

# A rival has the lease. Only an idiom with timeout= waits for it.
strict_refusal() {
	[[ $text = *leases/* && $text != *timeout=* ]] || return 0
	echo 1h >"$M/leases/db@owner=rival"
	strictly 0 && wrong "a strict script succeeds after a refusal"
	same "the steps after a refusal of: $text" "" "$steps"
}

for i in "${scripted[@]}"; do
	text=${idioms[i]}
	[[ ! $text =~ ^(lokt|echo)\ renew ]] || continue
	for shell in "${shells[@]}"; do
		for scene in strict_success strict_failure strict_refusal; do
			$scene
			mount_clear
		done
	done
done

# ---- no idiom was overlooked ----

same "the idioms of each file" "$(
	cat <<-'END'
		6 README.md
		1 examples/agents.sh
		1 examples/cluster.sh
		1 examples/cron.sh
		3 examples/deploy.sh
		1 examples/leader.md
		3 fs/files/views/readme.txt
		27 tools/docs/README.md
		2 tools/docs/lokt-cluster.7.md
		6 tools/docs/lokt-cron.7.md
		1 tools/docs/lokt-guard.7.md
		15 tools/docs/lokt-jobs.7.md
		6 tools/docs/lokt.1.md
		21 tools/docs/lokt.5.md
	END
)" "$(printf '%s\n' "${origins[@]}" | sort | uniq -c | sed 's/^ *//')"
same "those that take something, and those with files alone" "88 35" "${#takers[@]} $alone"

# ---- refusals, and the end of the mount ----

# Everything is taken. Some are refused, and the others wait until the daemon stops.
while read -r name; do
	case $name in
	declared/* | card.0) ;; # the lease on card has that slot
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
# lokt waits a minute for its daemon to return, but gives up at once if that has another log.
S=$T/s2 lokt_start
stop "after a refusal, or when the daemon stops"

lokt_slay
CUT=5 launch "${!idioms[@]}"
stop "on a dead mount"
