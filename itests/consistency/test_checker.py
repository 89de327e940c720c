"""Tests the checker with known violations, and against a search that tries every order."""

import random
import unittest
from collections import Counter

from checker import violations
from history import ABSENT, Operation, Outcome


def parse(*lines):
    """Reads operations in the form "START END KIND ARGUMENTS -> OUTCOME RESULT"."""
    history = []
    for line in lines:
        request, response = line.split(" -> ")
        start, end, kind, *arguments = request.split()
        outcome, _, result = response.partition(" ")
        history.append(Operation(1, kind, arguments, float(start), float(end), Outcome(outcome), result))
    return history


def apply(state, operation):
    """Returns the next state and the result of a sequential key or counter."""
    match operation.kind, operation.arguments[1:]:
        case "put", [value]:
            return value, state
        case "cas", [expected, value]:
            return (value, "true") if state == expected else (state, "false")
        case "increment", []:
            return str(int(state) + 1), str(int(state) + 1)
    return state, state


def has_order(state, remaining):
    ends = [each.end_seconds for each in remaining if each.is_ok]
    for operation in remaining if ends else []:
        if operation.outcome != Outcome.NOT_APPLIED and operation.start_seconds <= min(ends):
            after, result = apply(state, operation)
            if not operation.is_ok or result == operation.result:
                if has_order(after, [each for each in remaining if each is not operation]):
                    return True
    return not ends


def generate(rng, kinds, state, length):
    """Returns a linearizable history, in which operation number N takes effect at the time N."""
    history = []
    values = ["never"]
    for time in range(length):
        kind = rng.choice(kinds)
        arguments = {"put": [f"v{time}"], "cas": [rng.choice(values[-3:]), f"v{time}"]}.get(kind, [])
        values += arguments[-1:]
        outcome = rng.choices([Outcome.OK, Outcome.UNKNOWN, Outcome.NOT_APPLIED], [6, 3, 1])[0]
        operation = Operation(1, kind, ["k", *arguments], time - 2 * rng.random(), time + 2 * rng.random(), outcome)
        if outcome == Outcome.OK:
            state, operation.result = apply(state, operation)
        elif outcome == Outcome.UNKNOWN and rng.random() < 0.5:
            state, _ = apply(state, operation)
        history.append(operation)
    return history


def damage(rng, history):
    """Changes one operation, which may or may not leave the history linearizable."""
    victim = rng.choice(history)
    match rng.randrange(3):
        case 0:
            shift = rng.uniform(-6, 6)
            victim.start_seconds += shift
            victim.end_seconds += shift
        case 1:
            victim.outcome = Outcome.NOT_APPLIED
        case _ if victim.is_ok and victim.kind == "cas":
            victim.result = "true" if victim.result == "false" else "false"
        case _ if victim.is_ok:
            victim.result = rng.choice([each.result for each in history if each.is_ok and each.kind != "cas"])


class CheckerTest(unittest.TestCase):
    def accepts(self, *lines):
        self.assertEqual([], list(violations(parse(*lines))))

    def rejects(self, reason, *lines):
        self.assertIn(reason, "\n".join(violations(parse(*lines))))

    def test_agrees_with_exhaustive_search(self):
        rng = random.Random(1)
        for kinds, initial in (["put", "cas", "cas", "get"], ABSENT), (["increment", "count"], "0"):
            verdicts = Counter()
            for _ in range(2000):
                history = generate(rng, kinds, initial, 7)
                damage(rng, history)
                expected = has_order(initial, history)
                self.assertEqual(expected, not list(violations(history)), "\n".join(map(str, history)))
                verdicts[expected] += 1
            self.assertGreater(min(verdicts[True], verdicts[False]), 200)

    def test_decides_history_with_many_unknown_outcomes(self):
        history = generate(random.Random(2), ["put", "put", "get"], ABSENT, 200)
        self.assertEqual([], list(violations(history)))
        self.assertTrue(list(violations(history + parse("300 301 get k -> ok never"))))

    def test_rejects_stale_read(self):
        writes = "0 1 put k a -> ok -", "2 3 put k b -> ok a"
        self.accepts(*writes, "2.5 5 get k -> ok a")
        self.rejects("Key k", *writes, "4 5 get k -> ok a")

    def test_rejects_write_that_final_scan_lacks(self):
        writes = "0 1 put j a -> ok -", "0 1 put k b -> ok -"
        self.accepts(*writes, "2 3 scan -> ok j=a k=b")
        self.rejects("Key k", *writes, "2 3 scan -> ok j=a")

    def test_rejects_two_winners_of_cas(self):
        self.rejects("Key k", "0 1 put k a -> ok -", "2 5 cas k a b -> ok true", "2 5 cas k a c -> ok true")

    def test_rejects_effect_of_write_that_was_not_applied(self):
        self.accepts("0 1 put k a -> unknown", "2 3 get k -> ok -", "4 5 get k -> ok a")
        self.rejects("not applied", "0 1 put k a -> not-applied", "4 5 get k -> ok a")
        self.rejects("Counter c", "0 1 increment c -> not-applied", "2 3 count c -> ok 1")

    def test_rejects_write_that_takes_effect_twice(self):
        self.rejects("Key k", "0 1 put k a -> unknown", "2 3 put k b -> ok a", "4 5 get k -> ok a")
        self.rejects("Counter c", "0 1 increment c -> unknown", "2 3 count c -> ok 2")

    def test_rejects_repeated_counter_value(self):
        self.rejects("same value", "0 3 increment c -> ok 1", "0 3 increment c -> ok 1")

    def test_rejects_repeated_or_falling_token(self):
        self.accepts("0 3 acquire l -> ok 8", "1 4 acquire l -> ok 7", "5 6 acquire l -> ok -")
        self.rejects("same fencing token", "0 3 acquire l -> ok 7", "1 4 acquire l -> ok 7")
        self.rejects("Lock l", "0 1 acquire l -> ok 8", "2 3 acquire l -> ok 7")

    def test_rejects_two_holders(self):
        grants = "0 1 acquire l -> ok 7", "0 3 acquire l -> ok 8"
        self.accepts(*grants, "2 5 release l 7 -> ok held")
        self.accepts(*grants, "4 5 release l 7 -> ok lost")
        self.rejects("Lock l", *grants, "4 5 release l 7 -> ok held")

    def test_rejects_open_and_unexpected_outcomes(self):
        self.rejects("never completed", "0 inf get k -> open")
        self.rejects("undocumented", "0 1 get k -> error NullPointerException")


if __name__ == "__main__":
    unittest.main()
