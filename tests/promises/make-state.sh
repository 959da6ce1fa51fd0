#!/usr/bin/env bash
# Makes a sample for state.sh: a state directory with every kind of record in it, written by the loktfs of PREFIX.
#
#	make-state.sh PREFIX SAMPLE
#
# A new format of the log gets a sample of its own, made by the first version that writes it. The dates are then moved
# to 2099 and the chain is made anew, so that leases and freezes never run out. Needs root and python3.
set -eu
export LC_ALL=C
prefix=$1 tar=$2
loktfs=$prefix/sbin/loktfs lokt=$prefix/bin/lokt
[ -x "$loktfs" ] || loktfs=$prefix/loktfs lokt=$prefix/lokt
T=$(mktemp -d); chmod 755 "$T"; M=$T/m S=$T/state; mkdir "$M" "$S"
jobs_=()
clean() { for p in "${jobs_[@]}"; do kill -9 "$p" 2>/dev/null || :; done; umount "$M" 2>/dev/null || umount -l "$M" 2>/dev/null || :; sleep 0.3; rm -rf "$T"; }
trap clean EXIT
start() { "$loktfs" -o "state=$S,audit_max=$1,deadlock_timeout=100ms,allow_other,max_freezes=12" "$M"; }
user() { setpriv --reuid=65534 --regid=65534 --clear-groups "$@"; }
daemon() { sed -E 's/.*"daemon":\{[^}]*"pid":([0-9]+),"supervisor_pid":([0-9]+).*/\1 \2/' "$M/status.json"; }
state_of() { # PATH: everything about a file except its times
	stat -c '%f %u:%g %h %s' "$1" | tr '\n' ' '
	if [ -L "$1" ]; then readlink "$1"; elif [ -f "$1" ]; then sha256sum <"$1" | cut -c 1-16; else echo -; fi
}
# what fails on purpose
no() { ! "$@" 2>/dev/null; }

start 128K # small files: the history is in several
L=$M/locks
# old history, in several files
for i in $(seq 1 60); do (exec 9>"$L/history-$((i % 7))") ; done
exec 9>"$L/released"; exec 9>&-; exec 9<>"$L/renewed@ttl=10s"; echo renew >&9; sleep 0.05; exec 9>&-
(exec 9>"$L/a+b"); (exec 9>"$L/s@shared,owner=reader:1"); (exec 9>"$L/g@slots=4")
# set aside: the log's end is damaged while nobody serves
echo 720h >"$M/leases/oldest"
umount "$M"; while compgen -G "$S/upgrade.*" >/dev/null; do sleep 0.05; done; sleep 0.3
logs=("$S"/log.*)
printf '{"seq":99999,"ts":"torn' >>"${logs[-1]}"
printf 'rubbish\n' >"$S/tokens"
# From here on one file has everything: the newest is what a daemon reads at its start.
format=$(sed -nE '1s/.*"format":([0-9]+).*/\1/p' "${logs[0]}") max_jobs=
((format < 9)) || max_jobs=,max_jobs=40
start "256M$max_jobs"
(exec 9>"$L/a+b")
# leases: one's own, with a label, another user's, renewed, with the longest name
echo 720h >"$M/leases/build"; echo 720h >>"$M/leases/build"; echo 720h >>"$M/leases/build"
echo 720h >"$M/leases/stage@owner=stage-2"
user bash -c 'echo 720h >"$1/leases/nobodys"' bash "$M"
echo 2591999s >"$M/leases/A.b_c-9" 2>/dev/null || echo 719h59m >"$M/leases/A.b_c-9"
long=$(printf 'n%.0s' $(seq 1 128)); echo 720h >"$M/leases/$long"
(exec 9>"$L/a+b")
# Since format 4: leases with a whole spec, cooldowns that have ended, were cleared and last, and a superseded waiter.
# Since format 6 the grant of its successor has `latest`.
if true 2>/dev/null >"$M/leases/fleet@ttl=720h,slots=2,owner=web-1"; then
	: >"$M/leases/fleet@ttl=720h,slots=2,owner=web-2"; rm "$M/leases/fleet@owner=web-1"
	: >"$M/leases/left+right@ttl=720h,slots=3,timeout=1s"
	: >"$M/leases/docs@ttl=720h,shared,owner=a"; : >"$M/leases/docs@ttl=720h,shared,owner=b"; : >"$M/leases/docs@ttl=720h,shared,owner=b,reenter"
	: >"$L/often@every=20ms"; : >"$L/often@every=1h"
	rm "$L/often@cooldown=$(grep -o '"token":[0-9]*' "$M/status/often.json" | sed '$!d; s/.*://')"
	: >"$L/monthly@every=720h"; : >"$L/backup+restore@every=720h"
	exec 9>"$L/newest"; no bash -c ': >"$1/newest@latest"' bash "$L" 9>&- & sleep 0.3
	bash -c ': >"$1/newest@latest"' bash "$L" 9>&- & sleep 0.3; exec 9>&-; wait
