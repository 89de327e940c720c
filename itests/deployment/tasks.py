"""The threads of a run. The first failure in any of them ends the waits of all others."""

import threading
import traceback
from collections.abc import Callable, Iterable
from datetime import datetime

from waiting import POLL_SECONDS, TIMEOUT_SECONDS, Failed, until, within

__all__ = ["TIMEOUT_SECONDS", "Failed", "Tasks"]


class Tasks:
    def __init__(self, is_quiet: bool = False, prefix: str = "") -> None:
        self.failure = ""
        self.lines: list[str] = []
        # A fixture adds its nodes here, so that every timeout of the run shows their logs.
        self.node_logs: dict[str, Callable[[], str]] = {}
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

    def within(self, seconds: float, condition: Callable[[], object], poll_seconds: float = POLL_SECONDS) -> bool:
        """Returns whether the condition became true in time."""
        return within(seconds, condition, poll_seconds, self.sleep)

    def until(
        self,
        description: str,
        condition: Callable[[], object],
        poll_seconds: float = POLL_SECONDS,
        timeout_seconds: float | None = None,
        state: Callable[[], object] | None = None,
    ) -> None:
        """Calls waiting.until with the nodes' logs. A script may raise this module's TIMEOUT_SECONDS, the default."""
        seconds = TIMEOUT_SECONDS if timeout_seconds is None else timeout_seconds
        until(description, condition, poll_seconds, seconds, state=state, logs=self.node_logs, sleep=self.sleep)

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
