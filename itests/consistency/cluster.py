"""Starts and stops the members' JVMs, sends requests to them, and records the history."""

import asyncio
import contextlib
import os
import shutil
import signal
import subprocess
import time
import zipfile
from collections import Counter
from collections.abc import Awaitable, Callable
from functools import partial
from pathlib import Path

import network
from history import Operation, Outcome
from waiting import Failed, tail, until_async

ROOT = Path(__file__).resolve().parents[2]
LIBRARY = ROOT / "samples/java/target/samples.jar"
CLASSES = ROOT / "itests/system/target/test-classes"
MAIN_CLASS = "carousel.itests.consistency.ConsistencyMember"

CLOCK_TICKS = os.sysconf("SC_CLK_TCK")

NODES = (1, 2, 3, 4, 5, 6)
FIRST_MEMBERS = NODES[:5]
MAX_PENDING_PER_NODE = 10
POLL_SECONDS = 0.25

# The library derives the size of its log from the heap, so a small heap makes snapshots frequent.
JAVA_OPTIONS = (
    "-Xmx64m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData"
    " -XX:+DisplayVMOutputToStderr -Xlog:disable -Dorg.slf4j.simpleLogger.showDateTime=true"
    " -Dorg.slf4j.simpleLogger.dateTimeFormat=HH:mm:ss.SSS"
).split()


def prepare_java(directory: Path) -> list[str]:
    """Returns the command that runs a member. It uses copies of the classes, so a later build does not affect it."""
    library = shutil.copy(LIBRARY, directory / "library.jar")
    with zipfile.ZipFile(directory / "member.jar", "w") as jar:
        for file in (CLASSES / MAIN_CLASS.replace(".", "/")).parent.glob("*.class"):
            jar.write(file, file.relative_to(CLASSES))
    java = f"{os.environ['JAVA_HOME']}/bin/java" if "JAVA_HOME" in os.environ else "java"
    command = [java, *JAVA_OPTIONS, f"-Djava.io.tmpdir={directory}", "-cp", f"{library}:{jar.filename}"]
    # Restarts use most of the test's CPU time. A class data archive from a cluster of one node shortens them.
    archive = directory / "classes.jsa"
    arguments = [MAIN_CLASS, str(directory / "archive-node"), f"1={network.address(1)}"]
    with (directory / "archive-node.log").open("w") as log:
        training = [*network.inside(1), *command, f"-XX:ArchiveClassesAtExit={archive}", *arguments]
        subprocess.run(training, input=b"1 put key value\n", stdout=log, stderr=log, check=True, timeout=300)
    return [*command, f"-XX:SharedArchiveFile={archive}", MAIN_CLASS]


class Jvm:
    """One process of a member, from its start to its exit."""

    def __init__(self, process: asyncio.subprocess.Process) -> None:
        self.process = process
        self.is_ready = False
        self.is_paused = False
        self.is_stopping = False
        self.has_filled_heap = False
        self.pending: dict[int, tuple[Operation, asyncio.Event]] = {}

    def has_capacity(self) -> bool:
        """Returns whether clients may send more requests. The limit keeps the checker's search small."""
        return len(self.pending) < MAX_PENDING_PER_NODE

    def signal(self, number: signal.Signals) -> None:
        with contextlib.suppress(ProcessLookupError):
            self.process.send_signal(number)


