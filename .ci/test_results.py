"""Runs .ci/part in a small repository, whose parts are commands from the environment."""

import os
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from parts import ROOT


class ResultsTest(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory())) / "first"
        shutil.copytree(ROOT / ".ci", self.root / ".ci", ignore=shutil.ignore_patterns("results"))
        self.write(".ci/parts", "one always -\ntwo topic 7\nthree release -\n")
        self.write(".ci/steps", '#!/bin/sh\necho "ran $1"\neval "$(printenv "$1")"\n')
        self.write(".gitignore", ".carousel\n")
        self.write("bundles/a/src/main/A.java", "1")
        self.write("docs/operating/guarantees.md", "")
        self.git("init")
        self.commit()

    def write(self, name, text):
        (self.root / name).parent.mkdir(parents=True, exist_ok=True)
        (self.root / name).write_text(text)

    def git(self, *arguments):
        options = ["-c", "user.name=test", "-c", "user.email=test@example.org", "-c", "commit.gpgsign=false"]
        subprocess.run(["git", *options, *arguments], cwd=self.root, check=True, capture_output=True)

    def commit(self):
        self.git("add", ".")
        self.git("commit", "-m", "test")

    def part(self, *arguments, **commands):
        run = subprocess.run(
            [".ci/part", *arguments], cwd=self.root, env=os.environ | commands, text=True, capture_output=True
        )
        self.output = run.stdout + run.stderr
        return run.returncode, [line[4:] for line in run.stdout.splitlines() if line.startswith("ran ")]

    def pending(self):
        status, _ = self.part("--status")
        names = [line.split()[0] for line in self.output.splitlines()[:-1]]
        self.assertEqual(1 if names else 0, status)
        return names

    def test_interrupted_soak_continues_in_a_shallow_clone(self):
        self.assertEqual((130, ["one", "two"]), self.part("--soak", two="kill $PPID; sleep 60; echo ran on"))
        self.commit()
        self.git("clone", "--depth=1", self.root.as_uri(), "../second")
        self.root = self.root.with_name("second")
        self.assertEqual(["two", "three"], self.pending())
        self.assertEqual((0, ["two", "three"]), self.part("--soak"))
        self.assertEqual((0, []), self.part("--soak"))

    def test_interruption_ends_a_daemon_in_another_session(self):
        daemon = 'setsid sh -c "echo \\$\\$ > pid; kill $PPID; exec sleep 600" > /dev/null 2>&1'
        self.assertEqual((130, ["one"]), self.part("one", one=daemon))
        self.assertRaises(ProcessLookupError, os.kill, int((self.root / "pid").read_text()), 0)

    def test_soak_continues_after_a_failure_and_repeats_only_that_part(self):
        self.assertEqual((1, ["one", "two", "three"]), self.part("--soak", two="false"))
        self.assertEqual((0, ["two"]), self.part("--soak"))

    def test_later_failure_replaces_a_success(self):
        self.part("--soak")
        self.assertEqual((1, ["two"]), self.part("slice", "7", two="false"))
        self.assertEqual(["two"], self.pending())

    def test_only_product_code_outdates_a_result(self):
        self.part("--soak")
        for name in ("README.md", "docs/README.md", "bundles/a/src/test/ATest.java", "itests/a/run", "soak.log"):
            self.write(name, "2")
        self.assertEqual([], self.pending())
        for name in ("bundles/a/src/main/A.java", "new/module/pom.xml", "itests/support/src/main/B.java"):
            self.write(name, "2")
            self.assertEqual(["one", "two", "three"], self.pending(), name)
            self.part("--soak")

    def test_change_during_a_part_verifies_neither_version(self):
        self.part("one", one="printf 2 > bundles/a/src/main/A.java")
        self.assertIn("one", self.pending())
        self.write("bundles/a/src/main/A.java", "1")
        self.assertIn("one", self.pending())

    def test_ordinary_run_always_has_its_parts_and_adds_those_that_fit(self):
        self.assertEqual((0, ["one"]), self.part("--within", "0"))
        self.assertIn("not run for lack of time: .ci/part two", self.output)
        self.assertEqual((1, ["one"]), self.part("--within", "99999", one="false"))
        self.assertEqual((1, ["one", "two"]), self.part("--within", "99999", two="false"))
        self.assertEqual((0, ["one", "two"]), self.part("--within", "99999"))

    def test_accepts_windows_text_and_rejects_a_merge_conflict(self):
        self.part("--soak")
        table = (self.root / ".ci/results").read_text()
        self.write(".ci/results", "\ufeff" + table.replace("\n", " \r\n"))
        self.assertEqual([], self.pending())
        self.write(".ci/results", "<<<<<<< HEAD\n" + table)
        self.assertEqual((2, []), self.part("one"))
        self.assertIn(".ci/results:1: expected", self.output)
