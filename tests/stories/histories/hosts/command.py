"""Injects faults into a test cluster of three etcd members and five hosts, and checks the run for violations. It needs
root."""

import argparse
import os
import random
import shutil
import subprocess
import sys
import tempfile
import time
import traceback
from collections import Counter
from pathlib import Path
from typing import NoReturn

from servers import ETCD

from . import failover, faults, mosaic, rollout, verdict
from .etcd import ETCDCTL, ETCDUTL
from .lab import Lab, isolate
from .workload import Workload

FAILURES = (RuntimeError, OSError, subprocess.SubprocessError)


class Parser(argparse.ArgumentParser):
    def error(self, message: str) -> NoReturn:
        self.exit(64, f"run: {message}\n")


def count(text: str) -> int:
    if int(text) < 1:
        raise ValueError
    return int(text)


def arguments() -> argparse.Namespace:
    parser = Parser(description=__doc__, epilog="Exit: 0 no violation, 1 a violation or a failed run, 64 usage, 77 no namespaces.")
    parser.add_argument("--cluster", action="store_true", required=True, help="instead of a single host")
    job = parser.add_mutually_exclusive_group()
    job.add_argument("--faults", type=count, default=50, metavar="N", help="make so many faults (50, about a minute)")
    job.add_argument("--failover", type=count, metavar="N", help="measure each kind of failover so many times")
    job.add_argument("--mosaic", action="store_true", help="paint the mosaic through a partition and an election")
    job.add_argument("--judge", type=Path, metavar="DIR", help="judge a history that was kept")
    parser.add_argument("--only", nargs="+", choices=faults.DECK, default=list(faults.DECK), metavar="FAULT",
                        help="only these faults: %(choices)s")
    parser.add_argument("--named", action="store_true", help="also use pools with named slots, and freeze and retire those")
    parser.add_argument("--ttl", type=count, default=2, metavar="SECONDS", help="the hosts' session_ttl (2)")
    parser.add_argument("--seed", type=int, default=random.getrandbits(32), help="decides the faults, but not their timing")
    parser.add_argument("--patience", type=count, default=60, metavar="SECONDS", help="for the last waiters (60)")
    parser.add_argument("--keep", action="store_true", help="keep the run's directory, as after a failure")
    parser.add_argument("--dir", default=tempfile.gettempdir(), help="where to make that directory")
    parser.add_argument("--build", metavar="DIR", help="the build directory (LOKT_BUILD, or build)",
                        default=os.environ.get("LOKT_BUILD", str(Path(__file__).resolve().parents[4] / "build")))
    parser.add_argument("--loktfs", metavar="FILE", help="another daemon than the build's")
    parser.add_argument("--from", dest="old", metavar="DIR", help="begin on the loktfs of this older build, and upgrade under faults")
    args = parser.parse_args()
    args.old = args.old and os.path.abspath(f"{args.old}/loktfs")
    if args.old and (args.failover or args.mosaic or args.judge):
        parser.error("cannot use --from: it goes with --faults only")
    if args.named and (args.old or args.failover or args.mosaic):
        parser.error("cannot use --named: it goes with --faults only, and not with --from")
    if args.old and not shutil.which(args.old):
        parser.error(f"cannot find {args.old}; give --from the build directory of an older release")
    args.dir, args.build = os.path.abspath(args.dir), os.path.abspath(args.build)
    args.loktfs = args.loktfs or f"{args.build}/loktfs"
    if args.judge and not (args.judge / "seen").exists():
        parser.error(f"cannot judge {args.judge}: it has no history; give a directory that --faults has kept")
    if not os.path.isdir(args.dir):
        parser.error(f"cannot use {args.dir}: it is not a directory; check --dir")
    built = [f"{args.build}/{name}" for name in ("lokt", "lokt-life", "lokt-scribe", "lokt-fault.so")]
    for programs, advice in ([ETCD, ETCDCTL, ETCDUTL, "ip", "nft"], "tools/deps test"), \
                            ([args.loktfs, *built], "meson setup build && ninja -C build"):
        for program in programs:
            if not args.judge and not shutil.which(program):
                parser.error(f"cannot find {program}; run `{advice}`")
    return args


def storm(lab: Lab, args: argparse.Namespace) -> bool:
    workload, begun = Workload(lab, args.seed, args.patience, args.named), time.monotonic()
    dice, done = random.Random(args.seed), Counter[str]()
    try:
        if args.old:
            rollout.roll(lab, dice, args.only, args.faults, done)
        faults.strike(lab, dice, faults.deal(dice, args.only, args.faults - done.total()), done)
        print(f"{args.faults} faults in {time.monotonic() - begun:.0f} s: "
              + ", ".join(f"{done[kind]} {kind}" for kind in faults.DECK if done[kind])
              + f"; {lab.etcd.auto_compactions()} auto-compactions; {lab.refusals}", flush=True)
        lab.etcd.compare()
        lab.grant()
        workload.finish()
        verdict.collect(lab)
    except FAILURES:
        verdict.judge(Path(lab.directory))  # a violation may be the cause
        raise
    return verdict.judge(Path(lab.directory))


def run(args: argparse.Namespace) -> bool:
    directory = tempfile.mkdtemp(prefix="lokt-history.", dir=args.dir)
    print(f"seed {args.seed}: in {directory}", flush=True)
    lab = Lab(directory, args.build, args.loktfs, args.ttl, compacts=True, old=args.old)
    if args.failover:
        failover.measure(lab, args.seed, args.failover)
    elif args.mosaic:
        mosaic.paint(lab)
    elif not storm(lab, args):
        return False
    lab.end()
    if not args.keep:
        shutil.rmtree(directory)
    return True


def main() -> NoReturn:
    args = arguments()
    if args.judge:
        sys.exit(not verdict.judge(args.judge))
    isolate()
    right = False
    try:
        right = run(args)
    except FAILURES as error:
        print(f"FAILED: {error}")
    except Exception:
        traceback.print_exc()
    finally:
        sys.stdout.flush()
        os._exit(not right)  # without waiting for the threads of faults
