"""Judges a node's status by what a client sees. All fault tests use these rules.

Java tests run it as "judge.py outage|repaired|may-stop COMMAND...", where COMMAND is the node's "carousel cluster".
For an outage, the test must keep its client unserved meanwhile. Exit status: 0 if the status is right, otherwise 1.
"""

import contextlib
import re
import subprocess
import sys
import time
from collections.abc import Callable, Iterator, Sequence
from pathlib import Path

from tasks import Failed, Tasks

# After an outage of this length, every node must know that something is wrong.
LASTING_OUTAGE_SECONDS = 14
RECHECK_SECONDS = 5
CHECK = "status --check"

# Runs "carousel cluster" with these arguments on one node, and returns the exit status and the output.
Cluster = Callable[[str], tuple[int, str]]


def local_cluster(command: Sequence[str | Path]) -> Cluster:
    def run(arguments: str) -> tuple[int, str]:
        result = subprocess.run([*command, *arguments.split()], capture_output=True, text=True, check=False)
        return result.returncode, result.stdout + result.stderr

    return run


def end_kill_warnings(check_output: str, run: Callable[[str, str], object]) -> None:
    """Follows the advice for each reported kill, whose warning would last an hour. run takes a host and a command.

    A fault that overlaps a planned stop causes such a kill. Only a test that checks the data itself may call this.
    """
    for nodes, name in re.findall(r"^WARNING: (.+?): At \S+, application (\S+) was killed", check_output, re.MULTILINE):
        for node in nodes.split(", "):
            run(node.split()[0], f"carousel sam start {name}")


class Judge:
    def __init__(self, tasks: Tasks, cluster: Cluster) -> None:
        self._tasks = tasks
        self._cluster = cluster

    def expect_fault(self, outage_seconds: float, has_ended: Callable[[], object]) -> None:
        """Fails if the check is OK twice in a lasting outage. Once could be just before the recovery."""
        for wait_seconds in (LASTING_OUTAGE_SECONDS - outage_seconds, RECHECK_SECONDS, RECHECK_SECONDS):
            if wait_seconds <= 0:
                continue
            status, output = self._cluster(CHECK)
            if status != 0 or self._tasks.within(wait_seconds, has_ended):
                return
        raise Failed(f"the client is not served, but the check says: {output}")

    def await_ok(self) -> None:
        """Waits until the check is OK after a repair."""
        self._tasks.until(
            "the check is OK", lambda: self._cluster(CHECK)[0] == 0, 0.5, state=lambda: self._cluster(CHECK)[1]
        )

    def expect_ok(self) -> None:
        """Fails on a false alarm."""
        status, output = self._cluster(CHECK)
        if status != 0:
            raise Failed(f"nothing is wrong, but the check says: {output}")

    def may_stop(self) -> bool:
        status, output = self._cluster("ok-to-stop")
        self._tasks.log(f"  {output.strip()}")
        return status == 0

    @contextlib.contextmanager
    def stopping(self, is_served: Callable[[], object]) -> Iterator[None]:
        """Surrounds the stop of the node. If the node has called that safe, the service must return without it."""
        is_safe = self.may_stop()
        yield
        if is_safe:
            self._tasks.until("the service returns after a stop that was called safe", is_served)


def main(expectation: str, command: Sequence[str]) -> None:
    tasks = Tasks()
    judge = Judge(tasks, local_cluster(command))
    if expectation == "outage":
        begin = time.monotonic()
        judge.expect_fault(0, lambda: False)
        # The first fault may have been a passing one, such as a ring change.
        tasks.sleep(max(0, begin + LASTING_OUTAGE_SECONDS - time.monotonic()))
        judge.expect_fault(LASTING_OUTAGE_SECONDS, lambda: False)
    elif expectation == "repaired":
        judge.await_ok()
    else:
        tasks.until("the node may stop", judge.may_stop, 0.5)


if __name__ == "__main__":
    main(sys.argv[1], sys.argv[2:])
