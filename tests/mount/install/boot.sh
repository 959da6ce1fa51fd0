#!/usr/bin/env bash
# suites: once extra release long
# Tests the Debian package on a booted system: an upgrade from the last release, a shutdown with a waiter and slow jobs,
# a boot without etcd, a reload, removal, reinstallation, a purge, and the manual's way back to that release.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/guest-lib.sh" || exit 1
. "$lib_tree/tests/harness/package-lib.sh" || exit 1

need etcd jq perl setpriv
guest_make
package_build
package_release "$G/old.deb"
cp "$package" "$G/new.deb"

# is MOUNT FILTER: the filter is true of the status of a mount in the guest.
is() {
	inside cat "$1/status.json" 2>/dev/null | jq -e "$2" >/dev/null
}

# current MOUNT…: the installed program serves each, and not a deleted one.
current() {
	local mount
	for mount; do
		same "the program at $mount" /usr/sbin/loktfs \
			"$(inside readlink "/proc/$(inside jq .daemon.pid "$mount/status.json")/exe")"
	done
}

as_nobody() {
	inside setpriv --reuid 65534 --regid 65534 --clear-groups env PATH=/usr/bin:/bin "$@"
}

etcd=etcd=http://127.0.0.1:2379,cluster=test,session_ttl=10s
guest_unit etcd.service '[Service]' Type=notify "ExecStart=etcd --data-dir /var/lib/test-etcd"
guest_unit holder.service '[Service]' 'ExecStart=lokt guard --mount /mnt/lokt x -- sleep 1d'
guest_unit waiter.service '[Service]' "ExecStart=sh -c 'exec 9<>/mnt/lokt/locks/x'"
guest_boot || skip "systemd-nspawn cannot boot here: $(tail -n 1 "$T/daemon.log")"

# ---- an upgrade from the release keeps the holder and the waiter ----
check "the release installs" inside dpkg -i /old.deb
check "its unit starts" inside systemctl enable --now loktfs@mnt-lokt
check "a mount beyond ASCII" inside sh -c 'mkdir "$0" && loktfs -o state=/var/lib/odd "$0"' '/mnt/schlö ß'
check "a lease" inside lokt lock --mount /mnt/lokt kept 1h
inside systemctl start holder
wait_until 10 is /mnt/lokt '(.locks | length) == 2' || fail "no holder"
inside systemctl start waiter
wait_until 10 is /mnt/lokt '.totals.waiters == 1' || fail "no waiter"
check "the upgrade" inside dpkg -i /new.deb
current /mnt/lokt '/mnt/schlö ß'
wait_until 10 is /mnt/lokt '(.locks | length) == 2 and .totals.waiters == 1' || fail "the holder or the waiter is gone"
same "the units that needrestart leaves alone" loktfs@mnt-lokt.service "$(inside perl -e \
	'do "/etc/needrestart/conf.d/loktfs.conf"; for $r (keys %{$nrconf{override_rc}}) { print grep /$r/, @ARGV }' \
	loktfs@mnt-lokt.service cron.service)"

# ---- three hosts of a cluster: by the unit, by a unit that waits for the network, and by the manual's line for fstab ----
guest_unit loktfs@mnt-a.service.d/override.conf '[Service]' "Environment=\"OPTIONS=-o $etcd,host=a\""
guest_unit loktfs@mnt-b.service.d/override.conf '[Unit]' {After,Wants}=network-online.target \
	'[Service]' "Environment=\"OPTIONS=-o $etcd,host=b\""
"$MANUAL" block loktfs.8 fuse.loktfs |
	sed -n "/^lokt  .*fuse.loktfs/{s,/mnt/lokt,/mnt/c,; s,allow_other,&\,${etcd//,/\\,}\,host=c,; s,lokt/mnt-lokt,lokt/c,p}" >"$G/etc/fstab"
check "etcd starts" inside systemctl start etcd
check "the units join" inside systemctl enable --now loktfs@mnt-{a,b}
check "the line joins" inside sh -c 'mkdir /mnt/c && mount /mnt/c && echo data >/mnt/c/files/f'

# ---- a reboot: slow mounts are there for an ordinary service and for cron, although etcd is not ----
guest_unit loktfs@.service.d/slow.conf '[Service]' 'ExecStartPre=sleep 0.5'
guest_unit network.service '[Unit]' Before=network-online.target '[Service]' Type=oneshot RemainAfterExit=yes ExecStart=true \
	'[Install]' WantedBy=network-online.target