fi
# Since format 5: leases that take several slots, and outcomes.
if true 2>/dev/null >"$M/leases/cards@ttl=720h,slots=4,take=2"; then
	: >"$M/leases/east+west@ttl=720h,slots=4,take=3"; : >"$M/leases/farm@ttl=720h,slots=300,take=200"
	: >"$M/leases/step@ttl=1h"; rm "$M/leases/step@signal=9"
	no "$lokt" --mount "$M" guard failed --every 720h -- sh -c 'exit 77'
	no bash -c 'exec 9<>"$1/told"; echo signal 15 >&9; kill -9 $$' bash "$L"
fi
# Since format 6: a retry.
if true 2>/dev/null >"$L/retried@every=720h,retry=1ms"; then
	no "$lokt" --mount "$M" guard retried --every 1h --retry 1ms -- sh -c 'exit 78'
fi
# Since format 7: the records of jobs, with watches that were changed, refused and forgotten.
if [ -d "$M/jobs" ]; then
	for end in 0 3; do bash -c 'exec 9>"$1/watched+paired@overdue=$2" && echo "exit $3" >&9' bash "$L" "39${end}d" $end; done
	no user bash -c ': >"$1/build@try,overdue=26h"' bash "$L"
	: >"$L/retired@overdue=1h"; rm "$M/jobs/retired"
	# Declarations with a stranger and a wrong size, labelled freezes with a pass, and a reason.
	: >"$M/declared/nightly@overdue=25h"; mv "$M/declared/nightly@overdue=25h" "$M/declared/nightly@overdue=399d"
	echo "the farm" >"$M/declared/render@slots=4"; chmod 666 "$M/declared/render@slots=4"
	: >"$M/declared/prod-*"; chown 0:65534 "$M/declared/prod-*"; chmod 664 "$M/declared/prod-*"
	no user bash -c ': >"$1/nightly"' bash "$L"; no bash -c ': >"$1/render@slots=8"' bash "$L"
	bash -c 'exec 9>"$1/nightly" && echo "exit 0" >&9' bash "$L"
	user bash -c 'echo 720h >"$1/freezes/prod-*@label=team"' bash "$M"; echo 720h >"$M/freezes/deploy@label=holidays"
	: >"$L/deploy@ignore=holidays"; echo "reason the-payment-migration" >>"$M/leases/build"
fi
# Since format 8: early outcomes, a silent run, acknowledgements, imported trouble, and a thaw that gives a job more time.
if echo outcome exit 4 2>/dev/null >"$L/early@overdue=399d"; then
	for name in acked dropped; do echo outcome signal 9 >"$L/$name@overdue=399d"; done
	echo ack >"$M/jobs/acked"; rm "$M/jobs/dropped@uid=0"
	python3 -c 'import os, sys; os.close(os.open(sys.argv[1], os.O_DSYNC | os.O_ASYNC))' "$L/silent@overdue=399d"
	echo '{"event":"watch","name":"moved","uid":7,"overdue_ms":1000,"failures":2,"failed_ts":"2020-01-01T00:00:00.000Z"}' >"$M/renew"
	echo 1h >"$M/freezes/spared"; no bash -c ': >"$1/spared@overdue=1ms"' bash "$L"; sleep 0.05
	echo 2h >"$M/freezes/spared"; rm "$M/freezes/spared"
	: >"$M/declared/hidden@overdue=1h"; rm "$M/declared/hidden@overdue=1h"
	echo "build@token=$(grep -o '"token":[0-9]*' "$M/leases/build" | cut -d : -f 2) outcome exit 0" >"$M/renew"
