#!/usr/bin/env -S python3 -B
"""Plants bugs in copies of guard's sources, and checks that the simulator catches each.

    plant.py write OUT-DIRECTORY SOURCE   writes a copy in which LOKT_PLANT=NAME turns one bug on
    plant.py check PROGRAM ARGUMENT…      runs the simulator with each bug

It exits with 0 if every bug was planted or caught, and with 1 otherwise.
"""

import os
import sys

sys.path.append(os.path.join(sys.path[0], "../../harness/helpers"))

import planting

# fault: its place, as planting.py describes it
FAULTS = {
    "no-last-tenth": ("margin.c", "ttl_ms - margin_ms(ttl_ms)", "(ON ? ttl_ms : @)"),
    "late-kill": ("margin.c", "lost_ms + margin_ms(ttl_ms) / 2", "@ * (ON ? 4 : 1)"),
    "late-session-kill": ("margin.c", "margin_ms(span_ms * 10 / 9) / 2", "(ON ? span_ms / 4 : @)"),
    "no-second-look": ("watchdog.c", "return err ? err : look(watchdog)", "return err || ON ? err : look(watchdog)"),
    "long-check": ("watchdog.c", "!watchdog->hung_up &&", "@ !ON &&"),
    "session-from-reply": ("watchdog.c", "*until_ms = asked_ms", "*until_ms = (ON ? boot_ms() : asked_ms)"),
    "late-start": ("watchdog.c", "watchdog->known.deadline_ms > boot_ms()", "@ || ON"),
    "no-courier": ("warden_loop.c", "fork() == 0", "!(ON && loop->watchdog->known.closed) && @"),
    "release-unconfirmed": ("courier.c", "!watchdog->orphan &&", "@ !ON &&"),
    "closed-too-early": ("watchdog.c", "!watchdog->borrowed && !is_open(watchdog)", "(ON || (@))"),
    "late-release-unconfirmed": ("warden_loop.c", "(loop->warden.stays || loop->warden.guard == GUARD_GONE)", "@ && !ON"),
    "container-leaves": ("supervise.c", "duty->grace_ms == DURATION_UNSET", "@ || ON"),
    "late-renewal-counts": ("renewer.c", "ESTALE || is_overdue(watch)", "ESTALE || ((err || !ON) && is_overdue(watch))"),
    "early-release": ("renewer.c", "boot_ms() < lease->sent_ms + lease->ttl_ms", "@ && !ON"),
    "lease-from-reply": (
        "renewer.c", "if (renews && err == 0) lease->sent_ms = sent_ms;",
        "if (renews && err == 0) lease->sent_ms = ON ? boot_ms() : sent_ms;"),
    "no-time-to-confirm": ("margin.c", "spare_ms - CONFIRM_MS", "ON ? spare_ms : @"),
    "short-lease": ("margin.c", "grace_ms + grace_ms / 4", "ON ? grace_ms * 11 / 10 : @"),
    "sudo-past-deadline": ("warden.c", "least(last_ms, now_ms + ASKED_MS)", "(ON ? now_ms + ASKED_MS : @)"),
    "kill-postponed": (
        "warden.c", "least(warden->kill_ms, warden->now_ms + patience_ms)", "ON ? warden->now_ms + patience_ms : @"),
    "success-stays": ("warden.c", "warden->verdict.deadline_ms != NEVER", "@ && !ON"),
    "job-outlives-guard": ("warden.c", "if (warden->guard != GUARD_LEAVES", "@ && !ON"),
    "single-kill": ("warden.c", "survivors->count; warden->kill_ms = now_ms + AGAIN_MS", "@ * (ON ? 100000 : 1)"),
    "early-return": ("warden.c", "over || !doomed", "@ || ON"),
    "long-catch-up": ("warden.c", "warden->now_ms + PAUSED_MS", "@ * (ON ? 10 : 1)"),
    "stop-after-continue": ("warden.c", "overdue */ warden->stop_ms = NEVER", "overdue */ warden->stop_ms = ON ? warden->stop_ms : NEVER"),
    "daemon-end-ignored": ("watchdog.c", "is_dead(err) && watchdog->cluster", "@ && !ON"),
    "start-on-old-lease": ("renewer.c", "boot_ms() - lease->sent_ms < margin_ms(lease->ttl_ms)", "(@ || ON)"),
    "new-ttl-from-now": ("sublease.c", "holder->left_ms", "(ON ? ttl_ms : @)"),
    "outcome-at-the-end": (
        "warden.c", "EARLY_UNSENT && leftovers_keep_lock(warden)", "@ && !(ON && warden->cut_short && (warden->early_ms = NEVER))"),
    "return-before-outcome": ("warden.c", "warden->early != EARLY_AWAITED", "(@ || ON)"),
    "outcome-for-bystander": ("warden.c", "return warden->verdict.closed", "@ || ON"),
    "outcome-tried-once": ("warden_loop.c", "while (!done", "@ && !ON"),
    "stop-is-success": ("warden.c", "stop_signal(warden) && exit_code(warden) == CODE_OK", "@ && !ON"),
    "group-stop-is-success": ("warden_loop.c", "loop->warden.guard == GUARD_KNOWS", "@ && !(ON && !loop->warden.stays)"),
    "brief-sender-ignored": ("warden.c", "alone && !signal->late", "@ && !ON"),
    "ignored-stop-counts": ("warden.c", "alone && event->ignored", "@ && !ON"),
    "ctrl-c-is-success": ("supervise.c", "return supervisor->duty->request->overdue_ms", "@ && !ON"),
    "own-kill-is-stop": ("supervise.c", "!job_may_have_sent((pid_t)info->ssi_pid, info->ssi_uid)", "(@ || ON)"),
    "restart-alerts": ("supervise.c", "!duty->request->overdue_ms", "@ && !ON"),
    "lost-exits-with-0": ("warden.c", "warden->hold == HOLD_LOST && warden->duty->on_lost == LOST_TERM", "@ && !ON"),
    "short-take-over": ("supervise.c", "children_reap() && !job_has_ended(job)", "@ && !ON"),
}


def write(*arguments):
    planting.write(FAULTS, *arguments)


def check(*command):
    return planting.check(dict.fromkeys(FAULTS, command))


if __name__ == "__main__":
    sys.exit(write(*sys.argv[2:]) if sys.argv[1] == "write" else check(*sys.argv[2:]))
