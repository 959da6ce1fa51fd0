"""Runs one command bare, under flock(1) and under lokt guard, and compares what the command and its caller see.

    python3 -m compare MANUAL [WORD...]

cells.py is the table, trial.py runs one cell, and differences.py judges it by the table in lokt-guard(7). With words, only the
cells that have all of them in their name run. tests/mount/guard/guard-like-bare-command.sh provides the mount and the folder.
"""
