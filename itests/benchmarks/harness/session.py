"""Everything that one run of a benchmark creates."""

import argparse
import contextlib
import shutil
import sys
import tempfile
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import TypeVar

from harness import builds
from harness.cluster import Cluster
from harness.failure import Failure
from harness.systems import System
from harness.table import Table

T = TypeVar("T")

DEBIAN_PACKAGES = {
    "cc": "gcc",
    "corosync-cmapctl": "corosync",
    "crm": "crmsh",
    "crm_resource": "pacemaker-cli-utils",
    "etcd": "etcd-server",
    "ip": "iproute2",
    "java": "openjdk-25-jdk",
    "mvn": "maven",
    "nft": "nftables",
    "nsenter": "util-linux",
    "pacemakerd": "pacemaker",
    "systemd-nspawn": "systemd-container",
}


def require(*programs: str) -> None:
    for program in programs:
        if not shutil.which(program):
            raise Failure(f"{program} is not installed (Debian package {DEBIAN_PACKAGES.get(program, program)})")


class Session:
    """Owns the clusters, clients and temporary files of a benchmark, and removes them when the stack is closed."""

    def __init__(self, options: argparse.Namespace, stack: contextlib.ExitStack) -> None:
        self._stack = stack
        self.options = options
        self.directory = Path(self.enter_context(tempfile.TemporaryDirectory(prefix="carousel-bench-")))
        self._distribution = "standard"
        self._has_load_bundle = False
        self._homes: dict[tuple[Path, Path | None, bool], Path] = {}

    @contextlib.contextmanager
    def scope(self) -> Iterator[None]:
        """Removes the clusters and clients that the block creates at its end."""
        outer = self._stack
        try:
            with contextlib.ExitStack() as self._stack:
                yield
        finally:
            self._stack = outer

    def enter_context(self, resource: contextlib.AbstractContextManager[T]) -> T:
        """Keeps a resource open until the current scope or the session ends."""
        return self._stack.enter_context(resource)

    def build(self, *modules: str) -> None:
        if not self.options.no_build:
            require("mvn")
            print("building", file=sys.stderr)
            builds.maven(modules)

    def build_nodes(self, distribution: str = "standard", with_load_bundle: bool = False) -> None:
        """Builds this tree, and selects what the Carousel nodes of all clusters consist of."""
        self._distribution, self._has_load_bundle = distribution, with_load_bundle
        self.build(builds.distribution_module(distribution), *[builds.LOAD_MODULE] * with_load_bundle)

    def client(self, name: str, library: str = "cpg") -> Path:
        """Returns a compiled client of a C library."""
        require("cc")
        program = self.directory / name
        return program if program.exists() else builds.compile_client(name, self.directory, library)

    def create_cluster(self, system: System, size: int = 3, crypto: str = "none", model: str | None = None) -> Cluster:
        """Creates the namespaces of a cluster, but starts no node."""
        require("ip", "nsenter", *["corosync"] * (system.tree is None or bool(system.daemons)))
        cluster = Cluster(system, size, self._home(system), self.directory)
        self._stack.callback(cluster.close)
        cluster.create(crypto, self.options.sched_rr, *(["--crypto-model", model] if model else []))
        return cluster

    def start_clusters(self, systems: Iterable[System], crypto: str = "none", java_options: str = "") -> list[Cluster]:
        """Starts a cluster of three nodes for each system, and waits for all rings."""
        clusters = []
        for system in systems:
            print(f"starting {system.name}", file=sys.stderr)
            clusters.append(self.create_cluster(system, crypto=crypto))
            clusters[-1].start(clusters[-1].nodes, java_options)
        for cluster in clusters:
            cluster.await_ring()
        return clusters

    def table(self, table: Table) -> Table:
        """Prints the table at the end of the session, so that a failure does not discard the earlier rounds."""
        self._stack.callback(table.print)
        return table

    def rounds(self) -> Iterator[int]:
        for number in range(self.options.rounds):
            print(f"round {number + 1} of {self.options.rounds}", file=sys.stderr)
            yield number

    def _home(self, system: System) -> Path | None:
        if system.tree is None:
            return None
        has_load_bundle = self._has_load_bundle and system.takes_load_bundle
        key = (system.tree, system.java_home, has_load_bundle)
        if key not in self._homes:
            self._homes[key] = self.directory / f"home{len(self._homes)}"
            built = builds.built_file(system.tree, f"{builds.distribution_module(self._distribution)}/target/node")
            bundles = [builds.load_bundle(system.tree)] if has_load_bundle else []
            builds.install(built, self._homes[key], bundles, system.java_home)
        return self._homes[key]
