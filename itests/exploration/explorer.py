"""Runs targets with consecutive seeds until their time is used up, and collects the failures."""

import os
import shlex
import shutil
import subprocess
import threading
import time
from collections.abc import Callable, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from pathlib import Path

from targets import JUNIT_CONSOLE, ROOT, Deployment, Simulator

# A turn is long enough for the JVM to warm up, and short enough that an interrupted exploration loses little.
MAX_TURN_SECONDS = 180
# The first batches include the JVM's start, and seeds differ in cost, so a batch grows only by this factor.
MAX_GROWTH = 10
FAILED_STATUS = 1
CANNOT_RUN_STATUS = 77
# The time that a process gets to remove its containers and namespaces.
STOP_SECONDS = 120


@dataclass
class Progress:
    next_seed: int
    seeds: int = 0
    seconds: float = 0
    seeds_per_second: float = 0
    last_batch: int = 0
    failures: list[str] = field(default_factory=list)
    misses: list[str] = field(default_factory=list)
    skip_reason: str = ""


def java_command(module: str, copies: Path) -> list[str]:
    """Copies a module's classes and jars, so that a later build cannot disturb the run, and returns how to run them."""
    target = ROOT / module / "target"
    jars = (target / "test-class-path").read_text().split(":")
    class_path = []
    for entry in [target / "test-classes", target / "classes", *map(Path, jars), JUNIT_CONSOLE]:
        copy = copies / entry.relative_to(ROOT) if entry.is_relative_to(ROOT) else entry
        if not copy.exists():
            copy.parent.mkdir(parents=True, exist_ok=True)
            if entry.is_dir():
                shutil.copytree(entry, copy)
            else:
                shutil.copy(entry, copy)
        class_path.append(str(copy))
    java = Path(os.environ["JAVA_HOME"], "bin/java") if "JAVA_HOME" in os.environ else "java"
    return [str(java), "-XX:+UseSerialGC", "-XX:ActiveProcessorCount=1", "-cp", ":".join(class_path)]


