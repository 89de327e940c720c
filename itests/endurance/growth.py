"""Decides whether a resource keeps growing."""

from collections.abc import Sequence

WINDOWS = 3


def levels(samples: Sequence[int]) -> list[int]:
    """Returns the minimum of each window after the warm-up. A minimum ignores what is only briefly in use."""
    size = len(samples) // (WINDOWS + 1)
    first = len(samples) - WINDOWS * size
    return [min(samples[start : start + size]) for start in range(first, len(samples), size)]


def keeps_growing(samples: Sequence[int], tolerance: int) -> bool:
    """Returns whether each window exceeds the previous one by more than the tolerance. A single step is no leak."""
    found = levels(samples)
    return all(later - earlier > tolerance for earlier, later in zip(found, found[1:], strict=False))
