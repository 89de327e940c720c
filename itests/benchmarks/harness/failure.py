"""The error that ends a benchmark."""

import time
from collections.abc import Callable

TIMEOUT_SECONDS = 150
POLL_SECONDS = 0.05


class Failure(Exception):
    """A benchmark cannot continue. The message is printed without a stack trace."""


def await_true(
    description: str,
    condition: Callable[[], object],
    seconds: float = TIMEOUT_SECONDS,
    poll_seconds: float = POLL_SECONDS,
) -> None:
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            raise Failure(f"timed out after {seconds:.0f} s waiting until {description}")
        time.sleep(poll_seconds)
