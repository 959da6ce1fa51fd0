#!/usr/bin/env bash
# suites: checked
# Every option of a spec survives a remount, an export with its import, and the way to another host of a cluster.
#
# Each option has two functions. before_OPTION makes locks on the first mount. after_OPTION checks on the second mount
# that they still have the option, or that a request with the option treats them rightly. A new option needs both.
# shellcheck disable=SC2317 # the functions are called by their names
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/move-lib.sh" || exit 1

need jq
way=      # how the locks get to the second mount
exported= # set if that is by an export, which has no open holds
peer=     # a mount that has the same locks as the second: another host, if there is one
queued=   # set if the first mount keeps running, so that the second has its waiters too
holders=()
retry_holder=

lease() {
	: >"$M/leases/$1" || fail "$way: cannot take the lease $1"
}

# grant NAME OPTIONS: takes the lease NAME, and an open hold of NAME.open.
grant() {
	local holder
	lease "$1@$2"
	hold holder "$1.open@$2"
	holders+=("$holder")
}

# shows NAME FILTER WANTED: the status of the lease NAME has this, and so has that of NAME.open.
shows() {
	same "$way: $2 of the lease $1" "$3" "$(status "$1" "$2" -c)"
	[ -n "$exported" ] || same "$way: $2 of the open hold $1.open" "$3" "$(status "$1.open" "$2" -c)"
}

# await SPEC: a process waits with this spec, if waiters reach the second mount.
await() {
	local waiter
	[ -n "$queued" ] || return 0
	queue waiter "$1"
	holders+=("$waiter")
}

# awaited NAME FILTER WANTED: the status of that waiter has this.
awaited() {
	[ -z "$queued" ] || same "$way: $2 of the waiter for $1" "$3" "$(status "$1" ".waiters[0] | $2")"
}

# opening SPEC RESULT
opening() {
	expect "open $2" "open:rw:$L/$1"
}

before_ttl() { grant ttl ttl=7h; }
after_ttl() { shows ttl '.holder | [.ttl_ms, .remaining_ms > 0 and .remaining_ms <= .ttl_ms]' '[25200000,true]'; }

before_owner() { grant owner owner=ci:7; }
after_owner() { shows owner .holder.owner ci:7; }

before_shared() { grant shared shared; }
after_shared() {
	shows shared .holder.mode shared
	opening shared@shared,try OK
}

before_slots() {
	lease slots+slots.open@slots=3,owner=first
	grant slots slots=3
	rm "$M/leases/slots@owner=first"
}
after_slots() {
	shows slots '.holders | map([.slots, .slot])' '[[3,1]]'
	opening slots@slots=2,try EINVAL
}

before_take() { grant take slots=3,take=2; }
after_take() {
	shows take '.holder | [.take, .slot_list]' '[2,[0,1]]'
	opening take@slots=3,take=2,try EAGAIN
}

before_every() {
	grant every every=5h
	await every.open@every=3h
}
after_every() {
	awaited every.open .every_ms 10800000
	shows every .cooldown.every_ms 18000000
	rm "$M/leases/every"
	opening every@every=1s,try EAGAIN
}

# retry has failed twice, retry.good has succeeded at its second attempt, and retry.open is still running.
before_retry() {
	local name
	for name in retry retry.good; do
		: <"$L/$name@every=5h"
		lease "$name@every=1h,retry=1ms,timeout=1m"
	done
	rm "$M/leases/retry" "$M/leases/retry.good@exit=0"
	retried=$(status retry '.cooldown | [.token, .every_ms, .attempt, .after_ms, .run_token]' -c)
	hold retry_holder retry.open@every=5h,shared
	holders+=("$retry_holder")
	await retry.open@every=1h,retry=2h
}
after_retry() {
	awaited retry.open .retry_ms 7200000
	same "$way: the last run" "$retried" "$(status retry '.cooldown | [.token, .every_ms, .attempt, .after_ms, .run_token]' -c)"
	opening retry.good@every=1h,retry=1ms,try EAGAIN
	opening retry.open@every=1h,retry=1ms,shared,try EAGAIN
	opening retry@every=1h,retry=1h,try EAGAIN
	opening retry@every=1h,retry=1ms,try OK
}

