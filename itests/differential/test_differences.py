import unittest
from dataclasses import replace

from differences import ATTEMPTS, Observation, compare, repeated
from events import ClientState

CALM = Observation("heal", published_seconds=8.03, quorate=frozenset({1, 2}))


def differences(corosync, carousel):
    found = compare([replace(CALM, **corosync)], [replace(CALM, **carousel)])
    return [text.removeprefix("action 1 (heal): ") for text in sorted(found)]


class CompareTest(unittest.TestCase):
    def test_harm_counts_only_if_corosync_avoids_it(self):
        for harm, text in [
            ({"lost_quorum": {1}}, "node 1 loses quorum only with Carousel"),
            ({"lost_members": {(1, 3)}}, "node 1 loses member 3 only with Carousel"),
        ]:
            self.assertEqual([text], differences({}, harm))
            self.assertEqual([], differences(harm, harm))
            self.assertEqual([], differences(harm, {}))

    def test_unreachable_pair_must_be_separated(self):
        kept = {"keeps_unreachable_pair": True}
        self.assertEqual(["Carousel keeps the unreachable pair in one ring"], differences({}, kept))
        self.assertTrue(differences(kept, kept))
        self.assertEqual([], differences(kept, {}))

    def test_another_loss_is_no_excuse(self):
        self.assertTrue(differences({"lost_quorum": {1}}, {"lost_quorum": {2}}))
        self.assertTrue(differences({"lost_members": {(1, 3)}}, {"lost_members": {(1, 2)}}))

    def test_loss_after_another_action_is_no_excuse(self):
        loss = replace(CALM, lost_quorum={1})
        self.assertTrue(compare([loss, CALM], [CALM, loss]))

    def test_final_quorum_timeouts_and_tool_status_must_be_equal(self):
        for change in [{"quorate": {1}}, {"published_seconds": 9.9}, {"tool_status": 1}]:
            self.assertEqual(1, len(differences({}, change)))
            self.assertEqual(1, len(differences(change, {})))

    def test_ring_is_due_within_the_published_time(self):
        self.assertEqual([], differences({"ring_seconds": 1}, {"ring_seconds": 8.2}))
        self.assertTrue(differences({"ring_seconds": 9}, {"ring_seconds": 9}))

    def test_stall_may_exceed_corosyncs_by_one_ping_interval(self):
        longer = ["delivery stalls longer with Carousel"]
        self.assertEqual([], differences({"stall_seconds": 0.2}, {"stall_seconds": 1.5}))
        self.assertEqual(longer, differences({"stall_seconds": 0.2}, {"stall_seconds": 2}))
        self.assertEqual([], differences({"stall_seconds": 8}, {"stall_seconds": 9.5}))
        self.assertEqual(longer, differences({"stall_seconds": 8}, {"stall_seconds": 10}))

    def test_stop_must_not_fail_only_with_carousel(self):
        self.assertEqual(1, len(differences({}, {"exit_status": 1})))
        self.assertEqual([], differences({"exit_status": 1}, {}))

    def test_different_delays_are_the_same_difference(self):
        self.assertEqual(differences({}, {"ring_seconds": 9}), differences({}, {"ring_seconds": 10}))

    def test_missing_observation_is_an_error(self):
        self.assertRaises(ValueError, compare, [CALM], [])


class RepeatedTest(unittest.TestCase):
    def test_counts_only_the_differences_of_all_attempts(self):
        attempts = iter([{"a", "b"}] * (ATTEMPTS - 1) + [{"a", "c"}])
        self.assertEqual({"a"}, repeated(attempts.__next__))

    def test_stops_when_no_difference_remains(self):
        self.assertEqual(set(), repeated(iter([set()]).__next__))
        self.assertEqual(set(), repeated(iter([{"a"}, {"b"}]).__next__))


def client(*lines):
    state = ClientState()
    for line in ["ring 1000000000 1 ", "view 1 0 1", "query 1 0", "ring 2000000000 1,2 ", "view 2 1 1,2", *lines]:
        state.read(line + "\n")
    return state


class ClientStateTest(unittest.TestCase):
    def test_start_without_quorum_is_no_loss(self):
        self.assertEqual((False, set()), (client().has_lost_quorum, client().lost_members))

    def test_remembers_a_brief_loss_of_quorum(self):
        self.assertTrue(client("view 3 0 1,2", "view 4 1 1,2").has_lost_quorum)
        self.assertTrue(client("query 3 0", "query 4 1").has_lost_quorum)

    def test_member_that_leaves_and_joins_in_one_change_is_lost(self):
        self.assertEqual({2}, client("ring 3 1,2 2").lost_members)

    def test_stall_is_the_longest_gap_since_the_last_observation(self):
        state = client("delivery 1000000000", "delivery 9000000000")
        self.assertIsNone(state.stall_seconds)
        state.forget_losses()
        for seconds in (12, 13):
            state.read(f"delivery {seconds}000000000\n")
        self.assertEqual(3, state.stall_seconds)

    def test_ring_time_is_that_of_the_last_change_of_members(self):
        self.assertEqual(3, client("ring 3000000000 1 2", "ring 4000000000 1 ").ring_seconds)
