"""Waits for conditions in all Python tests. A timeout reports enough to tell a fault from an overloaded machine."""

import asyncio
import os
import re
import textwrap
import time
from collections.abc import Awaitable, Callable, Mapping
from pathlib import Path

# No correct step takes this long, even on a busy machine.
TIMEOUT_SECONDS = 180.0
POLL_SECONDS = 0.1
LOG_LINES = 20
TAIL_BYTES = 64 * 1024
CPU_PRESSURE = Path("/proc/pressure/cpu")

# For each node's name, a function that returns its log or the end of it. Only a timeout calls these functions.
Logs = Mapping[str, Callable[[], str]]


class Failed(Exception):
    """A check or a step has failed. The message is printed without a stack trace."""


class TimedOut(Failed):
    """A condition has not become true in time."""


def tail(file: Path) -> str:
    """Returns the end of a log file."""
    with file.open("rb") as log:
        log.seek(max(0, log.seek(0, os.SEEK_END) - TAIL_BYTES))
        return log.read().decode(errors="replace")


def _stalled_seconds() -> float | None:
    """Returns for how long at least one task has waited for a CPU since the boot, if the kernel counts that."""
    try:
        micros = re.match(r"some .*total=(\d+)", CPU_PRESSURE.read_text())
    except OSError:
        return None
    return int(micros[1]) / 1e6 if micros else None


def _read(source: Callable[[], object]) -> str:
    try:
        return textwrap.indent(str(source()).rstrip() or "(empty)", "    ")
    except Exception as error:  # It must not hide the timeout.
        return f"    (not available: {error})"


class Wait:
    """Measures one wait from its creation. Only a wait whose deadline moves needs to use this class directly."""

    def __init__(self, description: str, logs: Logs | None = None) -> None:
        self._description = description
        self._logs = logs
        self._start_seconds = time.monotonic()
        self._stalled_seconds = _stalled_seconds()

    def timed_out(self, state: Callable[[], object] | None = None) -> TimedOut:
        seconds, stalled_seconds = time.monotonic() - self._start_seconds, _stalled_seconds()
        lines = [f"timed out after {seconds:.0f} s waiting until {self._description}"]
        if state:
            lines += ["Current state:", _read(state)]
        for name, log in sorted((self._logs or {}).items()):
            lines += [f"Last log lines of {name}:", *_read(log).splitlines()[-LOG_LINES:]]
        if stalled_seconds is None or self._stalled_seconds is None:
            lines.append(f"CPU pressure: unknown, because {CPU_PRESSURE} is not available")
        else:
            share = (stalled_seconds - self._stalled_seconds) / seconds
            lines.append(f"CPU pressure: tasks were waiting for a CPU during {100 * share:.0f} % of the wait")
        return TimedOut("\n".join(lines))


def within(
    seconds: float,
    condition: Callable[[], object],
    poll_seconds: float = POLL_SECONDS,
    sleep: Callable[[float], None] = time.sleep,
) -> bool:
    """Returns whether the condition became true in time. Use it to observe what need not or must not happen."""
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            return False
        sleep(poll_seconds)
    return True


def until(
    description: str,
    condition: Callable[[], object],
    poll_seconds: float = POLL_SECONDS,
    timeout_seconds: float = TIMEOUT_SECONDS,
    *,
    state: Callable[[], object] | None = None,
    logs: Logs | None = None,
    sleep: Callable[[float], None] = time.sleep,
) -> None:
    """Polls the condition until it is true, or raises TimedOut. An exception from it or from sleep ends the wait.

    The description completes "waiting until". After a timeout, state returns what was found instead.
    """
    wait = Wait(description, logs)
    if not within(timeout_seconds, condition, poll_seconds, sleep):
        raise wait.timed_out(state)


async def until_async(
    description: str,
    condition: Callable[[], Awaitable[object]],
    poll_seconds: float = POLL_SECONDS,
    timeout_seconds: float = TIMEOUT_SECONDS,
    *,
    logs: Logs | None = None,
) -> None:
    """Acts as until() in a coroutine. The timeout also cancels a condition that does not return."""
    wait = Wait(description, logs)
    try:
        async with asyncio.timeout(timeout_seconds):
            while not await condition():
                await asyncio.sleep(poll_seconds)
    except TimeoutError:
        raise wait.timed_out() from None
