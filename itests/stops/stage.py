"""The cluster with the singletons of all rows, and the steps that the columns consist of."""

from collections import Counter
from collections.abc import Callable, Iterable, Sequence
from pathlib import Path
from typing import Any

from cluster import NODES, Cluster, in_parallel, section
from rows import SERVE
from store import CHECK, INTERFACE, NETWORK, Instance, Store
from tasks import Failed

POLL_SECONDS = 0.3
# The time for a singleton to return after a step, which includes a save and the start of all nodes.
RETURN_SECONDS = 75
KILL_KIND = "application_killed"
MISSING_REPORT_KINDS = ("missing", "no_report", "node_unresponsive", "bundle_unresponsive")
# The check of the floating addresses fails on a host that has this file.
UPLINK_DOWN = "/run/uplink-down"
CHECK_KEYS = (
    f"check.{CHECK}.type: command",
    f"check.{CHECK}.interval_ms: 1000",
    f"check.{CHECK}.rise: 1",
    f"command.{CHECK}: /usr/bin/test ! -e {UPLINK_DOWN}",
)


class Stage:
    def __init__(self, cluster: Cluster, stores: Sequence[Store]) -> None:
        self.cluster = cluster
        self.hosts = cluster.hosts
        self.tasks = cluster.tasks
        self.stores = stores
        self.revision = 1
        # The node that has all singletons before a stop.
        self.owner = NODES[0]
        # The instances that the current stop must replace.
        self.instances: dict[Store, Instance] = {}
        # The rows for which a command of the current stop has failed.
        self.failed: set[Store] = set()

    @property
    def spares(self) -> list[str]:
        return [node for node in NODES if node != self.owner]

    def install(self) -> None:
        self.cluster.copy(Path(__file__).with_name("serve"), SERVE)
        self.cluster.add_network(INTERFACE, NETWORK)
        for store in self.stores:
            for node in NODES:
                for path, text in store.row.files.items():
                    self.hosts.write(node, path, text)
        self.cluster.run_on(NODES, "systemctl enable corosync")
        self._start()

    def _start(self) -> None:
        self.cluster.run_on(NODES, "\n".join([*(store.row.setup for store in self.stores), "systemctl daemon-reload"]))
        self.cluster.start(self.sections(self.stores))

    def sections(self, stores: Sequence[Store]) -> list[str]:
        return [
            section("sam", *(store.application_section(self.revision) for store in stores)),
            section("maglev", *CHECK_KEYS, *(key for store in stores for key in store.floating_keys())),
        ]

    def rebuild(self) -> None:
        """Starts a new cluster on the same hosts, without the processes and the state that a failed cell has left."""
        self.tasks.log("Rebuilding the cluster.")

        def wipe(node: str) -> None:
            with self.hosts.powered_off(node):
                # Without its configuration, the node does not start at the boot.
                self.hosts.file(node, "/etc/corosync/corosync.conf").unlink(missing_ok=True)
            self.hosts.control("await", node)
            self.hosts.run(node, f"ip link set {INTERFACE} up")

        in_parallel(wipe, NODES)
        self.cluster.reset()
        self._start()

    def gather(self) -> None:
        """Waits until all nodes are ready, and one of them runs all singletons."""
        self._await_instances("all singletons run", lambda instance: True)
        self.owner = Counter(instance.node for instance in self.instances.values()).most_common(1)[0][0]
        self._await_no_fault()
        if strays := [store for store, instance in self.instances.items() if instance.node != self.owner]:
            for store in strays:
                store.clear()
            self.for_each(strays, self.owner, f"cluster move {{name}} {self.owner}")
        self._await_instances(f"{self.owner} runs all singletons", lambda instance: instance.node == self.owner)

    def _await_no_fault(self) -> None:
        """Waits until the status has no fault other than the kills of earlier cells."""

        def faults() -> list[str]:
            return [
                problem["message"]
                for problem in self._problems()
                if problem["severity"] in ("warning", "critical") and problem["kind"] != KILL_KIND
            ]

        self.tasks.until("the status has no fault", lambda: not faults(), POLL_SECONDS, RETURN_SECONDS, faults)

    def _await_instances(self, description: str, is_wanted: Callable[[Instance], bool]) -> None:
        def poll() -> bool:
            found = zip(self.stores, in_parallel(Store.instance, self.stores), strict=True)
            self.instances = {store: instance for store, instance in found if instance and is_wanted(instance)}
            return len(self.instances) == len(self.stores)

        def missing() -> list[str]:
            return [store.name for store in self.stores if store not in self.instances]

        self.tasks.until(description, poll, POLL_SECONDS, RETURN_SECONDS, missing)

    def kills(self) -> set[tuple[str, str]]:
        """Returns the application and the message of each kill, as soon as the status has the reports of all nodes.

        A message includes the time, so it distinguishes a new kill from an earlier one.
        """
        problems: list[dict[str, Any]] = []

        def is_complete() -> bool:
            problems[:] = self._problems()
            return not any(problem["kind"] in MISSING_REPORT_KINDS for problem in problems)

        self.tasks.until("all nodes report their problems", is_complete, POLL_SECONDS, RETURN_SECONDS, lambda: problems)
        return {(problem["subject"], problem["message"]) for problem in problems if problem["kind"] == KILL_KIND}

    def _problems(self) -> list[dict[str, Any]]:
        return list(self.cluster.query(self.owner, "status")[1]["problem_details"])

    def _succeeds(self, node: str, arguments: str) -> bool:
        status, output = self.cluster.carousel(node, arguments)
        self.tasks.log(f"  {node}: {arguments}: status {status}: {' '.join(output.split())}")
        return status == 0

    def carousel(self, node: str, arguments: str) -> None:
        """Runs a command that concerns all rows. Raises Failed unless it succeeds."""
        if not self._succeeds(node, arguments):
            raise Failed(f'"carousel {arguments}" has failed on {node}')

    def for_each(self, stores: Sequence[Store], node: str, arguments: str) -> None:
        """Runs a command concurrently for each row, with the row's name for {name}. A failure fails only that row."""
        results = in_parallel(lambda store: self._succeeds(node, arguments.format(name=store.name)), stores)
        self.failed.update(store for store, has_succeeded in zip(stores, results, strict=True) if not has_succeeded)

    def reload(self, stores: Sequence[Store]) -> None:
        """Gives all nodes a file that has the sections of these rows."""
        self.cluster.configure_nodes(self.sections(stores))
        self.carousel(self.owner, "reload")

    def begin_shutdown(self, nodes: Iterable[str]) -> None:
        # The shutdown may kill the command, so its exit status means nothing.
        in_parallel(lambda node: self.hosts.attempt(node, "systemctl poweroff"), nodes)

    def boot_after_shutdown(self, nodes: Sequence[str]) -> None:
        self.tasks.until(f"{', '.join(nodes)} have shut down", lambda: all(map(self.hosts.has_shut_down, nodes)))
        self.tasks.log(f"  Booting {', '.join(nodes)}.")

        def boot(node: str) -> None:
            self.hosts.control("power-off", node)
            self.hosts.control("power-on", node)

        in_parallel(boot, nodes)
