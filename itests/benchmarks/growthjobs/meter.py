"""Measures the CPU time and the live heap of a node."""

import contextlib
import re
import socket
import time
from collections.abc import Iterator
from pathlib import Path

from harness import processes
from harness.failure import Failure, await_true

QUIET_WINDOW_SECONDS = 0.04
QUIET_SHARE = 0.25


def cgroup_of(pid: object) -> Path:
    mounts = re.findall(r"^\S+ (\S+) cgroup2 ", Path("/proc/mounts").read_text(), re.MULTILINE)
    if not mounts:
        raise Failure("cgroup v2 is not mounted; the benchmark needs it to count the CPU time of helper processes")
    return Path(mounts[0], re.findall(r"^0::/(.*)", Path(f"/proc/{pid}/cgroup").read_text(), re.MULTILINE)[0])


@contextlib.contextmanager
def new_cgroup(name: str) -> Iterator[Path]:
    """Creates a cgroup, and finally kills the processes in it."""
    cgroup = cgroup_of("self") / f"carousel-bench-{name}"
    cgroup.mkdir()
    try:
        yield cgroup
    finally:
        (cgroup / "cgroup.kill").write_text("1")
        await_true(f"{cgroup} is empty", lambda: "populated 0" in (cgroup / "cgroup.events").read_text())
        for events in sorted(cgroup.rglob("cgroup.events"), key=lambda path: -len(path.parts)):
            events.parent.rmdir()


class Meter:
    """The cgroup has the nodes and all processes that they start, and it keeps the time of those that have exited."""

    def __init__(self, cgroup: Path, pids: list[int]) -> None:
        self.kernel_threads: list[int] = []
        self._cgroup = cgroup
        self._pids = pids

    def cpu_seconds(self) -> float:
        """Returns the CPU time so far, without that of the JIT compilers."""
        nanos = 1000 * int((self._cgroup / "cpu.stat").read_text().split()[1])
        nanos += sum(int(Path(f"/proc/{pid}/schedstat").read_text().split()[0]) for pid in self.kernel_threads)
        return (nanos - processes.compiler_nanos(self._pids).total()) / 1e9

    def share(self, seconds: float) -> float:
        """Returns the share of one CPU that is used during the next seconds."""
        before, begin = self.cpu_seconds(), time.monotonic()
        time.sleep(seconds)
        return (self.cpu_seconds() - before) / (time.monotonic() - begin)

    def await_quiet(self) -> None:
        """Waits for the work that a node does after its response."""
        await_true(
            "the node has finished its work",
            lambda: self.share(QUIET_WINDOW_SECONDS) < QUIET_SHARE and not self._has_runnable_thread(),
            poll_seconds=0,
        )

    def live_heap_megabytes(self) -> float:
        """Collects the garbage of the first node, and returns the size of the remaining objects."""
        pid = self._pids[0]
        own_pid = re.findall(r"NSpid:.*\s(\d+)", Path(f"/proc/{pid}/status").read_text())[0]
        address = Path(f"/proc/{pid}/root/tmp/.java_pid{own_pid}")
        # jcmd opens this socket. A further JVM for each of the later requests would take longer than most rows.
        if not address.exists():
            processes.run(["nsenter", "--target", pid, "--mount", "--pid", "jcmd", own_pid, "VM.version"])
        with socket.socket(socket.AF_UNIX) as attached:
            attached.connect(str(address))
            attached.sendall(b"1\0jcmd\0GC.class_histogram\0\0\0")
            histogram = attached.makefile().read()
        # The collector leaves some gaps, which it fills with objects.
        sizes = re.findall(r"^ *\d+: +\d+ +(\d+) +(?!\S*jdk\.internal\.vm\.Filler)\S", histogram, re.MULTILINE)
        if not sizes:
            raise Failure(f"the node returned no class histogram: {histogram[:200]}")
        return sum(map(int, sizes)) / 1e6

    def _has_runnable_thread(self) -> bool:
        """On a busy machine, a thread that waits for a CPU would otherwise look idle."""
        for thread in (thread for pid in self._pids for thread in Path(f"/proc/{pid}/task").iterdir()):
            with contextlib.suppress(FileNotFoundError, ProcessLookupError):
                name, _, fields = (thread / "stat").read_text().rpartition(") ")
                if fields.startswith("R") and "CompilerThre" not in name:
                    return True
        return False
