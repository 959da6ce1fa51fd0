#!/usr/bin/env bash
# suites: upgrade
# Each protection keeps a rival out through each event that can happen to the daemon, on one host and on a cluster.
# A new protection needs a row: its name in `rows`, and a function ROW_STEP for each step in which it does something.
. "$(dirname "$0")/../../harness/lib.sh" || exit 1
flights shared
. "$lib_tree/tests/harness/upgrade-release-lib.sh" || exit 1
LOKTFS=$NEW/loktfs # for lokt mount
. "$lib_tree/tests/harness/home-lib.sh" || exit 1
. "$lib_tree/tests/harness/cluster-lib.sh" || exit 1
. "$lib_tree/tests/harness/guard-lib.sh" || exit 1
. "$lib_tree/tests/harness/named-lib.sh" || exit 1
trap 'lib_jobs_end; umount -l /mnt/* 2>/dev/null' EXIT

rows=(descriptor guard lease freeze declaration cooldown slot flock broken_guard broken_lease script links)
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
declaration_kept() { rival 1 guard pool --slots 3 -- true && told "declared with 2 slots"; }
declaration_end() { rm "$M/declared/pool@slots=2" && rival 0 guard pool --slots 3 -- true; }

cooldown_begin() { code 0 guard hourly --every 1h -- true; }
cooldown_kept() { rival 2 guard hourly --every 1h --try -- true; }
cooldown_end() { code 0 unlock hourly --force && rival 0 guard hourly --every 1h --try -- true; }

slot_begin() { named_pool gpu 0 && job slot "$L/gpu"; }
slot_kept() { kept_out gpu && kept_out gpu.0; }
slot_end() { job_end slot && gets_in gpu; }

flock_begin() {
	(flock -F "$M/run/file" ./work flock &)
	works flock
}
flock_kept() { LOKT=flock code 9 -n -E 9 "$theirs/run/file" true; }
flock_end() { job_end flock && check "the next flock" flock -w 20 "$theirs/run/file" true; }

# next_start NAME: starts a rival, whose job prints when it begins.
next_start() {
	date +%s%3N >"$1.asked"
	LOKT_MOUNT=$theirs "$LOKT" guard "$1" --try -- date +%s%3N >"$1.next" 2>&1 &
	guards[$1.next]=$!
}

# follows_break NAME: that job has run, but not within the second after the break. On a busy machine the event may use up
# that second, so tests/core/break_story.c has the exact times.
follows_break() {
	local broken
	wait "${guards[$1.next]}" || fail "the next job on $1 is refused: $(<"$1.next")"
	broken=$(date +%s%3N -d "$(M=$theirs events ".event == \"force-break\" and .name == \"$1\"" | jq -rs last.ts)") ||
		fail "the log lacks the break of $1"
	echo "the rival on $1 asked $(($(<"$1.asked") - broken)) ms after the break"
	(($(<"$1.next") - broken >= 900)) || fail "the next job on $1 starts within a second of the break"
}

# This guard does not kill its job, so it never ends the wait by a close.
broken_guard_begin() { guard deaf --on-lost warn -- ./work deaf; }
broken_guard_just_before() { code 0 unlock deaf --force; }
broken_guard_just_after() { next_start deaf; }
broken_guard_kept() { follows_break deaf; }
broken_guard_end() { job_end deaf 2>/dev/null || true; }

broken_lease_begin() { code 0 lock under 1h --owner ada && guard under --under-lease --owner ada -- ./work under; }
broken_lease_just_before() { code 0 unlock under --force; }
broken_lease_just_after() { next_start under; }
broken_lease_kept() { follows_break under; }
broken_lease_end() { ends under; }

script_begin() {
	# shellcheck disable=SC2016 # for that shell
	(sh -c 'echo 1h >"$0" && ./work script; exit' "$M/leases/script" &)
	works script
}

# A restart forgets which script has the lease.
script_kept() {
	local wanted=4
	[[ $event != re* ]] || wanted=0
	kept_out script
	# shellcheck disable=SC2016 # for that shell
	sh -c '"$0" lock script -q || "$0" unlock script; exit' "$LOKT"
	same "the exit code of a refused script's release" $wanted $?
}
script_end() { job_end script; }

# links_protect: nothing is mounted, and programs cannot lock on the bare disk.
links_protect() {
	refute "a renewal without a mount" sh -c "echo db 1h >'$M/renew'" 2>/dev/null
	refute "a lock file without a mount" mkdir -p "$M/run/x" 2>/dev/null
}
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

# steps STEP…: each row takes these steps.
steps() {
	local step row
	for step; do
		for row in "${rows[@]}"; do
			[ "$(type -t "${row}_$step")" != function ] || "${row}_$step" || fail "${row}_$step fails"
		done
	done
}

etcd_start 1 --unsafe-no-fsync
for site in single cluster; do
	for event in "${events[@]}"; do
		echo "== $site, $event"
		rm -f ./*.pid
		LOKTFS=$NEW/loktfs options=
		if [ $site = cluster ]; then
			options=cluster=$event,$ETCD_OPTIONS
			# The last release could not join once this one had raised the rules, so it holds them down until then.
			[ "$event" != upgrade ] || { on founder && mkdir "$M" && LOKTFS=$OLD/loktfs lokt_start "$options,host=founder"; }
			on "rival-$event" && mkdir "$M" && lokt_start "$options,host=rival"
		fi
		theirs=$M M=/mnt/$site-$event S=$T/$site-$event.state
		L=$M/locks
		[ $site = cluster ] || theirs=$M
		export LOKT_MOUNT=$M
		[ "$event" != upgrade ] || LOKTFS=$OLD/loktfs
		mkdir "$M" && lokt_start "$options"
		[ "$site.$event" != cluster.upgrade ] || (at founder && lokt_stop) || exit

		steps begin just_before
		$event
		steps just_after
		lokt_started
		steps kept end
		[ $site = single ] || { at "rival-$event" && lokt_stop; }
	done
done
