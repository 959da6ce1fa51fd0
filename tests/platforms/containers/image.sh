#!/usr/bin/env bash
# Tests the static lokt and Lokt's image under containerd: as a job, as the daemon, and with wrongly mounted volumes.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/platforms/containers/node-lib.sh" || exit 1
. "$lib_tree/tests/harness/terminal.sh" || exit 1
N=/run/lokt/mnt
export LOKT_MOUNT=$N
parent=type=bind,src=/run/lokt,dst=/lokt,options=rbind

# inside FLAG… IMAGE COMMAND…: runs a container, named as Docker would. Its output is in $T/said.
inside() {
	local flags=()
	while [[ $1 != localhost/* ]]; do
		flags+=("$1")
		shift
	done
	ctr run --rm --env LOKT_MOUNT=/lokt/mnt "${flags[@]}" "$1" "$(openssl rand -hex 32)" "${@:2}" </dev/null >"${said:-$T/said}" 2>&1
}

# bare ARGUMENT…: the static lokt, in an image that has nothing else.
bare() {
	inside --mount $parent:rslave localhost/bare:1 /lokt-static "$@" || fail "lokt $* in an empty image: $(<"$T/said")"
}

runtime_start
mkdir -p $N "$T/static" "$T/bare/etc"
tar -xzf "$IMAGES"/*.tar.gz -C "$T/static" --strip-components 1
for licence in lokt glibc cjson openssl ncurses LGPL-2.1 Apache-2.0; do
	check "the licence $licence" test -s "$T/static/licences/$licence"
done
cp "$T/static/lokt" "$T/bare/lokt-static"
echo 'passwd: systemd sss files' >"$T/bare/etc/nsswitch.conf"
check "an empty image" image_import "$T/bare" localhost/bare:1

# ---- the daemon in a container ----

inside "$IMAGE" loktfs -f -o state=/tmp/s /tmp && fail "it mounts without privileges"
told "--device /dev/fuse --cap-add SYS_ADMIN"
inside --device /dev/fuse "$IMAGE" sh -c 'mkdir /m; loktfs -f /m' && fail "it mounts without CAP_SYS_ADMIN"
told "lacks CAP_SYS_ADMIN"
inside --cap-add CAP_SYS_ADMIN "$IMAGE" sh -c 'mkdir /m; loktfs -f /m' && fail "it mounts without the device"
told "--device /dev/fuse"
inside --cap-add CAP_SYS_ADMIN --device /dev/fuse "$IMAGE" \
	sh -c 'mkdir -p /lokt/mnt; loktfs -o host=box /lokt/mnt && lokt guard x -- lokt status x' || fail "$(<"$T/said")"
told "on box"
inside "$IMAGE" test -s /usr/share/licences/libzstd || fail "the image lacks the licence of zstd"

# Without ca= it reads the image's CAs. With a FIFO in their place, the writer ends only once loktfs has opened them.
inside --cap-add CAP_SYS_ADMIN --device /dev/fuse "$IMAGE" sh -ec 'bundle=/etc/ssl/certs/ca-certificates.crt
	grep -q "BEGIN CERTIFICATE" $bundle; rm $bundle; mkfifo $bundle; mkdir /m
	loktfs -o cluster=c,etcd=https://127.0.0.1:1 /m & timeout 60 dd if=/dev/null of=$bundle' || fail "the CAs are not read: $(<"$T/said")"

# ---- jobs in containers ----

M=$N lokt_start allow_other
bare guard x -- /lokt-static status x
told "x is held"
bare lock lease 1m
bare why other
bare export
bare stats
bare audit verify
bare name feature/login
same "a name with a hash" "$("$LOKT" name feature/login)" "$(<"$T/said")"
bare doctor
told " 0 warnings, 0 failed"
inside localhost/bare:1 /lokt-static demo mosaic && fail "the static lokt has a demo"
told "this static lokt has none"
shows 80x24 env TERM=unheard-of "$T/static/lokt" top
sees "^lease +lease"

said=$T/holder inside --mount $parent:rslave "$IMAGE" lokt guard job -- sleep 1000 &
wait_until 20 "$LOKT" exists job || fail "the job does not start: $(<"$T/holder")"
id=$(ctr tasks list -q)
code 0 status
told "container ${id:0:12}"
code 2 why job
told "in container ${id:0:12}"
check "its end" ctr tasks kill "$id"
wait $!
code 3 exists job

# ---- a volume without rslave ----

for volume in $parent:rprivate type=bind,src=$N,dst=/lokt/mnt,options=rbind:rslave; do
	inside --mount "$volume" "$IMAGE" lokt doctor
	grep -q '^warn  volume .*rslave' "$T/said" || fail "doctor does not warn of $volume: $(<"$T/said")"
done
said=$T/blind inside --mount $parent:rprivate "$IMAGE" lokt guard blind -- sleep 1000 &
said=$T/seeing inside --mount $parent:rslave "$IMAGE" lokt guard seeing -- sleep 1000 &
for name in blind seeing; do
	wait_until 20 "$LOKT" exists $name || fail "the job does not start: $(<"$T/$name")"
done
M=$N lokt_stop
M=$N lokt_start allow_other
wait_until 10 grep rslave "$T/blind" || fail "guard does not name the option: $(<"$T/blind")"
code 0 unlock seeing --force
wait $!
grep -q "its command was killed" "$T/seeing" || fail "guard has not seen the break: $(<"$T/seeing")"
refute "with rslave guard does not warn" grep rslave "$T/seeing"
