"""What a mount promises to keep, in the form of expected.json, and the commands that bring it about."""
import os
from typing import Any

from ..harness import load, sh, sh_json
from ..mount import pick

# Runs a command as an ordinary user.
NOBODY = "setpriv --reuid=65534 --regid=65534 --clear-groups env HOME=/mnt/home"

# The sample of version 4 of the rules also has retries, and those of versions 5 and 6 all that 0.5.0 and 0.6.0 add.
# That of version 7 has visitors, which only use the lock of a watched job, and watches that max_jobs has refused.
# It also has pools with named slots. In that of version 8 they are fair, and a waiter has been put first and cancelled.
PLACES = os.environ.get("LOKT_SAMPLE") == "rules-8"
VISITORS = PLACES or os.environ.get("LOKT_SAMPLE") == "rules-7"
MAX_JOBS = 48  # in that sample
TROUBLE = VISITORS or os.environ.get("LOKT_SAMPLE") == "rules-6"
WATCHES = TROUBLE or os.environ.get("LOKT_SAMPLE") == "rules-5"
RETRIES = WATCHES or os.environ.get("LOKT_SAMPLE") == "rules-4"


def fill(n: int) -> None:
    """Leaves leases with several slots, each outcome of a job, and curly quotes. Each name ends with `n`."""
    sh(f"""
for p in 0 1; do lokt lock pool{n} 30d --slots 5 --owner p$p; done; lokt unlock pool{n} --owner p0
lokt lock pool{n} 30d --slots 5 --take 3 --owner big; lokt unlock pool{n} --owner p1
lokt lock left{n}+right{n} 30d --slots 3 --take 2; lokt lock wide{n} 30d --slots 300 --take 200
lokt guard job-good{n} --every 30d --slots 2 --take 2 -- true
! lokt guard job-exit{n} --every 30d -- sh -c 'exit 255'; ! lokt guard job-exit{n} --every 1h -n -q -- true
! lokt guard job-signal{n} --every 30d -- sh -c 'kill $$'
lokt lock job-lease{n} 1h --every 30d; lokt unlock job-lease{n} --exit 3
! sh -c 'exec 9>m/locks/job-told{n}; echo signal 6 >&9; kill -9 $$'
lokt freeze frozen{n} 30d --reason 'Don’t — “db”…'; flock m/files/Ada’s-{n} true""")
    if RETRIES:
        sh(f"""
for end in 0 5; do ! lokt guard retry{n}-$end --every 30d -- false; lokt guard retry{n}-$end --every 1h --retry 1ms -- sh -c "exit $end" || :; done
: <m/locks/retry{n}-untold@every=720h""")
    if WATCHES:
        sh(f"""
for end in 0 3; do sh -c "exec 9>m/locks/watched{n}+paired{n}@overdue=39${{end}}d; echo exit $end >&9"; done
! cat m/locks/frozen{n}@overdue=26h; : <m/locks/retired{n}@overdue=1h; sleep 0.5; rm m/jobs/retired{n}
: >m/declared/nightly{n}@overdue=399d; sh -c 'exec 9>m/locks/nightly{n}; echo exit 0 >&9'; ! {NOBODY} cat m/locks/nightly{n}
echo 720h >'m/freezes/prod{n}-*@label=holidays'; : <m/locks/prod{n}-web@ignore=holidays; echo reason a test >>m/leases/wide{n}""")
    if TROUBLE:
        sh(f"""
for name in early acked gone; do sh -c "exec 9>m/locks/${{name}}{n}@overdue=399d; echo outcome exit 4 >&9"; done
echo ack >m/jobs/acked{n}; rm m/jobs/gone{n}@uid=0
python3 -c 'import os; os.close(os.open("m/locks/silent{n}@overdue=399d", os.O_DSYNC | os.O_ASYNC))'
echo '{{"event":"watch","name":"moved{n}","uid":7,"overdue_ms":1000,"failures":2,"failed_ts":"2020-01-01T00:00:00.000Z"}}' >m/renew
: <m/locks/late{n}@overdue=1ms; sleep 0.1; : <m/locks/late{n}@overdue=399d
echo 1h >m/freezes/late{n}; echo 2h >m/freezes/late{n}; rm m/freezes/late{n}""")
    if VISITORS:
        sh(f"""
for name in visited leased reentered abandoned; do echo exit 5 >m/locks/${{name}}{n}@overdue=399d; done
echo outcome exit 0 >m/locks/visited{n}+beside{n}; lokt lock visited{n} 30d; ! cat m/locks/visited{n}@try
lokt lock leased{n} 1h --overdue-after 399d; lokt unlock leased{n} --exit 6; lokt lock leased{n} 30d --overdue-after 399d
lokt lock reentered{n} 30d; lokt lock reentered{n} 30d --overdue-after 399d --reenter""")
        sh(f"""
lokt declare board{n} --slots named --everyone; for slot in a b c d e f; do lokt declare board{n}.$slot --everyone; done
lokt freeze board{n}.a 30d --reason smoke; lokt lock board{n}+with-board{n} 30d --take 2 --owner pair
lokt lock board{n}.d 30d --owner one; lokt declare board{n}.d --remove""")
        if PLACES:
            sh(f"""
lokt declare board{n} --fair; lokt guard board{n}.b --reason thesis -- true &
until grep -q thesis m/status/board{n}.json; do sleep 0.05; done
lokt queue board{n} --first $!; lokt queue board{n} --cancel $!; ! wait $!""")
        fleet = " ".join(f"fleet-{i}" for i in range(MAX_JOBS) if n == 1)
        sh(f"{NOBODY} sh -ec 'for name in {fleet} refused{n}; do : <m/locks/$name@overdue=399d; done'")


