"""Starts child processes, stops them on every exit, and reads their resource usage."""

import contextlib
import os
import re
import shlex
import signal
import subprocess
import time
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from pathlib import Path
from typing import Any

from harness.failure import TIMEOUT_SECONDS, Failure, Interrupted

STOP_SIGNALS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)


def fail_on_signals() -> None:
    """Turns the first stop signal into a Failure and ignores later ones, so that the clean-up can finish."""

    def interrupt(*_: object) -> None:
        for number in STOP_SIGNALS:
            signal.signal(number, signal.SIG_IGN)
        raise Interrupted("interrupted")

    for number in STOP_SIGNALS:
        signal.signal(number, interrupt)


@contextlib.contextmanager
def signals_deferred() -> Iterator[None]:
    previous = signal.pthread_sigmask(signal.SIG_BLOCK, STOP_SIGNALS)
    try:
        yield
    finally:
        signal.pthread_sigmask(signal.SIG_SETMASK, previous)


@contextlib.contextmanager
def spawn(
    command: Sequence[object], stop_signal: int = signal.SIGKILL, **arguments: Any
) -> Iterator[subprocess.Popen[str]]:
    """Runs a process until the end of the block. Further arguments are those of Popen."""
    with subprocess.Popen(list(map(str, command)), text=True, **arguments) as process:
        try:
            yield process
        finally:
            process.send_signal(stop_signal)


def output_of(process: subprocess.Popen[str], timeout_seconds: float = TIMEOUT_SECONDS) -> str:
    """Waits until the process has exited successfully, and returns its standard output."""
    output, errors = process.communicate(timeout=timeout_seconds)
    if process.returncode != 0:
        command = shlex.join(map(str, process.args)) if isinstance(process.args, list) else process.args
        raise Failure(f"exit status {process.returncode} from {command!s}: {(errors or output or '').strip()[-2000:]}")
    return output


def run(command: Sequence[object], timeout_seconds: float = TIMEOUT_SECONDS, **arguments: Any) -> str:
    """Runs a command and returns its standard output. After an interrupt, the command may clean up."""
    with spawn(command, signal.SIGTERM, stdout=subprocess.PIPE, stderr=subprocess.PIPE, **arguments) as process:
        return output_of(process, timeout_seconds)


def cpu_nanos(pids: Iterable[int]) -> int:
    """Returns the total CPU time of the processes, including their threads that have exited."""
    # The clock id is the one that clock_getcpuclockid(3) returns. Python has no binding for that function.
    return sum(time.clock_gettime_ns((~pid << 3) | 2) for pid in pids)


def compiler_nanos(pids: Iterable[int]) -> Counter[Path]:
    """Returns the CPU time of each thread of the JVMs' JIT compilers."""
    nanos: Counter[Path] = Counter()
    for pid in pids:
        for thread in Path(f"/proc/{pid}/task").iterdir():
            with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                if "CompilerThre" in (thread / "comm").read_text():
                    nanos[thread] = int((thread / "schedstat").read_text().split()[0])
    return nanos


def children_cpu_nanos(pid: int) -> int:
    """Returns the CPU time of the children that the process has waited for. The resolution is one clock tick."""
    user, system = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[13:15]
    return (int(user) + int(system)) * 10**9 // os.sysconf("SC_CLK_TCK")


def thread_count(pid: int) -> int:
    return len(list(Path(f"/proc/{pid}/task").iterdir()))


def resident_megabytes(pid: int, *, peak: bool = False) -> float:
    field = "VmHWM" if peak else "VmRSS"
    kibibytes = re.findall(rf"{field}:\s*(\d+)", Path(f"/proc/{pid}/status").read_text())
    if not kibibytes:
        raise Failure(f"process {pid} has exited")
    return int(kibibytes[0]) * 1024 / 1e6
