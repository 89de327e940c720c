"""Compares a prediction with what a client saw."""

from collections.abc import Callable, Set
from enum import Enum
from typing import NamedTuple


class Answer(NamedTuple):
    """The result of one call of ok-to-stop."""

    is_allowed: bool
    stopped: list[str]


class Prediction(Enum):
    YES = "yes"
    NO = "no"
    CONTRADICTORY = "contradictory"


class Verdict(Enum):
    PASSED = "passed"
    WRONG_YES = 'FAILED: wrong "yes"'
    WRONG_NO = 'FAILED: wrong "no"'
    CONTRADICTORY = "FAILED: the answers contradict each other"
    FALSE_ALARM = "FAILED: the status is not OK"
    BROKEN = "FAILED: broken row"


def predict(answers: list[Answer], is_own: Callable[[str], bool], is_known: Callable[[str], bool]) -> Prediction:
    """Returns what the answers of several nodes mean for one of the services that share a stop.

    A refusal applies to each service that it lists. If it lists no service of the stop, it applies to all of them.
    """
    predictions = set()
    for is_allowed, stopped in answers:
        is_listed = any(map(is_own, stopped))
        if is_allowed:
            predictions.add(Prediction.CONTRADICTORY if is_listed else Prediction.YES)
        else:
            predictions.add(Prediction.NO if is_listed or not any(map(is_known, stopped)) else Prediction.YES)
    return predictions.pop() if len(predictions) == 1 else Prediction.CONTRADICTORY


def compare(prediction: Prediction, servers: Set[str], expected: Set[str], has_false_alarm: bool) -> Verdict:
    """The expected servers never make a wrong prediction right. They reveal a fault that had no effect."""
    if prediction is Prediction.CONTRADICTORY:
        return Verdict.CONTRADICTORY
    if prediction is Prediction.YES and not servers:
        return Verdict.WRONG_YES
    if prediction is Prediction.NO and servers:
        return Verdict.WRONG_NO
    if not servers <= expected or (expected and not servers):
        return Verdict.BROKEN
    return Verdict.FALSE_ALARM if has_false_alarm else Verdict.PASSED
