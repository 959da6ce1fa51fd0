"""Waits for states, and runs commands. A failure is a RuntimeError that says what failed."""

import http.client
import subprocess
import time
from typing import Callable, Optional, TypeVar

T = TypeVar("T")
PATIENCE = 60  # seconds; other faults may be in the way meanwhile


def command(*words: str, text: str = "") -> str:
    """Runs a command with `text` as its input, and returns its output."""
    done = subprocess.run(words, input=text, capture_output=True, text=True, check=False, timeout=PATIENCE)
    if done.returncode != 0:
        raise RuntimeError(f"{' '.join(words)}: {done.stderr.strip()}")
    return done.stdout


def until(what: str, attempt: Callable[[], Optional[T]], pause: float = 0.05) -> T:
    """Repeats an attempt until it returns a true value."""
    end, why = time.monotonic() + PATIENCE, ""
    while time.monotonic() < end:
        try:
            if result := attempt():
                return result
        except (OSError, RuntimeError, http.client.HTTPException) as error:
            why = f": {error}"
        time.sleep(pause)
    raise RuntimeError(f"waited {PATIENCE} s until {what}{why}")
