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
                         "if (ON && err == 0 && sync) journal_note_safe(journal); @"),
    "visitor-counted": ("jobs.c", "names_have(record->no_run_of, name)", "(@ && !ON)"),
}


def write(*arguments):
    planting.write(FAULTS, *arguments)


def check(*command):
    return planting.check(dict.fromkeys(FAULTS, command), "FAILED: ")


if __name__ == "__main__":
    sys.exit(write(*sys.argv[2:]) if sys.argv[1] == "write" else check(*sys.argv[2:]))
