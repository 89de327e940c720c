"""The faults of the comparison with keepalived, and what must hold after each step."""

import contextlib
import math
import threading
import time
from collections import Counter
from collections.abc import Callable, Iterator, Mapping
from dataclasses import replace
from functools import partial
from typing import NamedTuple

from driver import Fault, Kind
from namespaces import port
from pairs import CarouselPair, KeepalivedPair, Observation, Pair
from setups import OUTER, SERVERS, SetUp, peer_of
from tasks import TIMEOUT_SECONDS, Tasks
from waiting import Wait

# The absence of a takeover has no event to wait for. Both systems need about 4 s for one.
QUIET_SECONDS = 5.0
# The address of a paused node may expire only after about 6 s.
PAUSED_QUIET_SECONDS = 8.0
POLL_SECONDS = 0.3
RING_PORT = 5405
ROLES = {"master": SERVERS[0], "backup": SERVERS[1]}
MORE_OWNERS = "Carousel has more owners"
NOT_SERVED = "Carousel does not serve the client"
DIRECTIONS = (("from", "to"), ("from", "to"), ("from",), ("to",))


class Condition(NamedTuple):
    """One effect of a fault on a server."""

    name: str
    server: str
    network: str = ""


class Pauses(NamedTuple):
    """The paused servers, by what Carousel does with their addresses. A server is in both sets if that is uncertain."""

    # The peer could take over when the pause began, so the addresses expire.
    expiring: set[str]
    # The peer could not, so the addresses stay.
    keeping: set[str]


def difference(keepalived: Observation, carousel: Observation) -> str:
    """Returns how Carousel does worse, or an empty string."""
    if len(carousel.owners) > len(keepalived.owners):
        return MORE_OWNERS
    responders = zip(keepalived.responders, carousel.responders, strict=True)
    return NOT_SERVED if any(expected and not actual for expected, actual in responders) else ""


def known_limit(keepalived: Observation, carousel: Observation, pauses: Pauses, failing: set[str]) -> str:
    """Names the reason if only keepalived serves because it leaves the address on a paused server and also moves it."""
    if difference(keepalived, carousel) != NOT_SERVED:
        return ""
    if set(keepalived.responders) - {""} <= pauses.expiring - set(carousel.owners):
        return "the address had expired on a paused server"
    if len(keepalived.owners) > 1 and len(carousel.owners) == 1 and carousel.owners[0] in pauses.keeping & failing:
        return "a paused server with a failed service kept the address"
    return ""


