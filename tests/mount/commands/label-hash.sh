#!/usr/bin/env bash
# suites: checked first
# An owner label from the environment that is too long, or not ASCII, gets a hash at its end. So two pipelines never share
# a label.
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

# ---- the two spellings of the environment's label find each other's lease ----
export LOKT_OWNER=$full-41
code 2 lock x
told "only for a repeat of the same job, add --reenter, or renew it with: lokt renew x --owner $full"
code 0 lock x --reenter
code 0 guard x --under-lease --try -- true
code 2 why x
told "releases your lease"
code 4 unlock x --owner other
code 0 renew x
code 0 unlock x
code 0 lock x
code 0 unlock x --owner "$full"

# A pool can have a lease under each spelling.
code 0 lock pool --slots 2 --owner "$full"
code 0 lock pool --slots 2
code 0 lock pool --slots 2 --reenter
code 0 unlock pool
same "the renewals of the other lease" 0 "$(status pool .holder.renewals)"
unset LOKT_OWNER

# Without the environment a label takes no other lease, although the hash hides the difference.
LOKT_OWNER=$full-41 code 0 lock x
LOKT_OWNER=$full code 2 guard x --under-lease --try -- true
LOKT_OWNER=$full code 4 unlock x
code 3 unlock x --force --owner "$full"
LOKT_OWNER=$full-41 code 0 unlock x --force --owner "$full"
LOKT_OWNER=ci-ä code 0 lock x
code 0 unlock x --force --owner ci-__

# ---- last counts the hashed labels that were made from a former spelling ----
# counts CODE TEXT LABEL [BASE]: after a success of LABEL and a failure of LOKT_OWNER=TEXT, last exits so for LABEL. It also
# counts a run of guard --grace whose label begins with BASE.
counts() {
	local name=job$((++runs))
	code 0 guard $name --owner "$3" -- true
	LOKT_OWNER=$2 code 1 guard $name -- false
	code "$1" last $name --owner "$3"
	[ $# = 4 ] || return 0
	code 0 lock $name --owner "$4:grace-0123456789"
	code 0 unlock $name --owner "$4:grace-0123456789" --exit 0
	code 0 last $name --owner "$3"
}
runs=0
counts 2 José Jos__ Jos__-0123456789
counts 2 "$full-41" "$full" "${full:0:36}-0123456789"
counts 0 Josée Jos__
counts 0 "b$full" "$full"
counts 0 ci-ö ci-__-7d9b25c34b
counts 0 "$full-42" "${full:0:53}-4820674600"
counts 0 my_job-1767225600 my_job
