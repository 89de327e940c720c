"""Tests the exploration with small programs in place of the simulators and the deployment tests."""

import contextlib
import io
import re
import signal
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from explorer import Explorer
from targets import DEPLOYMENTS, ROOT, SIMULATORS, Deployment, RingSimulator, SeededTests, Verdict

# Prints what the class Seeds prints. Its first argument is the code that runs for each seed.
SEED_LOOP = """
import re, sys, threading
first, count = (int(number) for number in re.findall(r"carousel.\\w+=(\\d+)", " ".join(sys.argv)))
for seed in range(first, first + count):
    print("running seed", seed, flush=True)
    exec(sys.argv[1])
    print("passed seed", seed)
"""


def seeded(name):
    return SeededTests(name, "", 1, 3, ".", "package", ("Test#method",))


def program(code):
    return [sys.executable, "-c", SEED_LOOP, code]


class ExplorerTest(unittest.TestCase):
    def setUp(self):
        self.logs = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.enterContext(contextlib.redirect_stdout(io.StringIO()))
        self.explorer = Explorer(self.logs, 100, hang_seconds=600)

    def test_runs_every_simulator_even_without_time(self):
        self.explorer.simulate([seeded("a"), seeded("b")], lambda _: program("pass"), seconds=0, jobs=2)
        self.assertEqual([3, 3], [each.seeds for each in self.explorer.progress.values()])
        self.assertFalse(self.explorer.has_failure())
        self.assertEqual([], list(self.logs.iterdir()))

    def test_uses_each_seed_once(self):
        seen = self.logs / "seen"
        code = f"with open({str(seen)!r}, 'a') as file: print(seed, file=file)"
        self.explorer.simulate([seeded("a")], lambda _: program(code), seconds=1, jobs=2)
        seeds = sorted(map(int, seen.read_text().split()))
        self.assertEqual(list(range(100, 100 + self.explorer.progress["a"].seeds)), seeds)

    def test_names_the_failing_seed_and_keeps_its_log(self):
        self.explorer.run_batch(seeded("a"), program("assert seed != 101, 'two leaders'"), 100, 5)
        self.assertEqual(2, self.explorer.progress["a"].seeds)
        self.assertIn("repeat: ./carousel explore a --seed 101", self.explorer.summary())
        self.assertIn("two leaders", (self.logs / "a-100.log").read_text())

    def test_stops_a_process_that_hangs(self):
        explorer = Explorer(self.logs, 100, hang_seconds=0)
        explorer.deploy(Deployment("a", "", "sh", ("-c", "exec sleep 1000")), 0, "")
        self.assertIn("a: seed 100 hangs", explorer.summary())

    def test_a_program_that_runs_no_seed_fails_once(self):
        self.explorer.simulate([seeded("a")], lambda _: ["true"], seconds=1000, jobs=1)
        self.assertEqual(1, len(self.explorer.progress["a"].failures))

    def test_an_interruption_is_no_failure(self):
        self.explorer.interrupted.set()
        self.explorer.run_batch(seeded("a"), program("threading.Event().wait()"), 100, 1)
        self.assertFalse(self.explorer.has_failure())

    def interrupt_after(self, simulator, output):
        previous = signal.signal(signal.SIGUSR1, lambda *_: self.explorer.interrupted.set())
        self.addCleanup(signal.signal, signal.SIGUSR1, previous)
        script = 'echo "$0"; kill -USR1 $PPID; exec sleep 1000'
        self.explorer.run_batch(simulator, ["sh", "-c", script, output], 100, 50)
        return self.explorer.summary()

    def test_an_interrupted_swarm_reports_its_failures_and_misses(self):
        output = "seed 101: V-1: two sides\nmiss in seed 102: W-5: a stall (60 ms late)"
        summary = self.interrupt_after(RingSimulator("links", "", 1, 1), output)
        self.assertEqual(["101"], re.findall(r"seed (\d+) failed", summary))
        self.assertIn("links: miss in seed 102: W-5: a stall (60 ms late)", summary)

    def test_interrupted_tests_report_the_failed_seed_but_not_the_running_one(self):
        output = "running seed 100\nrunning seed 100\npassed seed 100\nrunning seed 101"
        self.assertEqual(["100"], re.findall(r"seed (\d+) failed", self.interrupt_after(seeded("a"), output)))

    def test_tells_a_failed_deployment_from_one_that_cannot_run(self):
        for name, script in (("good", "true"), ("bad", "false"), ("absent", "echo no containers; exit 77")):
            self.explorer.deploy(Deployment(name, "", "sh", ("-c", script, "{package}", "{seconds}")), 60, "a b.deb")
        self.assertEqual([0, 1, 0], [len(each.failures) for each in self.explorer.progress.values()])
        self.assertIn("repeat: sudo sh -c false 'a b.deb' 60 --seed 100", self.explorer.summary())
        self.assertIn("skipped: no containers", self.explorer.summary())

    def test_reads_the_output_of_the_ring_simulator(self):
        links = RingSimulator("links", "", 1, 1, ("--links",))
        output = "seed 7: W-5: a stall\nseed 7 at 75620 ms\nW-5: 7\n1,200 seeds from 1, 9 s simulated\n"
        self.assertEqual(Verdict(1200, [7]), links.verdict(output))
        self.assertEqual("./carousel simulate --seed 7 --links", links.repeat(7))


class TargetsTest(unittest.TestCase):
    def test_the_selected_tests_exist_and_take_their_seeds_from_the_exploration(self):
        for target in (each for each in SIMULATORS if isinstance(each, SeededTests)):
            directory = ROOT / target.module / "src/test/java" / target.package.replace(".", "/")
            for name, _, method in (test.partition("#") for test in target.tests):
                source = (directory / f"{name}.java").read_text()
                self.assertTrue("Seeds.range(" in source and f"void {method}" in source, f"{name}#{method}")

    def test_the_deployment_tests_have_the_options(self):
        for deployment in DEPLOYMENTS:
            script, *arguments = deployment.command(1, 60, "package")
            usage = subprocess.run([ROOT / script, "--help"], capture_output=True, text=True, check=True).stdout
            options = {argument for argument in arguments if argument.startswith("--")}
            self.assertLessEqual(options, set(re.findall(r"--[a-z-]+", usage)), script)


if __name__ == "__main__":
    unittest.main()
