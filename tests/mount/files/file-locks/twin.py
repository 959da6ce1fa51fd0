"""Runs random non-blocking lock operations on a file in the mount and on a local file, and compares the results."""
import os
import random

from harness import Process, T, at, same

FDS = (7, 8, 9)


def step(choose, kinds, fds):
    """Returns an expression for a process with these open descriptors, and updates them."""
    fd = choose(FDS)
    if fd not in fds:
        other = choose([None, *fds])
        fds.append(fd)
        return f"dup2({other}, {fd})" if other else f"open_as({fd}, PATH)"
    what = choose(["EX", "EX", "SH", "SH", "UN", "UN", "close", "look"])
    if what == "close":
        fds.remove(fd)
        return f"close({fd})"
    if what == "look" and "flock" not in kinds:
        return f"getlk({choose(['EX', 'SH'])}, {fd}, fcntl.{'F_OFD_GETLK' if choose(kinds) == 'ofd' else 'F_GETLK'})[:2]"
    return f"{choose(kinds)}({what.replace('look', 'UN')} | NB, {fd})"


def compare(path, kinds, seed, steps):
    """Three processes on each side do the same steps, and sometimes one is replaced by a child of another."""
    choose = random.Random(seed).choice
    paths = (f"{T}/{os.path.basename(path)}", at(path))
    pairs = [([Process(each) for each in paths], [9]) for _ in range(3)]
    done = []
    for _ in range(steps):
        pair, fds = choose(pairs)
        if choose(range(50)) == 0:
            pairs.append(([each.forks() for each in pair], list(fds)))
            ended, _ = pairs.pop(choose(range(3)))
            done.append(f"{pair[1].pid} forks {pairs[-1][0][1].pid}, {ended[1].pid} ends")
            for each in ended:
                each.kill()
            continue
        expression = step(choose, kinds, fds)
        wanted, got = [each.ask(expression.replace("PATH", repr(file))) for each, file in zip(pair, paths)]
        done.append(f"{pair[1].pid} {expression} {wanted}")
        same(wanted, got, f"seed {seed}, after {done[-20:]}")
