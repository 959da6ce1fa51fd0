"""The guest as one story's admin sees it: commands, the mount, its unit and its disk."""
import contextlib
import errno
import fcntl
import itertools
import json
import os
import shlex
import shutil
import signal
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path

UNITS = Path('/etc/systemd/system')
BROKEN = Path('/run/comeback-broken')  # while it exists, each start of the unit fails
ETCD_PORT = 2379
ETCD = f'127.0.0.1:{ETCD_PORT}'
DEAD_ETCD = '127.0.0.1:2'  # refuses connections
PATIENCE = 60  # seconds; it only ends a story that hangs


class Wrong(Exception):
    """The story has broken a rule, or cannot continue."""


@dataclass
class Answer:
    code: int
    text: str


def wait_until(condition: Callable[[], object], failure: str, seconds: int = PATIENCE) -> None:
    end = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > end:
            raise Wrong(failure)
        time.sleep(0.01)


def ask(*words: str | Path) -> str:
    return subprocess.run(words, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True, timeout=PATIENCE).stdout


def proc_read(pid: int | str, name: str) -> str:
    """Returns a process's file in /proc, or nothing if the process has ended."""
    try:
        return Path(f'/proc/{pid}/{name}').read_text()
    except OSError:
        return ''


def systemctl_pids(parent: int) -> set[str]:
    children = proc_read(parent, f'task/{parent}/children').split()
    return {pid for pid in children if proc_read(pid, 'comm') == 'systemctl\n'}


def awaits_restart(parent: int) -> bool:
    return any('restart' in proc_read(pid, 'cmdline').split('\0') for pid in systemctl_pids(parent))


def interrupt(command: subprocess.Popen[bytes], keys: str, is_held: Callable[[], bool]) -> None:
    """Sends the signals once the start is held up. Only a single Ctrl-C may leave the command waiting."""
    def ended() -> bool:
        return command.poll() is not None

    def waits() -> bool:  # a unit that retries also reaches the gate without the command
        return is_held() and (not BROKEN.exists() or awaits_restart(command.pid))

    wait_until(lambda: ended() or waits(), 'the command neither ends nor starts a mount')
    first = systemctl_pids(command.pid)
    if ended():
        return
    os.killpg(command.pid, signal.SIGTERM if keys == 'TERM' else signal.SIGINT)
    if keys != 'TERM':
        wait_until(lambda: ended() or systemctl_pids(command.pid) - first, 'the command ignores Ctrl-C')
    if keys == '^C^C' and not ended():
        os.killpg(command.pid, signal.SIGINT)
    if keys != '^C':
        wait_until(ended, f'rule 1: {keys} does not get out')


@contextlib.contextmanager
def unit_held() -> Iterator[Callable[[], bool]]:
    """Holds up a start of the unit. Yields a function that says if a start waits."""
    with open('/run/comeback-gate', 'w') as gate:
        fcntl.flock(gate, fcntl.LOCK_EX)
        inode = f':{os.fstat(gate.fileno()).st_ino} '
        yield lambda: any('->' in line and inode in line for line in Path('/proc/locks').read_text().splitlines())


@contextlib.contextmanager
def etcd_held() -> Iterator[Callable[[], bool]]:
    """Stops the guest's etcd for a while. Yields a function that says if a new daemon has connected to it."""
    def clients() -> set[str]:
        sockets = [line.split() for line in Path('/proc/net/tcp').read_text().splitlines()]
        return {words[1] for words in sockets if words[2].endswith(f':{ETCD_PORT:04X}') and words[3] == '01'}

    etcd, earlier = int(Path('/run/etcd.pid').read_text()), clients()
    os.kill(etcd, signal.SIGSTOP)
    try:
        yield lambda: bool(clients() - earlier)
    finally:
        os.kill(etcd, signal.SIGCONT)


@contextlib.contextmanager
def etc_full(inodes: bool) -> Iterator[None]:
    """Takes all blocks of the units' file system, and perhaps all inodes."""
    filler = UNITS / '.filler'
    filler.mkdir()
    try:
        with contextlib.suppress(OSError):
            (filler / 'blocks').write_bytes(bytes(1 << 20))
        with contextlib.suppress(OSError):
            for number in itertools.count() if inodes else ():
                (filler / str(number)).touch()
        yield
    finally:
        shutil.rmtree(filler)


