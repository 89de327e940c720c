"""The systems that a benchmark compares, and the options that select them."""

import argparse
import dataclasses
import re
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
    # False for nodes that stay without the load bundle in a benchmark that uses it.
    takes_load_bundle: bool = True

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


def jdk_name(java_home: Path) -> str:
    versions = re.findall(r'^JAVA_VERSION="(\d+)', (java_home / "release").read_text(), re.MULTILINE)
    if not versions:
        raise Failure(f"{java_home / 'release'} has no JAVA_VERSION")
    return f"JDK {versions[0]}"


def select_for_each_jdk(options: argparse.Namespace, with_corosync: bool = True) -> list[System]:
    """Returns Corosync, this tree on each JDK, and the baseline on the first JDK."""
    selected = []
    for system in select(options, with_corosync=with_corosync):
        if not options.java or system.tree is None:
            selected.append(system)
        elif system.name == BASELINE:
            selected.append(dataclasses.replace(system, java_home=options.java[0]))
        else:
            selected += [dataclasses.replace(system, name=jdk_name(home), java_home=home) for home in options.java]
    if len({system.name for system in selected}) < len(selected):
        raise Failure("--java: each JDK must have a different major version")
    return selected


def ratios(systems: list[System]) -> list[tuple[str, str]]:
    """Compares Carousel and its variants with Corosync, and Carousel with the baseline."""
    return [(system.name, COROSYNC) for system in systems if system.name not in (COROSYNC, BASELINE)] + [
        (CAROUSEL, BASELINE)
    ]
