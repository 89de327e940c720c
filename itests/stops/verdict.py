"""Judges one stop of one application by what its client, its files and the status show."""

from collections.abc import Set
from enum import Enum
from typing import NamedTuple


class Fault(Enum):
    """The reasons for which a cell fails. Each value is the letter in the table."""

    LOST_WRITES = "L"
    TWO_INSTANCES = "2"
    INTERRUPTED_SAVE = "I"
    REPORTED_KILL = "K"
    NO_NEXT_INSTANCE = "N"
    FAILED_STEP = "F"


LEGEND = {
    Fault.LOST_WRITES: "the next instance lacks acknowledged writes",
    Fault.TWO_INSTANCES: "two instances ran at the same time",
    Fault.INTERRUPTED_SAVE: "an instance did not finish its final save",
    Fault.REPORTED_KILL: "the status reports a kill",
    Fault.NO_NEXT_INSTANCE: "no new instance took over",
    Fault.FAILED_STEP: "a command or another step failed",
}


class Evidence(NamedTuple):
    acknowledged: Set[str]
    # The keys of the next instance, or None if there is no such instance.
    found: Set[str] | None
    overlaps: int
    # The lines that all instances have logged since the writes.
    log: str
    is_kill_reported: bool
    has_failed_step: bool


def judge(evidence: Evidence) -> set[Fault]:
    """Returns no fault if the cell passes. A cell without acknowledged writes proves nothing, and fails."""
    found, log = evidence.found, evidence.log
    faults = {
        Fault.LOST_WRITES: found is not None and not evidence.acknowledged <= found,
        Fault.TWO_INSTANCES: evidence.overlaps > 0,
        # In a series of shutdowns, this also covers the instances that the client has not written to.
        Fault.INTERRUPTED_SAVE: log.count("Saving the final RDB snapshot") > log.count("DB saved on disk"),
        Fault.REPORTED_KILL: evidence.is_kill_reported,
        Fault.NO_NEXT_INSTANCE: found is None,
        Fault.FAILED_STEP: evidence.has_failed_step or not evidence.acknowledged,
    }
    return {fault for fault, applies in faults.items() if applies}


def cell_text(faults: Set[Fault]) -> str:
    return "".join(fault.value for fault in Fault if fault in faults) or "ok"
