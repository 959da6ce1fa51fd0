#!/usr/bin/env bash
# suites: checked
# Runs each cell of the table of rights in lokt(5), with real users. It does so on one host, and then across two: the declaration and
# another user's holds and freezes are made on $M, and the user of the cell asks on $asked.
# shellcheck disable=SC2086 # users are numbers
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/rights-lib.sh" || exit 1

admins=4243 other=61005:4243 cells=0

# The users of each column, each with the mode of the file. Its owner is ada. Across hosts only the first user asks.
declare -A people=(
	[admin]="$dave:$dave:7,$admins/664 0/664"
	[owner]="$ada/464"
	[member]="$bob:$bob:7,$team/664 $bob:$team/666"
	[guest]="$carol/666"
	[stranger]="$carol:$carol:7/664 $bob:$bob:$team/646"
)
declare -A rows=(
	["take the lock, or a lease"]=row_take
	["freeze it, and change that freeze"]=row_freeze
	["lift another user's freeze"]=row_lift
	["break another user's hold, or cancel their wait"]=row_break
	["put a waiter first"]=row_first
	["clear another user's cooldown"]=row_clear
	["change the file's mode or contents"]=row_edit
	["create, rename or remove the file"]=row_name
)

# may VERB ERRNO STEP…: the last step succeeds if the cell says yes. Otherwise the step VERB fails with ERRNO.
may() {
	local last=${*: -1}
	: <"$asked/locks/catch-up@shared"
	case $answer in
	yes) expect_as "$who" "${last%%:*} OK" "${@:3}" ;;
	no) expect_as "$who" "$1 $2" "${@:3}" ;;
	*) fail "the table has the answer '$answer'" ;;
	esac
}

row_take() {
	may open EACCES "open:rw:$asked/locks/$name@shared"
	may open EACCES "$LEASE:$asked/leases/$name@shared"
}

row_freeze() {
	may write EPERM "$LEASE:$asked/freezes/$name" write:1h
	may write EPERM "$LEASE:$asked/freezes/$name" write:2h
}

row_lift() {
	expect_as $other 'write OK' "$LEASE:$M/freezes/$name" write:1h
	may unlink EPERM "unlink:$asked/freezes/$name@uid=${other%%:*}"
}

# Has another user lease the lock, and then wait for it too. Sets $waiter to the option that names that waiter.
waiter_start() {
	expect_as $other 'open OK' "$LEASE:$M/leases/$name"
	wait_as $other waiter "$L/$name"
	waiter=waiter=$(status "$name" '.waiters[0] | [.host_id // empty, .pid] | join(":")' -r)
}

row_break() {
	waiter_start
	may unlink EPERM "unlink:$asked/locks/$name@$waiter"
	[ "$answer" = yes ] || rm "$L/$name@$waiter"
	may unlink EPERM "unlink:$asked/locks/$name@token=$(status "$name" .holder.token)"
}

row_first() {
	waiter_start
	may write EPERM "open:wr:$asked/renew" "write:$name@$waiter first"
	rm "$L/$name@$waiter"
}

row_clear() {
	expect_as $other 'close OK' "open:rw:$L/$name@every=1h" close
	may unlink EPERM "unlink:$asked/locks/$name@cooldown=$(status "$name" .cooldown.token)"
}

row_edit() {
	may open EACCES "open:wr+trunc:$asked/declared/$name" write:text
	may chmod EPERM "chmod:$asked/declared/$name"
}

row_name() {
	may open EACCES "open:wr+creat:$asked/declared/$name.new"
	may rename EACCES "rename:$asked/declared/$name:$asked/declared/$name@slots=2"
	[ "$answer" = no ] || name+=@slots=2
	may unlink EACCES "unlink:$asked/declared/$name"
}

table_run() {
	local -a columns row
	local i person who answer name
	read -ra columns <<<"$(head -n 1 rights | tr -d '|')"
	same "the columns" "${#people[@]}" "${#columns[@]}"
	same "the rows" "${#rows[@]}" $(($(wc -l <rights) - 1))
	while IFS=$'\t' read -ra row; do
		for i in "${!columns[@]}"; do
			for person in ${people[${columns[i]}]:?}; do
				who=${person%/*} answer=${row[i + 1]} name=${columns[i]}-$((++cells))
				install -m "${person#*/}" -o $ada -g $team /dev/null "$M/declared/$name" || fail "cannot declare $name"
				"${rows[${row[0]}]:?}"
				[ "$asked" = "$M" ] || break
			done
		done
	done < <(tail -n +2 rights)
}

"$MANUAL" table lokt.5 Permissions >rights || fail "lokt(5) has no table of rights"
lokt_start allow_other,admins=$admins
asked=$M table_run
lokt_stop

. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1
etcd_start 1 --unsafe-no-fsync
host_start b allow_other,admins=$admins,session_ttl=2m
host_start a allow_other,admins=$admins,session_ttl=2m
asked=$T/b table_run
catch_up a b
wait_until 5 logs_agree a b || fail "the logs differ: $(diff a/audit.jsonl b/audit.jsonl)"
