"""Counts the refused upgrades of a run, and fails the run if no fault explains one."""

import time


class Refusals:
    def __init__(self) -> None:
        self.upgrades = self.count = 0
        self.active: set[object] = set()
        self.mended = 0.0  # when the last fault has ended

    def fault_begin(self, fault: object) -> None:
        self.active.add(fault)

    def fault_end(self, fault: object) -> None:
        if fault in self.active:
            self.mended = time.monotonic()
            self.active.remove(fault)

    def note(self, host: str, since: float, refused: bool) -> None:
        """Notes an upgrade that began at `since`, and has just ended."""
        self.upgrades += 1
        self.count += refused
        if refused and not self.active and self.mended < since:
            raise RuntimeError(f"the upgrade of {host} was refused while no fault was active; see its daemon.log")

    def __str__(self) -> str:
        return f"{self.count} of {self.upgrades} upgrades refused"