class Cluster:
    """The running members. Starting, stopping, pausing and resuming do nothing if the node is already in that state."""

    def __init__(self, directory: Path, java: list[str], tasks: asyncio.TaskGroup) -> None:
        self.history: list[Operation] = []
        self.counts: Counter[str] = Counter()
        self.jvms: dict[int, Jvm] = {}
        self.addresses = {node: network.address(node) for node in NODES}
        # The nodes that should run, each with the member list of its builder. That list is outdated during a change.
        self.members = {node: {each: self.addresses[each] for each in FIRST_MEMBERS} for node in FIRST_MEMBERS}
        self._directory = directory
        self._java = java
        self._tasks = tasks
        self._start_seconds = time.monotonic()
        self._changing = asyncio.Lock()

    def now(self) -> float:
        return time.monotonic() - self._start_seconds

    def cpu_seconds(self) -> float:
        """Returns the CPU time that the driver and all members have used."""
        usage = os.times()
        ticks = 0
        for jvm in self.jvms.values():
            with contextlib.suppress(OSError):  # The time of a member that has exited is part of the driver's.
                fields = Path(f"/proc/{jvm.process.pid}/stat").read_text().rpartition(")")[2].split()
                ticks += int(fields[11]) + int(fields[12])
        return usage.user + usage.system + usage.children_user + usage.children_system + ticks / CLOCK_TICKS

    def log(self, text: str) -> None:
        with (self._directory / "faults.log").open("a") as file:
            print(f"{time.strftime('%T')} {self.now():.3f} {text}", file=file)

    async def until(self, description: str, condition: Callable[[], Awaitable[bool]]) -> None:
        logs = {f"node {node}": partial(tail, self._log_file(node)) for node in self.members}
        await until_async(description, condition, POLL_SECONDS, logs=logs)

    def enlist(self, node: int) -> None:
        """Gives a node's builder the present members and addresses, including its own."""
        self.members[node] = {each: self.addresses[each] for each in sorted({*self.members, node})}

    def change_address(self, node: int) -> None:
        """Chooses the node's other address for the member lists that follow."""
        addresses = (network.address(node, host) for host in network.HOSTS)
        self.addresses[node] = next(each for each in addresses if each != self.addresses[node])

    async def start(self, node: int) -> None:
        async with self._changing:
            if node in self.jvms or node not in self.members:
                return
            members = [f"{member}={address}" for member, address in self.members[node].items()]
            command = [*network.inside(node), *self._java, str(self._data(node)), *members]
            with self._log_file(node).open("a") as log:
                print(f"=== started at {self.now():.3f}", file=log, flush=True)
                # The kernel kills the member, even a paused one, if the driver dies.
                process = await asyncio.create_subprocess_exec(
                    *["setpriv", "--pdeathsig", "KILL", *command],
                    stdin=subprocess.PIPE,
                    stdout=subprocess.PIPE,
                    stderr=log,
                    cwd=self._directory,
                    limit=1 << 24,
                )
            self.jvms[node] = Jvm(process)
            self.counts["JVM starts"] += 1
            self._tasks.create_task(self._read(node, self.jvms[node]))

    async def stop(self, nodes: list[int], number: signal.Signals = signal.SIGKILL, gap_seconds: float = 0) -> None:
        """Sends the signal to all the nodes, and then waits for their exit."""
        async with self._changing:
            stopped = [self.jvms.pop(node) for node in nodes if node in self.jvms]
            for jvm in stopped:
                jvm.is_stopping = True
                jvm.signal(number)
                jvm.signal(signal.SIGCONT)
                if gap_seconds:
                    await asyncio.sleep(gap_seconds)
            for jvm in stopped:
                await jvm.process.wait()

    async def wipe(self, node: int) -> None:
        await self.stop([node])
        if self._data(node).exists():
            shutil.rmtree(self._data(node))
            self.counts["deleted data directories"] += 1

    def pause(self, node: int, pauses: bool) -> None:
        if jvm := self.jvms.get(node):
            jvm.is_paused = pauses
            jvm.signal(signal.SIGSTOP if pauses else signal.SIGCONT)

    def ready(self) -> list[int]:
        """Returns the nodes that accept requests, including the paused ones."""
        return sorted(node for node, jvm in self.jvms.items() if jvm.is_ready)

    async def call(self, node: int, kind: str, *arguments: object) -> Operation:
        """Sends a request and waits for its response or the member's exit. A node that is not ready rejects it."""
        operation = Operation(node, kind, [str(each) for each in arguments], self.now())
        jvm = self.jvms.get(node)
        if jvm is None or not jvm.is_ready:
            operation.outcome, operation.result = Outcome.NOT_APPLIED, "The node is not running."
            return operation
        number = len(self.history)
        self.history.append(operation)
        done = asyncio.Event()
        jvm.pending[number] = (operation, done)
        assert jvm.process.stdin
        jvm.process.stdin.write(f"{number} {' '.join([kind, *operation.arguments])}\n".encode())
        await done.wait()
        return operation

    def _log_file(self, node: int) -> Path:
        return self._directory / f"node{node}.log"

    def _data(self, node: int) -> Path:
        return self._directory / f"data{node}"

    async def _read(self, node: int, jvm: Jvm) -> None:
        assert jvm.process.stdout
        async for line in jvm.process.stdout:
            if line == b"ready\n":
                jvm.is_ready = True
            elif line.startswith(b"held ") and line.endswith(b"\n"):
                jvm.pending[int(line.split()[1])][0].began_while_held = True
            elif line.endswith(b"\n"):  # A kill can truncate the last line.
                number, outcome, result = line.decode()[:-1].split(" ", 2)
                if jvm.is_stopping and outcome == Outcome.ERROR and "IllegalStateException" in result:
                    outcome = Outcome.UNKNOWN  # This is the documented response of a closed node.
                if jvm.has_filled_heap and outcome == Outcome.ERROR:
                    outcome = Outcome.UNKNOWN  # Any call can fail with an OutOfMemoryError or its consequences.
                self._complete(jvm, int(number), Outcome(outcome), result)
        if not jvm.is_stopping:
            raise Failed(f"Node {node} exited by itself with the status {await jvm.process.wait()}.")
        for pending in list(jvm.pending):
            self._complete(jvm, pending, Outcome.UNKNOWN, "The process was stopped.")

    def _complete(self, jvm: Jvm, number: int, outcome: Outcome, result: str) -> None:
        operation, done = jvm.pending.pop(number)
        operation.end_seconds, operation.outcome, operation.result = self.now(), outcome, result
        done.set()