fi
# Since format 9: visitors, which only use the lock of a job that has failed; runs as leases; and watches that max_jobs refuses.
visits() { # SUFFIX of the names
	local name
	for name in visited leased reentered; do echo exit 5 >"$L/$name$1@overdue=399d"; done
	echo outcome exit 0 >"$L/visited$1+beside$1"
	: >"$M/leases/visited$1@ttl=720h"; no bash -c ': >"$1@try"' bash "$L/visited$1"
	: >"$M/leases/leased$1@ttl=1h,overdue=399d"; rm "$M/leases/leased$1@exit=6"; : >"$M/leases/leased$1@ttl=720h,overdue=399d"
	: >"$M/leases/reentered$1@ttl=720h"; : >"$M/leases/reentered$1@ttl=720h,overdue=399d,reenter"
	user bash -c 'echo exit 0 >"$1@overdue=399d"' bash "$L/refused$1"
	printf '%s\n' "visitor visited$1" "run leased$1" "run reentered$1" "wants refused$1" >>"$T/visits"
}
# Also since format 9: pools with named slots, with a frozen slot, and leases on any slots and on a retired one.
boards() { # NAME of the pool
	local slot
	: >"$M/declared/$1@slots=named"
	for slot in a b c d e; do : >"$M/declared/$1.$slot"; done
	echo 720h >"$M/freezes/$1.a"; : >"$M/leases/$1+beside-$1@ttl=720h,take=2,owner=pair"
	: >"$M/leases/$1.d@ttl=720h,owner=one"; rm "$M/declared/$1.d"
	no bash -c ': >"$1@take=4"' bash "$L/$1"; no bash -c ': >"$1@shared"' bash "$L/$1"
	printf '%s\n' "named $1 pair b,c" "named $1 one d" >>"$T/visits"
}
# Since format 10: a fair name, waiters that are cancelled and put first, a waiter's reason, and a wait that a freeze ends.
places() { # NAME
	local pids=() pid reason
	: >"$M/declared/$1@fair"; : >"$M/leases/$1@ttl=720h"
	for reason in cancelled frozen first%2Cat-last; do
		: 2>/dev/null >"$M/leases/$1@ttl=720h,timeout=1m,reason=$reason" &
		pids+=($!)
		until grep -q "\"pid\":$!," "$M/status/$1.json"; do sleep 0.05; done
	done
	rm "$L/$1@waiter=${pids[0]}"; echo "$1@waiter=${pids[2]} first" >"$M/renew"
	rm "$M/leases/$1"; echo 1s >"$M/freezes/$1"; rm "$M/freezes/$1"
	for pid in "${pids[@]}"; do wait "$pid" || :; done
	echo "fair $1" >>"$T/visits"
}
((format < 10)) || places queued1
if ((format >= 9)); then
	boards board1
	user bash -c 'for i in {2..40}; do : >"$1/fleet-$i@overdue=399d"; done' bash "$L" # this user watches build too
	visits 1 # the next start puts these into a checkpoint
fi
# stop, a line that a kill cut short, start: corrupt-break
umount "$M"; sleep 0.4
logs=("$S"/log.*)
printf '{"seq":99999,"ts":"torn' >>"${logs[-1]}"
start "256M$max_jobs"
((format < 9)) || { visits 2; boards board2; }
exec 9>"$L/released"; exec 9>&-; exec 9<>"$L/renewed@ttl=10s"; echo renew >&9; sleep 0.05; exec 9>&-
(exec 9>"$L/a+b"); (exec 9>"$L/s@shared,owner=reader:1"); (exec 9>"$L/g@slots=4")
# freezes
echo 720h >"$M/freezes/frozen"; echo 720h >"$M/freezes/build"; echo 719h >"$M/freezes/@all"; echo 720h >"$M/freezes/@all"
no bash -c ': >"$1/locks/frozen"' bash "$M"                      # deny frozen
no bash -c 'exec 9<"$1/locks/any"' bash "$M"
rm "$M/freezes/@all"                                              # unfreeze
echo 50ms >"$M/freezes/short"; sleep 0.2                          # thaw
# ends of holds
hold() { # SPEC: a process that holds it
	bash -c 'exec 9<>"$1" && exec sleep 100' bash "$L/$1" & jobs_+=($!); local i; for i in $(seq 100); do [ -e "/proc/$!/fd/9" ] && grep -q sleep "/proc/$!/comm" && return; sleep 0.05; done; echo "no hold $1" >&2; exit 1
}
hold x; no bash -c ': >"$1/x@try"' bash "$L"                      # deny held
no bash -c ': >"$1/x@timeout=20ms"' bash "$L"                     # deny timeout
kill -9 $!; sleep 0.2                                             # auto-prune killed
hold broken; "$lokt" --mount "$M" unlock broken --force >/dev/null # force-break
bash -c 'exec 9>"$1/ttl@ttl=50ms"; sleep 0.2' bash "$L"           # stale-break
no user rm "$M/freezes/frozen"                                    # permission
no user bash -c 'echo 10s >"$1/freezes/x"' bash "$M"
no bash -c 'exec 9>"$1/self"; exec 8>"$1/self"' bash "$L"         # deadlock
for i in $(seq 1 14); do echo 10s >"$M/freezes/lots-$i" || :; done 2>/dev/null # deny limit
for i in $(seq 1 14); do rm -f "$M/freezes/lots-$i" 2>/dev/null || :; done
hold waited; timeout -s KILL 0.3 cat "$L/waited" || :; sleep 1.2   # deny cancelled
read -r server _ < <(daemon); kill -9 "$server"; sleep 0.3; cat "$M/status.json" >/dev/null # recover
# Files. Those in run/ are gone after a reboot.
if [ -d "$M/files" ]; then
	F=$M/files
	mkdir -p "$F/d/empty" "$M/run/d"
	echo kept >"$F/d/file"; echo more >>"$F/d/file"; ln "$F/d/file" "$F/linked"; ln -s d/file "$F/symlink"
	head -c 5000 /dev/zero >"$F/large"; truncate -s 70000 "$F/large"; chmod 640 "$F/large"; touch -d 2001-02-03 "$F/large"
	user bash -c 'echo nobody >"$1/a name ä %2F"' bash "$F"; chown 1234:5678 "$F/d/empty"
	echo a >"$F/a"; echo b >"$F/b"; mv --exchange "$F/a" "$F/b" 2>/dev/null || mv "$F/a" "$F/c"
	exec 8>"$F/open"; echo gone >&8; rm "$F/open"; exec 8>&-             # forget
	exec 8>"$F/nameless"; echo gone >&8; rm "$F/nameless"                # still open when the machine dies
	echo $$ >"$M/run/d/pid"; ln -s x "$M/run/link"
	# Locks on files: released, converted, denied, broken, and unlocked after the break.
	break_path() { rm "$L/$1@token=$(grep -o '"token":[0-9]*' "$M/status/$1.json" | sed 's/.*://;q')"; }
	exec 7>"$F/fenced"; flock -s 7; flock 7; no flock -n "$F/fenced" true; flock -u 7
	flock 7; break_path files%2Ffenced; flock -u 7
	# These are fenced, held (renamed, removed, under an odd name, outside the tree) and frozen when the machine dies.
	flock 7; break_path files%2Ffenced
	exec 6<"$F/a name ä %2F" 5>"$M/run/old.lock" 4<"$M/status.json"; flock -s 6; flock 5; flock 4; flock 8
	mv "$M/run/old.lock" "$M/run/d/new.lock"
	python3 -c 'import fcntl, signal, sys
