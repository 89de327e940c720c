"""Checks a whole history against the guarantees in docs/java/locks-and-maps.md."""

import math
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator
from dataclasses import replace
from itertools import pairwise

from history import ABSENT, Operation, Outcome, pairs
from linearizability import check_counter, check_real_time, check_register, observed_value, written_value
from transactions import KEYS, check_group, terms

MAP_KINDS = ("put", "cas", "get")
GROUP_KINDS = ("transact", "held-put", "snapshot")
COUNTER_KINDS = ("increment", "count")
LOCK_KINDS = ("acquire", "release", "elect", "resign", "is-held")


def violations(history: list[Operation]) -> Iterator[str]:
    for operation in history:
        if operation.outcome == Outcome.OPEN:
            yield f"An operation never completed: {operation}"
        elif operation.outcome == Outcome.ERROR:
            yield f"An operation failed in an undocumented way: {operation}"
        elif operation.kind == "free-lock" and operation.result == "AVAILABLE":
            yield f"An available member did not get a free lock: {operation}"
    for name, operations in _by_name(history, ["work"]).items():
        if problem := _check_work(operations):
            yield f"Lock {name} is unsafe, because {problem}"
    scans = [(each, pairs(each.result)) for each in history if each.kind == "scan" and each.is_ok]
    restores = _Restores(history)
    locks = {name: _Lock(operations) for name, operations in _by_name(history, LOCK_KINDS).items()}

    def scans_after(first: Operation) -> Iterator[tuple[Operation, dict[str, str]]]:
        return ((scan, entries) for scan, entries in scans if scan.end_seconds >= first.start_seconds)

    for key, operations in _by_name(history, MAP_KINDS).items():
        operations += [
            replace(scan, kind="get", arguments=[key], result=entries.get(key, ABSENT))
            for scan, entries in scans_after(operations[0])
        ]
        if problem := _check_not_applied(operations) or restores.check(operations, check_register):
            yield f"Key {key} is not linearizable, because {problem}"
    for group, operations in _by_name(history, GROUP_KINDS).items():
        for scan, entries in scans_after(operations[0]):
            found = " ".join(f"{key}={entries[f'{group}/{key}']}" for key in KEYS if f"{group}/{key}" in entries)
            operations.append(replace(scan, kind="snapshot", arguments=[group], result=found))
        if problem := restores.check(operations, lambda each: _check_writes(each, locks)):
            yield f"Group {group} is inconsistent, because {problem}"
    for name, operations in _by_name(history, COUNTER_KINDS).items():
        if problem := restores.check(operations, check_counter):
            yield f"Counter {name} is not linearizable, because {problem}"
    for name, lock in locks.items():
        if problem := lock.check_tokens() or lock.check_holders() or lock.check_restores(restores.attempts):
            yield f"Lock {name} is unsafe, because {problem}"


def _by_name(history: list[Operation], kinds: Iterable[str]) -> dict[str, list[Operation]]:
    groups = defaultdict(list)
    for operation in sorted(history, key=lambda each: each.start_seconds):
        if operation.kind in kinds:
            groups[operation.arguments[0]].append(operation)
    return groups


def _lines(*operations: Operation) -> str:
    return "".join(f"\n    {each}" for each in operations)


def _check_work(history: list[Operation]) -> str | None:
    """Compares the times of the work itself. Only a holder that may have lost its lease is allowed to overlap."""
    safe = [each for each in history if each.is_ok and each.result.endswith(("done", "stopped"))]
    for one, other in pairwise(sorted(safe, key=lambda each: int(each.result.split()[0]))):
        if int(other.result.split()[0]) < int(one.result.split()[1]):
            return "two holders worked at the same time:" + _lines(one, other)
    return None


def _check_not_applied(history: list[Operation]) -> str | None:
    """Finds a special case of a history that is not linearizable, to give it a clearer description."""
    rejected = {written_value(each): each for each in history if each.outcome == Outcome.NOT_APPLIED}
    for operation in history:
        value = observed_value(operation)
        if value is not None and value in rejected:
            return 'a write that was "not applied" took effect:' + _lines(rejected[value], operation)
    return None


