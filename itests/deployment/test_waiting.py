"""Tests the waiting function in simulated time: python3 -B itests/deployment/test_waiting.py"""

import asyncio
import tempfile
import unittest
from functools import partial
from pathlib import Path
from unittest.mock import AsyncMock, Mock, patch

from tasks import Tasks
from waiting import LOG_LINES, Failed, TimedOut, tail, until, until_async, within


class WaitingTest(unittest.TestCase):
    def setUp(self):
        self.directory = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.seconds = 1000
        self.enterContext(patch("waiting.time", monotonic=lambda: self.seconds))
        self.pressure = self.enterContext(patch("waiting.CPU_PRESSURE", self.directory / "cpu"))

    def sleep(self, seconds):
        self.seconds += seconds

    def report(self, condition=lambda: False, **options):
        with self.assertRaises(TimedOut) as caught:
            until("the ring forms", condition, 1, 9.5, sleep=self.sleep, **options)
        return str(caught.exception)

    def test_returns_when_the_condition_holds_and_reads_no_log(self):
        source = Mock()
        until("it holds", lambda: self.seconds >= 1003, 1, state=source, logs={"node1": source}, sleep=self.sleep)
        self.assertEqual(1003, self.seconds)
        source.assert_not_called()

    def test_checks_again_after_a_stall_beyond_the_deadline(self):
        self.assertTrue(within(5, Mock(side_effect=[False, True]), 60, self.sleep))

    def test_reports_the_condition_the_time_and_the_state(self):
        self.assertIn(
            "timed out after 10 s waiting until the ring forms\nCurrent state:\n    GATHER\n",
            self.report(state=lambda: "GATHER"),
        )

    def test_reports_the_last_lines_of_each_log(self):
        file = self.directory / "log"
        file.write_bytes(b"old\n" * 100_000 + b"new \xff\n" * LOG_LINES)
        report = self.report(logs={"node1": partial(tail, file), "node2": lambda: "joined"})
        self.assertIn("node1:\n" + "    new \ufffd\n" * LOG_LINES + "Last log lines of node2:\n    joined\n", report)

    def test_failing_sources_do_not_hide_the_timeout(self):
        logs = {"node1": partial(tail, self.directory / "missing"), "node2": lambda: "joined"}
        report = self.report(state=Mock(side_effect=Failed("the host is off")), logs=logs)
        self.assertRegex(report, "(?s)the host is off.*No such file.*joined")

    def test_reports_only_the_pressure_during_the_wait(self):
        def stall(micros):
            self.pressure.write_text(f"some avg10=1.00 total={micros}\nfull avg10=0.00 total=0\n")

        stall(500_000_000)
        self.assertIn("during 40 % of the wait", self.report(partial(stall, 504_000_000)))

    def test_works_on_a_kernel_without_pressure(self):
        self.assertIn("CPU pressure: unknown", self.report())

    def test_exception_from_the_condition_ends_the_wait(self):
        with self.assertRaisesRegex(Failed, "^the node has exited$"):
            until("it holds", Mock(side_effect=Failed("the node has exited")))

    def test_tasks_report_a_log_that_appears_during_the_wait(self):
        tasks = Tasks(is_quiet=True)

        def start_node():
            tasks.node_logs["node1"] = lambda: "started"
            self.sleep(3600)

        with self.assertRaisesRegex(Failed, "node1:\n    started"):
            tasks.until("the ring forms", start_node)

    def test_coroutine_polls_until_the_condition_holds(self):
        condition = AsyncMock(side_effect=[False, False, True])
        asyncio.run(until_async("it holds", condition, 0))
        self.assertEqual(3, condition.await_count)

    def test_coroutine_reports_a_condition_that_hangs(self):
        with self.assertRaisesRegex(TimedOut, "(?s)until it responds.*joined.*CPU pressure"):
            asyncio.run(until_async("it responds", asyncio.Event().wait, 0, 0, logs={"node1": lambda: "joined"}))


if __name__ == "__main__":
    unittest.main()
