"""Chooses the order of the rotating parts, because one CI run has time for only some of them.

A part that has failed comes first, and a part that has passed on the current product code comes last. In between, three
lists take turns: the parts with tests of guarantees, the parts with the most changed files, and all parts. The number
of commits rotates the first and the last list, because CI cannot commit its results.
"""

import subprocess
from collections.abc import Callable, Mapping, Sequence
from functools import cache
from itertools import chain, zip_longest

from parts import PARTS, ROOT, TESTS, of_guarantees, of_kind, topics_in
from results import Result, git

RECENT_COMMITS = 20
UNMEASURED_SECONDS = 1200
# Times vary between runs, and a new machine must first install what a part needs.
TIME_MARGIN = 1.2


@cache
def changed_files(commit: str | None) -> list[str]:
    """Returns the files that the recent commits have changed after this commit, which this clone may lack."""
    # The first commit of a shallow clone seems to add all files, so it is left out.
    log = ["log", f"-{RECENT_COMMITS}", "--min-parents=1", "--name-only", "--format=", "HEAD"]
    try:
        names = git(*log, *([f"^{commit.removesuffix('-dirty')}"] if commit else []), "--")
    except subprocess.CalledProcessError:
        names = git(*log, "--")
    return sorted(set(names.splitlines()) - {""})


def affects(file: str, name: str) -> bool:
    if file.startswith(PARTS[name].paths):
        return True
    return file.startswith(TESTS) and (ROOT / file).is_file() and name in topics_in((ROOT / file).read_text("utf-8"))


def order(
    table: Mapping[str, Result], product: str, changed: Callable[[str | None], Sequence[str]], offset: int
) -> list[str]:
    def rotated(names: list[str]) -> list[str]:
        return [names[(offset + index) % len(names)] for index in range(len(names))]

    rotating = of_kind("packages", "script", "topic")
    pending = [name for name in rotating if name not in table or not table[name].has_passed_on(product)]
    failed = [name for name in pending if name in table and table[name].outcome == "failed"]
    changes = {
        name: sum(affects(file, name) for file in changed(table[name].commit if name in table else None))
        for name in pending
    }
    guarantees = of_guarantees()
    turns = zip_longest(
        rotated([name for name in pending if name in guarantees]),
        sorted((name for name in pending if changes[name]), key=lambda name: -changes[name]),
        rotated(pending),
    )
    return list(dict.fromkeys(name for name in chain(failed, *turns, rotated(rotating)) if name))


def expected_seconds(name: str, before: Mapping[str, Result], now: Mapping[str, Result]) -> float:
    """Scales a part's recorded time by how much longer than recorded the parts of every run have just taken."""
    compared = [each for each in of_kind("always") if each in before and before[each].outcome == "passed"]
    slowdown = sum(now[each].seconds for each in compared) / max(1, sum(before[each].seconds for each in compared))
    seconds = before[name].seconds if name in before else 0
    if name not in before or before[name].outcome == "failed":
        seconds = max(seconds, UNMEASURED_SECONDS)
    # A part that mostly waits for timeouts is not faster on a fast machine.
    return seconds * max(1, slowdown) * TIME_MARGIN
