#!/usr/bin/env python3
"""Runs a command under a restriction that sandboxes use.

    sandbox.py landlock FOLDER COMMAND…   it may write only below FOLDER, and to /dev/null
    sandbox.py confined FOLDER COMMAND…   it may open no file below FOLDER, as under SELinux on a FUSE mount
    sandbox.py seccomp CALL COMMAND…      the system call with this number kills it, as under systemd's SystemCallFilter=
    sandbox.py eperm CALL COMMAND…        that call fails with EPERM, as under SystemCallErrorNumber=EPERM
    sandbox.py enotty CALL COMMAND…       that call fails with ENOTTY, as an ioctl that a sandbox does not pass on

Exit: that of the command · 77 the kernel lacks the restriction.
"""

import ctypes
import errno
import os
import struct
import sys

PR_SET_SECCOMP, PR_SET_NO_NEW_PRIVS, SECCOMP_MODE_FILTER = 22, 38, 2
CREATE_RULESET, ADD_RULE, RESTRICT_SELF, RULE_PATH_BENEATH = 444, 445, 446, 1
RET_KILL, RET_ERRNO, RET_ALLOW = 0x80000000, 0x50000, 0x7FFF0000
WRITE_FILE, ALL_OPENS, ALL_WRITES = 0x2, 0xE, 0x1FF2

libc = ctypes.CDLL(None)


def landlock(folder):
    rules = libc.syscall(CREATE_RULESET, struct.pack("Q", ALL_WRITES), 8, 0)
    for path, rights in (folder, ALL_WRITES), ("/dev/null", WRITE_FILE):
        libc.syscall(ADD_RULE, rules, RULE_PATH_BENEATH, struct.pack("=Qi", rights, os.open(path, os.O_PATH)), 0)
    return libc.syscall(RESTRICT_SELF, rules, 0)


def confined(folder):
    """Landlock has only rules that allow, so this allows everything beside the folder and beside each of its parents."""
    rules = libc.syscall(CREATE_RULESET, struct.pack("Q", ALL_OPENS), 8, 0)
    while folder != "/":
        for entry in os.scandir(os.path.dirname(folder)):
            if entry.path != folder and entry.is_dir(follow_symlinks=False):
                libc.syscall(ADD_RULE, rules, RULE_PATH_BENEATH, struct.pack("=Qi", ALL_OPENS, os.open(entry, os.O_PATH)), 0)
        folder = os.path.dirname(folder)
    return libc.syscall(RESTRICT_SELF, rules, 0)


def call_filter(call, action):
    load_number, jump_if_equal, answer = 0x20, 0x15, 0x06
    steps = [(load_number, 0, 0, 0), (jump_if_equal, 0, 1, int(call)), (answer, 0, 0, action), (answer, 0, 0, RET_ALLOW)]
    code = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *step) for step in steps))
    program = struct.pack("HP", len(steps), ctypes.addressof(code))
    return libc.prctl(PR_SET_SECCOMP, ctypes.c_ulong(SECCOMP_MODE_FILTER), program)


def seccomp(call):
    return call_filter(call, RET_KILL)


def eperm(call):
    return call_filter(call, RET_ERRNO | errno.EPERM)


def enotty(call):
    return call_filter(call, RET_ERRNO | errno.ENOTTY)


libc.prctl(PR_SET_NO_NEW_PRIVS, *map(ctypes.c_ulong, (1, 0, 0, 0)))
if {"landlock": landlock, "confined": confined, "seccomp": seccomp, "eperm": eperm, "enotty": enotty}[sys.argv[1]](sys.argv[2]) != 0:
    sys.exit(77)
os.execvp(sys.argv[3], sys.argv[3:])
