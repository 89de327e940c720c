"""The Redis server of one row: its shared files, its sections of corosync.conf, and its client."""

import socket
import uuid
from pathlib import Path
from typing import BinaryIO, NamedTuple

from cluster import ADDRESSES, NODES, in_parallel, section
from rows import ROWS, SHARED, Row

SAVE_SECONDS = 8
KEYS = 80
CLIENT_TIMEOUT_SECONDS = 2
# The floating addresses have their own network, so that an owner can lose it and stay quorate.
INTERFACE = "lan"
NETWORK = "10.79.0"
CHECK = "uplink"

# Redis sleeps after each key that it saves. It makes no snapshot before the final one.
CONFIGURATION = f"""
protected-mode no
logfile redis.log
save 86400 1
rdb-key-save-delay {SAVE_SECONDS * 1_000_000 // KEYS}
"""


class Instance(NamedTuple):
    node: str
    run_id: str


def read_reply(stream: BinaryIO) -> list[str]:
    """Returns the strings of one reply in Redis's protocol. Raises ConnectionError for an error reply."""
    line = stream.readline().decode().rstrip()
    kind, value = line[:1], line[1:]
    if kind == "*":
        return [item for _ in range(int(value)) for item in read_reply(stream)]
    if kind == "$":
        return [stream.read(int(value) + 2).decode().rstrip()]
    if kind in ("+", ":"):
        return [value]
    raise ConnectionError(line or "Redis has closed the connection")


class Store:
    def __init__(self, row: Row, shared: Path) -> None:
        """Creates the row's directory in the one that the hosts share."""
        self.row = row
        self.name = row.name
        self._port = 7000 + ROWS.index(row)
        self._address = f"{NETWORK}.{100 + ROWS.index(row)}"
        self._directory = shared / row.name
        self._directory.mkdir()
        (self._directory / "redis.conf").write_text(f"port {self._port}\ndir {SHARED}/{row.name}{CONFIGURATION}")
        for file in ("redis.log", "overlaps"):
            (self._directory / file).touch()

    def application_section(self, revision: int) -> str:
        """Returns a section without time limits. A new revision changes only an argument of the health check."""
        return section(
            "application",
            f"name: {self.name}",
            f"unit: {self.row.unit}" if self.row.unit else f"command: {self.row.command}",
            "singleton: yes",
            f"health: command /usr/bin/redis-cli -e -p {self._port} ping {revision}",
        )

    def floating_keys(self) -> list[str]:
        keys = (f"addr: {self._address}", f"interface: {INTERFACE}", f"application: {self.name}", f"check: {CHECK}")
        return [f"floating.{self.name}.{key}" for key in keys]

    def _request(self, address: str, command: str) -> list[str] | None:
        """Returns None if no server has executed the command in time. A server does not respond while it saves."""
        try:
            with socket.create_connection((address, self._port), CLIENT_TIMEOUT_SECONDS) as connection:
                connection.sendall(f"{command}\r\n".encode())
                with connection.makefile("rb") as stream:
                    return read_reply(stream)
        except OSError:
            return None

    def _run_id(self, address: str) -> str:
        info = self._request(address, "INFO server persistence")
        return info[0].partition("run_id:")[2].split()[0] if info and "\nloading:0" in info[0] else ""

    def instance(self) -> Instance | None:
        """Returns the instance that serves the floating address."""
        served = self._run_id(self._address)
        if not served:
            return None
        run_ids = in_parallel(self._run_id, [ADDRESSES[node] for node in NODES])
        return Instance(NODES[run_ids.index(served)], served) if served in run_ids else None

    def keys(self) -> set[str] | None:
        keys = self._request(self._address, "KEYS *")
        return None if keys is None else set(keys)

    def clear(self) -> None:
        """Deletes all keys, after which a save takes no time."""
        self._request(self._address, "FLUSHDB")

    def write(self) -> set[str]:
        """Replaces the keys with new ones, and returns those that the server has acknowledged."""
        self.clear()
        keys = [uuid.uuid4().hex for _ in range(KEYS)]
        return {key for key in keys if self._request(self._address, f"SET {key} paid") == ["OK"]}

    def write_on(self, node: str, key: str) -> bool:
        """Writes without the floating address, and returns whether the server has acknowledged the key."""
        return self._request(ADDRESSES[node], f"SET {key} paid") == ["OK"]

    def log(self) -> str:
        return (self._directory / "redis.log").read_text()

    def overlaps(self) -> int:
        return len((self._directory / "overlaps").read_text().splitlines())