class Machine:
    def __init__(self, name: str, systemd: bool) -> None:
        self.name, self.systemd = name, systemd
        self.point = Path('/mnt', name)
        self.folder = Path('/srv', name)
        self.disk = self.folder / 'disk'
        self.unit = f'loktfs@mnt-{name}.service'
        self.override = UNITS / f'{self.unit}.d/override.conf'
        self.has_disk = True
        self.transcript: list[str] = []
        for folder in self.point, self.disk, self.folder / 'hidden':
            folder.mkdir(parents=True)
        (self.folder / 'file').touch()

    def run(self, line: str, keys: str = '') -> Answer:
        """Runs a line as the admin, and notes it in the transcript. `keys` interrupts it."""
        self.transcript.append(f'  $ {line}')
        start_held = unit_held if self.systemd else etcd_held
        keys = '' if keys and self.state() else keys  # no mount would start
        with tempfile.TemporaryFile('w+') as output:
            with start_held() if keys else contextlib.nullcontext() as is_held:
                words = ['env', '--default-signal', *shlex.split(line)]
                command = subprocess.Popen(words, stdin=subprocess.DEVNULL, stdout=output, stderr=output, start_new_session=True)
                if is_held:
                    interrupt(command, keys, is_held)
            wait_until(lambda: command.poll() is not None, 'the command hangs')
            output.seek(0)
            answer = Answer(command.returncode, output.read())
        self.transcript += [f'    {said}' for said in answer.text.splitlines()] + [f'    exit {answer.code}'] * bool(answer.code)
        return answer

    def state(self) -> Path | None:
        """Returns the state directory of the mount, or None if no mount serves."""
        try:
            pid = json.loads((self.point / 'status.json').read_text())['daemon']['pid']
        except OSError as error:
            if error.errno in (errno.ENOENT, errno.ENOTCONN, errno.ECONNABORTED):
                return None
            raise
        words = proc_read(pid, 'cmdline').split('\0')
        return next((Path(word.removeprefix('--state=')) for word in words if word.startswith('--state=')), None)

    def is_mounted(self) -> bool:
        return f' {self.point} ' in proc_read('self', 'mountinfo')

    def daemons(self) -> list[int]:
        pids = [int(pid) for pid in os.listdir('/proc') if pid.isdigit() and proc_read(pid, 'comm').startswith('loktfs')]
        return [pid for pid in pids if str(self.point) in proc_read(pid, 'cmdline').split('\0')]

    def kill(self) -> None:
        """Kills the server and the supervisor. Both are stopped first, since each would restart the other."""
        pids = self.daemons()
        for number, pid in itertools.product((signal.SIGSTOP, signal.SIGKILL), pids):
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, number)
        wait_until(lambda: not set(pids) & set(self.daemons()), 'the daemon survives SIGKILL')

    def stop(self) -> None:
        """Ends the mount, and leaves its unit enabled."""
        if self.systemd:
            self.run(f'systemctl stop {self.unit}')
        if self.is_mounted():
            self.run(f'umount {self.point}')
        wait_until(lambda: not self.daemons(), 'the daemon outlives its mount')

    @contextlib.contextmanager
    def unit_retrying(self) -> Iterator[None]:
        """Starts the unit, and lets each of its attempts fail for a while."""
        BROKEN.touch()
        try:
            self.run(f'systemctl start {self.unit}')
            yield
        finally:
            BROKEN.unlink()

    def unit_attempts(self) -> bool:
        return ask('systemctl', 'is-active', self.unit).strip() == 'activating'

    def unit_rests(self) -> bool:
        """Returns true if the unit serves or is down. Stops a unit that retries a failed start."""
        shown = ask('systemctl', 'show', '--property=SubState,Result,Job', self.unit).split()
        if 'SubState=auto-restart' in shown and 'Result=exit-code' in shown:
            self.run(f'systemctl stop {self.unit}')
            return False
        if 'SubState=running' in shown:
            return 'Job=' in shown and self.state() is not None
        return 'Job=' in shown and ('SubState=dead' in shown or 'SubState=failed' in shown)

    def settle(self) -> None:
        wait_until(lambda: not self.systemd or self.unit_rests(), 'the unit neither serves nor ends')
        wait_until(lambda: self.state() or not self.daemons(), 'a daemon neither serves nor ends')

    def unit_files(self) -> dict[str, str]:
        files = [path for path in UNITS.rglob('*') if not path.is_dir()]
        return {str(path): os.readlink(path) if path.is_symlink() else path.read_text() for path in files}

    def journal(self, since: float) -> str:
        ask('journalctl', '--sync')
        text = ask('journalctl', '-q', '-ocat', f'--since=@{since:.6f}', f'_SYSTEMD_UNIT={self.unit}')
        self.transcript += [f'    journal: {line}' for line in text.splitlines()]
        return text

    def override_write(self, options: str) -> None:
        self.transcript.append(f'  override.conf gets OPTIONS=-o {options}')
        self.override.parent.mkdir(exist_ok=True)
        self.override.write_text(f'[Service]\nEnvironment="OPTIONS=-o {options}"\n')
        self.run('systemctl daemon-reload')

    def disk_swap(self, read_only: bool = False) -> None:
        """Takes the disk away, or puts it back. The directory below the disk keeps what was written there."""
        ask('chattr', '-i', self.disk)
        self.disk.rename(self.folder / 'moving')
        (self.folder / 'hidden').rename(self.disk)
        (self.folder / 'moving').rename(self.folder / 'hidden')
        self.has_disk = not self.has_disk
        self.transcript.append(f'  {self.disk} is {"back" if self.has_disk else "absent"}')
        if read_only and not self.has_disk:
            self.run(f'chattr +i {self.disk}')

    def clear(self) -> None:
        """Leaves nothing that the next story could find."""
        if self.systemd:
            ask('systemctl', 'stop', self.unit)
        self.kill()
        ask('umount', '-l', self.point)
        ask('chattr', '-i', self.point, self.disk)
        ask('rm', '-rf', self.point, self.folder, *UNITS.iterdir(), *Path('/var/lib').glob('lokt*'))
