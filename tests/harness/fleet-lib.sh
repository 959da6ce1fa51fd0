# shellcheck shell=bash
# A fleet: several guests of guest-lib.sh that reach each other, and nothing else. Source it after lib.sh.
#
# Each has its own network namespace, which outlasts its reboots. Its network is up only while its networking.service is.
. "$(dirname "${BASH_SOURCE[0]}")/guest-lib.sh" || exit 1

fleet=() fleet_current=''
declare -A fleet_nspawn fleet_init

# fleet_make NAME…: prepares guests with these host names, each with Lokt installed, or skips the test. Call it first.
fleet_make() {
	local name n=0
	need ip meson
	G=$T/$1
	guest_make
	fleet=("$@")
	trap lib_fleet_remove EXIT
	ip netns add switch && ip -n switch link add name bridge up type bridge || skip "no bridge in a network namespace here"
	for name; do
		G=$T/$name
		[ "$name" = "$1" ] || { guest_overlay && guest_prepare; }
		check "meson install" env DESTDIR="$G" meson install -C "$LOKT_BUILD" --no-rebuild
		lib_fleet_connect "$name" $((++n))
	done
}

# lib_fleet_connect NAME N: gives the guest in $G its name, and the address 10.9.0.N. The network takes 3 s to come up.
lib_fleet_connect() {
	local i
	ip netns add "$1" && ip -n switch link add name "$1" up master bridge type veth peer name eth0 netns "$1" &&
		ip -n "$1" address add "10.9.0.$2/24" dev eth0 || fail "cannot connect $1"
	echo "$1" | install -m 644 /dev/stdin "$G/etc/hostname"
	for i in "${!fleet[@]}"; do echo "10.9.0.$((i + 1)) ${fleet[i]}"; done | sed '1i 127.0.0.1 localhost' |
		install -m 644 /dev/stdin "$G/etc/hosts"
	guest_unit networking.service '[Unit]' Wants=network.target Before=network.target '[Service]' Type=oneshot \
		RemainAfterExit=yes 'ExecStart=sleep 3' 'ExecStart=ip link set eth0 up' 'ExecStop=ip link set eth0 down' \
		'[Install]' WantedBy=multi-user.target
	check "the network is enabled" systemctl --root "$G" enable networking
}

# fleet_use NAME: $G and the functions of guest-lib.sh are about this guest from now on.
fleet_use() {
	[ -z "$fleet_current" ] || fleet_nspawn[$fleet_current]=$guest_nspawn fleet_init[$fleet_current]=$guest_init
	fleet_current=$1 G=$T/$1 guest_network=("--network-namespace-path=/run/netns/$1" --capability=CAP_NET_ADMIN)
	guest_nspawn=${fleet_nspawn[$1]-} guest_init=${fleet_init[$1]-}
}

# fleet_cable NAME up|down: plugs in this guest's cable, or pulls it.
fleet_cable() {
	ip -n switch link set "$1" "$2"
}

lib_fleet_remove() {
	local name
	for name in "${fleet[@]}"; do
		fleet_use "$name"
		guest_kill
	done
	guest_remove
}
