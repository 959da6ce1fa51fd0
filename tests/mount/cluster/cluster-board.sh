#!/usr/bin/env bash
# suites: checked
# Tests lokt jobs on a cluster. Each host must show the runs of all hosts. A host that is cut off from etcd, or is loading
# the state, must not say whether jobs are healthy.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1

etcd_start 1 --unsafe-no-fsync
host_start a session_ttl=1m
code 3 guard billing --grace 1m --overdue-after 400d -- sh -c 'exit 3'
code 0 lock blocked 1h --owner maria

# ---- a new host ----
host_start b session_ttl=1m
code 0 guard blocked --grace 1m -n -q -E 0 --overdue-after 1ms -- true
same "no warning" "" "$(<"$T/said")"
code 2 jobs --trouble
told "skipped; maria holds it"
told "exit 3, "
code 2 last billing
told "@a: exit 3"
code 0 jobs --html
told '<b>maria on a</b>'
code 0 jobs --forget blocked
code 0 guard billing --overdue-after 400d -- true
on a
code 0 jobs --trouble
code 0 jobs --html
told '<bdi>a</bdi> <b class="badge">live</b> <small>made this page'
told '<bdi>b</bdi>'

# ---- cut off ----
etcd_pause 0
code 3 jobs --trouble
told "the state of the mount is unknown"
code 1 jobs --json
told '"current":false'
told '"name":"billing"'
code 3 jobs --html
told '<title>This host is cut off'
told '>billing</a>'
told '1 ok, 1 failed'

# ---- loading ----
at b
lokt_die
code 3 jobs --trouble
told "has not read the cluster's state"
etcd_resume 0
