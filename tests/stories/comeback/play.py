"""Plays the stories of plan.json in the guest. For a reboot it saves its place and exits, and `run` starts it again."""
import contextlib
import json
import pickle
import shlex
import subprocess
import sys
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from admin import Admin
from machine import ETCD, Machine, Wrong, ask, wait_until

REBOOT = 75
PLAN = json.loads(Path(__file__).with_name('plan.json').read_text())
PLACE = Path(__file__).with_name('place.pickle')


@dataclass
class Place:
    story: int = 0
    step: int = 0
    admin: Admin | None = None
    failures: int = 0
    returns: int = 0


@contextlib.contextmanager
def systemd_hidden() -> Iterator[None]:
    """Programs take a machine without /run/systemd/system for one without systemd; see sd_booted(3)."""
    subprocess.run(['mount', '-t', 'tmpfs', 'none', '/run/systemd'], check=True)
    try:
        yield
    finally:
        subprocess.run(['umount', '/run/systemd'], check=True)


def steps_play(place: Place, admin: Admin, steps: list[str]) -> None:
    if place.step > 0:
        admin.look()  # after a reboot
    for step in steps[place.step:]:
        place.step += 1
        admin.step(step)
        if step == 'reboot':
            PLACE.write_bytes(pickle.dumps(place))
            sys.exit(REBOOT)


def repeat_command(story: dict[str, Any]) -> str:
    words = ['tests/stories/comeback/run', '--systemd', 'with' if story['systemd'] else 'without']
    words += ['--story', '; '.join(story['steps'])] if story['seed'] is None else ['--seed', str(story['seed']), '--stories', '1']
    return shlex.join(words + ['--programs', PLAN['programs']] * bool(PLAN['programs']))


def story_play(place: Place, story: dict[str, Any]) -> None:
    admin = place.admin = place.admin or Admin(Machine(f's{place.story}', story['systemd']))
    verdict = 'ok'
    try:
        with contextlib.nullcontext() if story['systemd'] else systemd_hidden():
            steps_play(place, admin, story['steps'])
    except (Wrong, OSError) as wrong:
        verdict = f'FAIL: {wrong}'
        place.failures += 1
    if verdict != 'ok' or PLAN['verbose']:
        print(*admin.machine.transcript, verdict, sep='\n')
        print(f'story: {"; ".join(story["steps"][:place.step])}\nrepeat: {repeat_command(story)}\n')
    admin.machine.clear()
    place.returns += admin.returns


def main() -> None:
    place = pickle.loads(PLACE.read_bytes()) if PLACE.exists() else Place()
    wait_until(lambda: 'OK' in ask('etcdctl', '--endpoints', ETCD, 'put', 'comeback', 'up'), 'etcd does not start')
    for story in PLAN['stories'][place.story:]:
        story_play(place, story)
        place.story, place.step, place.admin = place.story + 1, 0, None
    print(f'{place.failures} of {place.story} stories failed; {place.returns} warnings led back to the earlier service')
    sys.exit(place.failures > 0)


if __name__ == '__main__':
    main()
