#!/usr/bin/env python3
"""Plants faults in copies of guard's sources, and checks that the simulator catches each.

    plant.py write OUT-DIRECTORY SOURCE   writes the copy; LOKT_PLANT=<fault> wakes a fault in it
    plant.py check PROGRAM ARGUMENT…      runs the simulator with each fault

Exit: 0 all are planted or caught · 1 one is not.
"""

import os
import re
import subprocess
import sys

HEAD = """#include <stdlib.h>
#include <string.h>
#define PLANTED(name) (getenv("LOKT_PLANT") && strcmp(getenv("LOKT_PLANT"), name) == 0)
"""

# fault: (file, what is there, what takes its place). In the new text @ is the old one, and ON is true if the fault is awake.
FAULTS = {
    "no-last-tenth": ("margin.c", "ttl_ms - margin_ms(ttl_ms)", "(ON ? ttl_ms : @)"),
    "late-kill": ("margin.c", "lost_ms + margin_ms(ttl_ms) / 2", "@ * (ON ? 4 : 1)"),
    "late-session-kill": ("margin.c", "margin_ms(span_ms * 10 / 9) / 2", "(ON ? span_ms / 4 : @)"),
    "no-second-look": ("watchdog.c", "return err ? err : look(watchdog)", "return err || ON ? err : look(watchdog)"),
    "long-check": ("watchdog.c", "!watchdog->hung_up &&", "@ !ON &&"),
    "session-from-reply": ("watchdog.c", "*until_ms = asked_ms", "*until_ms = (ON ? boot_ms() : asked_ms)"),
    "late-start": ("watchdog.c", "watchdog->deadline_ms > boot_ms()", "@ || ON"),
    "no-courier": ("warden_loop.c", "fork() == 0", "!(ON && watchdog->closed) && @"),
    "container-leaves": ("supervise.c", "duty->grace_ms == DURATION_UNSET", "@ || ON"),
    "late-renewal-counts": ("renewer.c", "ESTALE || is_overdue(watch)", "ESTALE || ((err || !ON) && is_overdue(watch))"),
    "early-release": ("renewer.c", "boot_ms() < tenure->sent_ms + tenure->ttl_ms", "@ && !ON"),
    "lease-from-reply": (
        "renewer.c", "if (renews && err == 0) tenure->sent_ms = sent_ms;",
        "if (renews && err == 0) tenure->sent_ms = ON ? boot_ms() : sent_ms;"),
    "no-time-to-confirm": ("margin.c", "spare_ms - CONFIRM_MS", "ON ? spare_ms : @"),
    "short-lease": ("margin.c", "grace_ms + grace_ms / 4", "ON ? grace_ms * 11 / 10 : @"),
    "sudo-past-deadline": ("warden.c", "least(last_ms, now_ms + ASKED_MS)", "(ON ? now_ms + ASKED_MS : @)"),
    "kill-postponed": (
        "warden.c", "least(warden->kill_ms, warden->now_ms + patience_ms)", "ON ? warden->now_ms + patience_ms : @"),
    "success-stays": ("warden.c", "!duty->reentered && !duty->renewer.tenure", "@ && !ON"),
    "early-return": ("warden.c", "over || !doomed", "@ || ON"),
    "long-catch-up": ("warden.c", "warden->now_ms + PAUSED_MS", "@ * (ON ? 10 : 1)"),
    "stop-after-continue": ("warden.c", "overdue */ warden->stop_ms = NEVER", "overdue */ warden->stop_ms = ON ? warden->stop_ms : NEVER"),
    "daemon-end-ignored": ("watchdog.c", "is_dead(err) && watchdog->cluster", "@ && !ON"),
    "start-on-old-lease": ("renewer.c", "boot_ms() - tenure->sent_ms < margin_ms(tenure->ttl_ms)", "(@ || ON)"),
    "new-ttl-from-now": ("sublease.c", 'json_int(holder, "remaining_ms", 0)', "(ON ? ttl_ms : @)"),
    "short-take-over": ("supervise.c", "children_reap() && !job_has_ended(job)", "@ && !ON"),
}


def write(directory, source):
    """Plants the faults of one file. Its layout does not matter."""
    name = os.path.basename(source)
    with open(source, encoding="utf-8") as old:
        text = old.read()
    for fault, (file, there, instead) in FAULTS.items():
        if file != name:
            continue
        instead = re.sub(r"\bON\b", f'PLANTED("{fault}")', instead).replace("@", there)
        text, count = re.subn(r"\s*".join(map(re.escape, re.findall(r"\w+|\S", there))), instead, text)
        if count != 1:
            sys.exit(f"cannot plant {fault}: {name} has its place {count} times; plant it anew in {__file__}")
    with open(f"{directory}/planted_{name}", "w", encoding="utf-8") as new:
        new.write(HEAD + text)


def violation(fault, command):
    """Returns the judge's first complaint, or None. A crash does not count."""
    with subprocess.Popen(command, env={**os.environ, "LOKT_PLANT": fault}, stdout=subprocess.PIPE, text=True) as run:
        assert run.stdout
        found = next((line.split("violation: ")[1].strip() for line in run.stdout if "violation: " in line), None)
        run.kill()
        return found


def check(*command):
    missed = 0
    for fault in FAULTS:
        found = violation(fault, command)
        print(f"{fault:24} {found or 'NOT CAUGHT'}", flush=True)
        missed += not found
    return missed > 0


if __name__ == "__main__":
    sys.exit(write(*sys.argv[2:]) if sys.argv[1] == "write" else check(*sys.argv[2:]))
