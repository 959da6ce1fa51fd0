"""Reads the flags of `run`, draws the stories, and prints them as JSON. README.md explains the steps."""
import argparse
import json
import os
import random

GOOD = ['', '', '', '', 'ttl', 'state=disk', 'state=disk', 'state=other', 'state=disk ttl', 'cluster', 'state=disk cluster']
BAD = ['typo', 'state=file', 'state=file', 'state=other typo', 'dead-etcd'] * 2 + ['state=other dead-etcd']  # the last takes 8 s
ENDS = ['unmount', 'unmount', 'stop', 'stop', 'stop', 'kill']


def mount_draw(dice: random.Random, systemd: bool) -> str:
    options = dice.choice(BAD if dice.random() < 0.25 else GOOD)
    boot = '--boot' if dice.random() < (0.4 if systemd else 0.1) else ''
    trouble = dice.choice([''] * 6 + ['^C', '^C^C'] + (['^C', 'TERM', 'full', 'no-inodes'] if systemd else []))
    if trouble and not systemd:
        options = dice.choice(['cluster', 'state=other cluster'])  # only etcd can make the command wait
    return f'mount {options} {boot} {trouble}'


def start_draw(dice: random.Random, systemd: bool) -> str:
    others = ['loktfs', 'loktfs ' + dice.choice(GOOD + BAD), 'mount', 'mount'] + ['restart'] * 2 * systemd
    return mount_draw(dice, systemd) if dice.random() < 0.6 else dice.choice(others)


def change_draw(dice: random.Random, systemd: bool) -> list[str]:
    """Returns what happens between two starts."""
    end = 'reboot' if dice.random() < 0.04 else dice.choice(ENDS)
    changes = [[end]] * 4 + [[], ['copy', end], [end, 'copy'], ['copy', 'restore'], ['protect', end], ['protect', 'copy', 'restore']]
    changes += [['disk', end], ['disk'], ['disk read-only']]
    if systemd:
        changes += [['override ' + dice.choice(['ttl', 'ttl', 'state=other']), end]]
    return dice.choice(changes)


def story_draw(seed: int, systemd: bool) -> list[str]:
    dice = random.Random(seed)
    steps = [f'mount {dice.choice(GOOD)} {dice.choice(["", "--boot" * systemd])}']
    for _ in range(dice.randint(1, 3)):
        steps += change_draw(dice, systemd) + [start_draw(dice, systemd)]
    if systemd and dice.random() < 0.3:
        steps.append(mount_draw(dice, systemd).replace('mount', 'retrying'))
    steps += ['stop', dice.choice(['mount', 'restart']) if systemd else 'mount']  # shows what has lasted
    return [' '.join(step.split()) for step in steps]


def main() -> None:
    parser = argparse.ArgumentParser(prog='tests/stories/comeback/run')
    parser.add_argument('--stories', type=int, default=20, metavar='N', help='how many to play (20)')
    parser.add_argument('--seed', type=int, default=1, help='that of the first story; the others count up (1)')
    parser.add_argument('--systemd', choices=['with', 'without', 'both'], default='both', help='both: odd seeds have it')
    parser.add_argument('--programs', metavar='DIR', help='has lokt and loktfs of another build')
    parser.add_argument('--story', action='append', metavar='"STEP; …"', help='plays these steps instead; may be repeated')
    parser.add_argument('--verbose', action='store_true', help='also prints the stories that pass')
    flags = parser.parse_args()
    modes = {'with': [True], 'without': [False], 'both': [False, True]}[flags.systemd]
    drawn = [(seed, modes[seed % len(modes)]) for seed in range(flags.seed, flags.seed + flags.stories)]
    stories = [{'seed': seed, 'systemd': systemd, 'steps': story_draw(seed, systemd)} for seed, systemd in drawn]
    if flags.story:
        stories = [{'seed': None, 'systemd': systemd, 'steps': [step.strip() for step in text.split(';')]}
                   for text in flags.story for systemd in modes]
    programs = flags.programs and os.path.abspath(flags.programs)
    print(json.dumps({'programs': programs, 'verbose': flags.verbose, 'stories': stories}, indent=1))


if __name__ == '__main__':
    main()
