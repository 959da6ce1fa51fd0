#!/usr/bin/env bash
# Follows GOING BACK in lokt-upgrading(7) from this tree to the last release, under `set -e`. All that an export carries must
# arrive, and tokens must grow. `single` does that for root and for an ordinary user, and `cluster` for two hosts.
# There is no systemd here, so boot.sh and week.sh test the recipe with --boot.
#
#	going-back.sh single|cluster
#
. "$(dirname "$0")/../harness/lib.sh" || exit 1
export GOING_BACK=${1:-$GOING_BACK} # the test starts again in a namespace, without its arguments
release=$(awk 'END { print $1 }' "$lib_tree/tests/promises/releases.txt")
old=$("$lib_tree/tests/promises/build-release.sh" "$release") || { code=$? && echo "$old" && exit $code; }
. "$lib_tree/tests/harness/move-lib.sh" || exit 1
new=$(realpath "$LOKT_BUILD")
. "$lib_tree/tests/harness/home-lib.sh" || exit 1
trap 'umount -l -a -t fuse.loktfs' EXIT

as_root() { LOKT=/usr/bin/env code "$1" HOME="$T" "${@:2}"; }

# programs_install DIRECTORY
programs_install() {
	check "the install" install -t "$T/bin" "$1"/{lokt,loktfs}
}

# follow CODE TEXT [SED]: $who runs the page's block with this text for the mount $M, in the directory $work.
follow() {
	"$MANUAL" block lokt-upgrading.7 "$2" >recipe || fail "the manual has no block with $2"
	$who "$1" sh -ec "cd $work; $(sed "s, --boot,,; s,/mnt/lokt,$M,; s|state=/var/lib/lokt-back|state=$back|; ${3-}" recipe)"
}

# kept: prints all that must arrive.
kept() {
	$who 0 bash -c "$(declare -f picture); M=$M; picture"'
		jq -c "[.jobs[] | select(.watch) | [.name, .uid, .watch.overdue_ms, .failures]]" "$M/jobs.json"
		find "$M/declared" -type f -printf "%f %m %U\n"'
	cat "$T/said"
}

# state_make: fills the mount, and sets `before` and `last_token`.
state_make() {
	$who 0 bash -c "$(declare -f furnish); fail() { exit 1; }; M=$M L=$M/locks; furnish"
	$who 0 lokt declare --mount "$M" render --slots 4 --fair --everyone
	$who 0 lokt declare --mount "$M" board --slots named --everyone
	$who 0 lokt declare --mount "$M" board.a --everyone
	$who 1 lokt guard --mount "$M" backup --overdue-after 26h -- false
	$who 0 lokt lock --mount "$M" backup 1h # no run of that job
	$who 0 bash -c 'for ((i = 0; i < $1; i++)); do : <"$0/locks/w$i@overdue=26h"; done' "$M" "$watches"
	$who 0 lokt guard --mount "$M" token -- printenv LOKT_TOKEN
	last_token=$(<"$T/said")
	before=$(kept)
	[[ $before = *'"plain"'*'"deploy"'*./alias*'"backup"'*render@slots=4,fair* && $before = *board@slots=named* ]] ||
		fail "the mount lacks something: $before"
}

# arrived: the release serves $M, with the state and the options.
arrived() {
	$who 0 jq -r .daemon.version "$M/status.json"
	same "the version" "$release" "$(<"$T/said")"
	same "what has arrived at $M" "$before" "$(kept)"
	$who 2 lokt guard --mount "$M" plain --try -- true
	$who 0 lokt guard --mount "$M" token --try -- printenv LOKT_TOKEN
	above "a new token" "$last_token" "$(<"$T/said")"
	$who 0 sh -c 'lokt lock --mount "$0" default >&2 && jq -e ".holder.ttl_ms == 420000" "$0/status/default.json" &&
		lokt unlock --mount "$0" default' "$M"
}

# single WHO MOUNTPOINT STATE WORK
single() {
	who=$1 M=$2 back=$3 work=$4
	programs_install "$new"
	$who 0 lokt mount "$M" -o lease_ttl=7m
	state_make
	$who 0 sh -c 'echo $1 >"$0/run/app.pid"' "$M" $$
	follow 2 'lokt export'
	$who 0 rm "$M/run/app.pid"
	follow 0 'lokt export'
	refute "it is still mounted" mounted
	follow 1 'lokt export'
	check "a repeat keeps the export" grep -q '"plain"' "$work/lokt.json"
	programs_install "$old"
	follow 0 'lokt import'
	arrived
	$who 0 lokt unmount "$M"
	$who 0 lokt mount "$M"
	arrived
	$who 0 lokt unmount "$M"
}

# host NAME: the next commands are for this host.
host() {
	who=as_root M=/mnt/$1 back=/var/lib/$1-back,cluster=prod-back work=$T/$1
	mkdir -p "$work"
}

cluster() {
	local name
	etcd_start 1 --unsafe-no-fsync
	programs_install "$new"
	for name in a b; do
		host $name
		$who 0 lokt mount "$M" -o "cluster=prod,$ETCD_OPTIONS,host=$name,lease_ttl=7m"
	done
	same "the rules" "$(sed -n 's/^#define RULES //p' "$lib_tree/core/state/settings.h")" "$(jq .cluster.rules "$M/status.json")"
	state_make
	for name in a b; do
		host $name
		follow 0 'lokt export'
		refute "it is still mounted" mounted
	done
	programs_install "$old"
	follow 0 'lokt import'
	arrived
	host a
	follow 0 'lokt import' '/lokt import/d; /lokt unfreeze/d; s/ &&$//'
	arrived
	same "the clusters" "prod-back prod-back" "$(jq -r .cluster.name /mnt/{a,b}/status.json | xargs)"
	$who 0 lokt lock --mount /mnt/a both
	$who 2 lokt guard --mount /mnt/b both --try -- true
}

if [ "$GOING_BACK" = cluster ]; then
	watches=300 cluster
else
	# A mount point below /tmp would get no links.
	mkdir /mnt/home && chown --reference "$T/home" /mnt/home
	watches=0 single at_home /mnt/home/lokt "$T/home/lokt-back" "$T/home"
	watches=300 single as_root /mnt/lokt /var/lib/lokt-back "$T"
fi
