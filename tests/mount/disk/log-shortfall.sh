#!/usr/bin/env bash
# suites: checked
# A single host does not mount a log that lacks lines which were synced for a client, until a person gives them up.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/damage-lib.sh" || exit 1

attributes_need
# fresh: unmounts, and puts back the sound state. Sets $file to its newest file.
fresh() {
	! mounted || lokt_stop
	lokt_forget
	rm -rf "$S" && cp -a "$T/sound" "$S" || exit 1
	file=$(lib_stored | tail -n 1)
}
# line_of NAME: prints the offset in $file of the first line about that name.
line_of() {
	grep -ab -m 1 "\"name\":\"$1\"" "$file" | cut -d: -f1
}
# zero FROM [BYTES]: overwrites a part of $file, or all from there on.
zero() {
	dd if=/dev/zero of="$file" bs=1 seek="$1" count="${2:-$(($(stat -c %s "$file") - $1))}" conv=notrunc status=none
}
# halt: stops the server. A running one notices a cut file whenever anything is mounted, and then writes its state anew.
halt() {
	kill -STOP "$D" && wait_until 5 lib_halted "$D" || fail "cannot stop the server"
}
token() {
	jq .token <>"$L/token"
}

lokt_start
: >"$L/old"
: >"$M/leases/first@ttl=1h"
cp -a "$S" "$T/stale"
: >"$L/between"
: >"$M/leases/db@ttl=1h"
for _ in {1..5}; do : >"$L/later"; done
last=$(token)
lokt_stop
cp -a "$S" "$T/sound"
fresh
between=$(line_of between) db=$(line_of db) later=$(line_of later)

# ---- Only unsynced lines are lost, as in a power failure ----
for damage in "truncate -s $later" "truncate -s $((later + 50))" "zero $later" "zero $((later + 20)) 400"; do
	fresh
	[[ $damage = zero* ]] && $damage || $damage "$file"
	lokt_start
	check "$damage: the lease" state_is db held
done

# ---- Damaged lines are refused, also with restored ----
for damage in "flip $file $((between + 30))" "flip $file 30" "flip $file $((later - 1))" "zero $db" "zero $between 10" \
	"truncate -s $later $file; flip $file $((later - 1))" "rm $file; mkdir $file"; do
	fresh
	eval "$damage"
	log_refused "$damage" "is damaged after entry"
	log_refused "$damage, restored" "is damaged after entry" restored
done

# ---- A log that ends early is refused, unless it is restored ----
for damage in "truncate -s $db" "truncate -s $((later - 1))" "truncate -s 0" rm; do
	fresh
	$damage "$file"
	log_refused "$damage" "ends after entry"
	lokt_start restored
	[ "$(token)" -gt "$last" ] || fail "$damage: a token repeats"
	lokt_stop
	lokt_start # needs the option no more
done

# ---- A stale mirror has older data in each file, but the newest metadata ----
fresh
lokt_start
lokt_stop
size=$(stat -c %s "$file")
for name in "${file##*/}" end tokens; do cat "$T/stale/$name" >"$S/$name"; done
truncate -s "$size" "$file"
log_refused "a stale mirror" "is damaged after entry"
"$LOKT" mount -o "state=$S" "$M" >"$T/said" 2>&1 && fail "lokt mount starts"
told "touch $S/accept-loss"

# ---- The way out works once ----
log_give_up "a stale mirror"
lokt_start
check "the lease before the damage" state_is first held
check "the lease behind it" state_is db free
[ "$(token)" -gt "$last" ] || fail "a token repeats after the way out"
check "the log tells it" happened '.event == "token-jump" and .detail == "state-damaged"'
"$LOKT" --mount "$M" doctor >"$T/said"
told "had a damaged log"
lokt_kill
lokt_start
: >"$M/leases/again@ttl=1h"
lokt_stop
file=$(lib_stored | tail -n 1)
flip "$file" $(($(line_of again) + 30))
log_refused "a second damage" "is damaged after entry"

# A cut at the end of a line leaves no other trace if `end` lags behind. The tokens must jump all the same.
fresh
truncate -s "$db" "$file"
cat "$T/stale/end" >"$S/end"
log_give_up "a clean cut"
lokt_start
[ "$(token)" -gt "$last" ] || fail "a token repeats after a clean cut"

# If the disk was repaired after all, the consent is not kept for later.
fresh
touch "$S/accept-loss"
lokt_start
within "a token after a needless consent" "$last" $((last + 100)) "$(token)"
lokt_stop
flip "$file" $((between + 30))
log_refused "damage after a needless consent" "is damaged after entry"

# ---- Each request that is synced counts ----
for request in 'echo 1h >"$M/freezes/x"' ': >"$M/declared/x"' ': >"$M/files/x"; sync "$M/files/x"'; do
	fresh
	lokt_start
	size=$(stat -c %s "$file")
	eval "$request" || fail "$request"
	lokt_kill
	truncate -s "$size" "$file"
	log_refused "$request" "ends after entry"
done

