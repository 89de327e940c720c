import unittest

from parts import TESTS, of_guarantees, of_kind
from plan import TIME_MARGIN, UNMEASURED_SECONDS, expected_seconds, order
from results import Result

ROTATING = of_kind("packages", "script", "topic")


def row(outcome="passed", product="old", seconds=100):
    return Result(outcome, seconds, "2027-01-01", "abc", product)


def planned(table, files=(), offset=0):
    return order(table, "new", lambda _: files, offset)


class PlanTest(unittest.TestCase):
    def test_has_each_rotating_part_once(self):
        table = {"user": row("failed"), "hosts": row(product="new"), "removed": row()}
        self.assertCountEqual(ROTATING, planned(table, ["services/sam/pom.xml"]))

    def test_each_run_begins_with_a_guarantee_and_all_get_their_turn(self):
        first = {planned({}, ["samples/kubernetes/pom.xml"], offset)[0] for offset in range(len(of_guarantees()))}
        self.assertEqual(of_guarantees() - {"test"}, first)

    def test_changed_module_comes_second(self):
        self.assertEqual("kubernetes", planned({}, ["samples/kubernetes/pom.xml"])[1])

    def test_changed_test_selects_its_topic(self):
        files = [TESTS + "distribution/KubernetesIT.java"]
        self.assertEqual("kubernetes", planned({"hosts": row(product="new")}, files)[1])

    def test_failed_part_comes_first(self):
        self.assertEqual("pacemaker", planned({"pacemaker": row("failed", "new")}, ["services/sam/pom.xml"])[0])

    def test_rotation_reaches_all_parts_without_new_results(self):
        plans = [planned({}, ["services/sam/pom.xml"], offset) for offset in range(len(ROTATING))]
        self.assertEqual(set(ROTATING), {name for plan in plans for name in plan[:3]})

    def test_part_that_has_passed_on_this_code_comes_last(self):
        self.assertEqual("kubernetes", planned({"kubernetes": row(product="new")}, ["samples/kubernetes/pom.xml"])[-1])

    def test_expects_more_time_on_a_slower_machine_and_no_less_on_a_faster_one(self):
        before = {"lint": row(), "hosts": row(seconds=300)}
        self.assertEqual(600 * TIME_MARGIN, expected_seconds("hosts", before, {"lint": row(seconds=200)}))
        self.assertEqual(300 * TIME_MARGIN, expected_seconds("hosts", before, {"lint": row(seconds=50)}))

    def test_early_failure_is_no_measurement(self):
        self.assertEqual(UNMEASURED_SECONDS * TIME_MARGIN, expected_seconds("hosts", {"hosts": row("failed")}, {}))