guest_unit probe.service '[Service]' Type=oneshot RemainAfterExit=yes 'ExecStart=test -e /mnt/a/status.json' \
	'ExecStart=lokt guard --mount /mnt/lokt x -n -- true' '[Install]' WantedBy=multi-user.target
guest_unit cron.service '[Service]' Type=oneshot RemainAfterExit=yes 'ExecStart=test -e /mnt/b/status.json' \
	'[Install]' WantedBy=multi-user.target
check "the probes" inside systemctl enable network probe cron
check "the network starts" inside systemctl start network
# Two jobs under guard write to their mounts at the end of a slow stop. The order keeps etcd, but names no mount.
printf '%s\n' 'trap "sleep 2; echo clean >$1/files/stop-${1##*/}; exit" TERM' ': >/run/job-${1##*/}' 'while :; do sleep 0.2; done' >"$G/job"
guest_unit job@.service '[Unit]' After=etcd.service '[Service]' 'ExecStart=lokt guard --mount /mnt/%i job-%i -- sh /job /mnt/%i'
check "the jobs start" inside systemctl start job@{a,b}
wait_until 10 inside test -e /run/job-a -a -e /run/job-b || fail "the jobs do not run"
guest_reboot
rm "$G/etc/systemd/system/loktfs@.service.d/slow.conf"
same "the units" "active active active" "$(inside systemctl is-active network probe cron | xargs)"
same "ordering cycles" "" "$(inside journalctl -q -b | grep -i 'ordering cycle')"
check "the lease is kept" inside lokt exists --mount /mnt/lokt kept
for host in a b c; do
	wait_until 10 is /mnt/$host '.cluster.state == "loading"' || fail "$host is not mounted"
done
check "etcd starts" inside systemctl start etcd
for host in a b c; do
	wait_until 30 is /mnt/$host '.cluster.state == "serving"' || fail "$host does not serve"
	same "the file on $host" data "$(inside cat /mnt/$host/files/f)"
