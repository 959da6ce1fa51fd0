#!/usr/bin/env bash
# Starts three etcd members and three Lokt hosts on this machine, and passes a lock from host to host. All of it runs on
# the loopback interface and in a temporary directory, and is removed at the end.
#
#	cluster.sh                show it
#	cluster.sh COMMAND…       then run a command, such as bash, beside the mounts a/, b/ and c/
set -eu
build=${LOKT_BUILD:-$(cd "$(dirname "$0")/.." && pwd)/build}
[ ! -x "$build/loktfs" ] || PATH=$build:$PATH
PATH=$PATH:/usr/local/sbin:/usr/sbin

die() {
	echo "cluster.sh: $*" >&2
	exit 1
}
hash lokt loktfs 2>/dev/null || die "lokt or loktfs is missing; install them, or run tools/quickstart"
hash etcd 2>/dev/null || die "etcd is missing; on Debian, install etcd-server"

# await COMMAND…: retries until the command succeeds.
await() {
	local end=$((SECONDS + 30))
	until "$@" >/dev/null 2>&1; do
		((SECONDS < end)) || die "gave up waiting for: $*"$'\n'"$(tail -n 3 ./*.log)"
		sleep 0.05
	done
}

clean_up() {
	trap '' INT TERM HUP PIPE
	set +e
	for host in a b c; do
		# A copy that is not setuid, such as Homebrew's, may come first on the PATH.
		fusermount3 -uz "$dir/$host" || /usr/bin/fusermount3 -uz "$dir/$host"
	done
	for pid in $(jobs -p); do
		kill -KILL -- "-$pid" "$pid"
	done
	wait
	rm -rf --one-file-system "$dir"
} 2>/dev/null

dir=$(mktemp -d)
trap clean_up EXIT
trap 'exit 130' INT
trap 'exit 143' TERM HUP PIPE
cd "$dir"

urls=()
for ((port = 10000 + RANDOM % 20000; ${#urls[@]} < 6; port++)); do
	grep -qs "$(printf ':%04X ' $port)" /proc/net/tcp{,6} || urls+=("http://127.0.0.1:$port")
done

echo "Starting three members of etcd."
options=cluster=example
for i in 0 1 2; do
	setsid etcd --name e$i --data-dir e$i --logger zap --election-timeout 500 --heartbeat-interval 50 \
		--listen-client-urls "${urls[i]}" --advertise-client-urls "${urls[i]}" \
		--listen-peer-urls "${urls[i + 3]}" --initial-advertise-peer-urls "${urls[i + 3]}" \
		--initial-cluster "e0=${urls[3]},e1=${urls[4]},e2=${urls[5]}" >e$i.log 2>&1 &
	options+=,etcd=${urls[i]}
done
for i in 0 1 2; do
	await grep 'serving client traffic' e$i.log
done

echo "Mounting the hosts a, b and c, each with: loktfs -o $options"
for host in a b c; do
	mkdir $host
	# With this fsname, lokt uses the mount only when it is named. Leave it out in a real cluster.
	setsid loktfs -f -o "$options,host=$host,state=$dir/$host.state,fsname=lokt-private-demo" "$dir/$host" >$host.log 2>&1 &
	await grep '"state":"serving"' $host/status.json
done

# show HOST ARGUMENT…: runs lokt on a host.
show() {
	printf '\n%s$ lokt %s\n' "$1" "${*:2}"
	lokt "${@:2}" --mount "$1"
}
show a status --hosts

printf '\nHost a takes the lock "deploy". Hosts b and c wait for it.\n'
# This form is for script files. In a terminal, a refusal would close the shell or be ignored.
exec 9>a/locks/deploy || exit
waiters=()
for host in b c; do
	lokt guard deploy --quiet --mount $host -- sh -c "echo host $host has it, with token \$LOKT_TOKEN" 9>&- &
	waiters+=($!)
	await grep "\"host\":\"$host\"" c/status/deploy.json
done
show c status deploy

printf '\nHost a closes the file.\n'
exec 9>&-
wait "${waiters[@]}"
await grep '"state":"free"' b/status/deploy.json
show b audit --name deploy

LOKT_MOUNT=$dir/a "${@:-true}"
printf '\nRemoving the mounts and etcd.\n'
