"""Types the code blocks of a Markdown page into one shell, and compares what appears with the page.

A `console` block is a transcript. Each command must print the lines below it, apart from ids and times. A command
without such lines must succeed. `…` stands for any text, or alone on a line for any lines. `^C` interrupts the command.
Each statement of an `sh` block, each `crontab` line, and each `python` or `js` block must succeed without a warning.

The jobs that the page names, such as ./deploy.sh, are stand-ins. A silent command must run its job. A job in the
background works until its block ends, or until a command in the foreground says that it is waiting.

This program stands in for sudo: it runs such a line itself, with the shell's environment. At the end it prints the
number of commands on the page, including those that it was told to skip.
"""

import argparse
import os
import re
import shlex
import signal
import subprocess
import sys
import tempfile
import time
from pathlib import Path

TRIES = 3000 * int(os.environ.get("LOKT_TEST_PATIENCE", "3"))  # of 20 ms each
JOB = re.compile(r"(?<![^\s'])(?:\./|/\S*srv/)[a-z.]+")
STAND_IN = '#!/bin/sh\necho "$0" >>"$RAN"\n[ -z "$GATE" ] || read -r _ <"$GATE"\n'
INTERPRETERS = {"sh": "bash -c", "bash": "bash -c", "crontab": "sh -c", "python": "python3 -c", "js": "node -e"}
MASKS = [
    (r"pid \d+", "pid N"),
    (r"--token \d+", "--token N"),
    (r", with nobody ahead of you$", ""),  # the page shows a terminal, and this shell has none
    (r"uid \d+ on \S+", "uid N on HOST"),
    (r"(\d{4}-\d\d-\d\d[T ])?\d\d:\d\d:\d\d(\.\d+Z)?", "TIME"),
    (r"(?<=for )(\d+) min$", r"\1-min"),  # the command line gave this duration
    (r"(\d+ (h|min) )*\d+(\.\d+)? ?(ms|s|min|m)\b", "DUR"),
    (r"\|[ #.x*>]+\|", "|BAR|"),
    (r" +", " "),
]


def masked(lines):
    """The messages of lokt come first, sorted, since several processes print them."""
    for pattern, mask in MASKS:
        lines = [re.sub(pattern, mask, line) for line in lines]
    return "".join(line + "\n" for line in sorted(lines, key=lambda line: line if line.startswith("lokt: ") else "~"))


def matches(wanted, got):
    pattern = re.sub(r"(?m)^…\\\n", r"(?:.*\\n)*", re.escape(masked(wanted))).replace("…", ".*")
    return re.fullmatch(pattern, masked(got.splitlines())) is not None


