#!/usr/bin/env bash
# suites: once extra release
# Follows examples/etcd.md for a new CA and for new members under the same and under new names, and lokt-cluster(7) for retiring a host.
# Meanwhile a guarded job runs on one host, and another job waits for its lock on the other host.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-page-lib.sh" || exit 1
page_guest_make

# span TEXT: prints the first command in the pages' sentences that begins with this text.
span() {
	pages | "$MANUAL" code /dev/stdin "${section:-Replacing members}" | grep -m 1 "^$1" || fail "the page lacks '$1'" >&2
}

# retried DESCRIPTION CODE: the administrator repeats the code until it succeeds.
retried() {
	local code=$2
	wait_until 2 eval 'admin "$code" >"$T/said" 2>&1 || ! sleep 0.5' || fail "$1: $(<"$T/said")"
}

# machine NAME N: points the name to a new machine, which is the address 127.0.0.N and an empty data directory.
machine() {
	sed -i "/ $1\$/d; \$a 127.0.0.$2 $1" "$G/etc/hosts"
	block ETCD_PRE_VOTE | sed "/INITIAL_CLUSTER/!s/e1/$1/; s/0\.0\.0\.0/127.0.0.$2/; s,/var/lib/etcd/lokt,&$2," >"$G/etc/default/$1"
}

# on HOST CODE: runs the code with the mount /mnt/HOST.
on() {
	inside env LOKT_MOUNT="/mnt/$1" bash -ec "cd /root/setup; $2"
}

# host_mount HOST MEMBERS
host_mount() {
	check "$1 mounts" on "$1" "$(block 'lokt status --hosts' |
		sed "s,--boot,& /mnt/$1,; s/e1,e2,e3/$2,host=$1/")"
}

all_reachable() {
	local host
	for host in a b; do
		retried "$host does not reach all members" \
			"lokt doctor --mount /mnt/$host | tee /dev/stderr | grep '3 of 3 members are reachable'"
	done
}

members_restart() {
	local name
	for name in e1 e2 e3; do
		check "$name restarts" inside systemctl restart $name
		all_reachable
	done
}

members_await() {
	retried "etcd is not healthy" "$(block 'etcdctl endpoint health')"
	all_reachable
}

# member_remove NAME STAYING
member_remove() {
	local id
	ln -sf "$2" "$G/etc/default/etcd"
	admin "$(span '\. /root/etcd/login')"
	id=$(admin "$(span 'etcdctl member list')" | sed -n "s/, started, $1,.*//p")
	retried "$1 is not removed" "$(span 'etcdctl member remove') $id"
	check "$1 stops" inside systemctl stop "$1"
}

# member_add NAME
member_add() {
	retried "$1 is not added" "$(span 'etcdctl member add' | sed "s/e1/$1/g")"
	grep ^ETCD_ "$T/said" >>"$G/etc/default/$1"
	refute "etcd seems healthy before $1 has started" admin "$(span '\. /root/etcd/login'); $(block 'etcdctl endpoint health')"
	check "$1 starts" inside systemctl restart "$1"
	members_await
}

# job_start N HOST: starts job N, which needs the lock `work` and runs until job_end.
job_start() {
	on "$2" "lokt guard work -- sh -c ': >/srv/began$1; until [ -e /srv/end$1 ]; do sleep 0.5; done'" >"$T/job$1" 2>&1 &
	guards[$1]=$!
}

# job_runs N: job N runs, and the next job waits.
job_runs() {
	retried "no job waits" "jq -e '.waiters | length == 1' /mnt/a/status/work.json"
	[ -e "$G/srv/began$1" ] && ! gone "${guards[$1]}" || fail "job $1 does not run: $(<"$T/job$1")"
	[ ! -e "$G/srv/began$(($1 + 1))" ] || fail "the job after job $1 has begun"
}

# job_begins N
job_begins() {
	wait_until 20 test -e "$G/srv/began$1" || fail "job $1 does not begin: $(<"$T/job$1")"
}

# job_end N: job N succeeds.
job_end() {
	: >"$G/srv/end$1"
	wait "${guards[$1]}" || fail "job $1 has failed: $(<"$T/job$1")"
}

# ---- the cluster ----
# etcd checks a peer's address against its certificate, and all connections here come from 127.0.0.1.
loopback='s/subjectAltName=/&DNS:localhost,/'
echo '127.0.0.1 localhost' | install -m 644 /dev/stdin "$G/etc/hosts"
for n in {1..6}; do
	member_unit "e$n"
	machine "e$n" "1$n"
done
guest_boot || skip "systemd-nspawn cannot boot here: $(tail -n 1 "$T/daemon.log")"
follow 'openssl req -x509' "$loopback"
members_start
host_mount a e1,e2,e3
host_mount b e1,e2,e3
check "a lease" on b 'lokt lock leased 1h'
job_start 1 a
job_begins 1
job_start 2 b
job_runs 1

# ---- a new CA ----
section='Changing the CA'
trust=$(span 'install -m 600' && span 'install -o etcd')
check "the old directory moves" admin "$(span 'mv -T')"
follow 'openssl req -x509' "$loopback"
follow /root/etcd.old/ca.pem
check "both CAs are trusted" admin "$trust"
members_restart
follow 'install -d -o etcd'
members_restart
check "only the new CA is trusted" admin "$(span 'openssl x509'); $trust"
same "the CAs that are left" 1 "$(grep -c BEGIN "$G/etc/lokt/ca.pem")"
members_restart
section=
job_runs 1

# ---- new members under the same names ----
for n in 1 2 3; do
	member_remove e$n e$((n % 3 + 1))
	machine e$n 2$n
	member_add e$n
done
job_runs 1

# ---- new members under new names ----
follow 'req -new -key' "$loopback; s/DNS:e1.*e3/DNS:e4,DNS:e5,DNS:e6/"
check "their certificate" admin 'install -o etcd -m 600 -D -t /etc/etcd-new /root/etcd/{ca.pem,etcd.pem,etcd.key}; chmod 755 /etc/etcd-new'
for name in e4 e5 e6; do
	sed -i 's,/etc/etcd,&-new,' "$G/etc/default/$name"
	member_add $name
done
job_runs 1

n=1
for host in a b; do
	job_end $n
	job_begins $((++n))
	check "$host unmounts" on $host "$(span 'lokt unmount')"
	host_mount $host e4,e5,e6
	job_start $((n + 1)) $host
	job_runs $n
done

for name in e1 e2 e3; do
	member_remove $name e4
	members_await
done
job_runs 3
job_end 3
job_begins 4
job_end 4

# ---- b retires ----
section='Retiring or renaming a host'
check "b has a watch and a file" on b 'lokt guard watched --overdue-after 1h -- true; : >/mnt/b/run/left'
check "b unmounts" on b "$(span 'lokt unmount')"
check "the lease names its host" on a "$(span 'lokt status') | grep -E 'leased .*\<b\>'"
check "the lease is freed" on a "$(span 'lokt unlock') leased"
refute "the lease stays" on a 'lokt exists leased'
check "the watch is forgotten" on a "lokt jobs | grep watched; $(span 'lokt jobs') watched"
refute "the watch stays" on a 'lokt jobs | grep watched'
check "the file names its host" on a "$(span 'lokt why')left | grep -w b"
check "the file is removed" on a 'rm /mnt/a/run/left'