class Explorer:
    def __init__(self, logs: Path, first_seed: int, hang_seconds: float) -> None:
        self.progress: dict[str, Progress] = {}
        self.interrupted = threading.Event()
        self._logs = logs
        self._first_seed = first_seed
        self._hang_seconds = hang_seconds
        self._lock = threading.Lock()

    def simulate(
        self, simulators: Sequence[Simulator], java: Callable[[str], list[str]], seconds: float, jobs: int
    ) -> None:
        """Gives each simulator its share of the time, in turns. Each runs at least one batch."""
        commands = {each.module: java(each.module) for each in simulators}
        end = time.monotonic() + seconds
        seconds_per_weight = seconds * jobs / sum(each.weight for each in simulators)
        self.progress.update({each.name: Progress(self._first_seed) for each in simulators})
        # Includes the expected time of running batches, so that the jobs do not all choose the same simulator.
        booked = dict.fromkeys(simulators, 0.0)

        def work() -> None:
            while not self.interrupted.is_set():
                with self._lock:
                    simulator = min(booked, key=lambda each: booked[each] / each.weight)
                    progress = self.progress[simulator.name]
                    left_seconds = end - time.monotonic()
                    if left_seconds <= 0 and progress.last_batch:
                        return
                    share_seconds = max(seconds_per_weight * simulator.weight - booked[simulator], 1)
                    turn_seconds = max(min(MAX_TURN_SECONDS, left_seconds, share_seconds), 1)
                    count = min(int(progress.seeds_per_second * turn_seconds), MAX_GROWTH * progress.last_batch)
                    count = max(count, simulator.first_batch)
                    first = progress.next_seed
                    progress.next_seed += count
                    progress.last_batch = count
                    booked[simulator] += turn_seconds
                used_seconds = self.run_batch(simulator, commands[simulator.module], first, count)
                with self._lock:
                    booked[simulator] += used_seconds - turn_seconds
                    if progress.skip_reason:
                        booked[simulator] = float("inf")
                        if all(self.progress[each.name].skip_reason for each in simulators):
                            return

        with ThreadPoolExecutor(jobs) as pool:
            for job in [pool.submit(work) for _ in range(jobs)]:
                job.result()

    def run_batch(self, simulator: Simulator, java: list[str], first: int, count: int) -> float:
        """Runs consecutive seeds in one JVM, and returns how many seconds that took."""
        log = self._logs / f"{simulator.name}-{first}.log"
        command = [*java, *simulator.java_arguments(first, count)]
        status, seconds = self._run(command, ROOT / simulator.module, log, MAX_TURN_SECONDS)
        is_interrupted = self.interrupted.is_set() and status not in (0, FAILED_STATUS)
        verdict = simulator.verdict(log.read_text(errors="replace"), is_interrupted)
        with self._lock:
            progress = self.progress.setdefault(simulator.name, Progress(first))
            progress.seconds += seconds
            progress.seeds += verdict.seeds
            progress.seeds_per_second = verdict.seeds / seconds
            problem = "hangs" if status is None and not is_interrupted else "failed"
            for miss in verdict.misses:
                progress.misses.append(f"{simulator.name}: {miss}")
                print(progress.misses[-1], flush=True)
            for seed in verdict.failed:
                self._fail(simulator.name, f"seed {seed} {problem}", simulator.repeat(seed), log)
            if is_interrupted:
                return seconds
            # A process that passes without a seed has tested nothing.
            if not verdict.seeds or (status != 0 and not verdict.failed):
                repeat = f"./carousel explore {simulator.name} --seed {first} --seeds {count}"
                self._fail(simulator.name, f"the batch from seed {first} {problem}", repeat, log)
                progress.skip_reason = "" if verdict.seeds else "stopped, because a batch finished no seed"
            elif not verdict.failed:
                print(f"{simulator.name}: {verdict.seeds} seeds from {first} passed in {seconds:.0f} s", flush=True)
                log.unlink()
        return seconds

    def deploy(self, deployment: Deployment, seconds: int, package: str) -> None:
        """Runs a deployment test once. Nothing else may run meanwhile, because its nodes have real timeouts."""
        progress = self.progress[deployment.name] = Progress(self._first_seed)
        log = self._logs / f"{deployment.name}-{self._first_seed}.log"
        command = deployment.command(self._first_seed, seconds, package)
        print(f"{deployment.name}: running {shlex.join(command)}", flush=True)
        status, progress.seconds = self._run(command, ROOT, log, seconds)
        if status == CANNOT_RUN_STATUS:
            progress.skip_reason = "skipped: " + "".join(log.read_text(errors="replace").splitlines()[-1:])
        elif status == 0:
            progress.seeds = 1
            print(f"{deployment.name}: seed {self._first_seed} passed in {progress.seconds:.0f} s", flush=True)
        elif self.interrupted.is_set():
            # The scripts have one status for a failure and for an interruption, and stop at their first failure.
            last_line = "".join(log.read_text(errors="replace").splitlines()[-1:])
            progress.skip_reason = f"interrupted; {log} ends with: {last_line}"
        else:
            progress.seeds = 1
            problem = "hangs" if status is None else "failed"
            self._fail(deployment.name, f"seed {self._first_seed} {problem}", "sudo " + shlex.join(command), log)

    def _fail(self, name: str, problem: str, repeat: str, log: Path) -> None:
        failure = f"{name}: {problem}; see {log}\n    repeat: {repeat}"
        self.progress[name].failures.append(failure)
        print(failure, flush=True)

    def _run(self, command: list[str], directory: Path, log: Path, planned_seconds: float) -> tuple[int | None, float]:
        """Returns the exit status, or None if the process had to be stopped, and the elapsed seconds."""
        begin = time.monotonic()
        with log.open("w") as output:
            process = subprocess.Popen(command, cwd=directory, stdin=subprocess.DEVNULL, stdout=output, stderr=output)
        while time.monotonic() - begin < planned_seconds + self._hang_seconds and not self.interrupted.is_set():
            try:
                return process.wait(0.2), time.monotonic() - begin
            except subprocess.TimeoutExpired:
                continue
        if process.poll() is not None:
            return process.returncode, time.monotonic() - begin
        process.terminate()
        try:
            process.wait(STOP_SECONDS)
        except subprocess.TimeoutExpired:
            process.kill()
        return None, time.monotonic() - begin

    def summary(self) -> str:
        lines = [f"{'Target':12} {'Seeds':>9} {'Failed':>7} {'Missed':>7} {'Seconds':>8}"]
        for name, each in self.progress.items():
            counts = f"{each.seeds:9} {len(each.failures):7} {len(each.misses):7}"
            lines.append(f"{name:12} {counts} {each.seconds:8.0f}  {each.skip_reason}")
        findings = [finding for each in self.progress.values() for finding in (*each.misses, *each.failures)]
        return "\n".join([*map(str.rstrip, lines), *findings])

    def has_failure(self) -> bool:
        return any(each.failures for each in self.progress.values())
