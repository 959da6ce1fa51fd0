"""Defines the events that the test can apply to one job, such as a failure or a hang. Each returns False if it is not
possible in the job's current state."""

import os
import signal

from machines import marked, send
from story import LIMITS, duration
from truth import ADA, ALL, LABEL, ROOT

HANG = "trap 'exit 0' TERM HUP INT; echo; read code; exit $code"
CONTAINER = ("unshare", "--pid", "--fork", "--mount-proc", "sh", "-c", '"$@"; exit', "entrypoint")


def user_of(story, job):
    return story.random.choice(list(job.limits))


def flags_of(story, user):
    """Draws flags that change how guard holds the lock and reports its outcome."""
    passes = ["--ignore-freeze", LABEL] if user == ROOT and story.random.random() < 0.3 else []
    return passes + story.random.choice([[], [], [], ["--max-time", "1h"], ["--ttl", "1h"], ["--grace", "1h"], ["--on-lost", "term"]])


def succeed(story, job):
    user = user_of(story, job)
    story.once(job, user, 0, flags_of(story, user))


def fail(story, job):
    user = user_of(story, job)
    ways = [("exit 3", 3, flags_of(story, user)), ("kill -9 $$", 137, []), ("exec /missing", 127, ["--close"])]
    script, code, flags = story.random.choice(ways)
    if story.start(job, user, f"echo; {script}", flags):
        story.command_ends(job, code)
        story.hold_ends(job)


def refused(story, job):
    """Cron starts a job that is frozen."""
    return bool(job.freezes) and story.once(job, user_of(story, job), 0)


def hang(story, job):
    user = user_of(story, job)
    story.start(job, user, HANG, flags_of(story, user))


def hangs(job):
    return job.run is not None and job.run.code is None


def command_finish(story, job):
    code = story.random.choice([0, 0, 3])
    story.note(f"its command exits with {code}", job)
    print(code, file=job.run.process.stdin, flush=True)
    story.command_ends(job, code)


def finish(story, job):
    if not hangs(job):
        return False
    command_finish(story, job)
    return story.hold_ends(job)


def force(story, job):
    if not hangs(job):
        return False
    story.lokt(job, "unlock", job.name, "--force")
    job.run.process.wait()
    return story.hold_ends(job)


def stop(story, job):
    """SIGTERM goes to guard, as from timeout(1), or to all its processes, as from systemd. The command answers it with 0."""
    if not job.run:
        hang(story, job)
    if hangs(job):
        others = marked(job.run.mark) if story.random.random() < 0.5 else []
        story.note(f"SIGTERM goes to guard{' and all its processes' if others else ''}", job)
        send([job.run.process.pid, *others], signal.SIGTERM)
        story.command_ends(job, 0, stopped=True)
        story.hold_ends(job)


def interrupt(story, job):
    """The command answers SIGHUP or SIGINT with 0, which is a success."""
    if not hangs(job):
        return False
    number = story.random.choice([signal.SIGHUP, signal.SIGINT])
    story.note(f"{number.name} goes to guard", job)
    send([job.run.process.pid], number)
    story.command_ends(job, 0)
    return story.hold_ends(job)


def agent(story, job, code=None):
    """The command leaves a process that keeps the lock."""
    user, program = user_of(story, job), story.random.choice(["sleep", "hidden-sleep"])
    code = story.random.choice([0, 1]) if code is None else code
    if story.start(job, user, f"{program} infinity >/dev/null & echo $!; exit {code}", flags_of(story, user)):
        story.command_ends(job, code)


def agent_end(story, job):
    if not job.run or hangs(job):
        return False
    story.note("its agent is ended", job)
    send([int(job.run.said)], signal.SIGTERM)
    return story.hold_ends(job)


def container(story, job):
    """The command leaves a helper, and the end of its container kills that and the warden."""
    if ROOT not in job.limits:
        return False
    code = story.random.choice([0, 1, 1])
    if story.start(job, ROOT, f"sleep infinity & echo; exit {code}", ["--max-time", "1h"], wrapper=CONTAINER):
        story.command_ends(job, code)
        story.hold_ends(job, seen=False)
    return True


def kill(story, job):
    """Guard is killed with its job. The server may look only after their parents have reaped them."""
    if not job.run:
        hang(story, job)
    if job.run:
        late = [job.run.host.server()] if story.random.random() < 0.7 else []
        story.note("guard is killed with its job", job)
        send(late, signal.SIGSTOP)
        story.kill(job.run)
        send(late, signal.SIGCONT)
        story.killed(job)


def by_hand(story, job):
    """A run without --overdue-after counts for its user's job, and for no other user's. If that user watches it, it needs --every."""
    user = story.random.choice([ROOT, ADA])
    story.once(job, user, story.random.choice([0, 0, 3]), [] if job.is_run(user, False) else ["--every", "1ms"], watched=False)


