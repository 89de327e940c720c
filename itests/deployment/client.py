"""A client that commits numbered rows. It speaks PostgreSQL's simple query protocol, and so needs no driver."""

import contextlib
import itertools
import socket
import struct
import time
from typing import NamedTuple

from hosts import Hosts
from tasks import Failed

PORT = 5432
PROTOCOL_VERSION = 3 << 16
ROW_INTERVAL_SECONDS = 0.02
# A server that has lost its power or its address does not close its connections. These timeouts are short, so that an
# outage is not longer for the client than for the service.
CONNECT_TIMEOUT_SECONDS = 0.1
COMMIT_TIMEOUT_SECONDS = 0.3
QUERY_TIMEOUT_SECONDS = 3.0


class Connection:
    """Every failure is an OSError, also one that the server reports."""

    def __init__(self, connected: socket.socket) -> None:
        self._socket = connected
        self._socket.settimeout(QUERY_TIMEOUT_SECONDS)
        self._request(b"", struct.pack("!I", PROTOCOL_VERSION) + b"user\0postgres\0\0")

    def query(self, statement: str, timeout_seconds: float) -> str:
        """Returns the only value of the result, after the transaction has committed."""
        self._socket.settimeout(timeout_seconds)
        return self._request(b"Q", statement.encode() + b"\0")

    def _request(self, kind: bytes, body: bytes) -> str:
        self._socket.sendall(kind + struct.pack("!I", len(body) + 4) + body)
        value = ""
        while True:
            kind, length = struct.unpack("!cI", self._receive(5))
            body = self._receive(length - 4)
            if kind == b"E":
                raise OSError(body.replace(b"\0", b" ").decode(errors="replace"))
            if kind == b"D":
                value = body[6:].decode()  # The number of columns and the value's length come first.
            if kind == b"Z":
                return value

    def _receive(self, size: int) -> bytes:
        data = b""
        while len(data) < size:
            if not (part := self._socket.recv(size - len(data))):
                raise OSError("the server closed the connection")
            data += part
        return data


class Commit(NamedTuple):
    row: int
    server: str
    # The values of time.monotonic() before the request and after the response.
    sent: float
    acknowledged: float


class Client:
    def __init__(self, hosts: Hosts, address: str) -> None:
        self.commits: list[Commit] = []
        self._hosts = hosts
        self._tasks = hosts.tasks
        self._address = address
        self._connect_timeout_seconds = CONNECT_TIMEOUT_SECONDS
        self._commit_timeout_seconds = COMMIT_TIMEOUT_SECONDS

    def be_patient(self) -> None:
        """Waits for a slow server, which would never commit within the usual timeouts. Outages must exceed 3 s."""
        self._connect_timeout_seconds = 0.5
        self._commit_timeout_seconds = QUERY_TIMEOUT_SECONDS

    def _connect(self) -> socket.socket:
        return socket.create_connection((self._address, PORT), self._connect_timeout_seconds)

    def write_rows(self) -> None:
        """Runs until the tasks stop. A row whose commit was not acknowledged may or may not exist."""
        self._hosts.enter_client_network()
        rows = itertools.count(1)
        while True:
            with contextlib.suppress(OSError), self._connect() as connected:
                connection = Connection(connected)
                for row in rows:
                    sent = time.monotonic()
                    insert = f"INSERT INTO numbers VALUES ({row}) RETURNING current_setting('cluster_name')"
                    server = connection.query(insert, self._commit_timeout_seconds)
                    self.commits.append(Commit(row, server, sent, time.monotonic()))
                    self._tasks.sleep(ROW_INTERVAL_SECONDS)
            self._tasks.sleep(ROW_INTERVAL_SECONDS)

    def await_commit(self, description: str, other_than: str = "") -> Commit:
        """Waits for a row that is sent from now on, optionally to another server than the named one."""
        begin = time.monotonic()

        def has_committed() -> bool:
            return any(commit.sent > begin and commit.server != other_than for commit in self.commits[-1:])

        self._tasks.until(description, has_committed, ROW_INTERVAL_SECONDS)
        return self.commits[-1]

    def outage_seconds(self) -> float:
        return time.monotonic() - self.commits[-1].acknowledged

    def longest_outage_seconds(self, first_commit: int = 0) -> float:
        times = [commit.acknowledged for commit in self.commits[first_commit:]]
        return max((after - before for before, after in itertools.pairwise(times)), default=0)

    def check_rows(self) -> None:
        """Fails unless the database has every row that it has ever acknowledged."""

        def have_been_compared() -> bool:
            acknowledged = {commit.row for commit in list(self.commits)}
            try:
                with self._connect() as connected:
                    select = "SELECT string_agg(number::text, ' ') FROM numbers"
                    stored = Connection(connected).query(select, QUERY_TIMEOUT_SECONDS)
            except OSError as error:
                self._tasks.log(f"  cannot read the rows: {error}")
                return False
            if lost := acknowledged - set(map(int, stored.split())):
                raise Failed(f"{len(lost)} acknowledged rows are lost, between row {min(lost)} and row {max(lost)}")
            return True

        def compare() -> None:
            self._hosts.enter_client_network()
            self._tasks.until("the rows can be read", have_been_compared, poll_seconds=1)

        self._tasks.concurrently([compare])
