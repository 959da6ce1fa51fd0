#!/usr/bin/env bash
# suites: once extra release long
# Debian's Ansible runs the plays of examples/ansible.md twice, on three booted hosts of a cluster. The second setup changes nothing,
# and no two hosts restart their service together. Only the mount's options differ from the page's, because this etcd has no TLS.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/fleet-lib.sh" || exit 1

need ansible-playbook etcd
fleet_make e1 e2 e3
mkdir shared

# Ansible pipes each task into the Python of its host.
echo '[web]' >inventory
for host in "${fleet[@]}"; do
	fleet_use "$host"
	mount --bind shared "$G/srv"
	guest_unit shop.service '[Service]' Type=oneshot RemainAfterExit=yes \
		"ExecStart=sh -c 'mkdir /srv/restarting || echo overlap >>/srv/log; echo %H >>/srv/log; sleep 2; rmdir /srv/restarting'"
	guest_boot || skip "systemd-nspawn cannot boot here: $(tail -n 1 "$T/daemon.log")"
	printf '#!/bin/sh\nexec nsenter -t %s -m -p -n -u -i env -i PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin python3\n' \
		"$guest_init" | install /dev/stdin "$host.python"
	echo "$host ansible_connection=local ansible_python_interpreter=$T/$host.python" >>inventory
done
fleet_use e1
check "etcd" inside systemd-run -q -p Type=notify etcd --data-dir /var/lib/test-etcd --unsafe-no-fsync \
	--listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://e1:2379

# play FILE: runs a playbook, and prints how many tasks have changed something.
play() {
	local log=$1.$BASHPID.log
	ANSIBLE_HOME=$T/ansible ANSIBLE_PIPELINING=1 LC_ALL=C.UTF-8 ansible-playbook -i inventory -e options=cluster=prod,etcd=e1,session_ttl=1m \
		"$1" </dev/null >"$log" 2>&1 || fail "$1 fails: $(tail -n 20 "$log")"
	grep -oP ' changed=\K\d+' "$log" | xargs
}

page=$lib_tree/examples/ansible.md
"$MANUAL" block "$page" 'now serves'"'"' in' >setup.yml && "$MANUAL" block "$page" 'systemctl restart shop' >restart.yml ||
	fail "ansible.md lacks a play"
cat >point.yml <<'END'
- hosts: web
  gather_facts: false
  tasks:
    - file: {path: /mnt/lokt, state: directory, owner: root, group: root, mode: "0755"}
END

play point.yml >/dev/null
same "the changes of the first setup" "3 2 2" "$(play setup.yml)"
same "the changes of the second" "0 0 0" "$(play setup.yml)"
same "the changes to the mount point" "0 0 0" "$(play point.yml)"
fleet_use e3
check "the declaration on another host" inside sh -c 'lokt declare | grep ^shop'
check "the mount at boot" inside systemctl is-enabled loktfs@mnt-lokt lokt-cron-jobs

play restart.yml >/dev/null &
other=$!
play restart.yml >/dev/null
wait $other || fail "the other run fails"
same "the restarts" "e1 e1 e2 e2 e3 e3" "$(sort shared/log | xargs)"
