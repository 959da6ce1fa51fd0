#!/usr/bin/env bash
# suites: checked long
# Flags that depend on a declaration wait for a host that is still joining, as a plain request does, and then act as usual.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1
. "$lib_tree/tests/harness/named-lib.sh" || exit 1

etcd_start 1 --unsafe-no-fsync
host_start a
named_pool gpu 0 1 2 3 4
code 0 declare cpu --everyone --slots 4
code 0 lock gpu 1h --owner other
lokt_stop
etcd_kill 0
lokt_launch "cluster=test,host=a,$ETCD_OPTIONS,bg"

# ---- a request that may not wait, or not for long, fails as a plain one ----
for flags in '' --exclusive '--slots 1' '--take 2'; do
	for wait in --try '--timeout 200ms'; do
		# shellcheck disable=SC2086 # the flags are words
		code 1 guard gpu $flags $wait -- touch ran
	done
done

# starts NAME ARGUMENT…: runs lokt in the background.
declare -A pids
starts() {
	"$LOKT" "${@:2}" >"$1.out" 2>"$1.said" &
	pids[$1]=$!
}

# ends NAME CODE: it exits with this code.
ends() {
	local code=0
	wait "${pids[$1]}" || code=$?
	same "the exit code of $1, which said: $(<"$1.said")" "$2" $code
}

starts exclusive guard gpu --exclusive -- touch ran
starts one lock gpu 1h --slots 1 --timeout 5m
starts named guard gpu --take 2 -- printenv LOKT_SLOT
starts numbered lock cpu 1h --take 2 --timeout 5m
starts mutex guard db --exclusive -- true
for name in "${!pids[@]}"; do
	wait_until 10 grep -q waiting "$name.said" || fail "$name does not wait: $(<"$name.said")"
done
etcd_resume 0
ends exclusive 1
ends one 1
ends named 0
ends numbered 0
ends mutex 0
check "the refusal" grep -q 'cannot keep other jobs out' exclusive.said
check "the lease's refusal" grep -q 'cannot keep other jobs out' one.said
refute "a job has run beside the holder" test -e ran
same "the named slots" 1,2 "$(<named.out)"
same "the numbered slots" 2 "$(status cpu .holder.take)"
