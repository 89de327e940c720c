"""Collects the values of all rounds and prints them as a Markdown table."""

import math
import statistics
import sys
from collections.abc import Iterable, Mapping, Sequence

MISSING = "-"


def number(value: float, digits: int = 3) -> str:
    """Rounds to significant digits, without an exponent. A value of type int is a count and stays exact."""
    if isinstance(value, int) or value == 0:
        return f"{value:,.0f}"
    rounded = float(f"{value:.{digits}g}")
    return f"{rounded:,.{max(0, digits - 1 - math.floor(math.log10(abs(rounded))))}f}"


def with_range(values: Sequence[float], digits: int = 3) -> str:
    median = number(statistics.median(values), digits)
    return median if len(values) == 1 else f"{median} ({number(min(values), digits)} to {number(max(values), digits)})"


def size_label(size_bytes: int) -> str:
    return f"{size_bytes:,} B" if size_bytes % 1_000_000 else f"{size_bytes // 1_000_000} MB"


class Table:
    """A column of values shows the median of the rounds. A column of ratios divides the values of each round first.

    Columns without any value are omitted, so a benchmark can list systems that the user has not selected.
    """

    def __init__(
        self, columns: Iterable[str], ratios: Iterable[tuple[str, str]], shows_value_ranges: bool = False
    ) -> None:
        self._columns = list(columns)
        self._ratios = list(ratios)
        self._shows_value_ranges = shows_value_ranges
        self._rows: dict[str, dict[str, list[float]]] = {}

    def add(self, column: str, prefix: str, values: Mapping[str, float]) -> None:
        """Adds one round to the rows "PREFIX: NAME", and reports the values on standard error."""
        for name, value in values.items():
            self._rows.setdefault(f"{prefix}: {name}" if prefix else name, {}).setdefault(column, []).append(value)
        report = "; ".join(f"{name} {number(value)}" for name, value in values.items())
        print(f"  {', '.join(filter(None, (column, prefix)))}: {report}", file=sys.stderr)

    def lines(self) -> list[str]:
        rows = self._rows.values()
        columns = {name: [self._value_cell(row.get(name, [])) for row in rows] for name in self._columns}
        for own, peer in self._ratios:
            columns[f"{own} / {peer}"] = [self._ratio_cell(row.get(own, []), row.get(peer, [])) for row in rows]
        shown = [["Measurement", *self._rows]]
        shown += [[heading, *cells] for heading, cells in columns.items() if set(cells) - {MISSING}]
        heading, *body = (f"| {' | '.join(cells)} |" for cells in zip(*shown, strict=True))
        return [heading, "|---" * len(shown) + "|", *body]

    def print(self) -> None:
        if self._rows:
            print("", *self.lines(), sep="\n", flush=True)

    def _value_cell(self, values: list[float]) -> str:
        if not values:
            return MISSING
        return with_range(values) if self._shows_value_ranges else number(statistics.median(values))

    @staticmethod
    def _ratio_cell(own: list[float], peer: list[float]) -> str:
        # After a failure, one system can have a round more than the other.
        ratios = [value / divisor for value, divisor in zip(own, peer, strict=False) if divisor]
        return with_range(ratios, digits=2) if ratios else MISSING
