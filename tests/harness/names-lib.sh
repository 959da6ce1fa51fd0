# shellcheck shell=bash
# For tests that the server frees the names which were looked up and are no longer in use. Source it after lib.sh.

need python3

# look_up FIRST COUNT: looks up so many names once each, in turn in each folder whose names exist without a lock.
look_up() {
	python3 -S - "$M" "$1" "$2" <<'END' || fail "a look-up failed"
import os, sys
os.chdir(sys.argv[1])
forms = "locks/order-%d", "status/order-%d.json", "locks/" + "long" * 12 + "-%d", "leases/order-%d@timeout=1s"
for i in range(int(sys.argv[2]), int(sys.argv[2]) + int(sys.argv[3])):
    os.close(os.open(forms[i % len(forms)] % i, os.O_PATH))
END
}

# shared_kib: the server's part of the shared memory, which has its names. Unlike its heap, sanitizers do not inflate it.
shared_kib() {
	awk '$1 == "RssShmem:" { print $2 }' "/proc/$D/status"
}

# names_level_off: the table stops growing, and the names that are in use keep working, also for the next server.
names_level_off() {
	local holder first second before
	hold holder busy
	queue first busy@owner=first
	queue second busy
	exec 9<>"$L/own@ttl=1h" 8>"$M/leases/mine@ttl=1h" 7<"$M/status/busy.json"
	check "an idle name" test -e "$L/idle"
	look_up 0 20000
	before=$(shared_kib)
	look_up 20000 10000
	within "KiB for 10,000 more names" -100000 600 $(($(shared_kib) - before))
	check "the idle name can be locked" eval ': <"$L/idle"'
	lokt_die
	check "an open lock has its attributes" stat -L /dev/fd/9
	check "and is renewed" eval 'echo renew >&9'
	check "so is an open lease" eval 'echo 2h >&8'
	same "an open status" busy "$(jq -r .name <&7)"
	exec 9>&- 8>&- 7<&-
	same "the waiters keep their places" "[$first,$second]" "$(status busy '[.waiters[].pid]' -c)"
	let_go "$holder"
	granted "$first"
	let_go "$first"
	granted "$second"
	let_go "$second"
}
