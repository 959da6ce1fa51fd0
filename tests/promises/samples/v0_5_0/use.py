"""Uses what a sample has: its declarations, freezes and leases still apply, and its records continue."""
from ..harness import same, sh
from .fill import LONG_LABEL
from .kept import job_record, lokt


def declarations_apply(n: int) -> None:
    sh(f"eve lokt guard nightly{n} -n -- true", 4)
    sh(f"bob lokt guard prod{n}-api -n -- true", 2)
    sh(f"bob lokt guard prod{n}-api -n --ignore-freeze holidays -- true")
    sh(f"eve lokt guard prod{n}-db -n -- true")
    sh(f"eve lokt unfreeze 'prod{n}-*' --label holidays", 4)
    sh(f"bob lokt unfreeze 'prod{n}-*' --label holidays")
    same("the free slot of a declared pool", "2\n", sh(f"eve lokt guard gpu{n} -n -- printenv LOKT_SLOT"))
    sh(f"lokt guard gpu{n} --take 3 -n -- true", 2)


def freezes_apply(n: int) -> None:
    """The lock stays frozen until the last of its four freezes ends."""
    for freeze in f"ice{n}-a --label one", f"ice{n}-a", f"'ice{n}-*'", f"ice{n}-a --label two":
        sh(f"lokt guard ice{n}-a -n -- true", 2)
        sh(f"lokt unfreeze {freeze}")
    sh(f"lokt guard ice{n}-a -n -- true")


def cooldown_applies(n: int) -> None:
    sh(f"lokt guard cool{n} --every 1h -n -- true", 2)
    sh(f"lokt guard cool{n} --every 1h --retry 1ms -w 30 -- true")


def long_label_finds_its_lease(n: int) -> None:
    sh(f"""
export LOKT_OWNER={LONG_LABEL}
lokt guard pipeline{n} --under-lease -n -- true
lokt lock pipeline{n} 1h --reenter
lokt unlock pipeline{n}""")


def records_continue(n: int, has_runs: bool) -> None:
    """Each of three jobs has just succeeded once more. In `runs`, s is a success and f a failure."""
    sh(f"""
ada lokt guard failed{n} --overdue-after 26h -- true
bob lokt guard nightly{n} -- true
lokt unlock staging{n} --owner ci-41 --exit 9""")
    for name, stored in ("failed", "sff"), ("nightly", "sf"), ("cool", "f"):
        same(f"the record of {name}{n}", {"runs": (stored if has_runs else "") + "s", "failures": 0}, job_record(f"{name}{n}"))
    sh(f"lokt jobs --forget nightly{n}", 4)
    sh(f"lokt jobs --forget good{n}")
    sh(f"lokt jobs good{n}", 3)


def late_jobs_are_in_trouble(has_runs: bool) -> None:
    sh("lokt jobs --trouble late-good", 2 if has_runs else 0)
    sh("! ada lokt guard late-failed --overdue-after 26h -- false; lokt lock late-good --overdue-after 26h; lokt unlock late-good")
    if has_runs:
        causes = {row["name"]: row["cause"] for row in lokt("jobs --trouble", 2)["jobs"]}
        same("cause", {"late-failed": "failing", "late-good": "untold", "late-never": "not-started"}, causes)
    sh("lokt guard late-good --overdue-after 26h -- true; lokt jobs --trouble late-good")


def all_can_be_used(has_runs: bool = True) -> None:
    """`has_runs` is false after an import, since an export has the watches without their runs."""
    for n in 1, 2:
        declarations_apply(n)
        freezes_apply(n)
        cooldown_applies(n)
        long_label_finds_its_lease(n)
        records_continue(n, has_runs)
    late_jobs_are_in_trouble(has_runs)