with open(sys.argv[1], "r+") as f: fcntl.lockf(f, fcntl.LOCK_SH); fcntl.lockf(f, fcntl.LOCK_EX); signal.pause()' "$F/d/file" & jobs_+=($!)
	until grep -q exclusive "$M/status/files%2Fd%2Ffile.json"; do kill -0 $!; sleep 0.05; done
	# Since format 4: byte ranges that are converted, split, and held when the machine dies.
	if [ -e "$M/leases/fleet@owner=web-2" ]; then
		python3 -c 'import fcntl, signal, sys
with open(sys.argv[1], "r+") as f:
    fcntl.lockf(f, fcntl.LOCK_SH, 100, 10); fcntl.lockf(f, fcntl.LOCK_EX, 0, 50); fcntl.lockf(f, fcntl.LOCK_UN, 5, 20); signal.pause()' "$F/large" & jobs_+=($!)
		until grep -q '"start":25' "$M/status/files%2Flarge.json"; do kill -0 $!; sleep 0.05; done
	fi
	echo 720h >"$M/freezes/files%2Flarge"; echo 720h >"$M/freezes/run%2Fabsent.lock"
	sleep 1.2 # until the writes are logged
	(cd "$F" && find . -mindepth 1 -printf '%P\n' | sort | while IFS= read -r name; do
		echo "file $(state_of "$name") $name"
	done) >"$T/files"
