"""The systems that a benchmark compares, and the options that select them."""

import argparse
import dataclasses
from pathlib import Path

from harness.builds import ROOT
from harness.failure import Failure
from harness.options import directory, names, setting

COROSYNC = "Corosync"
CAROUSEL = "Carousel"
BASELINE = "Baseline"


@dataclasses.dataclass(frozen=True)
class System:
    """What runs on the nodes of a cluster. Its name is the heading of its column."""

    name: str
    # The built source tree of the Carousel nodes, or None if all nodes are Corosync daemons.
    tree: Path | None = None
    java_home: Path | None = None
    java_options: str = ""
    # Lines of corosync.conf, as SECTION.KEY=VALUE.
    settings: tuple[str, ...] = ()
    # The nodes that are Corosync daemons in a mixed ring.
    daemons: frozenset[int] = frozenset()

    def is_daemon(self, node: int) -> bool:
        return self.tree is None or node in self.daemons


def add_arguments(parser: argparse.ArgumentParser, sched_rr: str = "yes") -> None:
    add = parser.add_argument
    add("--baseline", type=directory, metavar="TREE", help="also measures the Carousel of another built source tree")
    add("--only", type=names, metavar="A,B", help="measures only these systems, such as carousel,baseline")
    add("--java", type=directory, action="append", metavar="HOME", help="the JDK of the nodes (default: JAVA_HOME)")
    add("--java-options", default="", metavar="OPTIONS", help="for the nodes of this tree, as --java-options=-Xmx1g")
    add("--set", type=setting, action="append", metavar="totem.KEY=VALUE", help="a setting for the nodes of this tree")
    add("--sched-rr", choices=("yes", "no"), default=sched_rr, help="real-time scheduling (default: %(default)s)")


def carousel(options: argparse.Namespace) -> System:
    java_home = options.java[-1] if options.java else None
    return System(CAROUSEL, ROOT, java_home, options.java_options, tuple(options.set or ()))


def select(options: argparse.Namespace, *variants: System, with_corosync: bool = True) -> list[System]:
    """Returns Corosync, Carousel, the variants and the baseline, as far as the options select them."""
    own = carousel(options)
    systems = [System(COROSYNC)] * with_corosync + [own, *variants]
    if options.baseline:
        systems.append(System(BASELINE, options.baseline, own.java_home))
    known = [system.name.lower() for system in systems]
    for name in options.only or ():
        if name not in known:
            raise Failure(f'--only: "{name}" is not one of {", ".join(known)}')
    return [system for system in systems if system.name.lower() in (options.only or known)]


def ratios(systems: list[System]) -> list[tuple[str, str]]:
    """Compares Carousel and its variants with Corosync, and Carousel with the baseline."""
    return [(system.name, COROSYNC) for system in systems if system.name not in (COROSYNC, BASELINE)] + [
        (CAROUSEL, BASELINE)
    ]