class Comparison:
    def __init__(
        self,
        tasks: Tasks,
        set_up: SetUp,
        pairs: tuple[KeepalivedPair, CarouselPair],
        ring_network: str,
        timeout_seconds: float,
    ) -> None:
        self.counts: Counter[str] = Counter()
        self._tasks = tasks
        self._set_up = set_up
        self._pairs = pairs
        self._ring_network = ring_network
        self._timeout_seconds = timeout_seconds
        # A step that is compared holds this lock until it has settled.
        self._turn = threading.Lock()
        # Guards the pairs and the following fields.
        self._lock = threading.Lock()
        self._conditions: Counter[Condition] = Counter()
        self._steps = 0
        self._compared_steps = 0
        # The steps with which the faults that are not brief have begun.
        self._open_steps: list[int] = []
        # The servers that could, and could not, have taken the addresses at some time since the last comparison.
        self._recently_able: set[str] = set()
        self._recently_unable: set[str] = set()
        self._pauses = Pauses(set(), set())

    def kinds(self) -> list[Kind]:
        def kind(name: str, inject: Callable[[Fault], None], weight: int = 2) -> Kind:
            return Kind(name, partial(self._inject, inject), ("master", "master", "backup"), weight, max_seconds=8)

        return [
            kind("ring-cut", self._ring_cut, weight=3),
            kind("network-cut", self._network_cut),
            kind("isolation", self._isolation, weight=1),
            kind("unplug", self._unplug),
            kind("pause", partial(self._simple, "paused")),
            kind("power-loss", partial(self._stop, "off")),
            kind("restart", partial(self._stop, "stopped"), weight=1),
            kind("lone-restart", self._lone_restart, weight=1),
            kind("lone-pause", self._lone_pause, weight=1),
            kind("failing-check", partial(self._simple, "failing"), weight=3),
        ]

    def roles(self) -> Mapping[str, str]:
        return ROLES

    def _inject(self, inject: Callable[[Fault], None], fault: Fault) -> None:
        """Makes one fault in four brief, which its duration marks. The others last until they have been compared."""
        variant, timing = divmod(fault.variant, 4)
        inject(replace(fault, variant=variant, seconds=fault.seconds if timing == 3 else math.inf))

    def _simple(self, name: str, fault: Fault) -> None:
        self._impose(fault, Condition(name, fault.host))

    def _stop(self, name: str, fault: Fault) -> None:
        if not fault.is_alone or fault.seconds < math.inf:
            self._simple(name, fault)
            return
        carousel = self._pairs[1]
        with contextlib.ExitStack() as absence, carousel.judge(fault.host).stopping(lambda: all(carousel.responders())):
            absence.enter_context(self._during(fault, Condition(name, fault.host)))

    def _ring_cut(self, fault: Fault) -> None:
        self._impose(fault, *(Condition(f"ring cut {side}", fault.host) for side in fault.choose(DIRECTIONS)))

    def _network_cut(self, fault: Fault) -> None:
        network, sides = fault.choose([(each, sides) for each in self._set_up.networks for sides in DIRECTIONS])
        self._impose(fault, *(Condition(f"cut {side}", fault.host, network) for side in sides))

    def _isolation(self, fault: Fault) -> None:
        networks = self._set_up.networks_of(fault.host)
        self._impose(fault, *(Condition(f"cut {side}", fault.host, net) for net in networks for side in DIRECTIONS[0]))

    def _unplug(self, fault: Fault) -> None:
        self._impose(fault, Condition("unplugged", fault.host, fault.choose(self._set_up.networks)))

    def _lone_restart(self, fault: Fault) -> None:
        with self._during(replace(fault, seconds=math.inf), Condition("off", peer_of(fault.host))):
            restart = Condition(fault.choose(["stopped", "off"]), fault.host)
            with self._turn:
                self._change(restart, by=1)
                self._change(restart, by=-1)
                self._compare()

    def _lone_pause(self, fault: Fault) -> None:
        absence = Condition(fault.choose(["off", "stopped"]), peer_of(fault.host))
        with self._during(replace(fault, seconds=math.inf), absence):
            self._simple("paused", fault)

    def _impose(self, fault: Fault, *conditions: Condition) -> None:
        with self._during(fault, *conditions):
            pass

    @contextlib.contextmanager
    def _during(self, fault: Fault, *conditions: Condition) -> Iterator[None]:
        if fault.seconds < math.inf:
            # A brief fault does not wait for its turn, so it can hit the failover that another fault has caused.
            self._change(*conditions, by=1)
            yield
            self._tasks.sleep(fault.seconds)
            self._change(*conditions, by=-1)
            return
        with self._turn:
            self._change(*conditions, by=1)
            self._open_steps.append(step := self._steps)
            self._compare()
        yield
        # Lets the waiting faults begin. Half of the faults then also outlast them.
        self._tasks.sleep(POLL_SECONDS)
        with self._turn:
            outlasts = fault.variant >> 8 & 1
        self._tasks.within(math.inf, lambda: not outlasts or self._open_steps[-1] == step)
        with self._turn:
            self._open_steps.remove(step)
            self._change(*conditions, by=-1)
            self._compare()

    def _has(self, server: str, *names: str, network: str | None = None) -> bool:
        return any(
            each.server == server and each.name in names and network in (None, each.network)
            for each in self._conditions
        )

    def _is_active(self, server: str) -> bool:
        return not self._has(server, "off", "stopped", "paused")

    def _is_offline(self, server: str, network: str) -> bool:
        return self._has(server, "cut from", "cut to", "unplugged", network=network)

    def _is_ring_whole(self) -> bool:
        return all(
            self._is_active(server)
            and not self._is_offline(server, self._ring_network)
            and not self._has(server, "ring cut from", "ring cut to")
            for server in SERVERS
        )

    def _note_abilities(self) -> None:
        for server in SERVERS:
            if not self._has(server, "off", "stopped", "failing", "unplugged"):
                self._recently_able.add(server)
            if not self._is_ring_whole() or any(each.server == server for each in self._conditions):
                self._recently_unable.add(server)

    def _note_pause(self, server: str) -> None:
        """Notes whether a pause that begins now, or the end of one, changes how long the server's addresses live."""
        if not self._has(server, "paused"):
            self._pauses.expiring.discard(server)
            self._pauses.keeping.discard(server)
        elif server not in self._pauses.expiring | self._pauses.keeping:
            if peer_of(server) in self._recently_able:
                self._pauses.expiring.add(server)
            if peer_of(server) in self._recently_unable:
                self._pauses.keeping.add(server)

    def _change(self, *conditions: Condition, by: int) -> None:
        """Begins or ends conditions in both systems at the same time. Several faults can impose the same one."""
        with self._lock:
            self._tasks.sleep(0)
            self._conditions += Counter(dict.fromkeys(conditions, by))
            self._steps += 1
            for server in SERVERS:
                self._note_pause(server)
            self._note_abilities()
            self._tasks.log(f"    faults: {self._describe_conditions()}")
            self._tasks.concurrently(partial(self._apply, pair) for pair in self._pairs)

    def _describe_conditions(self) -> str:
        return ", ".join(" ".join(filter(None, each)) for each in self._conditions) or "none"

    def _apply(self, pair: Pair) -> None:
        drops = []
        for name, server, network in self._conditions:
            match = "iifname" if name.endswith("from") else "oifname"
            if name.startswith("cut"):
                drops.append(f'{match} "{port(server, network)}"')
            elif name.startswith("ring cut"):
                drops.append(f'{match} "{port(server, self._ring_network)}" udp dport {RING_PORT}')
        for server in SERVERS:
            pair.set_flag(server, "failing", self._has(server, "failing"))
            pair.set_flag(server, "offline", self._is_offline(server, OUTER))
            pair.set_power(server, not self._has(server, "off"))
        pair.network.set_drops(drops)
        pair.network.set_cables({port(it.server, it.network) for it in self._conditions if it.name == "unplugged"})
        for server in SERVERS:
            pair.set_daemon(server, not self._has(server, "off", "stopped"), self._has(server, "paused"))

    def _has_expected_rings(self) -> bool:
        size = len(SERVERS) if self._is_ring_whole() else 1
        return all(self._pairs[1].ring_size(server) == size for server in SERVERS if self._is_active(server))

    def _observe(self) -> list[Observation]:
        responders = [pair.responders() for pair in self._pairs]
        with self._lock:
            return [Observation(pair.owners(), each) for pair, each in zip(self._pairs, responders, strict=True)]

    def _compare(self) -> list[Observation]:
        """Waits until both systems have settled, and then checks that no node hides an outage."""
        observations = self._settle()
        carousel = self._pairs[1]
        # A node cannot see a route that the provider has failed to change.
        if not all(observations[1].responders) and not self._set_up.is_routed:
            for server in filter(self._is_active, SERVERS):
                self.counts["checks during outages"] += 1
                carousel.judge(server).expect_fault(QUIET_SECONDS, lambda: all(carousel.responders()))
        return observations

    def _settle(self) -> list[Observation]:
        """Waits until the rings have formed, neither system changes any more, and Carousel does not do worse."""
        steps, seen = -1, None
        step_time = ring_time = change_time = 0.0
        wait = Wait("both systems have settled and Carousel does not do worse", self._tasks.node_logs)
        while True:
            keepalived, carousel = observations = self._observe()
            with self._lock:
                now = time.monotonic()
                if steps != self._steps:
                    steps, step_time, ring_time = self._steps, now, now
                if not self._has_expected_rings():
                    ring_time = now
                if observations != seen:
                    seen, change_time = observations, now
                failing = {server for server in SERVERS if self._has(server, "failing")}
                limit = known_limit(keepalived, carousel, self._pauses, failing)
                problem = "" if limit else difference(keepalived, carousel)
                state = f"keepalived is {keepalived}; Carousel is {carousel}"
                quiet_seconds = PAUSED_QUIET_SECONDS if self._pauses.keeping else QUIET_SECONDS
                if not problem and now - max(ring_time, change_time) >= quiet_seconds:
                    self._tasks.log(f"    settled after {change_time - step_time:.1f} s: {state}")
                    self._record(keepalived, carousel, limit)
                    return observations
                if now - ring_time > self._timeout_seconds or now - step_time > TIMEOUT_SECONDS + self._timeout_seconds:
                    problem = "the expected rings do not form" if ring_time == now else problem or "nothing settles"
                    problem += f" with the faults: {self._describe_conditions()}. {state}"
                    break
            self._tasks.sleep(POLL_SECONDS)
        raise wait.timed_out(lambda: problem)

    def _record(self, keepalived: Observation, carousel: Observation, limit: str) -> None:
        self._compared_steps = self._steps
        self._recently_able.clear()
        self._recently_unable.clear()
        self._note_abilities()
        self.counts["comparisons"] += 1
        self.counts["in which keepalived served the client"] += all(keepalived.responders)
        self.counts["in which Carousel served the client"] += all(carousel.responders)
        self.counts["in which keepalived had two owners"] += len(keepalived.owners) > 1
        self.counts["in which Carousel had two owners"] += len(carousel.owners) > 1
        if limit:
            self._tasks.log(f"    only keepalived serves, because {limit}")
            self.counts[f"in which only keepalived served, because {limit}"] += 1

    def start(self) -> None:
        self._tasks.concurrently(pair.create for pair in self._pairs)
        self._change(by=0)
        self.recover()

    def recover(self) -> None:
        """Also waits until the master serves in both systems, so that each round begins in the same state."""
        observations = self._observe() if self._compared_steps == self._steps else self._compare()
        master = ROLES["master"]
        for pair, observation in zip(self._pairs, observations, strict=True):
            # A route stays wrong if the call to the provider failed. The comparison has accepted that.
            if self._set_up.is_routed and not all(observation.responders):
                self.counts[f"routes that {pair.name} left wrong"] += 1
                self._tasks.log(f"    repairing the route of {pair.name}")
                pair.network.route_to(master)
        expected = Observation((master,), (master,) * len(self._set_up.addresses))
        self._tasks.until(
            f"{master} alone owns and serves the addresses in both systems",
            lambda: self._observe() == [expected, expected],
            POLL_SECONDS,
        )
        self._pairs[1].judge(master).await_ok()