def visit(story, job):
    """A job's user takes its lock for another command, such as a restore. That may be refused, end, hang or leave an agent."""
    user, code = user_of(story, job), story.random.choice([0, 0, 3])
    way, flags = story.random.choice(["ends", "ends", "hangs", "agent"]), flags_of(story, user)
    if way == "ends":
        story.once(job, user, code, flags, watched=False)
    elif way == "hangs":
        story.start(job, user, HANG, flags, watched=False)
    elif story.start(job, user, f"sleep infinity >/dev/null & echo $!; exit {code}", flags, watched=False):
        story.command_ends(job, code)


def silent(story, job):
    """A plain open or -F takes the lock, and reports no outcome. That changes nothing."""
    if job.busy or job.freezes:
        return False
    script = f': 9>"$LOKT_MOUNT/locks/{job.name}"'
    if not story.lab.etcd and story.random.random() < 0.5:
        script = f"lokt guard {job.name} -F -- true"
    story.note(script, job)
    story.host().run("sh", "-c", script, user=user_of(story, job))
    return story.await_free(job)


def lease(story, job):
    if job.lease is not None:
        story.lokt(job, "unlock", job.name, "--owner", "person", user=job.lease)
        job.lease = None
    elif not job.busy and not job.freezes:
        job.lease = story.random.choice([ROOT, ADA])
        story.lokt(job, "lock", job.name, "30d", "--owner", "person", user=job.lease)
    else:
        return False
    return True


def lease_exit(story, job):
    """A job's user ends a plain lease with an exit code. That changes nothing."""
    if job.lease is None or job.is_run(job.lease, False):
        return False
    story.lokt(job, "unlock", job.name, "--owner", "person", "--exit", story.random.choice("03"), user=job.lease)
    job.lease = None
    return True


def freeze(story, job):
    """Root freezes the name, or the user who holds it does."""
    if any(each.target == job.name for each in job.freezes):
        return False
    if ADA in (job.holder, job.lease) and not job.declared:
        return story.freeze(job, ADA)
    return story.freeze(job, ROOT, story.random.choice([None, LABEL]))


def thaw(story, job):
    own = [each for each in job.freezes if each.target == job.name]
    return bool(own) and story.thaw(own[0])


def retime(story, job):
    """The crontab gets another time. The start that brings it may succeed, fail, hang or be refused."""
    if job.declared or not job.certain():
        return False
    user = user_of(story, job)
    job.limits[user] = story.random.choice([limit for limit in LIMITS if limit != job.limits[user]])
    if story.start(job, user, HANG) and story.random.random() < 0.5:
        finish(story, job)
    return True


def declare(story, job):
    """Declares the watch, or changes the declared time."""
    if not job.certain():
        return False
    limit = story.random.choice(LIMITS)
    story.lokt(job, "declare", job.name, "--user", "root", "--everyone", "--overdue-after", duration(limit))
    return job.watch(ALL, limit) if job.declared else job.declare(limit)


def install(story, job):
    """Replaces a declaration as a tool for configuration does, which first removes the old file."""
    if not job.declared or not job.certain():
        return False
    host, limit = story.host(), story.random.choice(LIMITS)
    host.catch_up()
    old = next(f"declared/{file}" for file in os.listdir(host.point / "declared") if file.startswith(f"{job.name}@"))
    new, draft = f"declared/{job.name}@overdue={duration(limit)}", story.lab.folder / "draft"
    script = story.random.choice([f"install -m 666 /dev/null {old}", f"install -m 666 /dev/null {draft} && mv {draft} {old}",
                                  f"rm {old} && install -m 666 /dev/null {new}", f"mv {old} declared/.draft && mv declared/.draft {new}"])
    story.note(script, job)
    host.run("sh", "-c", f'cd "$LOKT_MOUNT" && {script}')
    return script.endswith(old) or job.watch(ALL, limit)


def ack(story, job):
    """Root acknowledges all jobs of the name, or one user's. Another user reaches only their own job."""
    if not job.certain():
        return False
    way = story.random.choice(["all", "own", "file"] + ([] if job.declared else ["one"]))
    if way == "all":
        story.lokt(job, "jobs", "--ack", job.name)
        reached = list(job.watches)
    elif way == "file":
        story.note(f"echo ack >jobs/{job.name}", job)
        story.host().run("sh", "-c", f'echo ack >"$LOKT_MOUNT/jobs/{job.name}"')
        reached = list(job.watches)
    elif way == "one":
        reached = [user_of(story, job)]
        story.lokt(job, "jobs", "--ack", job.name, "--user", str(reached[0]))
    else:
        reached = [ADA]
        story.lokt(job, "jobs", "--ack", job.name, user=ADA, codes=(0,) if ADA in job.watches else (0, 3, 4))
    for each in reached:
        job.acknowledge(each)
    return True


PLAIN = {succeed: 30, fail: 5, hang: 3, finish: 12, force: 1, lease: 2, silent: 2, by_hand: 3}
WEIGHTS = PLAIN | {agent: 7, agent_end: 15, container: 2, kill: 2, stop: 3, interrupt: 3, visit: 10, lease_exit: 6,
                   freeze: 3, refused: 20, thaw: 12, retime: 4, declare: 0.7, install: 6, ack: 6}
