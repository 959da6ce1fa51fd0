#!/usr/bin/env bash
# suites: checked first
# A stray blank splits the mount options into two arguments, as in `-o ttl=30 min`. Checks that loktfs and lokt mount
# refuse the second argument, and do not take it for the mount's source or mount point.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

mkdir "$T/here" && cd "$T/here" || exit 1
trap 'for folder in "$T"/here/*; do fusermount3 -uz "$folder"; done 2>/dev/null' EXIT
export HOME=$T
etcd=cluster=c,etcd=127.0.0.1:1

# Each line is split into words, as by a shell or by systemd.
# shellcheck disable=SC2086
for line in "admins=0, allow_other" "admins=0 ,allow_other" "ttl=1m, alow_other" "ttl=1m allow_root" "ttl=1m fsname=x" "bg nofail" \
	"lease_ttl=30 min" "lease_ttl=1h 30m" "ttl=30 min,bg" "ttl=30 min -o bg" "audit_max=40000 KiB" "max_holds=10 000" \
	"$etcd 127.0.0.1:2" "cluster=c,etcd=127.0.0.1 e2" "$etcd, http://127.0.0.1:2"; do
	LOKT=$LOKTFS code 64 --options -o "state=$S" -o $line "$M"
	told "it continues the options"
	code 64 mount -o "state=$S" -o $line
	same "the folders after $line" "" "$(ls)"
done
LOKT=$LOKTFS code 64 --options -o max_holds=10 /20 "$M"
LOKT=$LOKTFS code 64 --options -o "$etcd,user=me:very," secret "$M"
refute "the password is hidden" grep secret "$T/said"

# Sources stay sources.
# shellcheck disable=SC2086
for line in "-o ttl=30 lokt" "-o ttl=30 none" "-o ttl=30, lokt" "-o ttl=10m d" "min -o ttl=30" "-o ttl=30 /dev/fuse" "-o $etcd lokt.1" \
	"-o $etcd mnt2" "-o $etcd,allow_other my.locks"; do
	LOKT=$LOKTFS code 3 --options -o "state=$S" -f $line "$M"
done

# Folders stay folders.
mkdir min bg
LOKT=$LOKTFS code 3 --options -o "state=$S" bg
# shellcheck disable=SC2086
for line in "min:-o ttl=30 min" "new:-o ttl=30 new" "h:h -o ttl=30" "d:-o ttl=30, ./d"; do
	code 0 mount ${line#*:} -o "state=$T/state-${line%%:*}"
	check "it mounts at ${line%%:*}" fusermount3 -u "${line%%:*}"
done