# ---- A copy without attributes is refused too, and the way out works there ----
fresh
rm -r "$S" && cp -r "$T/sound" "$S" || exit 1
flip "$file" $((between + 30))
log_refused "a plain copy" "is damaged after entry"
log_give_up "a plain copy"
lokt_start
lokt_stop
lokt_start

# ---- A state without the file "safe", or without any note, gets it when it is mounted ----
for drop in "rm $S/safe" safe_note_drop; do
	fresh
	$drop
	lokt_start
	lokt_stop
	mv "$S" "$T/mounted" && cp -r "$T/mounted" "$S" && rm -r "$T/mounted" || exit 1
	flip "$file" $((between + 30))
	log_refused "$drop" "is damaged after entry"
done

# ---- Under a live mount, an upgrade is refused, and a new server grants nothing ----
for damage in 'flip "$file" $((between + 30))' 'flip "$file" 30' 'truncate -s "$between" "$file"' 'zero "$between"'; do
	fresh
	lokt_start
	file=$(lib_stored | tail -n 1)
	exec 8>"$L/running"
	: >"$M/leases/late@ttl=1h"
	echo kept >"$M/files/late" && sync "$M/files/late"
	between=$(line_of late)
	halt
	eval "$damage"
	before=$(cksum <"$file")
	"$LOKTFS" --upgrade "$M" >"$T/said" 2>&1 && fail "$damage: the upgrade succeeds"
	told "is damaged or cut off"
	told "lokt export"
	if [[ $damage != truncate* ]]; then # a server that goes on after a cut has its own case below
		kill -CONT "$D"
		check "$damage: the old server has the lease" state_is late held
	fi
	for _ in 1 2; do
		lokt_die
		"$LOKT" --mount "$M" lock late 1h --owner bob >"$T/said" 2>&1 && fail "$damage: the lease is granted twice"
		told "log is damaged"
		"$LOKT" --mount "$M" export >"$T/export" 2>"$T/said" && fail "$damage: a part of the state is exported"
		told "log is damaged"
		refute "$damage: a new link" ln -s x "$M/files/link" 2>/dev/null
		"$LOKT" --mount "$M" status >"$T/said" 2>&1
		told "this status is incomplete"
		refute "$damage: the log counts as intact" "$LOKT" --mount "$M" audit verify 2>/dev/null
		[[ $damage = *' 30' ]] || check "$damage: the hold before the damage" state_is running held
	done
	"$LOKT" --mount "$M" doctor >"$T/said"
	told "accept-loss"
	exec 8>&-
	lokt_stop
	same "$damage: the log is left as it was" "$before" "$(cksum <"$file")"
	log_give_up "$damage"
	lokt_start
	check "$damage: after the way out" "$LOKT" --mount "$M" lock late 1h --owner bob -q
	check "$damage: the lost file is set aside" grep -qx kept "$S"/contents/set-aside.*
done

# The export that a refused upgrade advises saves everything.
fresh
lokt_start
file=$(lib_stored | tail -n 1)
: >"$M/leases/late@ttl=1h"
flip "$file" $(($(line_of late) + 30))
"$LOKTFS" --upgrade "$M" 2>"$T/said"
check "the advice" env PATH="$LOKT_BUILD:$PATH" sh -c "$(sed -n 's/.* in loktfs(8): //p' "$T/said")"
lokt_stop
mv "$S" "$T/damaged"
lokt_start
check "the import" "$LOKT" --mount "$M" import locks.json
check "the imported lease" state_is late held

# If only unsynced lines are lost, a new server goes on. An upgrade is still refused, since it would lose a hold.
fresh
lokt_start
file=$(lib_stored | tail -n 1)
exec 8>"$L/running"
halt
truncate -s "$(line_of running)" "$file"
refute "an upgrade drops a hold" "$LOKTFS" --upgrade "$M" 2>/dev/null
lokt_die
exec 8>&-
check "a lock after the loss of unsynced lines" "$LOKT" --mount "$M" guard other -- true

# A server that goes on after a cut still has everything. Once it has begun a new file, an upgrade loses nothing.
renewed() {
	"$LOKT" --mount "$M" guard other -- true 2>/dev/null && [ "$(lib_stored | tail -n 1)" != "$file" ]
}
fresh
lokt_start
file=$(lib_stored | tail -n 1)
exec 8>"$L/running"
: >"$M/leases/late@ttl=1h"
halt
truncate -s "$(line_of running)" "$file"
refute "an upgrade drops a lease" "$LOKTFS" --upgrade "$M" 2>/dev/null
kill -CONT "$D"
check "the old server has the lease after a cut" state_is late held
wait_until 10 renewed || fail "no new file after a cut"
check "an upgrade from the new file" "$LOKTFS" --upgrade "$M"
lokt_started
check "the hold after the upgrade" state_is running held
check "the lease after the upgrade" state_is late held
exec 8>&-

# ---- An emptied directory starts anew ----
fresh
rm -r "${S:?}"/*
lokt_start
lokt_stop
lokt_start