class _Restores:
    """The restores of a history. After each one, clients only read the earlier objects, and write to new ones."""

    def __init__(self, history: list[Operation]) -> None:
        self.attempts = [each for each in history if each.kind == "restore" and each.outcome != Outcome.NOT_APPLIED]
        self._backups = {each.arguments[0]: each for each in history if each.kind == "backup"}

    def check(self, history: list[Operation], check: Callable[[list[Operation]], str | None]) -> str | None:
        """Checks one object. A read after its restore shows the backup, so it counts as a read during the backup."""
        restore = next((each for each in self.attempts if each.start_seconds > history[0].start_seconds), None)
        if restore is None:
            return check(history)
        before = [each for each in history if each.start_seconds < restore.start_seconds]
        after = [each for each in history if each.start_seconds >= restore.start_seconds and each.is_ok]
        if (problem := check(before)) or not after:
            return problem
        for one, other in pairwise(after):
            if one.result != other.result:
                return "two reads after a restore differ:" + _lines(one, other)
        backup = self._backups[restore.arguments[0]]
        if check([*before, replace(after[0], start_seconds=backup.start_seconds, end_seconds=backup.end_seconds)]):
            return "the restored state did not exist during the backup:" + _lines(backup, restore, after[0])
        return None


class _Lock:
    """The history of one lock or election."""

    def __init__(self, history: list[Operation]) -> None:
        grants = (each for each in history if each.kind in ("acquire", "elect") and each.is_ok)
        self._grants = sorted((each for each in grants if each.result != ABSENT), key=lambda each: int(each.result))
        self._probes = [each for each in history if each.kind == "is-held" and each.is_ok and each.result == "true"]
        # Such a release found its own token in a linearizable read, so it started before any later grant ended.
        self._confirmed = {
            each.arguments[1]: each for each in history if each.kind == "release" and each.result == "held"
        }
        self._successors: dict[str, Operation] = {}
        first = None
        for grant in reversed(self._grants):
            if first:
                self._successors[grant.result] = first
            if first is None or grant.end_seconds < first.end_seconds:
                first = grant

    def successor(self, token: str) -> Operation | None:
        """Returns the grant with a higher token that completed first."""
        return self._successors.get(token)

    def check_tokens(self) -> str | None:
        """Checks that tokens are unique and rise, and that the lock passes on only after a release or a loss."""
        for one, other in pairwise(self._grants):
            if one.result == other.result:
                return "two grants have the same fencing token:" + _lines(one, other)
        order = []
        for grant in self._grants:
            order.append(grant)
            if grant.result in self._confirmed:
                order.append(self._confirmed[grant.result])
        return check_real_time(order)

    def check_holders(self) -> str | None:
        """Checks that no holder was still active after the next grant.

        A holder never becomes active again. If a probe that started after the next grant finds it active, it was also
        active at that grant. A delay of the probe can therefore hide an overlap, but cannot simulate one.
        """
        for probe in self._probes:
            successor = self.successor(probe.arguments[1])
            if successor and successor.end_seconds < probe.start_seconds:
                return "a holder was still active after the next grant:" + _lines(successor, probe)
        return None

    def check_restores(self, restores: list[Operation]) -> str | None:
        for grant in self._grants:
            release = self._confirmed.get(grant.result)
            for restore in (each for each in restores if each.is_ok and grant.end_seconds < each.start_seconds):
                if release and restore.end_seconds < release.start_seconds:
                    return "a holder kept it through a restore:" + _lines(grant, restore, release)
        return None


def _check_writes(history: list[Operation], locks: dict[str, _Lock]) -> str | None:
    """Checks that a group is linearizable, and that no write of a lock's holder takes effect after the next grant."""

    def successor(write: Operation) -> Operation | None:
        # A plain write is tied to the lock's session only if the lock was still held after the call had begun.
        if write.kind == "transact" or write.began_while_held:
            for name, token in terms(write, "lock:").items():
                return locks[name].successor(token)
        return None

    def deadline_seconds(write: Operation) -> float:
        grant = successor(write)
        return grant.end_seconds if grant else math.inf

    if not (problem := check_group(history, deadline_seconds)):
        return None
    if problem_of_order := check_group(history, lambda _: math.inf):
        return f"it is not linearizable: {problem_of_order}"
    grants = {grant for grant in map(successor, history) if grant}
    return f"a write took effect after the next grant of its lock:{_lines(*grants)}\n  With that limit, {problem}"
