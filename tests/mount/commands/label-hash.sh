#!/usr/bin/env bash
# A label from the environment that is too long, or not ASCII, ends with a hash. So two pipelines never share one.
. "${BASH_SOURCE[0]%/*}/../../harness/lib.sh" || exit 1

lokt_start
export LOKT_MOUNT=$M
unset LOKT_OWNER LOKT_AGENT_ID
full=$(printf 'a%.0s' {1..64})

# apart FIRST SECOND LABEL: the first pipeline has this label in every release, and the second cannot use its lease.
apart() {
	LOKT_OWNER=$1 code 0 lock x
	LOKT_OWNER=$2 code 2 lock x --reenter
	LOKT_OWNER=$2 code 2 guard x --under-lease --try -- true
	LOKT_OWNER=$2 code 4 unlock x
	same "the label" "$3" "$(status x .holder.owner)"
	LOKT_AGENT_ID=$1 code 0 unlock x
}
apart "$full-41" "$full-42" "${full:0:53}-4820674600"
apart ci-ä ci-ö ci-__-7d9b25c34b

LOKT_OWNER=$full code 0 lock x
same "a label that fits" "$full" "$(status x .holder.owner)"

# ---- only renew and unlock find the lease that 0.4.0 took under the label without a hash ----
export LOKT_OWNER=$full-41
code 2 lock x --reenter
code 2 guard x --under-lease --try -- true
code 4 unlock x --owner other
code 0 renew x
code 0 unlock x
check "it is released" state_is x free
