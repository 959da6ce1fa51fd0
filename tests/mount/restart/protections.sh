#!/usr/bin/env bash
# suites: upgrade
# Each protection keeps a rival out through each event that can happen to the daemon, on one host and on a cluster.
# A new protection needs a row: its name in `rows`, and the three functions ROW_begin, ROW_kept and ROW_end.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
. "$lib_tree/tests/harness/upgrade-release-lib.sh" || exit 1
LOKTFS=$NEW/loktfs # for lokt mount
. "$lib_tree/tests/harness/home-lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1
. "$lib_tree/tests/harness/guard-lib.sh" || exit 1
. "$lib_tree/tests/harness/named-lib.sh" || exit 1
trap 'lib_jobs_end; umount -l /mnt/* 2>/dev/null' EXIT

# The breaks begin last and are checked first, so that the event and the rival fall into their second.
rows=(links descriptor guard lease freeze declaration cooldown slot flock broken_lease broken_guard)
events=(server_crash supervisor_crash upgrade restart remount)

# ---- the rows ----

# rival CODE ARG…: lokt exits with this code on the rival's mount, which in a cluster is another host's.
rival() {
	LOKT_MOUNT=$theirs code "$@"
}

# kept_out NAME, gets_in NAME: a rival's job is refused because of that lock, or runs.
kept_out() {
	rival 2 guard "$1" --try -- true
}
gets_in() {
	rival 0 guard "$1" --timeout 20s -- true
}

# job NAME FILE: starts a job that has this file open.
job() {
	(./work "$1" 9<>"$2" &)
	works "$1"
}

job_end() {
	kill -KILL "$(<"$1.pid")"
}

descriptor_begin() { job descriptor "$L/descriptor"; }
descriptor_kept() { kept_out descriptor; }
descriptor_end() { job_end descriptor && gets_in descriptor; }

# On a cluster, guard kills its job when the mount goes.
guard_begin() { guard guarded -- ./work guarded; }
guard_kept() {
	if [[ $site = cluster && $event = re* ]]; then
		rival 0 guard guarded --timeout 20s -- sh -c "! kill -0 $(<guarded.pid) 2>/dev/null"
	else
		check "the guarded job runs" runs guarded
		kept_out guarded
	fi
}
guard_end() { job_end guarded 2>/dev/null; gets_in guarded; }

lease_begin() { code 0 lock leased 1h --owner ada; }
lease_kept() { kept_out leased; }
lease_end() { code 0 unlock leased --owner ada && gets_in leased; }

freeze_begin() { code 0 freeze frozen 1h; }
freeze_kept() { kept_out frozen; }
freeze_end() { code 0 unfreeze frozen && gets_in frozen; }

declaration_begin() { code 0 declare pool --slots 2 --everyone; }
declaration_kept() { refute "a pool of another size" sh -c ": <'$theirs/locks/pool@slots=3'" 2>/dev/null; }
declaration_end() { rm "$M/declared/pool@slots=2" && rival 0 guard pool --slots 3 -- true; }

cooldown_begin() { code 0 guard hourly --every 1h -- true; }
cooldown_kept() {
	LOKT_MOUNT=$theirs "$LOKT" guard hourly --every 1h --try -- touch ran 2>/dev/null
	refute "a second run within the hour" test -e ran
}
cooldown_end() { code 0 unlock hourly --force && rival 0 guard hourly --every 1h --try -- touch ran && rm ran; }

slot_begin() { named_pool gpu 0 && job slot "$L/gpu"; }
slot_kept() { kept_out gpu && kept_out gpu.0; }
slot_end() { job_end slot && gets_in gpu; }

flock_begin() {
	(flock -F "$M/run/file" ./work flock &)
	works flock
}
flock_kept() { refute "a second flock" flock -n "$theirs/run/file" true; }
flock_end() { job_end flock && check "the next flock" flock -w 20 "$theirs/run/file" true; }

# next_start NAME: starts a rival's job that prints when it begins.
next_start() {
	LOKT_MOUNT=$theirs "$LOKT" guard "$1" --try -- date +%s%3N >"$1.next" 2>&1 &
	guards[$1.next]=$!
}

# follows_break NAME: that job has run, but not within the second after the break.
follows_break() {
	local broken
	wait "${guards[$1.next]}" || fail "the next job on $1 is refused: $(<"$1.next")"
	broken=$(M=$theirs events ".event == \"force-break\" and .name == \"$1\"" | jq -rs last.ts)
	(($(<"$1.next") - $(date -d "$broken" +%s%3N) >= 900)) ||
		fail "the next job on $1 starts within a second of the break: $(M=$theirs events true | tail -n 12)"
}

# This guard does not kill its job, so it never ends the wait by a close. Both rivals start before either is awaited.
broken_guard_begin() { code 0 unlock deaf --force; }
broken_guard_kept() { next_start deaf && next_start under && follows_break deaf; }
broken_guard_end() { job_end deaf 2>/dev/null || true; }

broken_lease_begin() { guard deaf --on-lost warn -- ./work deaf && code 0 lock under 1h --owner ada && code 0 unlock under --force; }
broken_lease_kept() { follows_break under; }
broken_lease_end() { :; }

# links_protect: nothing is mounted, and programs cannot lock on the bare disk.
links_protect() {
	refute "a renewal without a mount" sh -c "echo db 1h >'$M/renew'" 2>/dev/null
	refute "a lock file without a mount" mkdir -p "$M/run/x" 2>/dev/null
}
links_begin() { :; }
links_kept() { :; }
links_end() { lokt_stop && links_protect; }

# ---- the columns ----

server_crash() {
	lokt_die
}

supervisor_is_new() {
	[[ $(jq .daemon.supervisor_pid "$M/status.json") != @($1|null) ]]
}

supervisor_crash() {
	kill -KILL "${lib_supervisor[$D]}"
	wait_until 10 supervisor_is_new "${lib_supervisor[$D]}" || fail "no new supervisor"
}

restart() {
	lokt_stop
	links_protect
	LOKTFS=$NEW/loktfs lokt_launch "$options"
}

remount() {
	code 0 unmount --force "$M"
	links_protect
	code 0 mount "$M" -o "state=$S${options:+,$options}"
}

# ---- the table ----

etcd_start 1 --unsafe-no-fsync
for site in single cluster; do
	for event in "${events[@]}"; do
		echo "== $site, $event"
		rm -f ./*.pid
		LOKTFS=$NEW/loktfs options=
		if [ $site = cluster ]; then
			options=cluster=$event,$ETCD_OPTIONS
			on "rival-$event" && mkdir "$M" && lokt_start "$options,host=rival"
		fi
		theirs=$M M=/mnt/$site-$event S=$T/$site-$event.state
		L=$M/locks
		[ $site = cluster ] || theirs=$M
		export LOKT_MOUNT=$M
		[ "$event" != upgrade ] || LOKTFS=$OLD/loktfs
		mkdir "$M" && lokt_start "$options"

		for row in "${rows[@]}"; do
			"${row}_begin" || fail "$row cannot begin"
		done
		$event
		lokt_started
		for step in kept end; do
			for ((i = ${#rows[@]} - 1; i >= 0; i--)); do
				"${rows[i]}_$step" || fail "${rows[i]}_$step fails"
			done
		done
		[ $site = single ] || { at "rival-$event" && lokt_stop; }
	done
done
