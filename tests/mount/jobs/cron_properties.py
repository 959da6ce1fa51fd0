"""The checks of cron-properties.sh: cron_properties.py MOUNT SEED LINES"""
import datetime
import math
import os
import random
import re
import shutil
import subprocess
import sys

MOUNT, SEED, LINES = sys.argv[1], int(sys.argv[2]), int(sys.argv[3])
PIECES = ["a", " ", "\t", "'", '"', "\\\\", "\\a", "\\%", "$HOME", "$(echo b)", "`echo c`", "*", "~", "!", ";", " && ", "é", "\udcff",
          "'\"'\"'", "{a,b}", " >>log 2>&1", "' -c '"]
DAYS = [datetime.date(2001, 1, 1) + datetime.timedelta(day) for day in range(10957)]
DAY = 24 * 60


def cron(text, *flags):
    done = subprocess.run([os.environ["LOKT"], "cron", *flags], input=os.fsencode(text), capture_output=True, check=True)
    return os.fsdecode(done.stdout)


def convert(lines, shell="/bin/sh"):
    old = "\n".join([f"LOKT_MOUNT={MOUNT}", f"SHELL={shell}", *lines])
    new = cron(old)
    assert cron(new, "--undo") == old, "--undo differs"
    assert cron(new) == new, "a second conversion changes it"
    return new.split("\n")[2:]


def random_word():
    pieces = random.choices(PIECES, k=random.randrange(5))
    quote = random.choice("'\"")
    return quote + "".join(piece for piece in pieces if quote not in piece) + quote + random.choice(["", "\\'", "'\"'\"'\""])


def random_command():
    words = " ".join(random_word() for _ in range(random.randint(1, 4)))
    return f"printf '<\\%s>' {words}" + random.choice(["", "; exit 3", " >>log 2>&1", " 2>>log", " && cd / && pwd", " \t"])


def effects(line, shell):
    """Runs a line as Debian's cron does, which drops the backslash before a percent sign or a backslash."""
    command = re.sub(r"\\([%\\])", r"\1", line.removeprefix("@daily "))
    with open("log", "w+b") as log:
        done = subprocess.run([shell, "-c", command], env=os.environ | {"SHELL": shell, "LOKT_MOUNT": MOUNT}, capture_output=True)
        return done.returncode, done.stdout, log.read()


def check_quoting(shell):
    olds = [f"@daily {random_command()}" for _ in range(LINES)]
    compared = 0
    for old, new in zip(olds, convert(olds, shell)):
        assert " guard " in new, f"it stays: {old!r}"
        before = effects(old, shell)
        if before[0] in (0, 3):  # cron's unescaping can leave a syntax error
            assert effects(new, shell) == before, f"{shell} runs it differently: {old!r}"
            compared += 1
    assert compared > LINES / 2


def random_field(low, high, names=""):
    """Returns a field and its values."""
    def spelled(value):
        return random.choice([str(value), f"{value:02}", *names.split()[value - low:][:1]])

    if random.random() < 0.4:
        return "*", set(range(low, high + 1))
    items = []
    for _ in range(random.randint(1, 2)):
        first, last = sorted(random.choices(range(low, high + 1), k=2))
        step, span = random.randint(1, high), f"{spelled(first)}-{spelled(last)}"
        items.append(random.choice([(spelled(first), range(first, first + 1)), (span, range(first, last + 1)),
                                    (f"{span}/{step}", range(first, last + 1, step)), (f"*/{step}", range(low, high + 1, step))]))
    return ",".join(text for text, _ in items), {value for _, values in items for value in values}


def random_schedule():
    """Returns a schedule, and a byte for each minute of thirty years, which is 1 for a start."""
    texts, (minutes, hours, days, months, weekdays) = zip(
        random_field(0, 59), random_field(0, 23), random_field(1, 31),
        random_field(1, 12, "jan Feb MAR apr may jun jul aug sep oct nov dec"), random_field(0, 7, "sun Mon TUE wed thu fri sat"))
    due = bytes(minute % 60 in minutes and minute // 60 in hours for minute in range(DAY))
    join = all if "*" in (texts[2][0], texts[4][0]) else any
    weekdays = {day or 7 for day in weekdays}
    return " ".join(texts), b"".join(
        due if day.month in months and join((day.day in days, day.isoweekday() in weekdays)) else bytes(DAY) for day in DAYS)


def longest_gap(starts):
    starts = starts.replace(b"\2", b"\1").strip(b"\0")
    gap, at = 1, 0
    while (at := starts.find(b"\1" + bytes(gap), at)) >= 0:
        gap = starts.find(b"\1", at + 1) - at
    return gap if len(starts) > 1 else math.inf


def flags_for(calendars):
    """Returns the flags of a job. `calendars` maps the schedule of each of its lines to its starts."""
    starts = sum(int.from_bytes(calendar, "big") for calendar in calendars.values()).to_bytes(len(DAYS) * DAY, "big")
    gap = longest_gap(starts)
    hours = math.ceil((gap + min(max(gap / 4, 90), DAY)) / 60)
    shared = "--shared " if b"\2" in starts or b"\1\1" in starts else ""
    if gap <= 30 and all(text.split()[1][0] == "*" for text in calendars):
        return f"--close {shared}--overdue-after {gap + 60}m "
    return f"--close {shared}--overdue-after " + (f"{hours}h " if hours < 7 * 24 else f"{math.ceil(hours / 24)}d ")


def check_gaps():
    wanted = {}
    for job in range(LINES // 2):
        schedules = dict(random_schedule() for _ in range(random.choice([1, 1, 2])))
        fitting = {text: starts for text, starts in schedules.items() if longest_gap(starts) <= 399 * DAY}
        flags = flags_for(fitting) if fitting else None
        wanted.update({f"{text} job {job}": flags if text in fitting else None for text in schedules})
    for (old, flags), new in zip(wanted.items(), convert(wanted)):
        assert flags in new if flags else new == old, f"wanted {flags}: {new}"


random.seed(SEED)
for path in filter(None, map(shutil.which, ["dash", "bash", "zsh"])):
    check_quoting(path)
check_gaps()