fi
# and the holds that are there when the machine dies
echo 720h >"$M/freezes/@all" ; rm "$M/freezes/@all"
hold open; hold read@shared,owner=reader:1; hold read@shared; hold gpu@slots=4; hold one+two; hold long@ttl=720h; hold bound@bind=pid
if ((format >= 9)); then echo exit 0 >"$L/abandoned@overdue=399d"; hold abandoned; fi # this visitor's end is no failure
((format < 9)) || hold board2
echo 720h >"$M/freezes/@all"
cat "$M/status.json" >"$T/status.json"
[ ! -e "$M/jobs.json" ] || cat "$M/jobs.json" >"$T/jobs.json"
read -r server supervisor < <(daemon)
kill -STOP "$supervisor" ; kill -9 "$server" "$supervisor"
sleep 0.3
for p in "${jobs_[@]}"; do kill -9 "$p" 2>/dev/null || :; done
umount -l "$M"
rm -f "$S"/upgrade.*
python3 - "$S" <<'END'
# Moves every date to 2099 and the boot to none that there is, and chains the lines anew.
import datetime, glob, hashlib, os, re, sys
state = sys.argv[1]
files = sorted(glob.glob(state + "/log.*.jsonl"))
first = re.search(rb'"ts":"([^"]+)"', open(files[0], "rb").read()).group(1).decode()
fmt = "%Y-%m-%dT%H:%M:%S.%fZ"
shift = datetime.datetime(2099, 1, 2) - datetime.datetime.strptime(first, fmt)
shift = datetime.timedelta(days=shift.days)
def moved(m):
    t = datetime.datetime.strptime(m.group(1).decode(), fmt) + shift
    return b'"' + (t.strftime("%Y-%m-%dT%H:%M:%S.") + "%03dZ" % (t.microsecond // 1000)).encode() + b'"'
prev = None; offset = None; seq = 0; size = 0
start = int(os.path.basename(files[0]).split(".")[1])
offset = start
new = []
for f in files:
    out = b""
    for line in open(f, "rb"):
        body, h = re.fullmatch(rb'(.*),"h":"([0-9a-f]{64})"}\n', line).groups()
        body = re.sub(rb'"(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z)"', moved, body)
        body = re.sub(rb'"boot":"[^"]*"', b'"boot":"00000000-0000-4000-8000-000000000000"', body)
        p = re.search(rb'"prev":"([^"]*)"$', body).group(1)
        if prev is not None:
            body = body[:-len(p) - 1] + prev + b'"'
            p = prev
        prev = hashlib.sha256(p + body + b"}").hexdigest().encode()
        seq = int(re.match(rb'{"seq":(\d+)', body).group(1))
        out += body + b',"h":"' + prev + b'"}\n'
    assert len(out) == os.path.getsize(f), f
    open(f, "r+b").write(out)
open(state + "/end", "r+b").write(b"%020d %s\n" % (seq, prev))
END
ls -la "$S"
# what must be there afterwards
python3 - "$T" >"$T/expected" <<'END'
import glob, json, sys
t = sys.argv[1]
status = json.load(open(t + "/status.json"))
for lock in status["locks"]:
    for h in lock["holders"]:
        if h["kind"] == "lease":
            print("lease", lock["name"], h["owner"], h["uid"], h["token"], h["ttl_ms"], h["renewals"])
            if "reason" in h: print("reason", lock["name"], h["reason"])
            if "slot" in h: print("slot", lock["name"], h["slot"])
            if "take" in h: print("take", lock["name"], h["take"], json.dumps(h.get("slot_list", []), separators=(",", ":")))
    if c := lock.get("cooldown"): print("cooldown", lock["name"], c["owner"], c["uid"], c["token"], c["every_ms"])
    if c and "run_token" in c: print("retry", lock["name"], c["attempt"], c["after_ms"], c["run_token"])
    if c and "exit" in c: print("exit", lock["name"], c["exit"])
tokens = sorted({h["token"] for l in status["locks"] for h in l["holders"] if h["kind"] != "lease"})
for token in tokens: print("open", token)
for f in status["freezes"]: print("freeze", f["name"], f["owner"], f["uid"], f["ttl_ms"])
for f in status.get("all_freezes", []):
    if "label" in f: print("label", f["name"], f["label"], f["uid"], "true" if "spares" in f else "-")
for d in (d for f in glob.glob(t + "/jobs.json") for d in json.load(open(f))["declared"]):
    print("declared", d["file"], d["uid"], d["gid"], d["mode"][1:])
for job in (job for f in glob.glob(t + "/jobs.json") for job in json.load(open(f))["jobs"]):
    print("job", job["name"], str(job["uid"]) + (',"declared":true' if "declared" in job else ""), job["runs"] or "-", job["failures"], (job["watch"] or {}).get("overdue_ms", "-"))
    if job.get("untold"): print("untold", job["name"])
lines = [json.loads(l) for f in sorted(glob.glob(t + "/state/log.*")) for l in open(f)]
print("token", max(l.get("token", 0) for l in lines))
print("seq", lines[-1]["seq"], lines[-1]["h"])
for f in glob.glob(t + "/state/set-aside.*"): print("aside", f.split("/")[-1])
END
[ ! -e "$T/files" ] || cat "$T/files" >>"$T/expected"
[ ! -e "$T/visits" ] || cat "$T/visits" >>"$T/expected"
cat "$T/expected"
tar -C "$T" --sort=name --owner=0 --group=0 --numeric-owner -cf - expected state | gzip -9n >"$tar"
ls -la "$tar"
