#!/usr/bin/env bash
# suites: checked first
# guard --grace on a single host, where the job needs no lease.
. "${BASH_SOURCE[0]%/*}/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/guard-lib.sh" || exit 1

lokt_start ttl=1h
export LOKT_MOUNT=$M
code 64 guard x --grace 4s -- true
code 64 guard x --grace 25d -- true
code 64 guard x --grace 1m --ttl 1m -- true
told "leave out --ttl"

guard long --grace 1m --owner me -- ./work long
same "the hold" "open me null" "$(status long '.holder | "\(.kind) \(.owner) \(.ttl_ms)"')"
mkfifo go
# shellcheck disable=SC2016 # the inner shell expands it
guard step --grace 1m -- sh -c 'echo $$ >step.pid; : <go; "$0" guard step --reenter -n -- true' "$LOKT"
lokt_kill
: >go
says step "cannot check the ancestor's hold"
lokt_start ttl=1h
returns step 0
code 2 guard long -n --grace 1m -- true
check "the job has outlasted the daemon" runs long
finish long
returns long 137
lokt_stop
