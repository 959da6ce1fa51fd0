#!/usr/bin/env bash
# suites: once extra long
# loktfs --upgrade is refused while only the running server's old connections to etcd work. It still succeeds in an outage, with
# a member down, with a role that has only the cluster's keys, and with slow DNS unless a hold would soon end.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1
need ip nft python3
if [ -z "${LOKT_UNSHARED-}" ]; then
	is_root && unshare -m -n true || skip "a network namespace needs root"
	LOKT_UNSHARED=1 LOKT_TEST_DIR=$T exec unshare -m -n --propagation private bash "$lib_self"
fi
umount -l -a -t fuse.loktfs
ip link set lo up

# refused CAUSE: the upgrade fails with this cause, and the old server keeps serving.
refused() {
	LOKT=$LOKTFS code 1 --upgrade "$M"
	told "$1"
	catch_up "${M##*/}"
	same "the server" "$D" "$(jq .daemon.pid "$M/status.json")"
}

upgraded() {
	LOKT=$LOKTFS code 0 --upgrade "$M"
	lokt_started
}

has_no_member() {
	jq -e 'all(.cluster.members[]; .error)' "$M/status.json"
}

echo 127.0.0.1 localhost member >hosts
echo 'hosts: files' >nsswitch.conf
printf 'nameserver 127.0.0.54\noptions timeout:9 attempts:1\n' >resolv.conf
for file in hosts nsswitch.conf resolv.conf; do mount --bind $file /etc/$file || skip "cannot cover /etc/$file"; done

etcd_start 3 --bcrypt-cost 4
for words in 'user add root:secret' 'user add lokt:old' 'role add lokt' 'user grant-role lokt lokt' \
	'role grant-permission lokt --prefix readwrite lokt/' 'auth enable'; do
	# shellcheck disable=SC2086 # the words are arguments
	check "etcdctl $words" etcd_ctl $words
done
ETCD_CTL_FLAGS=(--user root:secret)
echo old >password
urls=${ETCD_URLS[*]//127.0.0.1/member} ports=${ETCD_URLS[*]##*:}
ETCD_OPTIONS=etcd=${urls// /,},user=lokt,password_file=password
host_start short session_ttl=10s
host_start a session_ttl=5m
hold holder job

# ---- definite errors ----
echo next >password
refused 'password is wrong'
code 0 lock other 1m --owner me:grace-0123456789 # as guard --grace takes it, which makes the upgrade try a whole load
refused 'a new connection to etcd fails'
told 'password is wrong'
code 0 unlock other --owner me:grace-0123456789
echo old >password

echo 127.0.0.1 localhost >hosts
refused 'does not resolve'
echo 127.0.0.1 localhost member >hosts

# The name leads to another etcd, which has a cluster of the same name.
port=${ports%% *} peer=$(etcd_port)
"${ETCD:-etcd}" --data-dir other.etcd --{listen,advertise}-client-urls="http://127.0.0.2:$port" \
	--listen-peer-urls "http://127.0.0.2:$peer" >other.log 2>&1 &
other=$!
wait_until 20 grep 'ready to serve' other.log || fail "the other etcd does not start"
ETCD_OPTIONS=etcd=127.0.0.2:$port host_start staging
lokt_stop
at a
echo 127.0.0.2 member >hosts
refused 'leads to another etcd'
echo 127.0.0.1 localhost member >hosts
die KILL $other

for verdict in 'reject with tcp reset' drop; do
	check "a firewall" nft "table ip test { chain in { type filter hook input priority 0;
		tcp dport { ${ports// /,} } tcp flags == syn $verdict; }; }"
	refused 'a new connection to etcd fails'
	nft delete table ip test
done

# ---- slow DNS ----
python3 -Sc 'import socket, time; s = socket.socket(2, 2); s.bind(("127.0.0.54", 53)); open("deaf", "w"); time.sleep(999)' &
wait_until 5 test -e deaf || fail "no name server"
echo 'hosts: dns files' >nsswitch.conf
at short
hold urgent other
refused 'check DNS'
let_go "$urgent"
at a
upgraded
echo 'hosts: files' >nsswitch.conf
wait_until 30 serving a || fail "a does not serve with slow DNS"

# ---- a member is down, and then all ----
etcd_kill 0
catch_up a
upgraded
wait_until 30 serving a || fail "a does not serve with two members"
etcd_kill 1 2
wait_until 10 has_no_member || fail "a does not notice the outage"
upgraded
etcd_resume 0 1 2
wait_until 30 serving a || fail "a does not serve after the outage"
same "the holder" "$holder" "$(status job .holder.pid)"
let_go "$holder"
for host in a short; do at $host && lokt_stop; done
