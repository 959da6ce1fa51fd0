#!/usr/bin/env bash
# suites: once extra long
# On a booted host of a cluster, lokt-cron-jobs.service lets cron's jobs clean up at a reboot, and release their locks while etcd
# still runs. So does a service that has no After=. The unit does nothing at any other time, and does not hold back cron at boot.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-page-lib.sh" || exit 1

need cron
page_guest_make
guest_service cron.service /usr/sbin/cron
guest_unit etcd.service '[Service]' Type=notify TimeoutStartSec=1h 'ExecStart=etcd --data-dir /var/lib/test-etcd' \
	"ExecStartPre=sh -c 'while [ -e /srv/no-quorum ]; do sleep 0.1; done'" '[Install]' WantedBy=multi-user.target
check "a shorter time to clean up" sed -i 's/+ 60))/+ 10))/' "$G"/usr/local/share/lokt/end-cron-jobs.sh

# A job notes its start. After SIGTERM it needs two seconds, which is longer than etcd takes to stop.
install -D /dev/stdin "$G/srv/job" <<'END'
#!/bin/sh
trap 'sleep ${CLEANING:-2} && : >"/srv/$1.clean"; exit 7' TERM
[ "$1" != deaf ] || trap '' TERM
: >"/srv/$1.began"
while :; do sleep 0.2; done
END
guest_boot || skip "systemd-nspawn cannot boot here: $(tail -n 1 "$T/daemon.log")"
check "the host" inside sh -ec 'systemctl enable --now etcd lokt-cron-jobs; lokt mount --boot -o cluster=c,etcd=127.0.0.1,session_ttl=1m'

install -D -m 644 /dev/stdin "$G/etc/cron.d/jobs" <<'END'
PATH=/usr/local/bin:/usr/bin:/bin
@reboot root lokt guard plain -- /srv/job plain
@reboot root lokt guard long --grace 30m -- /srv/job long
@reboot root lokt guard deaf --grace 30m -- /srv/job deaf
END
# With many jobs, the first ones begin to clean up while the signals are still being sent.
crowd=(bare-{10..29})
printf '@reboot root /srv/job %s\n' "${crowd[@]}" >>"$G/etc/cron.d/jobs"
check "cron starts them" inside sh -ec 'rm /run/crond.reboot; systemctl restart cron'
# This job outlasts cron's, which take ten seconds.
check "a service" inside systemd-run -q -p KillMode=mixed -E CLEANING=14 lokt guard service --grace 30m -- /srv/job service
for name in plain long deaf service "${crowd[@]}"; do
	wait_until 20 test -e "$G/srv/$name.began" || fail "$name does not begin"
done

check "a restart of the unit" inside systemctl restart lokt-cron-jobs
same "the jobs that have ended without a shutdown" "" "$(find "$G/srv" -name '*.clean')"

# ---- a reboot, after which etcd does not come up for a while ----
echo '@reboot root : >/srv/cron.ran' >"$G/etc/cron.d/jobs"
: >"$G/srv/no-quorum"
inside systemctl --no-block reboot
wait_until 60 gone "$guest_nspawn" || fail "the shutdown hangs: $(inside systemctl list-jobs)"
same "the jobs that have cleaned up" "${crowd[*]/%/.clean} long.clean plain.clean service.clean" "$(find "$G/srv" -name '*.clean' -printf '%f\n' | sort | xargs)"
(wait_until 30 test -e "$G/srv/cron.ran" && rm "$G/srv/no-quorum") &
guest_boot || fail "it does not boot again"

wait_until 60 inside lokt guard probe --try -- true || fail "the host does not serve"
same "the locks that are left" 0 "$(inside jq '[.locks[].holders[]] | length' /mnt/lokt/status.json)"
same "the outcomes" '{"deaf":[null,9],"long":[7,null],"plain":[7,null],"service":[7,null]}' \
	"$(inside jq -cS '[.jobs[] | select(.name != "probe") | {(.name): [.last.exit, .last.signal]}] | add' /mnt/lokt/jobs.json)"
