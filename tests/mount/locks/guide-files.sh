#!/usr/bin/env bash
# suites: once
# The guide's chapter "With cat and echo alone" runs as printed in each shell, without lokt. So do the tests for a refusal in lokt(5).
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

need python3 ps
sed -n '/^## With cat and echo alone/,/^## A watched/p' "$lib_tree/tools/docs/README.md" >chapter.md
mkdir srv
stuck="\$ ( sh -c './deploy.sh; exit'; exit ) 9>$L/deploy &"
# The reader takes pids and tokens from the table. The rules start the job that is stuck, twice, look its numbers up,
# and check that the kill releases the lock.
rules=(--skip '^sudo |^loktfs ' --ignore '.*Terminated' --replace /srv/ "$T/srv/" --replace /mnt/lokt "$M"
	--replace '(?m)^bash: .*' '…busy' --replace '(?m)^(\w+ +(held|ok +no) +)ada +1000 +' "\\1$(id -un)… $UID "
	--replace '\b(2211 1|3105 5|lease 4) +- +\w[\w.]+' '… - …' --replace '5h2m.*57m' '…' --replace 2h59m '2h…'
	--replace '(?m)^2027.*' '… auto-prune backup … exited exit 0 held …' --replace 'by ada' "by $(id -un)"
	--replace '(?m)^\$ cat \S*status/deploy$' "$stuck\\n\\g<0>" --replace '== 3105' "== '\$!'"
	--replace '(?m)^\$ kill .*' "\\g<0>\\n\$ true >$L/deploy@timeout=1m"
	--replace '(?m)^\$ (rm \S*token=)5' "$stuck\\n\$ \\1\$(awk 'NR == 2 { print \$6 }' $M/status/deploy)")
check=$("$MANUAL" block README 'exit bad' | sed "s,/mnt/lokt,$M,") || fail "the guide has no check"

# alert: runs the guide's check in $shell.
alert() {
	$shell -c "$check" >said 2>&1
}

# after LINE: prints what a script in $shell says that runs this line on a frozen lock.
after() {
	$shell -c "job() { echo job; }; ${1/LOCK/$L/frozen}; echo end" 2>/dev/null | xargs
}

for shell in bash dash 'busybox sh'; do
	command -v "${shell% *}" >/dev/null || continue
	refute "$shell: the check passes without a mount" alert
	lokt_start
	refute "$shell: the check passes without a job" alert
	same "$shell: the commands" 24 "$(PYTHONUTF8=1 python3 "$lib_tree/tests/harness/helpers/transcript.py" chapter.md --shell "$shell" "${rules[@]}")"
	same "$shell: the pool's job" 1 "$(count '.event == "acquire" and .name == "testdb"')"
	same "$shell: the holds that were broken" 1 "$(count '.event == "force-break"')"

	printf '#!/bin/sh\nexit 3\n' >srv/backup.sh
	$shell -c "$(sed -n "s,/srv/,$T/&,; s,/mnt/lokt,$M,; s/^0 3 \* \* \*//p" chapter.md)"
	refute "$shell: the check passes after a failure" alert
	told "exit 3"
	echo ack >"$M/jobs/backup"
	check "$shell: the check passes after an ack" alert

	echo 1h >"$M/freezes/frozen"
	same "$shell: ||" "refused end" "$(after '( job; exit ) 9>LOCK || echo refused')"
	same "$shell: command exec" "refused end" "$(after 'command exec 9>LOCK || echo refused')"
	[ "$shell" = bash ] || same "$shell: exec" "" "$(after 'exec 9>LOCK || echo refused')"
	lokt_stop
	rm -r "$S" && lokt_forget
done
