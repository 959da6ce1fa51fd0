#!/usr/bin/env bash
# suites: checked
# Tests lokt doctor on realistic etcd setups: with a learner member, with the keys of an old Lokt cluster, with an
# etcd user that may access only lokt/, with a wrong password, and with a member that is gone.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1

admin() {
	check "etcdctl $*" etcd_ctl_at 0 "$@"
}

etcd_start 1 --strict-reconfig-check=false --bcrypt-cost 4
etcd_start_learner 1
host_start a "etcd=${ETCD_URLS[1]}"
doctor_awaited "${ETCD_URLS[1]} is a learner"
doctor_awaited "1 of 1 members are reachable; one failure"
wait_until 5 member_is "${ETCD_URLS[1]}" learner || fail "the members: $(<"$T/said")"
lokt_stop

# The key of a cluster that the release 0.1.0 has created at revision 2. The commands that doctor prints delete it alone.
printf -v mark '%016x %016x %016x %016x %016x %016x\n' 2 0 0 0 0 0
admin put lokt/@checkpoints/tes "$mark$mark"
admin put lokt/tes/id charter
host_start a
doctor_awaited "the cluster tes of an older loktfs"
check "it is a warning" grep -E '^warn +history ' "$T/said"
check "doctor's commands" env ETCDCTL_ENDPOINTS="${ETCD_URLS[0]}" ETCDCTL_API=3 sh -c "$(grep -o 'etcdctl del .*' "$T/said")"
same "the keys of tes" "" "$(etcd_ctl_at 0 get --prefix --keys-only lokt/ | grep -w tes)"
catch_up a
lokt_stop

admin user add root:secret
admin user add lokt:hush
admin role add lokt
admin role grant-permission lokt --prefix readwrite lokt/
admin user grant-role lokt lokt
admin auth enable
host_start b user=lokt:hush,compact=no
wait_until 5 doctor_is_content || fail "doctor says: $(<"$T/said")"
refute "the password is printed" grep hush "$T/said" "$M/status.json" "$T/daemon.log"

admin --user root:secret user passwd lokt --interactive=false <<<changed
doctor_awaited "correct the errors above"
check "doctor names the cause" grep "password is wrong" "$T/said"
refute "doctor advises bringing members back" grep "members back" "$T/said"
refute "doctor takes the member for gone" grep "correct etcd=" "$T/said"

etcd_kill 0
doctor_awaited "if that member is gone for good, mount again without its name in etcd="
check "doctor advises bringing members back" grep "members back" "$T/said"
lokt_stop
