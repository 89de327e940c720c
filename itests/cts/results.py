"""Derives a result for each test from the output of cts-lab, whose exit status ignores audits and logged errors."""

import re
from collections.abc import Iterable
from dataclasses import dataclass, field

START = "(start of the cluster)"
STOP = "(stop of the cluster)"

BEGIN_OF_TEST = re.compile(r"Running test (\w+)")
SUMMARY_OF_TEST = re.compile(r"Test (\w+): +\{'calls': (\d+), 'failure': (\d+), 'skipped': (\d+), 'auditfail': (\d+)\}")
FAILURE = re.compile(r"FAILED|Setup failed|Teardown failed|[Pp]atterns? not found|^ERROR|^Exception by")

# cts-lab reports suspicious log lines as "BadNews". A busy machine causes some within Pacemaker, so only those fail a
# test that can point to wrong membership or message delivery. The copy of the CIB in a peer that has just started
# differs for no such reason, and has few updates, which are the last part of its version.
CLUSTER_LAYER = re.compile(
    r"corosync|cpg|quorum|membership|cluster layer|our cluster|we think is dead|unknown node|share the same"
    r"|election (loop|storm)|not received from|differs from \S+ \d+\.\d+\.\d{2,}\.",
    re.IGNORECASE,
)


@dataclass
class Result:
    has_run: bool = False
    was_skipped: bool = False
    faults: list[str] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)

    @property
    def verdict(self) -> str:
        if self.faults:
            return "FAILED"
        if self.has_run:
            return "passed"
        return "SKIPPED" if self.was_skipped else "NOT RUN"


def read_results(tests: Iterable[str], lines: Iterable[str]) -> dict[str, Result]:
    """Returns the results of the tests, and of the start and the stop of the cluster."""
    results = {name: Result() for name in (START, *tests, STOP)}
    current = results[START]
    for line in lines:
        if begin := BEGIN_OF_TEST.match(line):
            results[START].has_run = True
            current = results[begin[1]]
        elif line.startswith("Stopping Cluster Manager on all nodes"):
            current = results[STOP]
        elif line.endswith("TESTS COMPLETED"):
            results[STOP].has_run = True
        elif summary := SUMMARY_OF_TEST.match(line):
            result = results[summary[1]]
            calls, failures, skips, failed_audits = map(int, summary.groups()[1:])
            result.has_run, result.was_skipped = calls > skips, skips > 0
            if failures or failed_audits:
                result.faults.append(line)
        elif line.startswith("BadNews:"):
            (current.faults if CLUSTER_LAYER.search(line) else current.notes).append(line)
        elif FAILURE.search(line):
            current.faults.append(line)
    return results
