"""Adds a shared disk, watchdogs and the actions of the database tutorial to the machines."""

import time
from pathlib import Path

from machines import SERVICE_ADDRESS, SKIP_CACHES, Machines
from page import Action, Commands, Step
from shell import expect

WITNESS = "node3"
HARDWARE = {"BOOTED_DISK": "/dev/sdb", "BOOTED_WATCHDOG": "6"}

# The machines have the packages of this host, which an empty witness would lack.
PREPARE_WITNESS = """
rm -rf /usr/lib/postgresql /etc/postgresql /usr/bin/pg_* /usr/lib/systemd/system/postgresql*
userdel postgres
"""

# Debian enables and starts PostgreSQL when it installs it.
PREPARE_SERVER = "systemctl enable --now postgresql"


class DatabaseMachines(Machines):
    def __init__(self, work: Path) -> None:
        super().__init__(work, HARDWARE)

    def boot(self, release: Path) -> None:
        super().boot(release)
        self.perform(Commands("each machine", SKIP_CACHES))
        self.shells[WITNESS].run(PREPARE_WITNESS)
        self.perform(Commands("each server", PREPARE_SERVER))

    def perform(self, step: Step) -> None:
        if isinstance(step, Action) and step.name.startswith("check that only "):
            self.check_owner(step.name.split()[3])
        elif isinstance(step, Action) and step.name.startswith("power off "):
            self.power_off(step.name.split()[2])
        elif step.place == "each server" and not isinstance(step, Action):
            self.perform_on([shell for shell in self.running() if shell.name != WITNESS], step)
        else:
            super().perform(step)

    def power_on(self) -> None:
        print(f"The database answered {time.monotonic() - self.power_off_time:.0f} s after the power-off.")
        super().power_on()

    def check_owner(self, name: str) -> None:
        """Checks where the parts of the service are, without asking Carousel."""
        for condition in ("mountpoint /srv/db", "pgrep -x postgres", f"ip -brief address | grep -F {SERVICE_ADDRESS}/"):
            holder = self.only_machine(condition).name
            expect(holder == name, f'"{condition}" must hold on {name}, but holds on {holder}')
        resets = [host for host in self.hosts.names if self.hosts.resets(host)]
        expect(not resets, f"the watchdog has reset {resets}")
        self.check_no_restart_is_advised()
