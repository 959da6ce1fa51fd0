# shellcheck shell=bash
# Follows the blocks of code of lokt-cluster(7) and examples/etcd.md in a guest. Source it after lib.sh.
. "$(dirname "${BASH_SOURCE[0]}")/guest-lib.sh" || exit 1

# page_guest_make: prepares a guest with Lokt installed and with the administrator's directory. Call it first.
page_guest_make() {
	need etcd etcdctl openssl meson jq
	guest_make
	check "meson install" env DESTDIR="$G" meson install -C "$LOKT_BUILD" --no-rebuild
	echo export ETCDCTL_{DIAL,COMMAND}_TIMEOUT=1m | install -D /dev/stdin "$G/root/setup/exported" # for a busy machine
}

# pages: prints both pages, without the steps for Kubernetes.
pages() {
	sed '/^## On Kubernetes/,$d' "$lib_tree/tools/docs/lokt-cluster.7.md" "$lib_tree/examples/etcd.md"
}

# block TEXT: prints the block of code that has this text, as the reader sees it.
block() {
	pages | "$MANUAL" block /dev/stdin "$1" || fail "the pages have not exactly one block with '$1'" >&2
}

# admin CODE: runs it in the administrator's directory, with the variables that earlier code has exported.
admin() {
	inside bash -ec 'cd /root/setup; . ./exported; eval "$0"; export -p >exported' "$1"
}

# follow TEXT [SED-SCRIPT]: the block with this text succeeds.
follow() {
	check "the block with '$1'" admin "$(block "$1" | sed "${2-}")"
}

# member_unit NAME: writes a unit like Debian's for this member of etcd, which reads /etc/default/NAME.
member_unit() {
	guest_unit "$1.service" '[Service]' Type=notify User=etcd EnvironmentFile=/etc/default/%p ExecStart=etcd
}

# members_start: gives e1, e2 and e3 the administrator's certificates, starts them, and creates the users.
members_start() {
	check "what the package does" admin 'id etcd || useradd -r etcd; rm -rf /var/lib/etcd; install -d -o etcd /var/lib/etcd'
	follow 'install -d -o etcd'
	ln -s e1 "$G/etc/default/etcd"
	check "the members start" inside systemctl restart e1 e2 e3
	follow 'auth enable'
}
