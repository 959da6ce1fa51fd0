"""Runs the hosts for a random test of the board, controls their clock, and injects their faults."""

import contextlib
import json
import os
import shutil
import signal
import socket
import subprocess
import uuid
from pathlib import Path

import servers
from truth import LABEL, ROOT

SYNC_PATIENCE = 15  # seconds for a sync that is promised within one


def until(what, attempt):
    return servers.until(what, attempt, pause=0.005)


def marked(mark):
    """Returns the living processes that have this REFEREE_MARK in their environment."""
    found = []
    for pid in filter(str.isdigit, os.listdir("/proc")):
        with contextlib.suppress(OSError):
            if f"REFEREE_MARK={mark}".encode() in Path("/proc", pid, "environ").read_bytes().split(b"\0"):
                found.append(int(pid))
    return found


def send(pids, number):
    for pid in pids:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, number)


def slay(mark):
    """Kills these processes together, so that none of them sees another end."""
    stopped: set[int] = set()
    while running := set(marked(mark)) - stopped:
        send(running, signal.SIGSTOP)
        stopped |= running
    send(stopped, signal.SIGKILL)
    until(f"the processes of {mark} have ended", lambda: not marked(mark))


def free_url():
    with socket.socket() as listener:
        listener.bind(("127.0.0.1", 0))
        return f"http://127.0.0.1:{listener.getsockname()[1]}"


class Lab:
    """What all stories share: the programs, the clock, the boot id and etcd."""

    def __init__(self, folder, programs, build, cluster):
        self.folder, self.bin = folder, folder / "bin"
        self.bin.mkdir()
        for program in (programs / "lokt", programs / "loktfs", build / "lokt-fault.so", build / "lokt-referee.so"):
            shutil.copy(program, self.bin)
        shutil.copy("/bin/sleep", self.bin / "hidden-sleep")
        (self.bin / "hidden-sleep").chmod(0o711)  # a program that its user cannot read hides its descriptors, as ssh-agent does
        self.env = {"PATH": f"{self.bin}:/usr/bin:/bin", "HOME": str(folder), "TZ": "UTC", "LOKT_FAULT": str(folder / "clock"),
                    "LD_PRELOAD": f"{self.bin}/lokt-fault.so:{os.environ.get('LD_PRELOAD', '')}"}
        self.wall = self.uptime = 0  # the seconds by which the time of day and the daemons' CLOCK_BOOTTIME are ahead
        self.boot_show(uuid.uuid4())
        servers.command("mount", "--bind", str(folder / "boot_id"), "/proc/sys/kernel/random/boot_id")
        self.etcd = self.etcd_start() if cluster else None

    def faults_write(self, path, error=0, uptime=0):
        """Sets the clocks and the disk's error for lokt-fault.so, in one write."""
        with open(os.open(path, os.O_WRONLY | os.O_CREAT, 0o644), "w") as file:
            file.write("".join(f"{number:12}" for number in (error, 0, 0, self.wall, uptime)))

    def boot_show(self, boot_id):
        """Sets the boot id that the next daemon or server reads."""
        (self.folder / "boot_id").write_text(f"{boot_id}\n")

    def etcd_start(self):
        member = servers.Member("e", str(self.folder / "etcd"), free_url(), {"e": free_url()})
        member.start([servers.ETCD], "--unsafe-no-fsync", env={"PATH": os.environ["PATH"]})
        member.await_serving()
        return member.url


