#!/usr/bin/env bash
# suites: once extra
# Follows lokt-cluster(7) on a booted system, with the page's own blocks of code: etcd with TLS and users, the move from a single
# host, the unit, a shared etcd, a long job through an outage, a restore, another password, and the loss of two members.
# The last two are in examples/etcd.md. The members differ only in their loopback address.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-page-lib.sh" || exit 1

page_guest_make

# state_is MOUNT STATE
state_is() {
	[ "$(inside jq -r .cluster.state "$1/status.json")" = "$2" ]
}

# own N: prints a sed script that turns the text for e1 into that for member N.
own() {
	echo "/INITIAL_CLUSTER/!s/e1/e$1/g; s/0\.0\.0\.0/127.0.0.$1/; s,/var/lib/etcd/lokt,&$1,"
}

brief='s/password_file=[^ "]*/&,session_ttl=3s/'
printf '127.0.0.%s\n' '1 localhost e1' '2 e2' '3 e3' | install -m 644 /dev/stdin "$G/etc/hosts"
for n in 1 2 3; do
	member_unit e$n
	block ETCD_PRE_VOTE | sed "$(own $n)" >"$G/etc/default/e$n"
done
guest_boot || skip "systemd-nspawn cannot boot here: $(tail -n 1 "$T/daemon.log")"

# ---- the trial, with two homes in place of two machines ----
mapfile -t trial < <(block 'cluster=trial' | sed 's/one:/e1:/')
check "the trial's etcd" admin "export HOME=/root; ${trial[1]% &} >&2 & echo \$! >trial.pid"
wait_until 60 inside etcdctl --endpoints=http://e1:12379 endpoint health || fail "the trial's etcd does not answer"
for home in /srv/one /srv/two; do
	check "the trial's mount" admin "HOME=$home; ${trial[2]}"
done
admin "HOME=/srv/one; ${trial[3]}" >/dev/null 2>&1 &
wait_until 10 inside lokt exists --mount /srv/two/trial deploy || fail "the second host does not see the lock"
check "the trial ends" admin 'lokt unmount -f --forget /srv/one/trial; lokt unmount -f --forget /srv/two/trial; kill "$(<trial.pid)"'

# ---- etcd ----
follow 'openssl req -x509'
members_start
refute "etcd without a user" admin 'env -u ETCDCTL_USER etcdctl get lokt/'

# ---- a single host becomes the first host ----
check "a single host" admin 'lokt mount; lokt lock moved 1h; echo data >/mnt/lokt/files/f'
follow 'lokt status --hosts' '/^install /!d'
options=$(block 'lokt status --hosts' | grep -oE '(cluster|user)=[^ ]*' | paste -sd ,)
check "the move" admin "$("$MANUAL" block lokt.1 'lokt import lokt.json' | sed "s|cluster=prod[^ ]*|$options|; $brief")"
check "the moved host stops" inside lokt unmount
follow 'lokt status --hosts' "$brief"
check "it is unmounted" inside lokt unmount
block '[Service]' | sed "$brief; s|cluster=|state=/var/lib/lokt-prod,&|" |
	install -Dm 644 /dev/stdin "$G/etc/systemd/system/loktfs@mnt-lokt.service.d/override.conf"
check "the unit starts" admin 'systemctl daemon-reload; systemctl enable --now loktfs@mnt-lokt'
wait_until 10 state_is /mnt/lokt serving || fail "the unit does not serve"
admin 'export LOKT_MOUNT=/mnt/lokt'

# ---- a second host, from fstab, as a user of a shared etcd ----
check "a user without the role root" admin 'etcdctl user add shared --interactive=false </root/etcd/lokt.password'
follow 'role add' 's/grant-role lokt/grant-role shared/'
echo 'lokt /mnt/b fuse.loktfs cluster=prod,etcd=e1,e2,e3,ca=/etc/lokt/ca.pem,etcd_user=shared,compact=no,host=b,'\
'password_file=/etc/lokt/lokt.password,session_ttl=3s,state=/var/lib/lokt/b 0 0' >"$G/etc/fstab"
check "it mounts" admin 'mkdir /mnt/b; mount /mnt/b'
same "the moved file" data "$(inside cat /mnt/b/files/f)"
check "the moved lease" inside lokt exists --mount /mnt/b moved
# The page has --command-timeout=1h because a member answers nothing during its defrag.
follow 'etcdctl defrag' '/--command-timeout/s/^/env -u ETCDCTL_COMMAND_TIMEOUT /'
same "the members whose hashes are compared" 3 "$(admin "$(block 'endpoint hashkv')" | wc -l)"

