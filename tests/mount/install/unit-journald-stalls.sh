#!/usr/bin/env bash
# suites: once extra
# lokt mount returns while journald stalls, after a success and after a failure.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/guest-lib.sh" || exit 1

guest_make
guest_install
guest_unit systemd-journald.service.d/patient.conf '[Service]' WatchdogSec=0
guest_boot || skip "systemd-nspawn cannot boot here: $(tail -n 1 "$T/daemon.log")"
check "the stall" inside systemctl kill --signal STOP systemd-journald.service

# The pipe also waits for any process that the command leaves behind with its output.
LOKT=inside code 0 timeout 60 sh -c 'lokt mount 2>&1 | cat'
told 'Lokt now serves all users'
LOKT=inside code 1 timeout 60 lokt mount /mnt/other -o state=/proc/none
told 'does not start: see the system log'