class Host:
    """A daemon and its mount."""

    def __init__(self, lab, folder, options, old_kernel):
        self.lab, self.folder, self.point, self.mark = lab, folder, folder / "mount", str(folder)
        self.boot_id = uuid.uuid4()
        self.options = f"state={folder}/state,allow_other{options}"
        self.env = lab.env | {"LD_PRELOAD": f"{lab.bin}/lokt-referee.so:{lab.env['LD_PRELOAD']}", "LOKT_FAULT": f"{folder}/faults",
                              "LOKT_SYNCED": f"{folder}/synced", "REFEREE_MARK": self.mark}
        if old_kernel:
            self.env["LOKT_BEFORE_6_15"] = "1"
        for each in (self.point, folder / "synced"):
            each.mkdir(parents=True)
        self.faults()
        self.start()

    def faults(self, error=0):
        self.lab.faults_write(self.folder / "faults", error, self.lab.uptime)

    def start(self):
        self.lab.boot_show(self.boot_id)
        with open(self.folder / "daemon.log", "ab") as log:
            self.daemon = servers.mount_start([f"{self.lab.bin}/loktfs"], self.options, str(self.point), log, env=self.env)
        self.await_serving()

    def await_serving(self):
        until(f"{self.point} serves", lambda: servers.serves(self.point) and self.read("jobs.json")["jobs"] is not None)

    def stop(self, crash=False):
        if crash:
            slay(self.mark)
        else:
            self.daemon.terminate()
        self.daemon.wait(servers.PATIENCE)
        until("the daemon has ended", lambda: not marked(self.mark))
        subprocess.run(["umount", "-l", self.point], capture_output=True, check=False)

    def read(self, path):
        return json.loads((self.point / path).read_bytes())

    def server(self):
        return self.read("status/@mount.json")["daemon"]["pid"]

    def server_crash(self):
        old = self.server()
        self.lab.boot_show(self.boot_id)
        os.kill(old, signal.SIGKILL)
        until("another server answers", lambda: self.server() != old)
        self.await_serving()

    def catch_up(self):
        """Returns when the host has all that other hosts have committed."""
        os.listdir(self.point / "jobs")

    def grants(self):
        """Takes a lock that no job uses. In a cluster that also reports the host's clock."""
        os.close(os.open(self.point / f"locks/tick@shared,ignore={LABEL}", os.O_RDONLY))
        return True

    def sees_session(self, other):
        return any(each["name"] == other.folder.name and each["state"] != "gone" for each in self.read("status.json")["cluster"]["hosts"])

    def held(self, name):
        return any(lock["name"] == name and lock["holders"] for lock in self.read("status.json")["locks"])

    def popen(self, words, user=ROOT, mark="", **more):
        self.catch_up()
        env = self.lab.env | {"LOKT_MOUNT": str(self.point), "REFEREE_MARK": mark}
        ids = {} if user == ROOT else {"user": user, "group": user, "extra_groups": []}
        return subprocess.Popen(words, env=env, cwd="/", text=True, stdout=subprocess.PIPE, **ids, **more)

    def run(self, *words, user=ROOT, codes=(0,)):
        """Runs a command to its end, and returns its exit code and its output."""
        process = self.popen(words, user, stdin=subprocess.DEVNULL, stderr=subprocess.PIPE)
        output, errors = process.communicate(timeout=servers.PATIENCE)
        if process.returncode not in codes:
            raise RuntimeError(f"{' '.join(words)} exited with {process.returncode}: {errors.strip()}")
        return process.returncode, output

    def unsynced(self):
        """Returns the files of the log whose end is not on the disk, each with the size that is."""
        sizes = {}
        for path in (self.folder / "state").glob("log.*.jsonl"):
            note = self.folder / "synced" / str(path.stat().st_ino)
            sizes[path] = note.stat().st_size if note.exists() else 0
        return {path: size for path, size in sizes.items() if size < path.stat().st_size}

    def reboot(self):
        """The daemon's next start is in a new boot."""
        self.boot_id = uuid.uuid4()

    def power_off(self):
        """Waits until the log is synced, if that happens. Then it kills the daemon, and drops what the disk has not got."""
        with contextlib.suppress(servers.Timeout):
            servers.until("the log is synced", lambda: not self.unsynced(), pause=0.01, seconds=SYNC_PATIENCE)
        self.stop(crash=True)
        for path, size in self.unsynced().items():
            os.truncate(path, size)
