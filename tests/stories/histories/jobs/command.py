"""Lets jobs compete for locks in each documented way while faults are injected, and checks the tables in lokt-guard(7).
It needs root."""

import argparse
import os
import random
import shutil
import signal
import subprocess
import sys
import tempfile
import time
import traceback
from pathlib import Path
from typing import NoReturn

from hosts.command import FAILURES, Parser, count
from hosts.etcd import ETCDCTL
from hosts.lab import isolate
from hosts.verdict import false_copy
from servers import ETCD

from . import table
from .cluster import DEFAULT_TTL
from .disk import start_freezer
from .draw import lacks
from .faults import FAULTS, columns
from .recipes import RECIPES, Kind
from .score import Score
from .site import DEFAULT_NODE, JOBS, PROGRAMS, Site
from .storm import Storm


def parser() -> Parser:
    parser = Parser(description=__doc__, epilog="A run continues until each fault has hit each recipe. "
                    "Exit: 0 the tables hold, 1 a violation or a cell without proof, 64 usage, 77 no namespaces.")
    parser.add_argument("--jobs", action="store_true", required=True, help="instead of the histories of descriptors")
    parser.add_argument("--hosts", type=int, choices=(1, 3, 5), default=1, help="a single host (the default) or a cluster")
    parser.add_argument("--faults", type=count, default=0, metavar="N", help="make at least so many faults")
    parser.add_argument("--seconds", type=count, default=0, metavar="S", help="make faults for at least so long")
    parser.add_argument("--only", nargs="+", choices=FAULTS, metavar="FAULT", help="only these faults, and no reboot or join: %(choices)s")
    parser.add_argument("--without", nargs="+", choices=FAULTS, default=[], metavar="FAULT", help="all faults but these")
    parser.add_argument("--recipes", nargs="+", choices=[recipe.name for recipe in RECIPES], metavar="RECIPE",
                        help="only these recipes: %(choices)s")
    parser.add_argument("--ttl", type=count, default=DEFAULT_TTL, metavar="SECONDS",
                        help=f"session_ttl, guard's --ttl, and the age of a stale lock ({DEFAULT_TTL})")
    parser.add_argument("--seed", type=int, default=random.getrandbits(32), help="decides the faults and the drawn flags, but not their timing")
    parser.add_argument("--patience", type=count, default=60, metavar="SECONDS", help="until a job has starved (60)")
    parser.add_argument("--manual", type=Path, default=table.MANUAL, metavar="FILE", help="another source of lokt-guard(7)")
    parser.add_argument("--keep", action="store_true", help="keep the run's directory, as after a failure")
    parser.add_argument("--dir", default=tempfile.gettempdir(), help="where to make that directory")
    parser.add_argument("--build", metavar="DIR", help="the build directory (LOKT_BUILD, or build)",
                        default=os.environ.get("LOKT_BUILD", str(JOBS.parents[3] / "build")))
    parser.add_argument("--from", dest="old", metavar="DIR", help="begin on the loktfs of this older build, and upgrade under faults")
    return parser


def output(*words: str) -> str:
    """Returns what a command prints, or nothing if it fails."""
    try:
        return subprocess.run(words, env={**os.environ, **PROGRAMS}, capture_output=True, text=True, check=True).stdout.strip()
    except (OSError, subprocess.CalledProcessError):
        return ""


