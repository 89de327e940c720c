import unittest

from verdict import Evidence, Fault, cell_text, judge

SAVING = "7:M * Saving the final RDB snapshot before exiting.\n"
SAVED = "7:M * DB saved on disk\n"
CLEAN = Evidence({"a", "b"}, {"a", "b"}, 0, SAVING + SAVED, is_kill_reported=False, has_failed_step=False)


def faults_with(**changes):
    return judge(CLEAN._replace(**changes))


class JudgeTest(unittest.TestCase):
    def test_clean_stop_passes(self):
        self.assertEqual(set(), judge(CLEAN))

    def test_unacknowledged_write_may_survive(self):
        self.assertEqual(set(), faults_with(found={"a", "b", "c"}))

    def test_one_lost_write_fails(self):
        self.assertEqual({Fault.LOST_WRITES}, faults_with(found={"a"}))
        self.assertEqual({Fault.LOST_WRITES}, faults_with(found=set()))

    def test_older_keys_do_not_replace_lost_writes(self):
        self.assertEqual({Fault.LOST_WRITES}, faults_with(found={"x", "y"}))

    def test_overlap_or_kill_fails_although_the_data_is_complete(self):
        self.assertEqual({Fault.TWO_INSTANCES}, faults_with(overlaps=1))
        self.assertEqual({Fault.REPORTED_KILL}, faults_with(is_kill_reported=True))

    def test_interrupted_save_of_a_later_instance_fails(self):
        self.assertEqual({Fault.INTERRUPTED_SAVE}, faults_with(log=SAVING + SAVED + SAVING))

    def test_cell_that_proves_nothing_fails(self):
        self.assertEqual({Fault.NO_NEXT_INSTANCE}, faults_with(found=None))
        self.assertEqual({Fault.FAILED_STEP}, faults_with(acknowledged=set()))
        self.assertEqual({Fault.FAILED_STEP}, faults_with(has_failed_step=True))

    def test_cell_lists_all_faults(self):
        self.assertEqual("ok", cell_text(set()))
        self.assertEqual("L2K", cell_text(faults_with(found=set(), overlaps=2, is_kill_reported=True)))
