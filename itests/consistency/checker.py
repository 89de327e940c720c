"""Checks a whole history against the guarantees in docs/coordination.md."""

from collections import defaultdict
from collections.abc import Iterable, Iterator
from dataclasses import replace
from itertools import pairwise

from history import ABSENT, Operation, Outcome
from linearizability import check_counter, check_real_time, check_register, observed_value, written_value

MAP_KINDS = ("put", "cas", "get")
COUNTER_KINDS = ("increment", "count")
LOCK_KINDS = ("acquire", "release")


def violations(history: list[Operation]) -> Iterator[str]:
    for operation in history:
        if operation.outcome == Outcome.OPEN:
            yield f"An operation never completed: {operation}"
        elif operation.outcome == Outcome.ERROR:
            yield f"An operation failed in an undocumented way: {operation}"
    scans = [(each, _entries(each)) for each in history if each.kind == "scan" and each.is_ok]
    for key, operations in _by_name(history, MAP_KINDS).items():
        operations += [
            replace(scan, kind="get", arguments=[key], result=entries.get(key, ABSENT)) for scan, entries in scans
        ]
        if problem := _check_not_applied(operations) or check_register(operations):
            yield f"Key {key} is not linearizable, because {problem}"
    for name, operations in _by_name(history, COUNTER_KINDS).items():
        if problem := check_counter(operations):
            yield f"Counter {name} is not linearizable, because {problem}"
    for name, operations in _by_name(history, LOCK_KINDS).items():
        if problem := _check_lock(operations):
            yield f"Lock {name} is unsafe, because {problem}"


def _by_name(history: list[Operation], kinds: Iterable[str]) -> dict[str, list[Operation]]:
    groups = defaultdict(list)
    for operation in history:
        if operation.kind in kinds:
            groups[operation.arguments[0]].append(operation)
    return groups


def _entries(scan: Operation) -> dict[str, str]:
    return dict(entry.split("=") for entry in scan.result.split())


def _check_not_applied(history: list[Operation]) -> str | None:
    """Finds a special case of a history that is not linearizable, to give it a clearer description."""
    rejected = {written_value(each): each for each in history if each.outcome == Outcome.NOT_APPLIED}
    for operation in history:
        value = observed_value(operation)
        if value is not None and value in rejected:
            return f'a write that was "not applied" took effect:\n    {rejected[value]}\n    {operation}'
    return None


def _check_lock(history: list[Operation]) -> str | None:
    """Checks that tokens are unique and rise, and that a lock passes on only after a release or a reported loss."""
    grants = [each for each in history if each.kind == "acquire" and each.is_ok and each.result != ABSENT]
    grants.sort(key=lambda each: int(each.result))
    for one, other in pairwise(grants):
        if one.result == other.result:
            return f"two grants have the same fencing token:\n    {one}\n    {other}"
    # Such a release found its own token in a linearizable read, so it started before any later grant ended.
    confirmed = {each.arguments[1]: each for each in history if each.kind == "release" and each.result == "held"}
    order = []
    for grant in grants:
        order.append(grant)
        if grant.result in confirmed:
            order.append(confirmed[grant.result])
    return check_real_time(order)