def arguments() -> argparse.Namespace:
    usage = parser()
    args = usage.parse_args()
    args.dir, args.build = os.path.abspath(args.dir), os.path.abspath(args.build)
    if not os.path.isdir(args.dir):
        usage.error(f"cannot use {args.dir}: it is not a directory; check --dir")
    if odd := set(args.only or []) - columns(args.hosts).keys():
        usage.error(f"cannot make {min(odd)} on a single host; add --hosts 3")
    args.columns = {kind: column for kind, column in columns(args.hosts).items() if kind in (args.only or FAULTS) and kind not in args.without}
    args.old = args.old and os.path.abspath(f"{args.old}/loktfs")
    if args.old and (args.hosts == 3 or "upgrade" not in args.columns):
        usage.error("cannot use --from: it needs the fault upgrade, and one host or five")
    if args.old and not shutil.which(args.old):
        usage.error(f"cannot find {args.old}; give --from the build directory of an older release")
    for programs, advice in ([ETCD, ETCDCTL, "ip", "nft", "openssl"] if args.hosts > 1 else [], "tools/deps test"), \
                            ([f"{args.build}/loktfs", f"{args.build}/lokt"], "meson setup build && ninja -C build"):
        for program in programs:
            if not shutil.which(program):
                usage.error(f"cannot find {program}; run `{advice}`")
    try:
        args.tables = table.read(args.manual, [*columns(1).values(), *columns(3).values()])
    except (OSError, ValueError) as error:
        usage.error(f"cannot read the tables in {args.manual}: {error}; see {table.SAFETY} and {table.PROGRESS} there")
    return args


def libraries() -> str:
    filelock = output("python3", "-B", str(JOBS / "soft.py"), "version")
    proper = output(DEFAULT_NODE, "-p", 'require("proper-lockfile/package.json").version')
    if not filelock or not proper:
        raise RuntimeError(f"cannot load {'proper-lockfile' if filelock else 'filelock'}; run `tools/deps test`")
    return f"proper-lockfile {proper}; {filelock}"


def unmet_need(site: Site, kind: str) -> str:
    """Returns what this machine lacks to make the fault."""
    if kind == "stall-disk" and not site.disk:
        return "mkfs.ext4 and a loop device"
    if FAULTS[kind].slow and not site.cluster.network.can_throttle():
        return "tc and the kernel's tbf"
    return ""


def run(args: argparse.Namespace) -> bool:
    print(libraries())
    recipes = [recipe for recipe in RECIPES if not args.recipes or recipe.name in args.recipes]
    recipes = [recipe for recipe in recipes if args.hosts == 1 or args.tables.answer(recipe, "host") is not table.Answer.REFUSED]
    guard, lock = (output(f"{args.build}/lokt", verb, "--help") for verb in ("guard", "lock"))
    lacking = {recipe: flag for recipe in recipes for flag in lacks(lock if recipe.kind is Kind.LEASE else guard, recipe.line)}
    for recipe, flag in lacking.items():
        print(f"NOT PROVED: {recipe.name} is left out, since this lokt has no {flag}")
    score = Score(args.tables, [recipe for recipe in recipes if recipe not in lacking], args.columns)
    if not score.recipes or not score.columns:
        return False
    directory = tempfile.mkdtemp(prefix="lokt-history.", dir=args.dir)
    print(f"seed {args.seed}: in {directory}", flush=True)
    site, begun = Site(directory, args.build, args.hosts, args.ttl, args.old), time.monotonic()
    for kind in list(score.columns):
        if need := unmet_need(site, kind):
            print(f"{kind} is left out: it needs {need}", flush=True)
            del score.columns[kind]
    if not score.columns:
        os._exit(77)
    Storm(site, score, args.seed, args.patience).run(args.faults, args.seconds, bool(args.old), passes=not args.only)
    right = score.report(time.monotonic() - begun) and not lacking
    if mistake := false_copy(Path(directory), site.mounts):
        print(f"VIOLATION: {mistake}")
        right = False
    site.end()
    if right and not args.keep:
        shutil.rmtree(directory)
    return right


def main() -> NoReturn:
    args = arguments()
    start_freezer()
    isolate()
    signal.signal(signal.SIGHUP, signal.SIG_DFL)  # the wrappers would inherit what nohup(1) has set
    right = False
    try:
        right = run(args)
    except FAILURES as error:
        print(f"FAILED: {error}")
    except Exception:
        traceback.print_exc()
    finally:
        sys.stdout.flush()
        os._exit(not right)  # without waiting for the threads of contenders
