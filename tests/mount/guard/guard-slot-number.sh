#!/usr/bin/env bash
# suites: checked first
# guard gives the job its slot in LOKT_SLOT, and status and audit show the slot.
# shellcheck disable=SC2016 # the job expands its own variables
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

lokt_start
export LOKT_MOUNT=$M

slot() {
	"$LOKT" guard "$@" -- sh -c 'echo "${LOKT_SLOT-unset}"'
}
hold first b@slots=3
same "the lowest free slot" 1 "$(slot b --slots 3)"
same "a group's slots, by sorted names" "0 1 0" "$(slot c+b+a --slots 3)"
same "the only slot" 0 "$(slot one --slots 1)"
same "an outer slot does not leak" unset "$(LOKT_SLOT=7 slot x)"
code 0 status
check "the column SLOT" grep -E '^b +held .* 0 \(of 3\)$' "$T/said"
code 0 audit --name c
told "slots 0 1 0"
let_go "${first:?}"
