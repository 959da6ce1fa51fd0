#!/usr/bin/env bash
# suites: checked first
# The tasks with which a configuration tool sets Lokt up can run a second time, and while an image is built.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1

export LOKT_MOUNT=$M
check "the first run" install -d -m 755 "$M"
code 0 mount "$M" -o "state=$S,ttl=10m,lease_ttl=1h,bg"
lokt_started

# ---- the mount point keeps its mode ----
check "the second run" install -d -m 755 "$M"
check "chmod 555" chmod 555 "$M"
check "chmod 755" chmod 755 "$M"
same "the root's mode" 555 "$(stat -c %a "$M")"
for mode in 775 700 1755; do
	refute "chmod $mode" chmod $mode "$M"
done
refute "chmod 755 of a folder in the mount" chmod 755 "$L"

# ---- an option that was dropped from -o is named ----
# again OPTIONS: prints the standard output of a second lokt mount, without its first line.
again() {
	"$LOKT" mount "$M" ${1:+-o "$1"} >out 2>err || fail "-o $1 fails: $(<err)"
	same "the first line" "Lokt already serves" "$(head -n 1 out | cut -d ' ' -f 1-3)"
	same "what cron would mail" "" "$(<err)"
	sed 1d out
}
same "without -o" "" "$(again '')"
same "with all options" "" "$(again ttl=10m,lease_ttl=1h)"
same "without ttl=" "It keeps these options, which -o does not name: ttl=10m" "$(again lease_ttl=1h)"
same "with state= alone" "It keeps these options, which -o does not name: ttl=10m,lease_ttl=1h" "$(again "state=$S")"
lokt_stop

# ---- where systemd is installed but does not run, root is told to enable the unit ----
is_root && [ ! -d /run/systemd/system ] && command -v systemctl >/dev/null || exit 0
code 1 mount --boot "$M" -o "state=$S"
lokt_started
told '"AT BOOT" in loktfs(8)'
code 1 mount --boot "$M" -o ttl=7m
refute "the advice follows a refused option" grep 'AT BOOT' said
lokt_stop
touch plain
mkdir point
code 1 mount --boot point -o "state=$T/plain/state"
refute "the advice follows an impossible state=" grep 'AT BOOT' said
# A container that builds an image may not mount at all.
setpriv --bounding-set -sys_admin --inh-caps -sys_admin "$LOKT" mount --boot point -o "state=$T/state2" 2>said
same "the exit code without the capability" 1 $?
told '"AT BOOT" in loktfs(8)'

# ---- the manual's recipe for an image ----
install -D -m 644 "$LOKT_BUILD"/tools/packaging/share/loktfs@.service -t image/usr/lib/systemd/system
sed -n '/^install -D .*options.conf/,/^systemctl enable/p' "$lib_tree/tools/docs/loktfs.8.md" |
	sed 's| /etc/| image/etc/|; s/^systemctl/& --root image/' >recipe
check "the recipe" sh -e recipe
check "the unit starts at boot" test -L image/etc/systemd/system/multi-user.target.wants/loktfs@mnt-lokt.service
check "the unit has the options" grep -qx 'Environment="OPTIONS=-o ttl=10m"' image/etc/systemd/system/loktfs@mnt-lokt.service.d/*.conf
