#!/usr/bin/env python3
"""Chooses the order of CI's parts, because one run has time for only some of them.

A part that has failed comes first. Then come the parts whose modules have changed since they last passed, those with
the most changed files first. The others follow in rotation, beginning with the one that has waited longest.

The history is in $XDG_CACHE_HOME/carousel/ci-history.json. Without it, the last 20 commits count as changed, and the
number of commits decides where the rotation begins.

Usage: .ci/plan.py                            prints "SECONDS PART" for each part, in that order
       .ci/plan.py (passed | failed) PART     records a result for the current commit
"""

import json
import os
import re
import subprocess
import sys
import time
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import NamedTuple

ROOT = Path(__file__).resolve().parents[1]
HISTORY = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache") / "carousel/ci-history.json"
RECENT_COMMITS = 20
TESTS = "itests/src/test/java/carousel/itests/"

RING = "bundles/totem/ bundles/knet/ services/quorum/"
PACKAGE = "launcher/distributions/ launcher/distributor/"
LIBRARY = "bundles/blocks/ launcher/embedded/ launcher/spring-boot/"
BALANCER = "services/maglev/ services/maglev-xdp/"
CLIENTS = "bundles/ipc/ services/cpg/ services/cmap/ services/cfg/"
PROVIDERS = "transports/ crypto-providers/ compression-providers/"


class Part(NamedTuple):
    # The time on a slow machine; see REFERENCE_SECONDS in .ci/run.
    seconds: int
    # The beginnings of the paths whose changes this part tests best.
    paths: str


def tests(names: str) -> str:
    return " ".join(TESTS + name + "/" for name in names.split())


PARTS = {
    "clients": Part(
        450,
        f"{CLIENTS} bundles/administration/ bundles/cluster/ bundles/config/ bundles/blocks/ itests/consistency/ "
        + tests("administration clients cluster configuration consistency"),
    ),
    "hosts": Part(
        800,
        f"{PACKAGE} {LIBRARY} launcher/launcher/ launcher/karaf/ bundles/native/ services/mon/ "
        + tests("distribution embedding host"),
    ),
    "links": Part(
        850,
        f"{BALANCER} {PROVIDERS} bundles/knet/ bundles/totemudp/ bundles/deployment/ services/nozzle/ "
        + tests("hotswap links maglev pods"),
    ),
    "quorum": Part(850, f"{RING} services/sam/ services/satellite/ " + tests("quorum ring sam satellite")),
    "tools": Part(
        450,
        "bundles/console/ bundles/metrics/ bundles/recorder/ bundles/shell/ services/notify/ "
        + tests("monitoring security tools upgrade"),
    ),
    "tutorials": Part(700, f"{PACKAGE} docs/tutorials/ itests/tutorials/ mkdocs.yml"),
    "user": Part(400, "bundles/ipc/ bundles/knet/ bundles/api/ itests/fuzz/"),
    "simulations": Part(550, f"{RING} itests/simulator/ cnf/checks/models/ launcher/distributor/"),
    "benchmarks": Part(200, "bundles/totem/ bundles/knet/ bundles/loop/ itests/benchmarks/"),
    "slice 1": Part(800, "services/sam/ bundles/console/ bundles/engine/ launcher/demo/"),
    "slice 2": Part(800, "services/maglev/ services/sam/ bundles/cluster/ services/quorum/"),
    "slice 3": Part(800, f"{PROVIDERS} services/maglev/ bundles/totem/"),
    "slice 4": Part(800, "bundles/ipc/ bundles/config/ bundles/cluster/ transports/"),
    "slice 5": Part(800, f"{BALANCER} services/satellite/ bundles/blocks/ launcher/distributor/"),
    "slice 6": Part(800, "bundles/totem/ launcher/embedded/ launcher/runtime/"),
    "slice 7": Part(800, f"{CLIENTS} services/quorum/ itests/cts/"),
    "slice 8": Part(800, f"{CLIENTS} services/quorum/ itests/cts/"),
    "slice 9": Part(800, "bundles/cluster/ bundles/config/"),
    "slice 10": Part(800, "services/sam/ launcher/launcher/"),
    "slice 11": Part(800, f"{LIBRARY} samples/kubernetes/ itests/kubernetes/"),
    "slice 12": Part(800, f"{PACKAGE} launcher/maven-plugin/"),
    "slice 13": Part(800, "services/mon/ services/sam/src/main/resources/ itests/softdog/"),
    "slice 14": Part(800, "services/mon/ services/sam/src/main/resources/ itests/softdog/"),
    "slice 15": Part(800, "services/sam/ itests/deployment/"),
    "slice 16": Part(800, "services/sam/src/main/resources/ itests/reservations/"),
    "slice 17": Part(800, "services/sam/src/main/resources/ itests/reservations/ itests/endurance/ bundles/metrics/"),
}


class Result(NamedTuple):
    commit: str
    epoch_seconds: float
    has_passed: bool


def git(*arguments: str) -> str:
    return subprocess.check_output(["git", *arguments], cwd=ROOT, text=True, stderr=subprocess.DEVNULL)


def changed_files(commit: str | None) -> list[str]:
    """Returns the files that differ from a commit, or those of the recent commits if this clone lacks it."""
    if commit is not None:
        try:
            return git("diff", "--name-only", commit, "HEAD", "--").splitlines()
        except subprocess.CalledProcessError:
            pass
    # The first commit of a shallow clone seems to add all files, so it is left out.
    log = git("log", f"-{RECENT_COMMITS}", "--min-parents=1", "--name-only", "--format=")
    return sorted(set(log.split("\n")) - {""})


def slices_of(file: str) -> set[str]:
    """Returns the slices in which an integration test has methods."""
    if not file.startswith(TESTS) or not (ROOT / file).is_file():
        return set()
    return {f"slice {number}" for number in re.findall(r"@Soak\.Slice(\d+)", (ROOT / file).read_text())}


def order(history: Mapping[str, Result], changed: Callable[[str | None], Sequence[str]], offset: int) -> list[str]:
    names = list(PARTS)

    def priority(name: str) -> tuple[bool, int, float, int]:
        last = history.get(name)
        paths = tuple(PARTS[name].paths.split())
        files = changed(last.commit if last else None)
        return (
            last is None or last.has_passed,
            -sum(file.startswith(paths) or name in slices_of(file) for file in files),
            last.epoch_seconds if last else 0,
            (names.index(name) - offset) % len(names),
        )

    return sorted(names, key=priority)


def read_history() -> dict[str, Result]:
    """A missing or damaged history only changes the order."""
    try:
        return {name: Result(*fields) for name, fields in json.loads(HISTORY.read_text()).items()}
    except (OSError, ValueError, TypeError, AttributeError):
        return {}


def record(name: str, has_passed: bool) -> None:
    result = Result(git("rev-parse", "HEAD").strip(), time.time(), has_passed)
    try:
        HISTORY.parent.mkdir(parents=True, exist_ok=True)
        HISTORY.write_text(json.dumps({**read_history(), name: result}, indent=1))
    except OSError as error:
        print(f"Cannot record the result of the part {name}: {error}", file=sys.stderr)


def main(arguments: Sequence[str]) -> int:
    name = " ".join(arguments[1:])
    if not arguments:
        for part in order(read_history(), changed_files, int(git("rev-list", "--count", "HEAD"))):
            print(PARTS[part].seconds, part)
    elif arguments[0] in ("passed", "failed") and name in PARTS:
        record(name, arguments[0] == "passed")
    else:
        print(__doc__, file=sys.stderr)
        return 2
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
