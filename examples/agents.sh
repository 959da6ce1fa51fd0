#!/bin/sh
# Two agents share one checkout. Each step of an agent is a separate process, so no descriptor can
# keep a lock between steps. A lease can: it lasts until it is released, or for ten minutes.
#
#	agents.sh ada take src/main.c     exits with 0 if ada has it, or prints the holder and exits with 2
#	agents.sh ada keep src/main.c     renews it for ten minutes, or exits with 3 if it was lost
#	agents.sh ada give src/main.c     releases it
set -eu
leases=${LOKT_MOUNT:-/mnt/lokt}/leases
path=$(realpath -m -- "$3") # one file has many spellings, and only a hash of its path is always a valid name
name=checkout-$(printf %s "${path##*/}" | tr -c 'A-Za-z0-9.-' _ | cut -c 1-64)-$(printf %s "$path" | sha256sum | cut -c 1-16)

case $2 in
take)
	if ! true >"$leases/$name@owner=$1,ttl=10m"; then
		cat "$leases/$name"
		exit 2
	fi
	;;
keep)
	if ! echo 10m >>"$leases/$name@owner=$1"; then
		echo "$1 has lost $3; check what changed before you continue" >&2
		exit 3
	fi
	;;
give) rm "$leases/$name@owner=$1" ;;
*) exit 64 ;;
esac