class Shell:
    def __init__(self, launcher, program, folder, ignored):
        self.ignored = ignored
        self.interpreters = INTERPRETERS | ({"sh": f"{program} -c", "crontab": f"{program} -c"} if program else {})
        os.chmod(folder, 0o755)
        self.screen, self.ran, self.codes, self.gate = (Path(folder, name) for name in ("screen", "ran", "codes", "gate"))
        os.mkfifo(self.gate)
        self.gate.chmod(0o644)
        self.opener = os.open(self.gate, os.O_RDWR | os.O_NONBLOCK)
        for file in self.screen, self.ran, self.codes:
            file.touch()
            file.chmod(0o666)
        self.command, self.wanted, self.seen, self.typed = "", [], 0, 0
        self.environment = dict(os.environ, RAN=str(self.ran))
        # The shell leads a session, as in a terminal. The file `why` needs one that the daemon can see.
        with self.screen.open("a") as screen:
            self.process = subprocess.Popen(["env", "--default-signal", *launcher, *(program or "bash").split()],
                                            env=self.environment, bufsize=0,
                                            stdin=subprocess.PIPE, stdout=screen, stderr=screen, start_new_session=True)

    def shown(self):
        return re.sub(f"(?m)^{self.ignored}.*\n", "", self.screen.read_text())[self.seen:]

    def fail(self, why):
        wanted = "\n".join(self.wanted)
        sys.exit(f"$ {self.command}\n{why}\n--- the page has:\n{wanted}\n--- it printed:\n{self.shown()}")

    def wait(self, why, is_done, tries=TRIES):
        while not is_done():
            tries -= 1
            if tries < 0 or self.process.poll() is not None:
                self.fail(why)
            time.sleep(0.02)

    def type(self, line):
        """The next line finds $? as this one left it."""
        self.typed += 1
        assert self.process.stdin
        self.process.stdin.write(f'{line}\ncode=$?; echo $code >>"{self.codes}"; (exit $code)\n'.encode())

    def is_idle(self):
        return len(self.codes.read_text().split()) == self.typed

    def code(self):
        self.wait("it does not end", self.is_idle)
        return int(self.codes.read_text().split()[-1])

    def is_as_wanted(self):
        return matches(self.wanted, self.shown())

    def open_gate(self):
        os.write(self.opener, b"\n" * 16)

    def begin(self, command, wanted):
        self.command, self.wanted = command, wanted
        self.ran.write_text("")

    def check_job(self):
        if JOB.search(self.command) and not self.ran.read_text():
            self.fail("its job did not run")

    def sudo(self, command):
        with self.screen.open("a") as screen:
            return subprocess.call(["bash", "-c", command[5:]], env=self.environment, stdout=screen, stderr=screen)

    def script(self, language, text):
        self.begin(text, ["…"])
        if text.startswith("sudo "):
            code = self.sudo(text)
        else:
            self.type(f"{self.interpreters[language]} {shlex.quote(text)} </dev/null")
            code = self.code()
        if code or "lokt: " in self.shown():
            self.fail(f"it complains or fails, and exits with {code}")
        self.check_job()
        self.seen += len(self.shown())

    def enter(self, command, wanted):
        is_interrupted = wanted[-1:] == ["^C"]
        self.begin(command, wanted[:-1] if is_interrupted else wanted)
        if command.startswith("sudo "):
            code = self.sudo(command)
        elif command.endswith("&"):
            self.type(f'export GATE="{self.gate}"; {command} unset GATE')
            self.wait("its job does not start", lambda: self.shown() or self.ran.read_text())
            code = self.code()
        else:
            self.type(command)
            if is_interrupted or (wanted and "; waiting" in wanted[-1]):
                self.wait("it prints something else", self.is_as_wanted, TRIES // 6)
                if is_interrupted:
                    self.interrupt()
                else:
                    self.open_gate()
            code = self.code()
        self.wait("it prints something else", self.is_as_wanted, TRIES // 6)  # a job in the background may be late
        if not wanted:
            if code:
                self.fail(f"it exits with {code}")
            self.check_job()
        self.seen += len(self.shown())

    def interrupt(self):
        pid = self.process.pid
        for child in Path(f"/proc/{pid}/task/{pid}/children").read_text().split():
            os.kill(int(child), signal.SIGINT)

    def end_block(self):
        self.open_gate()
        self.begin("wait", [])
        self.type("wait")
        self.code()
        if self.shown():
            self.fail("a job in the background printed more")
        os.read(self.opener, 4096)


def steps(language, text):
    """Returns the commands of a block, each with the lines of its output."""
    if language == "console":
        return [(part.splitlines()[0], part.splitlines()[1:]) for part in re.split(r"(?m)^\$ ", text)[1:]]
    if language == "crontab":
        variables = "".join(f"export {line}; " for line in text.splitlines() if line[0].isalpha())
        return [(variables + line.split(None, 5)[5], []) for line in text.splitlines() if line[0] in "*0123456789"]
    if language == "ini":  # a unit needs a booted system
        return []
    if language != "sh":
        return [(text, [])]
    statements = [""]
    for line in text.splitlines(keepends=True):
        statements[-1] += line
        if re.match(r"#|my=", line):  # it belongs to the next line
            continue
        if subprocess.call(["bash", "-nc", statements[-1]], stderr=subprocess.DEVNULL) == 0:
            statements.append("")
    return [(statement, []) for statement in statements if statement]


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("page", type=Path)
    parser.add_argument("--launcher", type=shlex.split, default=[], help="starts the shell, for instance as another user")
    parser.add_argument("--shell", help="runs all commands, in place of bash and cron's sh")
    parser.add_argument("--replace", nargs=2, action="append", default=[], metavar=("REGEX", "TEXT"), help="in the page")
    parser.add_argument("--skip", action="append", default=[], metavar="REGEX", help="commands that are not run")
    parser.add_argument("--ignore", default="(?!)", metavar="REGEX", help="the start of printed lines that do not count")
    args = parser.parse_args()
    page = args.page.read_text(encoding="utf-8")
    for pattern, text in args.replace:
        page = re.sub(pattern, text, page)
    blocks = re.findall(r"(?ms)^ *```(\w*)\n(.*?)^ *```$", page)
    for job in set(JOB.findall("".join(text for _, text in blocks))):
        Path(job).unlink(missing_ok=True)
        Path(job).write_text(STAND_IN)
        Path(job).chmod(0o755)
    count = 0
    with tempfile.TemporaryDirectory() as folder:
        shell = Shell(args.launcher, args.shell, folder, args.ignore)
        for language, text in blocks:
            for command, wanted in steps(language, text):
                count += 1
                if any(re.search(pattern, command) for pattern in args.skip):
                    continue
                if language == "console":
                    shell.enter(command, wanted)
                else:
                    shell.script(language, command)
            shell.end_block()
        shell.process.communicate()
    print(count)


main()
