"""Runs the steps of a tutorial in a shell."""

import shlex
import subprocess
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field

from page import Commands, File, LogLines, Query, Step
from tasks import Failed, Tasks

COMMAND_TIMEOUT_SECONDS = 600
RETRY_DELAY_SECONDS = 1


class StepFailed(Failed):
    pass


def expect(condition: bool, failure: str) -> None:
    if not condition:
        raise StepFailed(failure)


@dataclass(frozen=True)
class Shell:
    """A place where commands run. The prefix is the command that enters it, such as nsenter."""

    name: str
    prefix: Sequence[str]
    directory: str
    tasks: Tasks = field(default_factory=Tasks)

    def attempt(self, script: str, text: str = "") -> subprocess.CompletedProcess[str]:
        return subprocess.run(
            [*self.prefix, "bash", "-ec", f"cd {shlex.quote(self.directory)}\n{script}"],
            input=text,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            timeout=COMMAND_TIMEOUT_SECONDS,
        )

    def run(self, script: str, text: str = "") -> str:
        result = self.attempt(script, text)
        if result.returncode != 0:
            raise StepFailed(f"{self.name}: exit status {result.returncode} from:\n{script}\n{result.stdout}")
        return result.stdout

    def await_output(self, command: str, matches: Callable[[str], bool], expected: str) -> None:
        """Repeats a command until it prints what the page shows, as a reader does who waits for the cluster."""
        output = ""

        def has_matched() -> bool:
            nonlocal output
            output = self.attempt(command).stdout
            return matches(output)

        description = f'"{command}" prints on {self.name}:\n{expected}'
        self.tasks.until(description, has_matched, RETRY_DELAY_SECONDS, state=lambda: output)

    def perform(self, step: Step) -> str:
        """Performs a step, and returns the output if the step consists of commands."""
        if isinstance(step, Commands):
            output = self.run(step.script)
            if not step.matches(output):
                raise StepFailed(f"{self.name}: {step.script}\nExpected:\n{step.output}\nThe output was:\n{output}")
            return output
        if isinstance(step, Query):
            self.await_output(step.command, step.matches, step.output)
        elif isinstance(step, LogLines):
            self.await_output("journalctl -u corosync", step.matches, step.lines)
        elif isinstance(step, File):
            path = shlex.quote(step.path)
            self.run(f'mkdir -p "$(dirname {path})" && cat > {path}', step.content)
        return ""
