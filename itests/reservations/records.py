"""A client that has numbered records synced. It keeps sending to both servers, so a former owner always has work."""

import contextlib
import itertools
import socket
import time
from collections.abc import Mapping
from typing import NamedTuple

from hosts import Hosts
from tasks import Failed

PORT = 7000
INTERVAL_SECONDS = 0.2


class DataDamaged(Failed):
    """The disk lacks an acknowledged record, has one of a former owner after the takeover, or fails its check."""


class Record(NamedTuple):
    line: str
    token: int
    server: str
    # The value of time.monotonic() at the response.
    acknowledged: float


class Client:
    def __init__(self, hosts: Hosts, addresses: Mapping[str, str]) -> None:
        self.records: list[Record] = []
        self._hosts = hosts
        self._servers = {address: name for name, address in addresses.items()}

    def run(self) -> None:
        """Runs until the tasks stop."""
        self._hosts.enter_client_network()
        numbers = itertools.count(1)
        with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as client:
            client.setblocking(False)
            while True:
                for address in self._servers:
                    with contextlib.suppress(OSError):
                        client.sendto(str(next(numbers)).encode(), (address, PORT))
                self._hosts.tasks.sleep(INTERVAL_SECONDS)
                with contextlib.suppress(BlockingIOError):
                    while True:
                        response, (address, _) = client.recvfrom(100)
                        line = response.decode().strip()
                        self.records.append(
                            Record(line, int(line.split()[1]), self._servers[address], time.monotonic())
                        )

    def await_record(self, description: str, after_token: int = 0) -> Record:
        """Waits for a further record, from an instance with a higher token than this."""
        count = len(self.records)
        self._hosts.tasks.until(description, lambda: any(each.token > after_token for each in self.records[count:]))
        return max(self.records[count:], key=lambda each: each.token)

    def check(self, count: int, content: str) -> None:
        """Compares the file with the first records, which were acknowledged before it was read."""
        lines = content.splitlines()
        stored = set(lines)
        if lost := [record for record in self.records[:count] if record.line not in stored]:
            raise DataDamaged(f"{len(lost)} acknowledged records are lost, the first from {lost[0].server}")
        for earlier, later in itertools.pairwise(line.split() for line in lines):
            if len(earlier) != 2 or len(later) != 2 or int(later[1]) < int(earlier[1]):
                raise DataDamaged(f"the record {later} follows {earlier}")
