#!/usr/bin/env bash
# suites: checked first
# A user's mount keeps its state and options when ~/.local/mnt changes between a folder and a link to a tmpfs.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/home-lib.sh" || exit 1

mkdir -m 777 "$T/run" && mount -t tmpfs none "$T/run"

link() {
	at_home 0 sh -c "rm -r '${own%/*}' && mkdir -p '$T/run/mnt/lokt' && ln -s '$T/run/mnt' '${own%/*}'"
}

folder() {
	at_home 0 sh -c "rm '${own%/*}' && mkdir -p '$own'"
}

# returns LEASE: a bare mount warns of nothing, and has the lease and the options.
returns() {
	at_home 0 lokt mount
	refute "a warning: $(<"$T/said")" grep -q 'served \|older' "$T/said"
	at_home 0 lokt exists "$1"
	at_home 0 lokt lock "new$RANDOM$RANDOM"
	told "for 7 min"
	at_home 0 fusermount3 -u "$own"
}

at_home 0 mkdir -p "$own"
for state in "" ",state=$T/home/given"; do
	at_home 0 lokt mount -o "lease_ttl=7m$state"
	at_home 0 lokt lock "kept${#state}"
	at_home 0 lokt unmount
	link
	returns "kept${#state}"
	rm -r "$T/run/mnt" && at_home 0 mkdir -p "$T/run/mnt/lokt" # as a reboot does
	returns "kept${#state}"
	folder
	returns "kept${#state}"
done

# ---- the state is in use at the old place ----
link
at_home 0 lokt mount
folder
at_home 1 lokt mount "$own"
told "is still running, and is mounted at $T/run/mnt/lokt"
at_home 0 lokt unmount

# ---- a true loss is still noticed ----
at_home 0 lokt mount
at_home 0 lokt unmount
rm "$T/home/given"/{log.*,end}
link
at_home 1 lokt mount
told "$T/home/given is missing or empty"
at_home 0 lokt mount -o "state=$T/home/given"
told "was served before"
at_home 0 lokt unmount
