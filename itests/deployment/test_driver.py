"""Tests the fault driver without hosts."""

import itertools
import threading
import unittest

from driver import Driver, Kind, listed_rounds, random_rounds
from tasks import Failed, Tasks


def kinds(inject=print):
    return [
        Kind("cut", inject, ("owner", "spare"), weight=5),
        Kind("freeze", inject, ("owner",), weight=1, group="mode"),
        Kind("standby", inject, ("spare",), group="mode"),
    ]


def plan(seed, count):
    return list(itertools.islice(random_rounds(kinds(), seed), count))


class Scenario:
    def __init__(self):
        self.recoveries = 0

    def roles(self):
        return {"owner": f"owner{self.recoveries}", "spare": f"spare{self.recoveries}"}

    def recover(self):
        self.recoveries += 1


class DriverTest(unittest.TestCase):
    def test_seed_determines_the_faults(self):
        self.assertEqual(plan(1, 50), plan(1, 50))
        self.assertNotEqual(plan(1, 50), plan(2, 50))

    def test_short_run_has_every_kind(self):
        for seed in range(100):
            self.assertEqual(3, len({fault.kind.name for faults in plan(seed, 8) for fault in faults}))

    def test_round_has_one_fault_of_a_group_and_knows_its_size(self):
        rounds = plan(1, 500)
        self.assertEqual({1, 2, 3, 4}, set(map(len, rounds)))
        for faults in rounds:
            self.assertLessEqual(sum(fault.kind.group == "mode" for fault in faults), 1)
            self.assertEqual({len(faults) == 1}, {fault.is_alone for fault in faults})

    def test_rejects_unknown_kind_and_role(self):
        for text in ("cut,", "flood", "freeze:spare"):
            self.assertRaises(ValueError, listed_rounds, kinds(), text)

    def test_overlaps_faults_and_assigns_roles_in_each_round(self):
        both, victims = threading.Barrier(2, timeout=60), set()

        def inject(fault):
            victims.add(fault.host)
            both.wait()

        rounds = listed_rounds(kinds(inject), "cut + Cut:spare, freeze+cut, cut+cut")
        driver = Driver(Tasks(is_quiet=True), Scenario())
        driver.run(enumerate(rounds), min_faults=3)
        self.assertEqual({"owner0", "spare0", "owner1"}, victims)
        self.assertEqual({"cut": 3, "freeze": 1}, driver.counts)

    def test_begins_no_round_after_its_time(self):
        driver = Driver(Tasks(is_quiet=True), Scenario())
        driver.run(enumerate(listed_rounds(kinds(), "cut")), min_faults=1, seconds=0)
        self.assertEqual({}, driver.counts)

    def test_failure_ends_the_other_faults_and_the_run(self):
        tasks, scenario = Tasks(is_quiet=True), Scenario()

        def inject(fault):
            if fault.role == "spare":
                raise Failed("a row is lost")
            tasks.until("the run fails", lambda: False)

        with self.assertRaisesRegex(Failed, "a row is lost"):
            Driver(tasks, scenario).run(enumerate(listed_rounds(kinds(inject), "cut+cut:spare")), min_faults=2)
        self.assertEqual(0, scenario.recoveries)


if __name__ == "__main__":
    unittest.main()
