"""The error that ends a benchmark."""

import sys
from collections.abc import Callable
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "deployment"))

from waiting import Logs, TimedOut, until  # noqa: E402

TIMEOUT_SECONDS = 150
POLL_SECONDS = 0.05


class Failure(Exception):
    """A benchmark cannot continue. The message is printed without a stack trace."""


class Interrupted(Failure):
    """The user has stopped the benchmark."""


def await_true(
    description: str,
    condition: Callable[[], object],
    seconds: float = TIMEOUT_SECONDS,
    poll_seconds: float = POLL_SECONDS,
    logs: Logs | None = None,
) -> None:
    try:
        until(description, condition, poll_seconds, seconds, logs=logs)
    except TimedOut as timeout:
        raise Failure(str(timeout)) from None
