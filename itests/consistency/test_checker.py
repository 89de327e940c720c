"""Tests the checker with known violations, and against a search that tries every order."""

import random
import unittest
from collections import Counter

from checker import violations
from history import ABSENT, Operation, Outcome
from transactions import KEYS, terms

CONDITIONAL_KINDS = ("cas", "transact")
EMPTY_GROUP = dict.fromkeys(KEYS, ABSENT)


def parse(*lines):
    """Reads operations in the form "START END KIND ARGUMENTS -> OUTCOME RESULT". "!" marks a write as held."""
    history = []
    for line in lines:
        request, response = line.split(" -> ")
        start, end, kind, *arguments = request.replace("!", "").split()
        outcome, _, result = response.partition(" ")
        history.append(
            Operation(1, kind, arguments, float(start), float(end), Outcome(outcome), result, "!" in request)
        )
    return history


def apply(state, operation):
    """Returns the next state and the result of a sequential key, group or counter."""
    if operation.kind == "snapshot":
        return state, " ".join(f"{key}={value}" for key, value in state.items() if value != ABSENT)
    if operation.kind == "transact":
        holds = terms(operation, "if:").items() <= state.items()
        return (state | terms(operation, "set:"), "true") if holds else (state, "false")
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
        if kind == "transact":
            arguments = [f"if:{key}={rng.choice([state[key], ABSENT])}" for key in rng.sample(KEYS, rng.randint(0, 2))]
            arguments += [f"set:{key}={rng.choice([f'v{time}', f'v{time}', ABSENT])}" for key in rng.sample(KEYS, 2)]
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
        case _ if victim.is_ok and victim.kind in CONDITIONAL_KINDS:
            victim.result = "true" if victim.result == "false" else "false"
        case _ if victim.is_ok:
            victim.result = rng.choice([x.result for x in history if x.is_ok and x.kind not in CONDITIONAL_KINDS])


