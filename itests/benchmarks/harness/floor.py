"""The time of one round trip and one sync on this machine, without any product."""

import statistics
import subprocess

from harness import processes, stores
from harness.networks import Network
from harness.session import Session

FLOOR = "Floor"


class Floor:
    """Runs native/syncfloor.c on a bare majority of the members, because the others need not take part."""

    def __init__(self, session: Session, network: Network) -> None:
        self.network = network
        self._session = session
        self._directory = stores.data_directory(session)
        majority = len(network.addresses) // 2 + 1
        for index in range(1, majority):
            self._start(index, followers=[])
        self._leader = self._start(0, followers=network.addresses[1:majority])

    def p50_millis(self, seconds: float, *, with_sync: bool) -> float:
        return statistics.median(self._leader.call(int(with_sync), int(seconds * 1e9))) / 1e6

    def _start(self, index: int, followers: list[str]) -> stores.Member:
        program = self._session.client("syncfloor", library="c")
        command = [program, self._directory / f"data{index}", self.network.addresses[index], *followers]
        log = self._directory / f"log{index}"
        with log.open("w") as errors, self.network.inside(index):
            process = self._session.enter_context(
                processes.spawn(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=errors)
            )
        member = stores.Member(f"member {index + 1} of the floor", process, process, log)
        member.response()
        return member
