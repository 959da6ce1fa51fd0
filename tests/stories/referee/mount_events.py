"""Defines the events that affect all jobs at once, such as a restart of the daemon. Each returns False if it is not
possible in the test's current state."""

import errno
import functools
from typing import Any

import job_events
from machines import until
from truth import LABEL, ROOT

FUTURE = 2000  # hours; no story gets there


def freezes_of_all(story):
    return [freeze for freeze in story.jobs[0].freezes if freeze.target == "*"]


def freeze_all(story, _judge):
    return not freezes_of_all(story) and story.freeze(None, ROOT, LABEL)


def thaw_all(story, _judge):
    return bool(freezes_of_all(story)) and story.thaw(freezes_of_all(story)[0])


def future(story, _judge):
    """Some jobs succeed while the clock is far ahead. It is then set right."""
    jobs = [job for job in story.jobs if not job.busy and not job.freezes]
    if not jobs:
        return False
    story.note(f"the clock is {FUTURE} h ahead")
    story.clock(story.now + FUTURE)
    for job in story.random.sample(jobs, min(2, len(jobs))):
        job_events.succeed(story, job)
    story.note("the clock is right again")
    return story.clock(story.now)


def server_crash(story, _judge):
    host = story.host()
    story.note(f"the server of {host.folder.name} crashes")
    host.server_crash()


def running(story, host):
    return [job for job in story.jobs if job.run and job.run.host is host]


def restart(story, _judge):
    """The daemon ends or is killed, and starts again. On a single host jobs continue, and one may end meanwhile."""
    host, crash = story.host(), story.random.random() < 0.5
    for job in running(story, host) if story.lab.etcd else []:
        (job_events.finish if job_events.hangs(job) else job_events.agent_end)(story, job)
    ending = [job for job in running(story, host) if job_events.hangs(job)][:1]
    story.note(f"the daemon of {host.folder.name} {'is killed' if crash else 'stops'}, and starts again")
    host.stop(crash)
    for job in ending:
        job_events.command_finish(story, job)
    story.session_end(host)
    host.start()
    for job in ending:
        story.hold_ends(job, seen=False)


def start_after_kill(story, host):
    """Kills the jobs of a host whose daemon is gone, and starts that daemon again."""
    jobs = running(story, host)
    for job in jobs:
        story.kill(job.run)
    story.session_end(host)
    host.start()
    for job in jobs:
        story.killed(job)


def all_killed(story, _judge):
    """The daemon is killed with its jobs, as in a restart of their container."""
    host = story.host()
    story.note(f"the daemon of {host.folder.name} is killed with its jobs")
    host.stop(crash=True)
    start_after_kill(story, host)


def power(story, _judge):
    """The power fails soon after a job has. A lease first syncs all earlier lines, which a power failure may otherwise lose."""
    jobs = [job for job in story.jobs if not job.busy and not job.freezes]
    if not jobs or story.lab.etcd:
        return False
    host, job = story.hosts[0], story.random.choice(jobs)
    host.run("lokt", "lock", f"sync{len(job.diary)}-{job.name}", "1s")
    ways: list[Any] = [job_events.fail, job_events.kill, functools.partial(job_events.agent, code=1)]
    story.random.choice(ways)(story, job)
    story.note("the power fails")
    host.power_off()
    host.reboot()
    return start_after_kill(story, host)


def reboot(story, judge):
    """A host of a cluster loses its power under a job with --grace. Once it is back, that run is trouble, while its lease stays.
    A command that only uses the job's lock is no trouble."""
    jobs = [job for job in story.jobs if not job.busy and not job.freezes]
    if not jobs or not story.lab.etcd:
        return False
    job = story.random.choice(jobs)
    run = story.start(job, job_events.user_of(story, job), job_events.HANG, ["--grace", "1h"], watched=story.random.random() < 0.7)
    for other in running(story, run.host):
        if other is not job:
            (job_events.finish if job_events.hangs(other) else job_events.agent_end)(story, other)
    story.note(f"{run.host.folder.name} loses its power, and boots again")
    run.host.stop(crash=True)
    story.kill(run)
    story.session_end(run.host)
    run.host.reboot()
    run.host.start()
    if job.is_run(run.user, job.marked):
        job.fail(run.user)
    judge.look(story, "reboot")
    if not story.host().held(job.name):
        raise RuntimeError(f"the lease of {job.name} has ended with the reboot")
    return story.killed(job)


def read_only(story, judge):
    """A single host with a read-only disk refuses every job. A host of a cluster does not need its disk."""
    jobs = [job for job in story.jobs if not job.busy and not job.freezes]
    if not jobs:
        return False
    host, job = story.host(), story.random.choice(jobs)
    story.note(f"the disk of {host.folder.name} is read-only for a while")
    host.faults(errno.EROFS)
    if story.lab.etcd:
        job_events.succeed(story, job)
    else:
        host.run(*story.guard(job, ROOT, watched=False), "true", codes=(1,))
    judge.look(story, "read_only", refusing=not story.lab.etcd)
    host.faults()
    return until("the mount grants locks again", host.grants)


def move(story, _judge):
    """An export goes into a new mount, after all runs have ended."""
    if not all(job.certain() for job in story.jobs if not job.run):
        return False
    for job in story.jobs:
        if job.run:
            (job_events.finish if job_events.hangs(job) else job_events.agent_end)(story, job)
    export = story.lab.folder / "export.json"
    export.write_text(story.host().run("lokt", "export")[1])
    story.close()
    story.mount()
    story.lokt(None, "import", str(export))
    for job in story.jobs:
        job.move()
    return True


PLAIN = {server_crash: 2, thaw_all: 20}
WEIGHTS = PLAIN | {freeze_all: 2, future: 1, restart: 2, all_killed: 1, power: 2, reboot: 2, read_only: 1, move: 1}
