import re
import unittest

from plan import PARTS, ROOT, TESTS, Result, order


def passed_all():
    return {name: Result("old", number, True) for number, name in enumerate(PARTS)}


class PlanTest(unittest.TestCase):
    def test_every_slice_is_a_part_and_every_path_exists(self):
        slices = re.findall(r"@interface Slice(\d+)", (ROOT / TESTS / "fixture/Soak.java").read_text())
        self.assertEqual([f"slice {number}" for number in slices], [name for name in PARTS if "slice" in name])
        paths = [path for part in PARTS.values() for path in part.paths.split()]
        self.assertEqual([], [path for path in paths if not (ROOT / path).exists()])

    def test_changed_module_comes_first(self):
        self.assertEqual("slice 11", order({}, lambda _: ["samples/kubernetes/pom.xml"], 0)[0])

    def test_changed_test_selects_its_slice(self):
        first = order({}, lambda _: [TESTS + "distribution/KubernetesIT.java"], 0)[:2]
        self.assertEqual({"hosts", "slice 11"}, set(first))

    def test_failed_part_precedes_changed_ones(self):
        history = passed_all() | {"slice 7": Result("new", 99, False)}
        self.assertEqual(["slice 7", "slice 11"], order(history, lambda _: ["samples/kubernetes/pom.xml"], 0)[:2])

    def test_rotation_covers_all_parts_in_as_many_runs(self):
        history = {}
        for run in range(len(PARTS)):
            history[order(history, lambda _: [], 7 * run)[0]] = Result("new", run + 1, True)
        self.assertEqual(set(PARTS), set(history))

    def test_a_change_counts_until_the_part_has_passed_with_it(self):
        def changed(commit):
            return ["samples/kubernetes/pom.xml"] if commit == "old" else []

        self.assertEqual("slice 11", order(passed_all(), changed, 0)[0])
        self.assertEqual("slice 11", order(passed_all() | {"slice 11": Result("new", 99, True)}, changed, 0)[-1])


if __name__ == "__main__":
    unittest.main()
