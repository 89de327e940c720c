"""The threads of a run. The first failure in any of them ends the waits of all others."""

import threading
import time
import traceback
from collections.abc import Callable, Iterable
from datetime import datetime

# No correct step takes this long, even on a busy machine.
TIMEOUT_SECONDS = 180.0


class Failed(Exception):
    """A check or a step has failed. The message is printed without a stack trace."""


class Tasks:
    def __init__(self, is_quiet: bool = False, prefix: str = "") -> None:
        self.failure = ""
        self.lines: list[str] = []
        self._is_quiet = is_quiet
        self._prefix = prefix
        self._is_over = threading.Event()
        self._threads: list[threading.Thread] = []

    def log(self, message: str) -> None:
        """Prints a line with the time of day, as the hosts' journals show it."""
        line = f"{datetime.now().isoformat(timespec='milliseconds')[11:]} {self._prefix}{message}"
        self.lines.append(line)
        if not self._is_quiet:
            print(line + "\n", end="", flush=True)

    def fail(self, message: str) -> None:
        if not self._is_over.is_set():
            self.failure = message
            self._is_over.set()
            self.log(f"FAILED: {message}")

    def sleep(self, seconds: float) -> None:
        if self._is_over.wait(seconds):
            raise Failed(self.failure)

    def within(self, seconds: float, condition: Callable[[], object], poll_seconds: float = 0.1) -> bool:
        """Returns whether the condition became true in time."""
        deadline = time.monotonic() + seconds
        while not condition():
            if time.monotonic() > deadline:
                return False
            self.sleep(poll_seconds)
        return True

    def until(
        self,
        description: str,
        condition: Callable[[], object],
        poll_seconds: float = 0.1,
        timeout_seconds: float = TIMEOUT_SECONDS,
    ) -> None:
        if not self.within(timeout_seconds, condition, poll_seconds):
            raise Failed(f"timed out after {timeout_seconds:.0f} s waiting until {description}")

    def start(self, task: Callable[[], object]) -> threading.Thread:
        def run() -> None:
            try:
                task()
            except Failed as failure:
                self.fail(str(failure))
            except Exception:
                self.fail(traceback.format_exc())

        thread = threading.Thread(target=run, daemon=True)
        thread.start()
        self._threads.append(thread)
        return thread

    def concurrently(self, tasks: Iterable[Callable[[], object]]) -> None:
        for thread in [self.start(task) for task in tasks]:
            thread.join()
        self.sleep(0)

    def stop(self) -> None:
        self._is_over.set()
        for thread in self._threads:
            thread.join()
