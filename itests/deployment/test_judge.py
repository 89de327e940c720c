"""Shows that each rule of the judge can fail."""

import unittest
from unittest import mock

from judge import Judge, end_kill_warnings
from tasks import Failed, Tasks


def judge(*statuses):
    remaining = iter(statuses)
    return Judge(Tasks(is_quiet=True), lambda _: (next(remaining), "text"))


@mock.patch("judge.RECHECK_SECONDS", 0.01)
@mock.patch("tasks.TIMEOUT_SECONDS", 0.01)
class JudgeTest(unittest.TestCase):
    def test_only_a_repeated_ok_in_a_lasting_outage_fails(self):
        judge(0, 2).expect_fault(20, lambda: False)
        judge(0, 0).expect_fault(20, lambda: True)
        with self.assertRaisesRegex(Failed, "not served"):
            judge(0, 0).expect_fault(20, lambda: False)

    def test_alarm_after_the_repair_fails(self):
        self.assertRaises(Failed, judge(*[1] * 9).await_ok)
        self.assertRaises(Failed, judge(1).expect_ok)

    def test_ends_only_the_warnings_of_kills(self):
        run = mock.Mock()
        kill = "At 2027-01-04T12:44:48Z, application db was killed, because it did not stop within 3 s."
        end_kill_warnings(f"WARNING: a (id 1): {kill}\nWARNING: b, c: {kill}\nWARNING: d: It is stopped.", run)
        self.assertEqual([mock.call(host, "carousel sam start db") for host in "abc"], run.mock_calls)

    def test_service_must_return_only_after_a_safe_stop(self):
        with judge(2).stopping(lambda: False):
            pass
        with self.assertRaisesRegex(Failed, "called safe"), judge(0).stopping(lambda: False):
            pass
