"""The steps of a run. Each begins and ends with a complete ring, so that it can be repeated.

A fault either lasts until the ring has reacted, or ends long before a member would be removed, which takes 2.2 token
timeouts. A step gets the nodes in a random order.
"""

import itertools
import random
from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import replace

from actions import Actions
from files import File

Step = Callable[[Actions, list[int]], None]


def power_loss(actions: Actions, nodes: list[int]) -> None:
    actions.power_off(nodes[0])
    actions.start(nodes[0])


def crash(actions: Actions, nodes: list[int]) -> None:
    actions.kill(nodes[0])
    actions.start(nodes[0])


def partition(actions: Actions, nodes: list[int]) -> None:
    actions.split(nodes[:1], nodes[1:])
    actions.heal()


def short_outage(actions: Actions, nodes: list[int]) -> None:
    actions.interrupt_network(nodes[0], 0.25 * actions.token_seconds)


def failed_path(actions: Actions, nodes: list[int]) -> None:
    # If the path ends at the lowest id, a race decides the outcome on Corosync; see itests/README.md.
    actions.break_path(*sorted(nodes)[1:])


def short_pause(actions: Actions, nodes: list[int]) -> None:
    # The token is lost, but the node is back in time for the next ring.
    actions.pause((pause_seconds(actions, token_timeouts=1.4), nodes[:1]))


def long_pause(actions: Actions, nodes: list[int]) -> None:
    actions.pause_until_removed(nodes[0])


def staggered_pause(actions: Actions, nodes: list[int]) -> None:
    # The first node waits for the others for the consensus timeout, which is 1.2 token timeouts.
    # A daemon then needs up to 0.8 token timeouts for its links. In a mixed ring, it must not lose that race by itself.
    delay_seconds = (0.25 if actions.file.daemons else 0.5) * actions.token_seconds
    actions.pause((pause_seconds(actions, token_timeouts=3), nodes[:1]), (delay_seconds, nodes[1:]))


def pause_seconds(actions: Actions, token_timeouts: float) -> float:
    """Shortens the pause for a quorum device, which survives 4 to 12 s depending on the phase of its heartbeat."""
    return 1 if actions.file.has_device else token_timeouts * actions.token_seconds


def restart(actions: Actions, nodes: list[int]) -> None:
    actions.stop(nodes[0])
    actions.start(nodes[0])


def stop_during_stall(actions: Actions, nodes: list[int]) -> None:
    actions.stop_while_cut_off(nodes[0])
    actions.start(nodes[0])


def restart_during_maintenance(actions: Actions, nodes: list[int]) -> None:
    actions.stop(nodes[0])
    restart(actions, nodes[1:])
    actions.start(nodes[0])


def cold_start(actions: Actions, nodes: list[int]) -> None:
    actions.kill(*nodes)
    actions.start(*nodes[1:])
    actions.start(nodes[0])


def expected_votes(actions: Actions, nodes: list[int]) -> None:
    for node in nodes[1:]:
        actions.stop(node)
    actions.expect_one_vote(nodes[0])
    for node in nodes[1:]:
        actions.start(node)


def reload_token(actions: Actions, nodes: list[int]) -> None:
    actions.reload(nodes[-1], replace(actions.file, token_millis=round(1200 * actions.token_seconds)))
    partition(actions, nodes)
    actions.reload(nodes[0], actions.file)


def reload_nodelist(actions: Actions, nodes: list[int]) -> None:
    actions.reload(nodes[0], replace(actions.file, node_count=len(nodes) + 1))
    actions.reload(nodes[1], actions.file)


FOR_THREE_NODES: tuple[Step, ...] = (failed_path, reload_nodelist)
STEPS: tuple[Step, ...] = (
    power_loss,
    crash,
    partition,
    short_outage,
    short_pause,
    long_pause,
    staggered_pause,
    restart,
    stop_during_stall,
    restart_during_maintenance,
    cold_start,
    expected_votes,
    reload_token,
    *FOR_THREE_NODES,
)


def suitable(file: File, names: Collection[str]) -> list[Step]:
    return [step for step in STEPS if step.__name__ in names and (file.node_count > 2 or step not in FOR_THREE_NODES)]


def sequence(file: File, seed: int, names: Collection[str]) -> Iterator[tuple[Step, list[int]]]:
    """Yields every suitable step before it repeats one. The order does not depend on the other files of the run."""
    choices = random.Random(f"{seed} {file.name}")
    while steps := suitable(file, names):
        for step in choices.sample(steps, len(steps)):
            yield step, choices.sample(file.nodes, file.node_count)


def divide(step_count: int, files: Sequence[File]) -> list[int]:
    """Returns the number of steps for each file."""
    turns = [file for turn in range(max(file.share for file in files)) for file in files if turn < file.share]
    dealt = list(itertools.islice(itertools.cycle(turns), step_count))
    return [dealt.count(file) for file in files]