def watches(point: str) -> dict[str, Any]:
    """Returns the members of the watched jobs that do not depend on the time of day."""
    return {job["name"]: pick(job, "uid runs failures last_success_ts last") |
            pick(job["watch"], "overdue_ms changed_ts refused_ts refusal") |
            (pick(job, "untold") | pick(job["watch"], "due_ts") if TROUBLE else {})
            for job in load(f"{point}/jobs.json")["jobs"] if job["watch"]}


def visits(point: str) -> dict[str, Any]:
    """Returns the leases that are no run of their job, and the jobs whose watch was refused."""
    return {"visitors": [lock["name"] for lock in load(f"{point}/status.json")["locks"]
                         for holder in lock["holders"] if holder["kind"] == "lease" and "no_run_of" in holder],
            "refused": [job["name"] for job in load(f"{point}/jobs.json")["jobs"] if job.get("wants_watch")]}


def contents(point: str, outcomes: bool = True) -> dict[str, Any]:
    """An export of the release does not have the outcomes of cooldowns. The names unseen* are grants that no host has confirmed."""
    status = load(f"{point}/status.json")
    locks = [lock for lock in status["locks"] if not lock["name"].startswith("unseen")]
    of_cooldown = "owner token every_ms" + (" exit signal" if outcomes else "")
    if RETRIES:
        of_cooldown += " attempt after_ms run_token"
    of_lease = "uid token ttl_ms slots take slot slot_list names" + (" slot_names" if VISITORS else "")
    leases = {f"{lock['name']} of {holder['owner']}": pick(holder, of_lease)
              for lock in locks for holder in lock["holders"] if holder["kind"] == "lease"}
    cooldowns = {lock["name"]: pick(lock["cooldown"], of_cooldown) for lock in locks if lock.get("cooldown")}
    return {
        "leases": leases,
        "cooldowns": cooldowns,
        "freezes": {freeze["name"]: freeze["reason"] for freeze in status["freezes"]},
        "files": sorted(os.listdir(f"{point}/files")),
        "counts": [len(leases), len(cooldowns)],
    } | ({"watches": watches(point),
          "declared": sorted(os.listdir(f"{point}/declared")),
          "labels": sorted(name for name in os.listdir(f"{point}/freezes") if "@label=" in name),
          "reasons": {lock["name"]: lock["holder"]["reason"] for lock in locks if "reason" in (lock["holder"] or {})}} if WATCHES else {})


def jobs() -> dict[str, Any]:
    """Returns what `lokt stats` says about the jobs of fill()."""
    return {row["name"]: pick(row, "grants failures refused ended") |
            {"last": pick(row["last"], "state token take exit signal held_ms")}
            for row in sh_json("lokt stats --json")["names"] if row["name"].startswith("job")}


def last_exit(name: str) -> Any:
    """Returns the exit code of the last job under that lock, or None."""
    return sh_json(f"lokt stats {name} --json")["names"][0]["last"].get("exit")
