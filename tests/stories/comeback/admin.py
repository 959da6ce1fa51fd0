"""Does the steps of one story, and applies the rules after each."""
import contextlib
import os
import time

import rules
from machine import DEAD_ETCD, ETCD, Answer, Machine, Wrong, ask, etc_full, wait_until
from rules import Lasting, Service

KEYS = ('^C', '^C^C', 'TERM')


class Admin:
    def __init__(self, machine: Machine) -> None:
        self.machine = machine
        self.last: Service | None = None
        self.edited = ''  # the options in override.conf
        self.began = 0.0  # the time of the step's start, for the journal
        self.leases = 0
        self.copied: dict[str, str] = {}  # for each state directory, the last lease in its copy
        self.undone: dict[str, str] = {}  # for a lease that a restore has removed, the last one of that copy
        self.returns = 0  # how many warnings were followed

    def options(self, words: list[str]) -> str:
        folder, name = self.machine.folder, self.machine.name
        known = {
            'ttl': 'ttl=10m',
            'typo': 'ttl=soon',
            'state=disk': f'state={folder}/disk/state',
            'state=other': f'state={folder}/other',
            'state=file': f'state={folder}/file/state',
            'cluster': f'cluster={name},etcd={ETCD},session_ttl=10s',
            'dead-etcd': f'cluster=dead,etcd={DEAD_ETCD}',
        }
        return ','.join(known[word] for word in words if word not in ('--boot', 'full', 'no-inodes', *KEYS))

    def step(self, text: str) -> None:
        """Does one step. The caller does a reboot, and then calls look()."""
        verb, *words = text.split()
        self.machine.transcript.append(f'{text} (at {time.strftime("%T")})')
        self.began = time.time()
        if verb != 'reboot':
            getattr(self, f'do_{verb}')(words)

    def lasting(self) -> Lasting:
        machine = self.machine
        options = None if machine.is_mounted() else ask('loktfs', '--options', machine.point).strip()
        return Lasting(machine.unit_files(), options, machine.state() is not None)

    def command_run(self, program: str, words: list[str]) -> tuple[str, Answer]:
        options = self.options(words)
        line = f'{program} {self.machine.point}' + f' -o {options}' * bool(options) + ' --boot' * ('--boot' in words)
        keys = next((word for word in words if word in KEYS), '')
        with etc_full('no-inodes' in words) if {'full', 'no-inodes'} & set(words) else contextlib.nullcontext():
            return line, self.machine.run(line, keys)

    def start(self, program: str, words: list[str]) -> None:
        machine, boot = self.machine, '--boot' in words
        before = self.lasting()
        line, answer = self.command_run(program, words)
        if answer.code < 0 and not machine.systemd:  # the daemon may outlast the command for a moment
            wait_until(lambda: not machine.daemons(), 'rule 1: the daemon of an interrupted command stays', 15)
        machine.settle()
        if answer.code != 0:
            rules.reason_judge(answer)
            rules.failure_judge(before, self.lasting(), may_serve=boot and answer.code == 1)
        elif not machine.state():
            raise Wrong('the command has succeeded, but no mount serves')
        self.look(line, answer)

    def do_mount(self, words: list[str]) -> None:
        self.start('lokt mount', words)

    def do_loktfs(self, words: list[str]) -> None:
        self.start('loktfs', words)

    def do_retrying(self, words: list[str]) -> None:
        machine = self.machine
        machine.stop()
        with machine.unit_retrying():
            before = self.lasting()
            line, answer = self.command_run('lokt mount', words)
            if machine.state():  # the unit does not suit these options, so the command has mounted without it
                machine.run(f'systemctl stop {machine.unit}')
                self.look(line, answer)
                return
            rules.failure_judge(before, self.lasting(), may_serve=False)
            wait_until(machine.unit_attempts, 'rule 1: a failed command has stopped a unit that was retrying', 15)
        wait_until(lambda: machine.state() or 'loktfs: ' in machine.journal(self.began), 'the unit does not go on')
        self.look()

    def do_restart(self, _: list[str]) -> None:
        self.machine.stop()
        self.machine.run(f'systemctl start {self.machine.unit}')
        self.look()

    def do_unmount(self, _: list[str]) -> None:
        self.machine.run(f'lokt unmount {self.machine.point}')
        self.look()

    def do_stop(self, _: list[str]) -> None:
        self.machine.stop()

    def do_kill(self, _: list[str]) -> None:
        self.machine.kill()
        self.look()

    def do_disk(self, words: list[str]) -> None:
        self.machine.stop()
        self.machine.disk_swap('read-only' in words)

    def do_override(self, words: list[str]) -> None:
        self.edited = self.options(words)
        self.machine.override_write(self.edited)

    def do_protect(self, _: list[str]) -> None:
        point = self.machine.point
        if self.machine.run(f"unshare -m sh -c 'umount -ql {point}; chattr +i {point}'").code != 0:
            self.machine.transcript.append('  this kernel has no such flag on a tmpfs')

    def do_copy(self, _: list[str]) -> None:
        if self.last and self.last.state.exists():
            ask('rm', '-rf', f'{self.last.state}.bak')
            self.machine.run(f'cp -r {self.last.state} {self.last.state}.bak')
            self.copied[str(self.last.state)] = self.last.lease
            self.look()

    def do_restore(self, _: list[str]) -> None:
        self.machine.stop()
        if self.last and not self.last.cluster and os.path.exists(f'{self.last.state}.bak'):
            self.machine.run(f'rm -rf {self.last.state}')
            self.machine.run(f'cp -a {self.last.state}.bak {self.last.state}')
            self.undone[self.last.lease] = self.copied[str(self.last.state)]

    def service_see(self) -> tuple[Service, list[str]] | None:
        """Plants a new lease. Returns the service and all its leases, or None if no mount serves."""
        machine = self.machine
        machine.settle()
        state = machine.state()
        if not state:
            return None
        self.leases += 1
        service = Service(state, (state / 'cluster').exists(), f'look-{self.leases}', machine.has_disk)

        def plant() -> bool:  # a cluster's host may still be joining
            with contextlib.suppress(OSError):
                (machine.point / 'leases' / service.lease).write_text('9h\n')
                return True
            return False

        wait_until(plant, 'the mount takes no lease')
        leases = sorted(os.listdir(machine.point / 'leases'))
        machine.transcript.append(f'  serves {state}{" in a cluster" * service.cluster}, with {" ".join(leases)}')
        return service, leases

    def look(self, line: str = '', answer: Answer | None = None) -> None:
        """Applies rule 2. A start by systemd alone has no command line, and must warn in the journal."""
        seen, last = self.service_see(), self.last
        if not seen:
            return
        now, leases = seen
        self.last = now
        if now.state.suffix == '.bak':
            raise Wrong('rule 2: a copy has won over the original')
        if not last or rules.is_same(last, now, leases) or rules.is_asked(last, now, line):
            return
        warning = rules.warning_find(self.machine.point, last, now, answer.text if answer else self.machine.journal(self.began))
        if warning:
            self.go_back(last, warning)

    def go_back(self, last: Service, warning: str) -> None:
        """Does what the warning says, and checks that the earlier service returns."""
        machine = self.machine
        end, start = rules.way_back(machine.point, warning)
        machine.run(end)
        machine.settle()
        if last.state.is_relative_to(machine.disk) and last.has_disk != machine.has_disk:
            machine.disk_swap()
        if self.edited and 'OPTIONS' in warning:
            self.edited += ',' + start.partition(' -o ')[2]
            if last.cluster and "cluster's options" in warning:
                self.edited += ',' + self.options(['cluster'])
            machine.override_write(self.edited)
            start = f'systemctl start {machine.unit}'
        machine.run(start)
        seen = self.service_see()
        last.lease = self.undone.get(last.lease, last.lease)
        if not seen or not rules.is_same(last, *seen):
            raise Wrong(f"rule 2: the warning's command does not return to {last.state}")
        self.last = seen[0]
        self.returns += 1
