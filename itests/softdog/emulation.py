"""Checks that the watchdog of itests/native/booted-hosts acts as softdog does."""

import difflib
from collections.abc import Callable
from functools import partial

from guest import Guest
from hosts import Hosts
from tasks import Failed

# This is longer than the timeout that the probe sets.
OBSERVATION_SECONDS = 12


def compare(hosts: Hosts, container: str, guest: Guest) -> None:
    tasks = hosts.tasks
    real: list[str] = []
    emulated: list[str] = []

    def probe(lines: list[str], run: Callable[[str], str], was_reset: Callable[[], bool]) -> None:
        lines += run("/root/probe calls; /root/probe abandon").splitlines()
        tasks.until("an abandoned watchdog has reset its host", was_reset)

    guest.boot()
    in_container = partial(hosts.run, container)
    tasks.concurrently(
        [
            partial(probe, real, guest.run, guest.was_reset),
            partial(probe, emulated, in_container, lambda: hosts.resets(container) == 1),
        ]
    )
    guest.boot()
    tasks.until(f"{container} has booted", lambda: hosts.attempt(container, "test -e /dev/watchdog").status == 0)
    hosts.control("await", container)

    # Without a keeper, systemd takes the device and extends its timeout.
    reboot = "/root/probe arm; systemctl reboot --force"
    guest.start(reboot)
    hosts.attempt(container, reboot)
    tasks.within(OBSERVATION_SECONDS, lambda: guest.was_reset() and hosts.resets(container) > 1)
    real.append(f"reset during a slow reboot: {guest.was_reset()}")
    emulated.append(f"reset during a slow reboot: {hosts.resets(container) > 1}")
    if real != emulated:
        raise Failed("\n".join(difflib.unified_diff(real, emulated, "softdog", "emulation", lineterm="")))
    tasks.log(f"  {len(real)} equal results; {real[-1]}")
    guest.power_off()
    hosts.control("power-off", container)
    hosts.control("power-on", container)
