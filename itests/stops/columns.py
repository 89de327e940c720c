"""The columns of the table: the planned stops.

A stop is a generator. It yields as soon as the singletons can return. The rest of it runs when they have returned, and
undoes what it has changed.
"""

from collections.abc import Callable, Iterator, Sequence
from functools import partial
from itertools import permutations
from typing import NamedTuple

from cluster import NODES, in_parallel
from rows import ALIASED_UNIT, START_BLOCKER, Row
from stage import POLL_SECONDS, RETURN_SECONDS, UPLINK_DOWN, Stage
from store import INTERFACE, Store
from tasks import Failed

SHUTDOWN_GAP_SECONDS = 3

Stop = Callable[[Stage, Sequence[Store]], Iterator[None]]


class Column(NamedTuple):
    name: str
    # Each stop has its own writes. A cell has the faults of all stops.
    stops: Sequence[Stop]
    applies_to: Callable[[Row], bool] = lambda row: True
    # The first release that has the command.
    since: tuple[int, ...] = ()


def sam_stop(stage: Stage, stores: Sequence[Store]) -> Iterator[None]:
    stage.for_each(stores, stage.owner, "sam stop {name}")
    yield
    stage.for_each(stores, stage.owner, "sam start {name}")


def sam_restart(stage: Stage, stores: Sequence[Store]) -> Iterator[None]:
    stage.for_each(stores, stage.owner, "sam restart {name}")
    yield


def move(stage: Stage, stores: Sequence[Store]) -> Iterator[None]:
    stage.for_each(stores, stage.spares[0], f"cluster move {{name}} {stage.spares[1]}")
    yield


def standby(stage: Stage, stores: Sequence[Store]) -> Iterator[None]:
    stage.carousel(stage.owner, "cluster standby")
    yield
    stage.carousel(stage.owner, "cluster unstandby")


def disable(stage: Stage, stores: Sequence[Store]) -> Iterator[None]:
    stage.for_each(stores, stage.spares[0], "cluster disable {name}")
    stage.for_each(stores, stage.spares[0], "cluster enable {name}")
    yield


def change_section(stage: Stage, stores: Sequence[Store]) -> Iterator[None]:
    stage.revision += 1
    stage.reload(stores)
    yield


def remove_section(stage: Stage, stores: Sequence[Store]) -> Iterator[None]:
    stage.reload([])
    stage.reload(stores)
    yield


def restart_bundle(stage: Stage, stores: Sequence[Store]) -> Iterator[None]:
    stage.carousel(stage.owner, "shell -e 'bundle:restart carousel.service.sam'")
    yield


def restart_node(stage: Stage, stores: Sequence[Store]) -> Iterator[None]:
    stage.hosts.run(stage.owner, "systemctl restart corosync")
    yield


def stop_unit(stage: Stage, stores: Sequence[Store]) -> Iterator[None]:
    # The node may start a unit again before systemctl has seen the end of its stop, which then counts as cancelled.
    stage.hosts.attempt(stage.owner, f"systemctl stop {' '.join(store.row.unit for store in stores)}")
    yield


def stop_unit_in_start(stage: Stage, stores: Sequence[Store]) -> Iterator[None]:
    """Stops units whose servers have acknowledged a write, although systemd has not finished their start."""
    key, units = "during-start", " ".join(store.row.unit for store in stores)

    def have_written() -> bool:
        states = stage.hosts.run(stage.owner, f"systemctl show --value --property=SubState {units}").split()
        return set(states) == {"start-post"} and all(store.write_on(stage.owner, key) for store in stores)

    stage.hosts.run(stage.owner, f"touch {START_BLOCKER}; systemctl stop --no-block {units}")
    stage.tasks.until("the starting servers have a write", have_written, POLL_SECONDS, RETURN_SECONDS)
    stage.hosts.run(stage.owner, f"systemctl stop --no-block {units}; rm {START_BLOCKER}")
    yield
    stage.failed.update(store for store in stores if key not in (store.keys() or ()))


def move_without_alias(stage: Stage, stores: Sequence[Store]) -> Iterator[None]:
    stage.hosts.run(stage.owner, f"systemctl disable {ALIASED_UNIT}")
    yield from move(stage, stores)


def move_back_without_alias(stage: Stage, stores: Sequence[Store]) -> Iterator[None]:
    stage.for_each(stores, stage.owner, f"cluster move {{name}} {stage.owner}")
    yield
    stage.hosts.run(stage.owner, f"systemctl enable {ALIASED_UNIT}")


def break_address(fault: str, repair: str, stage: Stage, stores: Sequence[Store]) -> Iterator[None]:
    stage.hosts.run(stage.owner, fault)
    yield
    stage.hosts.run(stage.owner, repair)


def stop_cluster(stage: Stage, stores: Sequence[Store]) -> Iterator[None]:
    def have_stopped() -> bool:
        state = "systemctl show --property=ActiveState --value corosync"
        return all(stage.hosts.run(node, state) == "inactive" for node in NODES)

    def stop_again() -> None:
        log_length = len(stores[0].log())
        stage.tasks.until("a server saves", lambda: "Saving the final" in stores[0].log()[log_length:], POLL_SECONDS)
        status, output = stage.cluster.carousel(stage.spares[1], "cluster stop")
        if status == 0 or "already stopping" not in output:
            raise Failed(f"a second command was not rejected: {output}")

    def stop() -> None:
        stage.carousel(stage.spares[0], "cluster stop")

    in_parallel(lambda step: step(), [stop_again, stop])
    stage.tasks.until("all nodes have stopped", have_stopped, 0.5)
    stage.cluster.run_on(NODES, "systemctl start corosync")
    yield


def power_off(order: Sequence[str], stage: Stage, stores: Sequence[Store]) -> Iterator[None]:
    """Shuts down groups of hosts in turn. In a group, "o" is the owner, and "a" and "b" are the spares by their ids."""
    roles = dict(zip("oab", [stage.owner, *stage.spares], strict=True))
    for number, group in enumerate(order):
        if number > 0:
            stage.tasks.sleep(SHUTDOWN_GAP_SECONDS)
        stage.begin_shutdown(roles[role] for role in group)
    stage.boot_after_shutdown([roles[role] for role in "".join(order)])
    yield


COLUMNS = [
    Column("sam-stop", [sam_stop]),
    Column("sam-restart", [sam_restart]),
    Column("move", [move]),
    Column("standby", [standby]),
    Column("disable", [disable]),
    Column("changed-section", [change_section]),
    Column("removed-section", [remove_section]),
    Column("bundle-restart", [restart_bundle]),
    Column("node-restart", [restart_node]),
    Column("unit-stop", [stop_unit], lambda row: bool(row.unit)),
    Column("stop-in-start", [stop_unit_in_start], Row.has_blockable_start),
    Column("alias-disabled", [move_without_alias, move_back_without_alias], lambda row: row.name == "alias"),
    Column("lost-interface", [partial(break_address, f"ip link set {INTERFACE} down", f"ip link set {INTERFACE} up")]),
    Column("failed-check", [partial(break_address, f"touch {UPLINK_DOWN}", f"rm {UPLINK_DOWN}")]),
    Column("cluster-stop", [stop_cluster], since=(0, 9)),
    *(Column(f"poweroff-{'-'.join(order)}", [partial(power_off, order)]) for order in permutations("oab")),
    Column("poweroff-spares", [partial(power_off, ["ab"])]),
    Column("poweroff-all", [partial(power_off, ["oab"])]),
]
