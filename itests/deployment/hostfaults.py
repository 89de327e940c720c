"""The faults of hosts, of their network and of a daemon, for any scenario."""

import contextlib
from collections.abc import Callable, Iterator
from functools import partial

from driver import Fault
from hosts import Hosts


class HostFaults:
    def __init__(self, hosts: Hosts, unit: str, watchdog_seconds: float, hold: Callable[[Fault], None]) -> None:
        """Takes the daemon's unit, and a function that returns when a fault has lasted long enough."""
        self._hosts = hosts
        self._tasks = hosts.tasks
        self._unit = unit
        self._watchdog_seconds = watchdog_seconds
        self._hold = hold

    def _others(self, fault: Fault) -> list[str]:
        return [host for host in self._hosts.names if host != fault.host]

    def power_loss(self, fault: Fault) -> None:
        with self._hosts.powered_off(fault.host):
            self._hold(fault)

    def blackout(self, fault: Fault) -> None:
        """Switches all hosts off. The victim returns last."""

        def switch(host: str) -> None:
            with self._hosts.powered_off(host):
                self._tasks.sleep(1 + fault.seconds if host == fault.host else 1)

        self._tasks.concurrently(partial(switch, host) for host in self._hosts.names)

    def partition(self, fault: Fault) -> None:
        outward = [(fault.host, other) for other in self._others(fault)]
        with self._hosts.cut(outward + [(other, host) for host, other in outward]):
            self._hold(fault)

    def partial_partition(self, fault: Fault) -> None:
        """Cuts the victim off from one other host, or from all others in one direction."""
        outward = [(fault.host, other) for other in self._others(fault)]
        inward = [(other, host) for host, other in outward]
        paths = fault.choose([*(list(pair) for pair in zip(outward, inward, strict=True)), outward, inward])
        self._tasks.log(f"  dropping {', '.join(f'{sender} to {receiver}' for sender, receiver in paths)}")
        with self._hosts.cut(paths):
            self._hold(fault)

    def _signal(self, host: str, name: str) -> None:
        self._hosts.attempt(host, f"systemctl kill --kill-who=main --signal={name} {self._unit}")

    def start_daemon(self, host: str) -> None:
        self._tasks.until(
            f"{host} accepts the start of {self._unit}",
            lambda: self._hosts.attempt(host, f"systemctl start --no-block {self._unit}").status == 0,
            poll_seconds=0.5,
        )

    def kill(self, fault: Fault) -> None:
        resets = self._hosts.resets(fault.host)
        self._signal(fault.host, "KILL")
        # An administrator starts a killed daemon again, unless the watchdog was armed and resets its host.
        self._tasks.within(self._watchdog_seconds + 1, lambda: self._hosts.resets(fault.host) > resets)
        self._hold(fault)
        self.start_daemon(fault.host)

    def pause(self, fault: Fault) -> None:
        self._signal(fault.host, "STOP")
        self._hold(fault)
        self._signal(fault.host, "CONT")

    @contextlib.contextmanager
    def stopped(self, host: str) -> Iterator[None]:
        self._hosts.attempt(host, f"systemctl stop {self._unit}")
        yield
        self.start_daemon(host)

    def reboot(self, fault: Fault) -> None:
        self._hosts.reboot(fault.host)
