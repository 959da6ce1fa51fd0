"""The commands, exit codes, metrics and members that 0.5.0 added. No wording and no layout is compared."""
import re
import time

from .. import hosts
from ..harness import etcd, load, read, running, same, sh, until
from ..mount import events, pick
from ..outputs import Outputs, metrics
from .files import files
from .fill import RUN, fill
from .kept import lokt, reason_of, status

# They run in this order, after fill(1).
EXIT_CODES = [
    (64, "lokt guard a -x -s -- true"),
    (64, "lokt guard a --take 2 -- true"),
    (64, "lokt jobs --forget"),
    (64, "lokt declare new"),
    (3, "lokt jobs none"),
    (3, "lokt jobs --trouble plain1"),
    (3, "lokt jobs --forget none"),
    (4, "eve lokt jobs --forget good1"),
    (2, "eve lokt jobs --trouble"),
    (0, "lokt jobs failed1 'good*'"),
    (3, "lokt declare none --remove"),
    (2, "lokt declare gpu1 --slots 5"),
    (4, "eve lokt declare mine --user eve"),
    (4, "ada lokt declare nightly1 --slots 2"),
    (0, "ada lokt declare nightly1 --description own"),
    (4, "eve lokt lock nightly1"),
    (4, "eve lokt guard nightly1 -E 9 -- true"),
    (4, "eve lokt freeze nightly1 1m"),
    (4, "eve lokt freeze 'any-*' 1m"),
    (3, "lokt unfreeze ice1-a --label none"),
    (2, "eve lokt guard ice1-b --ignore-freeze one -n -- true"),
    (0, "bob lokt lock nightly1 1m; ada lokt unlock --force nightly1"),
    (0, "lokt last good1 --within 400d; lokt last good1 --within 1 day"),
    (0, "lokt audit --since $(date -d yesterday +%Y%m%d) | grep -c good1"),
    (7, "SHELL=/bin/sh lokt guard a -c 'exit 7'"),
    (2, "lokt why ice1-b"),
]

# The outputs whose members are promised, beside those that outputs() names.
JSON_FILES = ["status.json", "status/nightly1.json", "jobs.json", "jobs/staging1", "freezes/prod1-*@label=holidays"]
JSON_COMMANDS = ["jobs --all", "declare", "last failed1 good1", "lock told 1h --reason why",
                 "freeze 'new-*' 1h --label l --reason why", "unfreeze 'new-*' --label l"]
MORE_IN_A_CLUSTER = ["status.json", "metrics"]


def without_mount() -> None:
    same("a page without a mount", True, "</html>" in sh("lokt jobs --html", 3).lower())
    sh("lokt jobs --trouble", 3)
    sh("lokt jobs", 1)


def trouble() -> None:
    same("--trouble while all is well", "", sh("lokt jobs --trouble good1 2>&1"))
    same("--trouble names the job", True, "failed1" in sh("lokt jobs --trouble 'failed*'", 2))


def states_and_causes() -> None:
    """The job c-WORD gets that state, or is overdue with that cause."""
    sh("""
watch() { lokt guard $1 --overdue-after 300ms -n -q -- true || :; }
watch c-not-started
lokt guard c-cooldown --every 1h -- true
watch c-cooldown
watch c-excused
lokt freeze c-excused 1h
lokt lock c-skipped 1h --owner o
watch c-skipped
watch c-running
lokt lock c-running 1h --overdue-after 300ms
lokt lock c-new 1h --overdue-after 1h
ada lokt guard c-frozen --overdue-after 1ms -- true
bob lokt lock c-frozen 1h
bob lokt freeze c-frozen 1h
bob lokt unlock c-frozen
sleep 0.5""")
    rows = lokt("jobs --all")["jobs"]
    states = {"good1": "ok", "failed1": "failed", "untold1": "untold", "gpu1": "none",
              "c-skipped": "overdue", "c-excused": "excused", "c-new": "new"}
    same("state", states, {row["name"]: row["state"] for row in rows})
    causes = {f"c-{cause}": cause for cause in ("not-started", "skipped", "cooldown", "running", "frozen")}
    same("cause", causes, {row["name"]: row["cause"] for row in rows})


def job_metrics() -> None:
    text = read("m/metrics").decode()

    def of_ada(metric: str, name: str) -> float:
        return float(re.findall(rf'(?m)^lokt_job_{metric}{{(?=.*name="{name}")(?=.*uid="4242").*}} (.*)', text)[0])

    same("the trouble of a good job", 0, of_ada("trouble", "good1"))
    same("the trouble of a failed job", 1, of_ada("trouble", "failed1"))
    same("the time of no success", 0, of_ada("success_timestamp_seconds", "staging1"))
    same("the time of a success", True, abs(of_ada("success_timestamp_seconds", "good1") - time.time()) < 900)


def page() -> None:
    html = sh("lokt jobs --html")
    same("the page has the jobs", True, "failed1" in html)
    same("what the page loads", None, re.search(r"""(?i)(src=|<link[^>]*href=|url\()["']?(https?:)?//""", html))


def outputs() -> Outputs:
    """Reads the outputs while a waiter passes a freeze and a holder has a reason."""
    with (running("ada lokt guard prod1-web --ignore-freeze holidays -q -- true"),
          running("ada lokt guard again --overdue-after 1h --reason why -- sleep 60")):
        until("one guard waits and the other holds", lambda: status("prod1-web")["waiters"] and reason_of("again"))
        seen = {path: load(f"m/{path}") for path in JSON_FILES}
        seen |= {words: lokt(words, None) for words in JSON_COMMANDS}
        seen["why"] = pick(lokt("why failed1"), "trouble") | pick(lokt("why prod1-web", 2), "declared all_freezes")
    sh("eve lokt lock nightly1 || lokt lock gpu1 --slots 3 || :")
    seen["audit"] = events("watch job-forget reason freeze unfreeze acquire deny")
    same("the reasons of denials", True, {"declared", "slots"} <= {line["reason"] for line in seen["audit"]["deny"]})
    return seen | {"metrics": metrics()}


def with_mount() -> Outputs:
    sh("lokt jobs --trouble", 3)
    fill(1)
    sh(RUN + "run env late-good '--overdue-after 26h' 0")
    files()
    for code, command in EXIT_CODES:
        sh(command, code)
    trouble()
    states_and_causes()
    job_metrics()
    page()
    return outputs()


def surface() -> Outputs:
    without_mount()
    with hosts.single("max_leases=12"):
        return with_mount()


def surface_cluster() -> Outputs:
    with etcd() as options, hosts.host(options, "max_leases=12"):
        seen = with_mount()
    return seen | {f"cluster {name}": seen[name] for name in MORE_IN_A_CLUSTER}