done
for host in a b; do
	same "the stop of the job on $host" clean "$(inside cat /mnt/c/files/stop-$host)"
	same "the end of its hold" release "$(inside cat /mnt/c/audit.jsonl | jq -rs "map(select(.name == \"job-$host\"))[-1].event")"
done
check "the cluster ends" inside systemctl stop loktfs@mnt-{a,b} mnt-c.mount
inside systemctl kill -s KILL etcd
: >"$G/etc/fstab"

# ---- doctor on an older kernel, and advice to an ordinary user ----
for who in inside as_nobody; do
	said=$($who setarch --uname-2.6 lokt doctor) || fail "doctor: $said"
	# The guest shares the clock, the load and the limit on descriptors with this machine.
	same "the warnings of doctor" "" "$(grep '^warn' <<<"$said" | grep -vE '^warn +(ntp|answer|descriptors) ')"
done
said=$(as_nobody lokt status --mount /tmp 2>&1)
same "advice for a user's folder" "lokt mount /tmp" "${said##*: }"
said=$(as_nobody lokt status --mount /mnt/new 2>&1)
same "advice for root's folder" "sudo lokt mount /mnt/new" "${said##*: }"

# ---- lokt mount and lokt unmount use the unit ----
name=$'a b%20"c\'d\\n$e' # each part means something to systemd
odd=/mnt/$name unit=loktfs@$(systemd-escape -p "/mnt/$name")
refute "a wrong option" inside lokt mount "$odd" -o ttl=soon
said=$(inside lokt mount "$odd" -o state=/dev/null/x 2>&1) && fail "it mounts without a state directory"
check "the daemon's message is shown: $said" grep -q "cannot use the state directory" <<<"$said"
check "a mount for each boot" inside lokt mount --boot "$odd" -o "lease_ttl=7m,state=/var/lib/$name"
check "its state directory" inside test -d "/var/lib/$name"
same "its unit" "active enabled" "$(inside systemctl is-active "$unit") $(inside systemctl is-enabled "$unit")"
check "a lease" as_nobody lokt lock --mount "$odd" x
check "its end" inside lokt unmount "$odd"
same "its unit" "inactive disabled" "$(inside systemctl is-active "$unit") $(inside systemctl is-enabled "$unit")"
said=$(inside lokt mount "$odd" -o "lease_ttl=7m,state=/var/lib/$name" 2>&1) || fail "no remount: $said"
refute "a remount by the unit calls bg left out" grep "left out" <<<"$said"
check "the end of the remount" inside lokt unmount "$odd"
check "another mount" inside lokt mount "$odd"
is "$odd" '.locks[0].holder.ttl_ms == 420000' || fail "the lease is gone"
check "its end" inside lokt unmount "$odd"
for point in '/mnt/${e}' '/mnt/$$'; do # the unit would mount somewhere else
	check "a mount at $point" inside lokt mount "$point"
	check "it serves there" inside test -e "$point/status.json"
	check "its end" inside lokt unmount "$point"
done

# ---- reload ----
check "a reload" inside systemctl reload loktfs@mnt-lokt
guest_unit loktfs@mnt-lokt.service.d/override.conf '[Service]' 'Environment="OPTIONS=-o ttl=10m"'
inside systemctl daemon-reload
refute "a reload with other options" inside systemctl reload loktfs@mnt-lokt
wait_until 10 eval 'inside journalctl -q -b | grep -q "a reload cannot change OPTIONS"' || fail "it does not say why"
check "it still serves" inside lokt exists --mount /mnt/lokt kept

# ---- the unit outlasts more failures than systemd allows by default ----
guest_unit loktfs@mnt-late.service.d/override.conf '[Service]' 'ExecStartPre=test -e /run/ready' RestartSec=10ms
refute "a start that fails" inside systemctl start loktfs@mnt-late
wait_until 20 eval '[ "$(inside systemctl show -P NRestarts loktfs@mnt-late)" -gt 6 ]' || fail "the unit gives up"
inside touch /run/ready
wait_until 20 is /mnt/late .daemon || fail "it does not mount when it can"

# ---- removal, another install, purge ----
check "a mount by hand" inside loktfs -o state=/var/lib/odd '/mnt/schlö ß'
check "the removal" inside dpkg -r loktfs
same "the mounts that are left" 1 "$(inside grep -c ' fuse.loktfs ' /proc/mounts)"
same "enabled instances" "" "$(find "$G/etc/systemd/system" -type l -name 'loktfs*')"
check "a purge while it is mounted" inside dpkg -P loktfs
check "the state stays" test -d "$G/var/lib/lokt/mnt-lokt"
check "another install" inside dpkg -i /new.deb
current '/mnt/schlö ß'
check "the unit starts" inside systemctl start loktfs@mnt-lokt
check "the lease is kept" inside lokt exists --mount /mnt/lokt kept
inside umount '/mnt/schlö ß'
check "a purge" inside dpkg -P loktfs
refute "the state is gone" test -e "$G/var/lib/lokt"

# ---- going back: with the options of lokt mount, and with those of an edited unit ----

# follow TEXT [SED]: runs the block of lokt-upgrading(7) with this text.
follow() {
	"$MANUAL" block lokt-upgrading.7 "$1" >recipe || fail "the manual has no block with $1"
	check "the block with $1" inside sh -ec "cd /root; $(sed "${2-}" recipe)"
}

# leaving OPTION…: mounts with the new package, takes a lease, and takes the recipe's steps up to the install.
leaving() {
	check "the new package" inside dpkg -i /new.deb
	check "its mount" inside lokt mount --boot /mnt/lokt "$@"
	check "a lease" inside lokt lock kept 1h
	token=$(inside jq .holder.token /mnt/lokt/status/kept.json)
	follow 'lokt export'
	check "the release installs again" inside dpkg -i /old.deb
}

# returned STATE: after a reboot the release serves from this directory, with the lease and the options.
returned() {
	guest_reboot
	wait_until 10 is /mnt/lokt .daemon || fail "nothing is mounted after the reboot"
	current /mnt/lokt
	check "the new state directory" inside sh -c 'lokt doctor | grep "state .*$0"' "$1"
	same "the lease" "$token" "$(inside jq .holder.token /mnt/lokt/status/kept.json)"
	check "a new lease" inside lokt lock new
	is /mnt/lokt ".locks[] | select(.name == \"new\").holder | .token > $token and .ttl_ms == 420000" || fail "its token or TTL is wrong"
	check "the leases end" inside sh -c 'lokt unlock new && lokt unlock kept && lokt unmount'
}

rm -r "$G"/etc/systemd/system/loktfs@*.d
check "the probes end" inside systemctl disable probe cron
leaving -o lease_ttl=7m,state=/var/lib/own
follow 'lokt import'
returned /var/lib/lokt-back

rm -r "$G"/etc/systemd/system/loktfs@*.d
guest_unit loktfs@mnt-lokt.service.d/override.conf '[Service]' 'Environment="OPTIONS=-o lease_ttl=7m,state=/var/lib/edited"'
leaving
sed -i s/edited/edited-back/ "$G/etc/systemd/system/loktfs@mnt-lokt.service.d/override.conf"
inside systemctl daemon-reload
follow 'lokt import' 's/-o "[^"]*"//'
returned /var/lib/edited-back
