"""Tests that the checks of the Kubernetes test find each kind of fault."""

import sys
import unittest
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parent.parent / "deployment"))

from history import History  # noqa: E402
from tasks import Failed  # noqa: E402

CORRECT = ["held 2 invoices 11 30", "held 1 invoices 10 10", "held 1 invoices 10 20", "held 1 mailbox-1 5 25",
           "invoice 2 11 3 2", "invoice 1 10 1 1", "cluster 1 a 3 3 3 false", "cluster 2 a 3 3 3 false"]


def check(*events):
    history = History("shop")
    for kind, node, *fields in map(str.split, [*CORRECT, *events]):
        history.add(kind, int(node), fields)
    history.check()


class HistoryTest(unittest.TestCase):
    def test_accepts_events_in_any_order(self):
        check()

    def test_finds_faults(self):
        for event, finding in {
            "held 1 invoices 10 31": "after node 2",
            "held 3 invoices 9 40": "higher token",
            "held 3 invoices 11 30": "both got",
            "held 1 mailbox-1 6 24": "mailbox-1",
            "invoice 3 12 3 3": "went from",
            "invoice 3 12 4 2": "went from",
            "invoice 3 12 4 4": "lost an increment",
            "cluster 3 b 3 3 3 false": "2 different states",
        }.items():
            with self.subTest(event), self.assertRaisesRegex(Failed, finding):
                check(event)


if __name__ == "__main__":
    unittest.main()
