"""Reads the steps of a tutorial from its Markdown page.

The last bold phrase such as **On node1** or **In a new directory** says where the following code blocks apply. The
language of a block says what it is:

    sh        commands that must succeed
    console   commands after a prompt, each followed by its output
    text      the output of the preceding sh block, in which "..." stands for any text
    log       lines that the node logs
    other     the content of the file that the preceding paragraph names first, in backticks

A comment such as <!-- test: power off the owner --> names an action or check that is not a command; see machines.py,
database.py, fleet.py and keepalived.py.
"""

import re
from dataclasses import dataclass, replace
from pathlib import Path

BLOCK = re.compile(r"^```(\w*)\n(.*?)^```$|^<!-- test: ([\w ]+) -->$", re.MULTILINE | re.DOTALL)
PLACE = re.compile(r"\*\*(?:on|in) ([\w ]+)\*\*", re.IGNORECASE)
PROMPT = re.compile(r"^[#$] (.*)\n", re.MULTILINE)

# The page tells its readers that these values differ on their machines.
VARYING = re.compile(r"^(Hello from) node[123]$")


@dataclass(frozen=True)
class Commands:
    place: str
    script: str
    output: str = "..."

    def matches(self, output: str) -> bool:
        parts = (re.escape(" ".join(part.split())) for part in self.output.split("..."))
        return re.fullmatch(".*".join(parts), " ".join(output.split())) is not None


@dataclass(frozen=True)
class Query:
    place: str
    command: str
    output: str

    def matches(self, output: str) -> bool:
        return stable_lines(output) == stable_lines(self.output)


@dataclass(frozen=True)
class LogLines:
    place: str
    lines: str

    def matches(self, log: str) -> bool:
        """Returns whether the log has the lines in this order, with any ring id and without their priority."""
        messages = (re.escape(line.split(maxsplit=1)[1]) for line in self.lines.splitlines())
        patterns = (re.sub(r"\d+\\\.[0-9a-f]+", "[0-9a-f.]+", message) for message in messages)
        return re.search(".*".join(patterns), log, re.DOTALL) is not None


@dataclass(frozen=True)
class File:
    place: str
    path: str
    content: str


@dataclass(frozen=True)
class Action:
    place: str
    name: str


Step = Commands | Query | LogLines | File | Action


def stable_lines(output: str) -> list[str]:
    return [VARYING.sub(r"\1", " ".join(line.split())) for line in output.splitlines() if line.strip()]


def read_steps(page: Path) -> list[Step]:
    text = page.read_text(encoding="utf-8")
    steps: list[Step] = []
    place = ""
    position = 0
    for block in BLOCK.finditer(text):
        prose = text[position : block.start()]
        position = block.end()
        place = [place, *PLACE.findall(prose)][-1]
        language, content, action = block.groups()
        if action:
            steps.append(Action(place, action))
        elif language == "text" and isinstance(commands := steps[-1], Commands):
            steps[-1] = replace(commands, output=content)
        elif language == "sh":
            steps.append(Commands(place, content))
        elif language == "console":
            parts = PROMPT.split(content)[1:]
            steps += [Query(place, command, output) for command, output in zip(parts[::2], parts[1::2], strict=True)]
        elif language == "log":
            steps.append(LogLines(place, content))
        else:
            name = re.search(r"`([^`]+)`", prose.rstrip().rsplit("\n\n", 1)[-1])
            if name is None:
                raise ValueError(f"{page}: the paragraph before this block names no file:\n{content}")
            steps.append(File(place, name.group(1), content))
    if not steps:
        raise ValueError(f"{page} has no code blocks")
    return steps
