import unittest

from growth import keeps_growing


class GrowthTest(unittest.TestCase):
    def test_finds_a_steady_leak_under_noise(self):
        self.assertTrue(keeps_growing([100 + 2 * step + 50 * (step % 2) for step in range(16)], 7))

    def test_accepts_growth_within_the_tolerance(self):
        self.assertFalse(keeps_growing([100 + 2 * step for step in range(16)], 8))

    def test_accepts_a_warm_up_a_single_step_and_a_peak(self):
        self.assertFalse(keeps_growing([10, 50, 90, 99] + [100] * 12, 0))
        self.assertFalse(keeps_growing([100] * 10 + [500] * 6, 0))
        self.assertFalse(keeps_growing([100] * 15 + [900], 0))

    def test_counts_surplus_samples_as_warm_up(self):
        self.assertTrue(keeps_growing([900, 900, 900, 900, 900, 1, 1, 2, 2, 3, 3], 0))


if __name__ == "__main__":
    unittest.main()
