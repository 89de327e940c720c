"""Checks that no kind of failure in the output of cts-lab counts as a pass."""

import unittest

from results import START, STOP, read_results

PASSED = """Starting Cluster Manager on all nodes.
Running test Flip                   (node3)         [  1]
Running test Restart                (node1)         [  2]
Stopping Cluster Manager on all nodes
Test Flip:                {'calls': 1, 'failure': 0, 'skipped': 0, 'auditfail': 0}
Test Restart:             {'calls': 1, 'failure': 0, 'skipped': 0, 'auditfail': 0}
<<<<<<<<<<<<<<<< TESTS COMPLETED""".splitlines()


def not_passed(lines: list[str]) -> dict[str, str]:
    results = read_results(["Flip", "Restart"], lines)
    return {name: result.verdict for name, result in results.items() if result.verdict != "passed"}


class ResultsTest(unittest.TestCase):
    def test_clean_run_passes(self) -> None:
        self.assertEqual({}, not_passed(PASSED))

    def test_fault_counts_for_the_step_that_was_running(self) -> None:
        for fault in (
            "Audit PartitionAudit FAILED.",
            "Warn: Startup pattern not found: node1.*Initializing transport",
            "BadNews: node2 corosync[471]: error: something",
            "BadNews: node1 pacemaker-based[9]: notice: Local CIB 0.25.195.a1f5 differs from node2: 0.25.193.031b",
        ):
            for position, step in enumerate((START, "Flip", "Restart", STOP), start=1):
                self.assertEqual({step: "FAILED"}, not_passed([*PASSED[:position], fault, *PASSED[position:]]))

    def test_bad_news_within_pacemaker_is_only_noted(self) -> None:
        line = "BadNews: node1 pacemaker-based[9]: notice: Local CIB 0.25.195.a1f5 differs from node2: 0.25.0.031b"
        result = read_results(["Flip", "Restart"], [*PASSED[:2], line, *PASSED[2:]])["Flip"]
        self.assertEqual(("passed", [line]), (result.verdict, result.notes))

    def test_counters_decide_without_a_message(self) -> None:
        for counter, verdict in (("failure", "FAILED"), ("auditfail", "FAILED"), ("skipped", "SKIPPED")):
            summary = PASSED[4].replace(f"'{counter}': 0", f"'{counter}': 1")
            self.assertEqual({"Flip": verdict}, not_passed([*PASSED[:4], summary, *PASSED[5:]]))

    def test_run_that_ends_early_does_not_pass(self) -> None:
        self.assertEqual(dict.fromkeys(("Flip", "Restart", STOP), "NOT RUN"), not_passed(PASSED[:3]))


if __name__ == "__main__":
    unittest.main()
