"""Tests the verdicts of the comparison with keepalived, without servers."""

import unittest

from comparison import MORE_OWNERS, NOT_SERVED, Pauses, difference, known_limit
from pairs import Observation


def state(owners, *responders):
    return Observation(tuple(owners), responders)


class ComparisonTest(unittest.TestCase):
    def test_accepts_another_server_fewer_owners_and_more_service(self):
        self.assertEqual("", difference(state("a", "a"), state("b", "b")))
        self.assertEqual("", difference(state("ab", ""), state("a", "a")))
        self.assertEqual("", difference(state("a", ""), state("", "")))

    def test_rejects_more_owners(self):
        self.assertEqual(MORE_OWNERS, difference(state("a", "a"), state("ab", "a")))
        self.assertEqual(MORE_OWNERS, difference(state("", ""), state("a", "")))

    def test_rejects_any_address_that_only_keepalived_serves(self):
        self.assertEqual(NOT_SERVED, difference(state("a", "a", "a"), state("a", "a", "")))

    def test_address_may_expire_only_if_the_peer_could_take_it_and_does_not_serve(self):
        expiring, keeping, down = Pauses({"a"}, set()), Pauses(set(), {"a"}), state("", "")
        self.assertTrue(known_limit(state("a", "a"), down, expiring, set()))
        self.assertFalse(known_limit(state("a", "a"), down, keeping, set()))
        self.assertFalse(known_limit(state("ab", "b"), down, expiring, set()))

    def test_paused_server_may_block_the_address_only_if_it_was_alone_and_its_service_failed(self):
        keepalived, carousel = state("ab", "b"), state("a", "")
        self.assertTrue(known_limit(keepalived, carousel, Pauses(set(), {"a"}), {"a"}))
        self.assertFalse(known_limit(keepalived, carousel, Pauses(set(), {"a"}), set()))
        self.assertFalse(known_limit(keepalived, carousel, Pauses({"a"}, set()), {"a"}))

    def test_no_limit_excuses_more_owners(self):
        self.assertFalse(known_limit(state("a", "a"), state("ab", ""), Pauses({"a"}, {"a"}), {"a"}))


if __name__ == "__main__":
    unittest.main()
