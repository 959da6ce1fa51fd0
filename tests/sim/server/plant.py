#!/usr/bin/env -S python3 -B
"""Plants bugs in copies of the server's sources, and checks that the simulator catches each.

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
    "note-before-sync": ("journal.c", "if (err == 0 && sync && (err = disk_sync(",
                         "if (ON && err == 0 && sync) { journal_note_safe(journal); } @"),
    "anchor-passes-reader": ("recent_file.c", "if (read == at->end.offset)", "if (ON || read == at->end.offset)",
                             "recent_file.c", "if (read >= at->coming.offset)", "if (ON || read >= at->coming.offset)"),
    "refused-text-skipped": ("recent_file.c", "text->failed = false; recent->at = before;",
                             "{ const struct recent_mark end = recent->at.end; @ if (ON) { recent->at.end.log = end.log; recent->at.end.seq = end.seq; } }"),
    "visitor-counted": ("jobs.c", "names_have(record->no_run_of, name)", "(@ && !ON)"),
    "success-kept": ("hold_file.c", "handle->file->outcome == OUTCOME_EXIT &&", "@ !ON &&"),
    "exit-lost-in-crash": ("hold_file.c", "handle_revive(&hold->handle, file);",
                           "@ if (ON && file->takes_exit) { file->outcome = OUTCOME_NONE; }"),
    "hidden-exit-believed": ("process.c", "status == 0 &&", "@ !ON &&"),
}

# These need a seed with named slots.
NAMED_FAULTS = {
    "need-not-held-back": ("named_queue.c", "held_back(seeker->engine, seeker->link, free)", "(ON ? 0 : @)"),
    "too-much-held-back": ("named_queue.c", "? each->need : 0", "? each->need + ON : 0"),
    "frozen-holds-back": ("named_queue.c", "return !claim->frozen_wait ||", "@ ON ||"),
    "named-slot-taken": ("named_queue.c", "place && place->order > seeker->link->order", "(ON || (@))"),
    "slot-not-woken": ("named_queue.c", "slot->waiting && !slot->holding", "@ && !ON"),
    "frozen-slot-chosen": ("named.c", "if (named_freeze(engine, pool, slot->name))",
                           "if (!ON && named_freeze(engine, pool, slot->name))"),
    "restricted-slot-chosen": ("named.c", "admits_all_of(slot->entry->node, slot->pool->node)", "ON || @"),
    "too-few-not-frozen": ("named.c", "return pool->need &&", "@ !ON &&"),
    "orphan-by-spec": ("orphan_scan.c", "i < look->count && look->orphans[i].pools", "@ && !ON"),
}

# These need a seed with fair names, of which the first 72 have few.
FAIR_FAULTS = {
    "holds-uncounted": ("fair.c", "a->held != b->held", "(@ && !ON)"),
    "first-stays-behind": ("place.c", "link_advance(engine, link, link->lock->waiters.next);", "if (ON) { claim->first = false; return; } @"),
    "first-lost-in-crash": ("arrival.c", "if (event->first)", "if (event->first && !ON)"),
    "granted-while-requeuing": ("engine.c", "!event->incomplete", "(@ || ON)"),
}


def write(*arguments):
    planting.write(FAULTS | NAMED_FAULTS | FAIR_FAULTS, *arguments)


def check(*command):
    commands = dict.fromkeys(FAULTS, command) | dict.fromkeys(NAMED_FAULTS, (*command, "--named", "--seeds", "1-720"))
    commands |= dict.fromkeys(FAIR_FAULTS, (*command, "--fair", "--seeds", "1-3600"))
    return planting.check(commands, "FAILED: ")


if __name__ == "__main__":
    sys.exit(write(*sys.argv[2:]) if sys.argv[1] == "write" else check(*sys.argv[2:]))
