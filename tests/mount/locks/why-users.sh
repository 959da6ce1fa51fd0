#!/usr/bin/env bash
# suites: checked first
# The file "why" with several users: each user reads only their own refusals. It also explains a refusal to change what
# belongs to another user.
. "${BASH_SOURCE[0]%/*}/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/others.sh" || exit 1

others_ready
host=
unless_cluster 'also say where they come from' || host=" on $(hostname)"
lokt_start allow_other

# why WHO TEXT: this is what it reads; pid N stands for any process.
why() {
	same "the reason" "$2" "$(as "$1" cat "$M/why" | sed -E 's/pid [0-9]+/pid N/g')"
}

hold_as "$ada" holder x
refute "a lock of ada's" as "$bob" rm "$L/x@token=$(status x .holder.token)"
why "$bob" "locks/x@token=1: x is held by $ada$host (pid N); only the same user, the mount's owner or an admin may break it"
why "$ada" ""
why root ""

refute "a freeze by a stranger" as "$bob" sh -c "echo 10m >'$M/freezes/x'"
why "$bob" "freezes/x: x is held by $ada$host (pid N); only a holder, the mount's owner or an admin may freeze it, and a holder may not change another user's freeze; an admin can allow more with a file in declared/, lokt declare or the mount option admins="
refute "a renewal by a stranger" as "$bob" sh -c "echo x >'$M/renew'"
why "$bob" "renew: x is held by $ada$host (pid N); only the holder and its child processes may renew it"

as "$ada" sh -c ": >'$M/leases/l'"
until=$(date -ud "$(status l .holder.expires_at)" '+%F %T UTC')
refute "a lease of ada's" as "$bob" rm "$M/leases/l"
why "$bob" "leases/l: l is held by $ada$host (a lease until $until); open it as the same user, with @owner= and that label; if you break it, stop its job first, which keeps running unless it is under lokt guard; an admin can break it with rm locks/l@token=2"
why "$ada" ""
let_go "$holder"
