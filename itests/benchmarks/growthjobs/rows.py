"""The types of the table in features.py, and the calls that many rows share."""

import dataclasses
import re
from collections.abc import Callable
from typing import Any

from harness.session import Session
from harness.systems import System

from growthjobs.hosts import SingleNode
from growthjobs.node import Node

COMMAND, C, JAVA, CONSOLE, METRICS, NETWORK, NONE = "command", "C", "Java", "console", "metrics", "network", "none"
VIEWS = 3

# Takes the feature's kind of node and the size. A call that confirms a job returns the number of correct items.
Call = Callable[[Any, int], object]


@dataclasses.dataclass(frozen=True)
class Row:
    interface: str
    job: str
    call: Call
    # Confirms the job if the call cannot. It is not timed, and is repeated until it returns the size.
    check: Call | None = None
    # The same job on a Corosync daemon.
    daemon: Call | None = None
    # A query changes nothing, so it can be repeated or omitted.
    is_query: bool = False
    # Why the job itself grows faster than its size.
    faster_because: str = ""


@dataclasses.dataclass(frozen=True)
class Feature:
    """The rows run in order on one node, and the last one leaves it as the first one has found it."""

    name: str
    usual_size: int
    unit: str
    rows: list[Row]
    start: Callable[[Session, System], Node] = SingleNode


def count(pattern: str, text: str) -> int:
    """Returns the number of different matches."""
    return len(set(re.findall(pattern, text, re.MULTILINE)))


def printed(command: str, pattern: str) -> Call:
    return lambda node, _: count(pattern, node.ask(command))


def absent(call: Call) -> Call:
    """Confirms a removal."""
    return lambda node, size: size if call(node, size) == 0 else 0


def tool(command: str, pattern: str) -> Call:
    return lambda node, _: count(pattern, node.run(*command.split()))


def library(job: str, name: str, is_query: bool = False) -> Row:
    def call(node: Node, size: int) -> int:
        return node.call_library(name, size)

    return Row(C, job, call, daemon=call, is_query=is_query)


def java(job: str, command: str, is_query: bool = False, check: Call | None = None) -> Row:
    return Row(JAVA, job, lambda node, size: int(node.ask(f"growth:{command} {size}")), check, is_query=is_query)


def command(line: str, pattern: str, corosync: str = "") -> Row:
    return Row(
        COMMAND, line, printed(line, pattern), daemon=tool(corosync, pattern) if corosync else None, is_query=True
    )


def corosync_tool(line: str, pattern: str) -> Row:
    return Row(C, line, tool(line, pattern), daemon=tool(line, pattern), is_query=True)


def console(topic: str, pattern: str) -> Row:
    return Row(CONSOLE, topic.lower(), lambda node, _: count(pattern, node.query_console(topic)), is_query=True)


def overview(pattern: str) -> Row:
    """An open page receives a view every second."""
    return Row(CONSOLE, f"{VIEWS} views of the overview", lambda node, _: count(pattern, node.view_console(VIEWS)))


def metrics(pattern: str) -> Row:
    return Row(METRICS, "scrape", lambda node, _: count(pattern, node.scrape()), is_query=True)
