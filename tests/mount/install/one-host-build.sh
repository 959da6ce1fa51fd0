#!/usr/bin/env bash
# suites: extra once long
# The daemon can be built for one host alone. It then has no code of the cluster, works as usual, and refuses cluster=.
# Arguments name other scripts to run on that daemon, such as tests/mount/locks/*.sh.
scripts=("${@/#/$PWD/}")
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

need meson ninja nm
[ $# -gt 0 ] || scripts=("$lib_tree"/tests/mount/{locks/hold,restart/crash}.sh)
{ meson setup build "$lib_tree" --auto-features=disabled -Doptimization=0 -Ddebug=false && ninja -C build loktfs; } >build.log 2>&1 ||
	fail "the build fails: $(tail -n 20 build.log)"

nm build/loktfs >symbols
check "the daemon has its symbols" grep -qw engine_step symbols
refute "the daemon has code of the cluster" grep -E ' (cluster_create|machine_apply|client_create|uplink_open|nghttp2_.*|SSL_.*|ZSTD_.*)$' symbols

# The other programs of the tests come from the usual build.
mkdir programs && ln -s "$LOKT_BUILD"/* programs && ln -sf "$T/build/loktfs" programs/loktfs || fail "cannot link the programs"
for script in "${scripts[@]}"; do
	LOKT_TEST_DIR='' LOKT_BUILD=$T/programs bash "$script" >script.log 2>&1 ||
		fail "${script##*/} does not pass on that daemon: $(tail -n 20 script.log)"
done

LOKTFS=$T/build/loktfs
lokt_start
"$LOKT" lock kept 1h --mount "$M" >/dev/null || fail "no lease"
lokt_stop
"$LOKTFS" -o "state=$S,cluster=test,etcd=127.0.0.1:1" "$M" 2>said && fail "the daemon joins a cluster"
check "it says why it cannot" grep -q 'cannot join a cluster: this loktfs was built without libnghttp2' said
lokt_start
check "the refusal has left the state alone" test -e "$M/leases/kept"
