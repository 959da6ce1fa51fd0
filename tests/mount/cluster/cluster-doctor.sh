#!/usr/bin/env bash
# lokt doctor on an etcd as people run it: with a learner, and with a user that has rights on lokt/ alone.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1

# doctor_says TEXT
doctor_says() {
	"$LOKT" doctor >"$T/said" 2>&1
	grep -qF -- "$1" "$T/said"
}

# awaited TEXT: doctor comes to say this.
awaited() {
	wait_until 5 doctor_says "$1" || fail "doctor does not say '$1': $(<"$T/said")"
}

# A limited user has no warning about etcd.
healthy() {
	doctor_says "1 of 1 members are reachable" && ! grep -E '^(warn|fail) +(etcd|history|quota|cluster) ' "$T/said"
}

admin() {
	check "etcdctl $*" etcd_ctl_at 0 "$@"
}

etcd_start 1 --strict-reconfig-check=false --bcrypt-cost 4
etcd_start_learner 1
host_start a "etcd=${ETCD_URLS[1]}"
awaited "${ETCD_URLS[1]} is a learner"
awaited "1 of 1 members are reachable; one failure"
code 0 status --hosts
told "${ETCD_URLS[1]}  learner"
lokt_stop

admin user add root:secret
admin user add lokt:hush
admin role add lokt
admin role grant-permission lokt --prefix readwrite lokt/
admin user grant-role lokt lokt
admin auth enable
host_start b user=lokt:hush,compact=no
wait_until 5 healthy || fail "doctor says: $(<"$T/said")"
refute "the password is printed" grep hush "$T/said" "$M/status.json" "$T/daemon.log"
lokt_stop
