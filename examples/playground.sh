#!/bin/sh
# Runs a cluster of three nodes on this machine, and a web page where you kill one and watch the others carry on.
#
#	playground.sh [start|stop|status|clean] [--port 8080] [--dir DIR]
#
# In a checkout, the first start installs the missing packages with sudo, and builds the playground.
set -eu
tree=$(dirname "$0")/..

# Prints the checkout's lokt, or else the installed one. The PATH stays, so that the page's lines work in the user's shell.
lokt_find() {
	PATH=${LOKT_BUILD:-$tree/build}:$PATH command -v lokt || echo lokt
}

is_ready() {
	"$(lokt_find)" demo playground --help && command -v etcd
}

case ${1:--} in
-h | --help) exec sed -n '2,/^set/s/^# \{0,1\}//p' "$0" ;;
-*) set -- start "$@" ;;
esac
if [ "$1" = start ] && [ -x "$tree/tools/deps" ] && ! is_ready >/dev/null 2>&1; then
	(
		cd "$tree"
		# shellcheck source=tools/build.sh
		. tools/build.sh
		tools/deps playground
		fuse_check
		build_targets loktfs lokt tools/demos/playground/lokt-playground
	)
fi
exec "$(lokt_find)" demo playground "$@"
