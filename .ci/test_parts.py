import re
import unittest

from parts import PARTS, ROOT, TESTS, find, of_kind, parts_of_test, topics_in
from results import git


class PartsTest(unittest.TestCase):
    def test_topics_match_the_annotations_and_have_tests(self):
        soak = (ROOT / TESTS / "fixture/Soak.java").read_text()
        self.assertEqual(of_kind("topic"), re.findall(r'@Tag\("soak"\)\s+@Tag\("(.*)"\)', soak))
        used = {topic for file in (ROOT / TESTS).rglob("*.java") for topic in topics_in(file.read_text())}
        self.assertEqual(set(of_kind("topic")), used)

    def test_each_package_of_integration_tests_is_in_one_part(self):
        listed = [path for name in of_kind("packages") for path in PARTS[name].paths if path.startswith(TESTS)]
        self.assertCountEqual([f"{TESTS}{entry.name}/" for entry in (ROOT / TESTS).iterdir()], listed)

    def test_every_path_exists(self):
        self.assertEqual([], [path for part in PARTS.values() for path in part.paths if not (ROOT / path).exists()])

    def test_numbers_are_aliases_of_different_topics(self):
        self.assertEqual(17, len({find(str(number)) for number in range(1, 18)}))
        self.assertEqual(["pacemaker", "reservations"], [find("7"), find(" Reservations\r")])
        self.assertRaises(ValueError, find, "-")

    def test_finds_the_part_of_a_method(self):
        for name, method, part in [
            ("distribution/SoftdogIT", "noAccidentPostponesAReset", "watchdog-accidents"),
            ("hotswap/SwapSoakIT", "randomSwapsLoseNoMessagesAndLeakNoResources", "hotswap"),
            ("distribution/DatabaseDeploymentIT", "losesNoRowAndNeverMountsTheDiskTwice", "hosts"),
        ]:
            self.assertEqual({part}, parts_of_test(ROOT / TESTS / f"{name}.java", method))

    def test_only_test_classes_are_shortened(self):
        """The part "test" would not find a test that a helper or a base class shortens."""
        files = git("grep", "-l", "-E", r'\bSeeds\.|@Tag\("long"\)', "--", "*.java", ":!itests/system/src").split()
        hidden = [
            file
            for file in files
            if not file.endswith("Test.java") or re.search(r"^(public )?abstract ", (ROOT / file).read_text(), re.M)
        ]
        self.assertEqual([], hidden)
