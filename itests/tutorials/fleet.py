"""Provides the three parents and two satellites of the satellites' tutorial."""

from pathlib import Path

from machines import ADDRESSES, SKIP_CACHES, Machines
from page import Action, Commands, Step

SATELLITES = {"edge1": "192.0.2.21", "edge2": "192.0.2.22"}
GROUPS = {"each parent": ADDRESSES, "each satellite": SATELLITES}


class FleetMachines(Machines):
    def __init__(self, work: Path) -> None:
        super().__init__(work, addresses=ADDRESSES | SATELLITES)

    def boot(self, release: Path) -> None:
        super().boot(release)
        self.perform(Commands("each parent", SKIP_CACHES))

    def perform(self, step: Step) -> None:
        if isinstance(step, Action) and step.name == "power off node1":
            self.check_no_restart_is_advised()
            self.power_off("node1")
        elif step.place in GROUPS and not isinstance(step, Action):
            shells = [shell for shell in self.running() if shell.name in GROUPS[step.place]]
            self.perform_on(shells, step)
        else:
            super().perform(step)