before_overdue() { grant overdue overdue=26h; }
after_overdue() {
	same "$way: the watches" "93600000 93600000" "$(jq -r '.jobs[].watch.overdue_ms' "$M/jobs/overdue"{,.open} | paste -sd' ')"
}

before_overdue-after() { lease spelt@overdue-after=26h; }
after_overdue-after() { same "$way: the watch of spelt" 93600000 "$(jq '.jobs[0].watch.overdue_ms' "$M/jobs/spelt")"; }

before_read() {
	lease read@slots=3,owner=first
	lease read@slots=3,owner=second,read=slot
}
after_read() { same "$way: the slot that is read" 1 "$(<"$M/leases/read@owner=second,read=slot")"; }

# The opener's child keeps the descriptor, so only bind=pid ends the hold with the opener.
before_bind() {
	bash -c 'exec 9<>"$1" && { sleep 900 & echo $! >"$2"; wait; }' bash "$L/bind@bind=pid" "$T/child.$way" &
	opener=$!
	wait_until 5 test -s "$T/child.$way" || fail "$way: bind=pid is not granted"
}
after_bind() {
	[ -n "$exported" ] || same "$way: the holder of bind" "$opener" "$(status bind .holder.pid)"
	die KILL "$opener"
	wait_until 5 state_is bind free || fail "$way: a hold with bind=pid outlives its process"
	kill "$(<"$T/child.$way")"
}

before_reenter() { lease reenter@ttl=1h,reenter; }
after_reenter() {
	local token
	token=$(status reenter .holder.token)
	lease reenter@ttl=2h,reenter
	same "$way: reenter renews the same grant" "$token 7200000" "$(status reenter '.holder | "\(.token) \(.ttl_ms)"')"
}

before_try() { lease try@try; }
after_try() { opening try@try EAGAIN; }

before_idle() { lease idle; }
after_idle() { opening idle@idle EAGAIN; }

before_timeout() { lease timeout@timeout=1h; }
after_timeout() { opening timeout@timeout=20ms ETIMEDOUT; }

before_frozen() {
	echo 1h >"$M/freezes/frozen"
	await frozen@frozen=wait,shared
}
after_frozen() {
	local waiter
	opening frozen EBUSY
	awaited frozen .mode shared
	queue waiter frozen@frozen=wait,shared
	rm "$peer/freezes/frozen"
	granted "$waiter"
	let_go "$waiter"
}

before_ignore() {
	echo 1h >"$M/freezes/ignore@label=work"
	lease ignore@ignore=work
	await ignore@ignore=work
}
after_ignore() {
	awaited ignore .ignore work
	opening ignore@try,ignore=other EBUSY
	opening ignore@try,ignore=work EAGAIN
}

before_latest() {
	lease latest+latest.other@timeout=1h,latest
	await latest.other@latest
}
after_latest() {
	local first second
	awaited latest.other .latest true
	L=$peer/locks queue first latest@latest
	queue second latest@latest
	refused "$first" ECANCELED
	rm "$M/leases/latest"
	granted "$second"
	let_go "$second"
}

before_token() {
	lease token
	lease_token=$(status token .holder.token)
}
after_token() {
	check "$way: the token names the same grant" rm "$L/token@token=$lease_token"
	opening token@try OK
}

before_cooldown() { cooldown_token=$(jq .token <"$L/cooldown@every=1h"); }
after_cooldown() {
	opening cooldown@every=1h,try EAGAIN
	check "$way: the token names the same cooldown" rm "$L/cooldown@cooldown=$cooldown_token"
	opening cooldown@every=1h,try OK
}

before_reason() {
	grant reason reason=a%2Cb
	await reason.open@reason=next
}
after_reason() {
	shows reason .holder.reason a,b
	awaited reason.open .reason next
}

