#!/usr/bin/env bash
# Pastes the line of TRYING LOKT IN A CONTAINER in a user's checkout of the last commit, and runs the quickstart and
# tools/test in its shell. containerd stands in for Docker, since it has the same default capabilities, filter of system
# calls and masked paths.
export LOKT_TEST_LIMIT=${LOKT_TEST_LIMIT:-2400}
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/debian-lib.sh" || exit 1

need containerd ctr runc git
is_root || skip "containers need root"
git -C "$lib_tree" rev-parse HEAD >/dev/null 2>&1 || skip "this is no checkout"
# shellcheck disable=SC2119 # it takes no command here
own_pids
debian_make trixie
check "a Debian without users" chroot "$DEBIAN" userdel -r ada

# docker run FLAG… debian:13 COMMAND…: runs it in $DEBIAN. The machine's network leads to its apt sources.
docker() {
	local flags=() source target mode
	same "docker's command" run "$1"
	shift
	while [[ $1 = -* ]]; do
		case "$1 $2" in
		'-it '* | '--rm '*) shift && continue ;;
		'--security-opt apparmor=unconfined') ;; # ctr applies no profile
		'--device '*) flags+=(--device "$2") ;;
		'--cap-add '*) flags+=(--cap-add "CAP_$2") ;;
		'-w '*) flags+=(--cwd "$2") ;;
		'-v '*)
			IFS=: read -r source target mode <<<"$2"
			flags+=(--mount "type=bind,src=$source,dst=$target,options=rbind:${mode:-rw}")
			;;
		*) fail "this test does not know the flag $1 $2" ;;
		esac
		shift 2
	done
	same "the image" debian:13 "$1"
	ctr run --rm --seccomp --allow-new-privs --net-host --cgroup '' \
		--env PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin "${flags[@]}" --rootfs "$DEBIAN" "${T##*/}" "${@:2}"
}

checkout_list() {
	find "$T/my checkout" -printf '%p %U %T@\n' | sort
}

# /etc/resolv.conf may be a link into /run, so only containerd's folder is covered.
mkdir -p /run/containerd && mount -t tmpfs none /run/containerd || skip "cannot cover /run/containerd here"
cat >containerd.toml <<END
version = 2
root = "$T/containerd"
disabled_plugins = ["io.containerd.grpc.v1.cri", "io.containerd.internal.v1.opt"]
END
containerd -c containerd.toml >containerd.log 2>&1 &
wait_until 20 test -S /run/containerd/containerd.sock || fail "containerd does not start: $(tail -n 3 containerd.log)"

# The user has built here before, on another system.
mkdir "my checkout" && cd "my checkout" || exit 1
git -C "$lib_tree" archive HEAD | tar -x && git init -q || fail "cannot copy the last commit"
for file in {build,build-quick}/{build.ninja,meson-private/coredata.dat} .cache/system .lokt/demo/playground/key; do
	install -D /dev/stdin "$file" <<<"from the host"
done
chown -R 61001:61001 .
before=$(checkout_list)

# ctr may never pass on the end of its input, so the script ends with exit.
line=$("$MANUAL" block lokt-containers.7 /checkout) || fail "the manual has no such line"
eval "$line" >"$T/said" 2>&1 <<'END' || fail "$(tail -n 40 "$T/said")"
! grep -rlx "from the host" . || exit 1
tools/quickstart </dev/null && tools/test </dev/null
exit
END
told VERIFIED
told " passed, 0 failed"
refute "the tests on a mount are skipped" grep "FUSE cannot mount" "$T/said"
same "the checkout" "$before" "$(checkout_list)"
grep -E '^skipped |^[0-9]+ passed' "$T/said"
