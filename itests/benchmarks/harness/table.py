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


def with_range(values: Iterable[float], digits: int = 3, decimals: int | None = None) -> str:
    """Formats the median, and the range if the values differ. If decimals are given, they replace the digits."""
    ordered = sorted(values)
    lowest, median, highest = (
        number(value, digits) if decimals is None else f"{value:,.{decimals}f}"
        for value in (ordered[0], statistics.median(ordered), ordered[-1])
    )
    return median if lowest == highest else f"{median} ({lowest} to {highest})"


def markdown(headings: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    """Formats a table with aligned columns."""
    body = list(rows)
    widths = [max(map(len, column)) for column in zip(headings, *body, strict=True)]
    lines = [headings, ["-" * width for width in widths], *body]
    return "\n".join(f"| {' | '.join(map(str.ljust, cells, widths))} |" for cells in lines)


def size_label(size_bytes: int) -> str:
    return f"{size_bytes:,} B" if size_bytes % 1_000_000 else f"{size_bytes // 1_000_000} MB"


class Table:
    """A column of values shows the median of the rounds. A column of ratios divides the values of each round first.

    Columns without any value are omitted, so a benchmark can list systems that the user has not selected.
    """

    def __init__(
        self,
        columns: Iterable[str],
        ratios: Iterable[tuple[str, str]],
        shows_value_ranges: bool = False,
        title: str = "Measurement",
    ) -> None:
        self._title = title
        self._columns = list(columns)
        self._ratios = list(ratios)
        self._shows_value_ranges = shows_value_ranges
        self.rows: dict[str, dict[str, list[float]]] = {}

    def add(self, column: str, prefix: str, values: Mapping[str, float]) -> None:
        """Adds one round to the rows "PREFIX: NAME", and reports the values on standard error."""
        for name, value in values.items():
            self.rows.setdefault(f"{prefix}: {name}" if prefix else name, {}).setdefault(column, []).append(value)
        report = "; ".join(f"{name} {number(value)}" for name, value in values.items())
        print(f"  {', '.join(filter(None, (column, prefix)))}: {report}", file=sys.stderr)

    def cells(self) -> dict[str, list[str]]:
        """Returns the formatted cells of each column, by heading."""
        rows = self.rows.values()
        columns = {name: [self._value_cell(row.get(name, [])) for row in rows] for name in self._columns}
        for own, peer in self._ratios:
            columns[f"{own} / {peer}"] = [self._ratio_cell(row.get(own, []), row.get(peer, [])) for row in rows]
        return columns

    def print(self) -> None:
        if self.rows:
            shown = {heading: cells for heading, cells in self.cells().items() if set(cells) - {MISSING}}
            rows = zip(self.rows, *shown.values(), strict=True)
            print("", markdown([self._title, *shown], rows), sep="\n", flush=True)

    def _value_cell(self, values: list[float]) -> str:
        if not values:
            return MISSING
        return with_range(values) if self._shows_value_ranges else number(statistics.median(values))

    @staticmethod
    def _ratio_cell(own: list[float], peer: list[float]) -> str:
        # After a failure, one system can have a round more than the other.
        ratios = [value / divisor for value, divisor in zip(own, peer, strict=False) if divisor]
        return with_range(ratios, digits=2) if ratios else MISSING