before_fair() { : >"$M/declared/fair@fair"; }
after_fair() { same "$way: the fair name" true "$(status fair .declared.fair)"; }

before_waiter() { lease waiter; }
after_waiter() {
	local waiter
	queue waiter waiter
	check "$way: waiter names a request behind that lease" rm "$L/waiter@waiter=$waiter"
	refused "$waiter" ECANCELED
}

# outcome_give exit|signal, outcome_check exit|signal: the cooldown of a lease keeps the outcome of its job.
outcome_give() {
	lease "$1@every=1h"
	check "$way: a release with $1=" rm "$M/leases/$1@$1=3"
}
outcome_check() {
	same "$way: $1 of the cooldown" "[3600000,3]" "$(status "$1" ".cooldown | [.every_ms, .$1]" -c)"
}
before_exit() { outcome_give exit; }
after_exit() { outcome_check exit; }
before_signal() { outcome_give signal; }
after_signal() { outcome_check signal; }

# ---- the product has exactly these options ----
options=$(sed -nE '/ spec_options\[.*= \{$/,/^\};/s/^\t\{"([a-z_-]+)",.*/\1/p' "$lib_tree/core/base/spec.c" | sort)
same "the number of rows found in spec_options" "$(sed -n 's/^#define OPTIONS //p' "$lib_tree/core/base/option.h")" \
	"$(wc -l <<<"$options")"
for step in before after; do
	same "each option of spec_options has a function ${step}_OPTION" "${options//$'\n'/ }" \
		"$(compgen -A function ${step}_ | sed "s/^${step}_//" | sort | paste -sd' ')"
done

# survive WAY COMMAND…: the command leads from the current mount to the second one.
survive() {
	local option
	way=$1 exported='' peer='' holders=()
	for option in $options; do "before_$option"; done
	"${@:2}"
	peer=${peer:-$M}
	for option in $options; do "after_$option"; done
	kill "${holders[@]}"
}

remount() {
	lokt_stop
	lokt_start
}

# The log drops the lines of the grants, so the next mount has only a checkpoint to go by.
remount_late() {
	local i
	while happened '.event == "acquire" and (.name // .names[0]) != "filler"'; do
		for ((i = 0; i < 200; i++)); do : <"$L/filler"; done
	done
	remount
}

# move COMMAND…: the command starts the mount that imports.
move() {
	exported=1
	"$LOKT" export >"$T/export" 2>"$T/said" || fail "$way: cannot export: $(<"$T/said")"
	"$@"
	code 0 import "$T/export"
}

# join NAME CLUSTER
join() {
	host_start "$1" "cluster=$2,session_ttl=2m"
}

# other_host COMMAND…: the command turns to another host of the cluster.
other_host() {
	peer=$M
	"$@"
	catch_up "${M##*/}"
}

# checkpoint CLUSTER: writes until the cluster has stored a new checkpoint.
checkpoint() {
	local first last
	first=$(jq .cluster.checkpoint "$M/status.json") last=$first
	while [ "$last" = "$first" ]; do
		check "a write" dd if=/dev/zero of="$M/files/ballast" bs=64k count=4 conv=notrunc status=none
		last=$(jq .cluster.checkpoint "$M/status.json")
	done
	wait_until 10 stored "$1" "$last" || fail "the checkpoint $last is not stored"
}

# reload NAME CLUSTER: a new host gets the locks from the log. Its next server then gets them from a checkpoint.
reload() {
	join "$@"
	checkpoint "$2"
	lokt_die
	wait_until 15 serving "$1" || fail "$1 does not serve again"
}

# stored CLUSTER CHECKPOINT
stored() {
	etcd_ctl get --print-value-only "lokt/@checkpoints/$1" | grep -q " $(printf %016x "$2") "
}

single a
survive remount remount
single b audit_max=32K
survive checkpoint remount_late
single c
survive export move single d

etcd_start 1 --unsafe-no-fsync
join e one
join f one
queued=1 survive other-host other_host on e
join g two
queued=1 survive cluster-checkpoint other_host reload h two
join i three
survive cluster-export move join j four
exit 0
