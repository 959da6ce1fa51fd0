#!/bin/sh
# Runs a cluster of three nodes on this machine, and a web page where you kill one and watch the others carry on.
#
#	playground.sh [start|stop|status|clean] [--port 8080] [--dir DIR]
#
# In a checkout, run `tools/deps playground` before the build.
set -eu
PATH=${LOKT_BUILD:-$(dirname "$0")/../build}:$PATH

case ${1:--} in
-*) set -- start "$@" ;;
esac
exec lokt demo playground "$@"