class CheckerTest(unittest.TestCase):
    def accepts(self, *lines):
        self.assertEqual([], list(violations(parse(*lines))))

    def rejects(self, reason, *lines):
        self.assertIn(reason, "\n".join(violations(parse(*lines))))

    def test_agrees_with_exhaustive_search(self):
        rng = random.Random(1)
        for kinds, initial, count in (
            (["put", "cas", "cas", "get"], ABSENT, 2000),
            (["increment", "count"], "0", 2000),
            (["transact", "transact", "snapshot"], EMPTY_GROUP, 1000),
        ):
            verdicts = Counter()
            for _ in range(count):
                history = generate(rng, kinds, initial, 7)
                damage(rng, history)
                expected = has_order(initial, history)
                self.assertEqual(expected, not list(violations(history)), "\n".join(map(str, history)))
                verdicts[expected] += 1
            self.assertGreater(min(verdicts[True], verdicts[False]), count // 10)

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

    def test_decides_history_with_many_concurrent_reads(self):
        reads = [f"1 {9 + number} cas k never v{number} -> ok false" for number in range(40)]
        self.rejects("Key k", *reads, "0 2 put k a -> ok -", "60 61 get k -> ok -")
        reads = [f"1 {9 + number} transact g if:a=never set:b=v{number} -> ok false" for number in range(40)]
        self.rejects("Group g", *reads, "0 2 transact g set:a=x -> ok true", "60 61 snapshot g -> ok")

    def test_decides_transactions_with_many_unknown_outcomes(self):
        history = generate(random.Random(3), ["transact", "transact", "snapshot"], EMPTY_GROUP, 40)
        self.assertEqual([], list(violations(history)))
        self.assertTrue(list(violations(history + parse("300 301 snapshot k -> ok a=never"))))

    def test_rejects_part_of_transaction(self):
        write = "0 5 transact g set:a=x set:b=x -> unknown"
        self.accepts(write, "1 2 snapshot g -> ok", "3 4 snapshot g -> ok a=x b=x", "6 7 scan -> ok g/a=x g/b=x")
        self.rejects("Group g", write, "1 2 snapshot g -> ok a=x")
        self.rejects("Group g", write, "6 7 scan -> ok g/b=x")

    def test_rejects_write_skew(self):
        first = "0 3 transact g if:a=- set:b=x -> ok true"
        self.accepts(first, "0 3 transact g if:b=- set:a=y -> ok false")
        self.rejects("Group g", first, "0 3 transact g if:b=- set:a=y -> ok true")

    def test_rejects_effect_of_failed_transaction(self):
        for response in "ok false", "not-applied":
            self.rejects("Group g", f"0 1 transact g if:a=x set:b=y -> {response}", "2 3 snapshot g -> ok b=y")

    def test_rejects_write_of_holder_after_next_grant(self):
        grants = "0 1 acquire l -> ok 7", "3 4 acquire l -> ok 8"
        for write in "transact g lock:l=7 set:a=x", "held-put! g lock:l=7 set:a=x":
            for response in "unknown", "ok true":
                history = *grants, f"2 9 {write} -> {response}", "10 11 scan -> ok g/a=x"
                self.accepts(*history, "3.5 6 snapshot g -> ok")
                self.rejects("after the next grant of its lock", *history, "5 6 snapshot g -> ok")
            self.rejects("after the next grant of its lock", *grants, f"5 6 {write} -> ok true")
        self.accepts(*grants, "5 6 transact g lock:l=7 set:a=x -> ok false")

    def test_accepts_late_write_that_began_without_lock(self):
        self.accepts("0 1 acquire l -> ok 7", "3 4 acquire l -> ok 8", "5 6 held-put g lock:l=7 set:a=x -> ok")

    def test_rejects_holder_that_is_active_after_next_grant(self):
        for kind in "acquire", "elect":
            grants = f"0 1 {kind} l -> ok 7", f"2 9 {kind} l -> ok 8", f"2 4 {kind} l -> ok 9"
            self.accepts(*grants, "3.9 20 is-held l 7 -> ok true", "5 6 is-held l 7 -> ok false")
            self.accepts(*grants, "10 11 is-held l 9 -> ok true")
            self.rejects("still active", *grants, "5 6 is-held l 7 -> ok true")

    def test_rejects_restored_state_that_is_not_the_backups(self):
        history = "0 1 put k a -> ok -", "2 5 backup f -> ok", "3 4 put k b -> ok a", "6 7 put k c -> ok b"
        history += "6 7 put j d -> ok -", "8 9 restore f -> unknown", "10 11 restore f -> ok"
        self.accepts(*history, "12 13 scan -> ok k=a", "14 15 put i e -> ok -", "16 17 scan -> ok i=e k=a")
        self.accepts(*history, "12 13 scan -> ok k=b")
        for result in "", "k=c", "j=d k=a":
            self.rejects("during the backup", *history, f"12 13 scan -> ok {result}")
        self.rejects("after a restore differ", *history, "12 13 scan -> ok k=a", "12 13 scan -> ok k=b")
        self.rejects("Key k", *history, "7.2 7.4 get k -> ok a", "12 13 scan -> ok k=a")

    def test_rejects_backup_of_part_of_transaction_or_of_later_count(self):
        restore = "1 4 backup f -> ok", "7 8 restore f -> ok"
        self.rejects(
            "during the backup", *restore, "2 3 transact g set:a=x set:b=x -> ok true", "9 10 scan -> ok g/a=x"
        )
        self.accepts(*restore, "5 6 increment c -> ok 1", "9 10 count c -> ok 0")
        self.rejects("during the backup", *restore, "5 6 increment c -> ok 1", "9 10 count c -> ok 1")

    def test_rejects_lock_or_old_token_after_restore(self):
        history = "0 1 backup f -> ok", "2 3 acquire l -> ok 7", "4 5 restore f -> ok"
        self.accepts(*history, "6 7 release l 7 -> ok lost", "8 9 acquire l -> ok 8")
        self.rejects("through a restore", *history, "6 7 release l 7 -> ok held")
        self.rejects("Lock l", *history, "8 9 acquire l -> ok 6")

    def test_rejects_open_and_unexpected_outcomes(self):
        self.rejects("never completed", "0 inf get k -> open")
        self.rejects("undocumented", "0 1 get k -> error NullPointerException")


class LifecycleTest(unittest.TestCase):
    def test_work_overlaps_only_after_a_disturbance(self):
        for first, count in [("10 30 stopped", 1), ("10 30 disturbed", 0), ("10 19 stopped", 0)]:
            history = parse(f"0 9 work a handle 8000 -> ok {first}", "1 9 work a handle 0 -> ok 20 21 done")
            self.assertEqual(count, len(list(violations(history))), first)

    def test_available_member_must_get_a_free_lock(self):
        for result, count in [("AVAILABLE", 1), ("FAILED", 0), ("granted", 0)]:
            self.assertEqual(count, len(list(violations(parse(f"0 1 free-lock -> ok {result}")))), result)


if __name__ == "__main__":
    unittest.main()
