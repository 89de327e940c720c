import unittest

from verdict import Answer, Prediction, Verdict, compare, predict

SPARE = {"node3"}
LOST = set()


def prediction_for_db(*answers):
    return predict(list(answers), "singleton db".__eq__, {"singleton db", "singleton web"}.__contains__)


class PredictTest(unittest.TestCase):
    def test_refusal_applies_to_the_listed_services(self):
        self.assertIs(Prediction.NO, prediction_for_db(Answer(False, ["singleton db"])))
        self.assertIs(Prediction.YES, prediction_for_db(Answer(False, ["singleton web"])))

    def test_refusal_without_a_known_service_applies_to_all(self):
        self.assertIs(Prediction.NO, prediction_for_db(Answer(False, [])))
        self.assertIs(Prediction.NO, prediction_for_db(Answer(False, ["singleton other"])))

    def test_exit_status_must_agree_with_the_list(self):
        self.assertIs(Prediction.YES, prediction_for_db(Answer(True, [])))
        self.assertIs(Prediction.CONTRADICTORY, prediction_for_db(Answer(True, ["singleton db"])))

    def test_nodes_must_agree(self):
        self.assertIs(Prediction.CONTRADICTORY, prediction_for_db(Answer(True, []), Answer(False, ["singleton db"])))


class CompareTest(unittest.TestCase):
    def test_prediction_that_comes_true_passes(self):
        self.assertIs(Verdict.PASSED, compare(Prediction.YES, SPARE, SPARE, False))
        self.assertIs(Verdict.PASSED, compare(Prediction.NO, LOST, LOST, False))

    def test_wrong_prediction_fails_even_if_it_matches_the_expectation(self):
        self.assertIs(Verdict.WRONG_YES, compare(Prediction.YES, LOST, SPARE, False))
        self.assertIs(Verdict.WRONG_YES, compare(Prediction.YES, LOST, LOST, False))
        self.assertIs(Verdict.WRONG_NO, compare(Prediction.NO, SPARE, SPARE, False))
        self.assertIs(Verdict.WRONG_NO, compare(Prediction.NO, SPARE, LOST, False))

    def test_unexpected_outcome_breaks_the_row(self):
        self.assertIs(Verdict.BROKEN, compare(Prediction.YES, SPARE, LOST, False))
        self.assertIs(Verdict.BROKEN, compare(Prediction.YES, {"node2"}, SPARE, False))
        self.assertIs(Verdict.BROKEN, compare(Prediction.NO, LOST, SPARE, False))

    def test_contradiction_and_false_alarm_fail(self):
        self.assertIs(Verdict.CONTRADICTORY, compare(Prediction.CONTRADICTORY, SPARE, SPARE, False))
        self.assertIs(Verdict.FALSE_ALARM, compare(Prediction.YES, SPARE, SPARE, True))
