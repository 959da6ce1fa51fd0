"""Reads the state of a process from /proc."""
import os
import re
import time

PATIENCE = 40 * int(os.environ.get("LOKT_TEST_PATIENCE", "3"))  # seconds; it only ends a trial that hangs
OWN_FDS = 100  # as in probe.c
LIBC_SIGNALS = 3 << 31  # 32 and 33


def read(pid: int, name: str) -> str:
    with open(f"/proc/{pid}/{name}", "rb", buffering=0) as file:
        return os.fsdecode(file.readall())


def stat(pid: int) -> list[str]:
    """Returns the fields from the state on."""
    return read(pid, "stat").rpartition(") ")[2].split()


def parent(pid: int) -> int:
    return int(stat(pid)[1])


def tree(pid: int) -> list[int]:
    """Returns the process and its descendants, parents first."""
    return [pid] + [each for child in read(pid, f"task/{pid}/children").split() for each in tree(int(child))]


def await_state(pid: int, states: str) -> None:
    for _ in range(PATIENCE * 100):
        if stat(pid)[0] in states:
            return
        time.sleep(0.01)
    raise TimeoutError(f"process {pid} is in none of the states {states}")


def descriptors(pid: int, names: dict[str, str]) -> dict[str, str]:
    """Returns what each descriptor is open to, and its flags. `names` replaces the targets that differ in each trial."""
    found = {}
    for fd in os.listdir(f"/proc/{pid}/fd"):
        if int(fd) < OWN_FDS:
            link = os.readlink(f"/proc/{pid}/fd/{fd}")
            flags = re.findall(r"flags:\s*(\d+)", read(pid, f"fdinfo/{fd}"))[0]
            found[f"descriptor {fd}"] = f"{names.get(link, link)} {flags}"
    return found


def inheritance(pid: int, roles: dict[int, str]) -> dict[str, str]:
    """Returns the environment, the limits and the relatives of a process. `roles` names the pids."""
    status = dict(line.split(":", 1) for line in read(pid, "status").splitlines())
    fields = stat(pid)
    found = {f"variable {name}": value
             for name, _, value in (entry.partition("=") for entry in read(pid, "environ").split("\0"))
             if name != "_"}  # bash sets it to the program that it starts
    found |= {name: f"{int(status[name], 16) & ~LIBC_SIGNALS:x}" for name in ("SigBlk", "SigIgn", "SigPnd", "ShdPnd")}
    found |= {name: status[name] for name in ("Umask", "Uid", "Gid", "Groups", "CapEff", "NoNewPrivs", "Cpus_allowed")}
    found |= {line[:25].strip(): line[25:] for line in read(pid, "limits").splitlines()}
    found |= {name: read(pid, name) for name in ("cgroup", "oom_score_adj")}
    for name, number in (("pid", str(pid)), ("parent", fields[1]), ("group", fields[2]), ("session", fields[3]),
                         ("foreground", fields[5])):
        found[name] = roles.get(int(number), "another")
    return found | {"terminal": str(fields[4] != "0"), "nice": fields[16], "folder": os.readlink(f"/proc/{pid}/cwd")}