# ---- a job with --grace outlasts an outage that kills one without ----
printf '#!/bin/sh\n: >/srv/began\nuntil [ -e /srv/end ]; do sleep 0.1; done\n: >/srv/ended\n' | install -D /dev/stdin "$G/srv/nightly.sh"
admin "$(block 'lokt guard nightly')" >"$T/job" 2>&1 &
job=$!
wait_until 10 test -e "$G/srv/began" || fail "the job does not begin: $(<"$T/job")"
inside lokt guard --mount /mnt/lokt guarded -- sleep 1d >/dev/null 2>&1 &
guard=$!
wait_until 10 inside lokt exists --mount /mnt/b guarded || fail "guard gets no lock"
follow 'snapshot save'
token=$(inside lokt guard --mount /mnt/b x -- printenv LOKT_TOKEN)
check "a change after the backup" admin 'echo later >/mnt/lokt/files/f; sync -d /mnt/b/files/f'
check "the members stop" inside systemctl kill -s KILL e1 e2 e3
wait_until 10 gone $guard || fail "the job under guard continues"
wait_until 10 state_is /mnt/b joining || fail "the other host keeps its session"
[ ! -e "$G/srv/ended" ] && ! gone $job || fail "the job with --grace has ended: $(<"$T/job")"
: >"$G/srv/end"

# ---- the restore ----
check "the restore's id" admin "$("$MANUAL" code lokt-cluster.7 'Restoring a snapshot' | grep '^openssl rand')"
for n in 1 2 3; do
	follow 'snapshot restore' "s,default/etcd,default/e$n,"
done
check "the members start again" inside systemctl restart e1 e2 e3
wait_until 30 gone $job || fail "guard does not return: $(<"$T/job")"
wait $job && [ -e "$G/srv/ended" ] || fail "the job has failed: $(<"$T/job")"
later=$(inside lokt guard --mount /mnt/b nightly --timeout 2m -- printenv LOKT_TOKEN) || fail "no grant after the restore"
((later > token)) || fail "the token $later repeats; $token was granted before"
same "the file of the backup" data "$(inside cat /mnt/b/files/f)"

# ---- another password: the hold outlasts it ----
sed -i 's/etcd_user=shared/etcd_user=lokt/; s/session_ttl=3s/session_ttl=1m/' "$G/etc/fstab"
check "the second host gets a longer session" admin 'umount /mnt/b; mount /mnt/b'
inside lokt guard --mount /mnt/b guarded -- sh -c ': >/srv/held; until [ -e /srv/free ]; do sleep 0.1; done' >"$T/job" 2>&1 &
job=$!
wait_until 10 test -e "$G/srv/held" || fail "guard gets no lock: $(<"$T/job")"
check "the hosts get it" admin "$(pages | "$MANUAL" code /dev/stdin 'Changing the password' | grep -E '^(openssl|install) ')"
follow 'user passwd'
check "a grant with the new password" inside lokt guard --mount /mnt/b x --timeout 1m -- true
: >"$G/srv/free"
wait $job || fail "the job has failed: $(<"$T/job")"
check "the second host leaves" inside umount /mnt/b

# ---- two members are lost for good ----
check "the members are lost" admin 'systemctl kill -s KILL e2 e3; rm -r /var/lib/etcd/lokt[23]'
wait_until 10 state_is /mnt/lokt joining || fail "the host keeps its session"
wait_until 5 eval 'inside lokt doctor --mount /mnt/lokt | grep "lost for good"' || fail "doctor does not name the recipe"
follow FORCE_NEW 's,default/etcd,default/e1,; s/restart etcd/restart e1/'
check "a grant by the survivor" inside lokt guard --mount /mnt/lokt x --timeout 1m -- true
for n in 2 3; do # etcd takes a member only after the others have been connected for 5 s
	add=$(block 'member add' | sed "s/e2/e$n/g")
	wait_until 5 eval 'admin "$add" >"$T/added" || ! sleep 0.5' || fail "e$n is not added"
	grep ^ETCD_ "$T/added" >>"$G/etc/default/e$n"
	check "e$n starts" inside systemctl restart e$n
done
check "the survivor stops" inside systemctl stop e1
check "a grant by the new members" inside lokt guard --mount /mnt/lokt x --timeout 1m -- true
same "the file at the new members" data "$(inside cat /mnt/lokt/files/f)"
