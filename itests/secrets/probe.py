"""Runs on a host, and prints a line of JSON for each marker in each source that this user can read.

Usage: probe.py STAMP PLACE..., with a JSON object of the markers' names and hexadecimal values on standard input.
"""

import contextlib
import http.client
import json
import os
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

Sources = Iterator[tuple[str, bytes]]

TIMEOUT_SECONDS = 30
LISTENING = "0A"
TOPICS = ("PROCESS", "CLIENTS", "LOG", "CONFIGURATION", "GROUPS", "APPLICATIONS", "SATELLITES", "BALANCER")
# The paths and bodies with which a browser or Prometheus reads the console and the metrics.
REQUESTS: list[tuple[str, object]] = [
    *((path, None) for path in ("/", "/metrics", "/api/views", "/api/incident")),
    *(("/api/details", node) for node in (1, 2)),
    *(("/api/query", {"node": node, "topic": topic}) for node in (1, 2) for topic in TOPICS),
]


def read(paths: list[Path]) -> Sources:
    for path in paths:
        with contextlib.suppress(OSError):
            yield str(path), path.read_bytes()


def files() -> Sources:
    skipped = ["(", "-path", "/proc", "-o", "-path", "/sys", ")", "-prune", "-o"]
    command = ["find", "/", *skipped, "-type", "f", "-cnewer", sys.argv[1], "-print0"]
    names = subprocess.run(command, capture_output=True, check=False).stdout.split(b"\0")
    return read([Path(os.fsdecode(name)) for name in names if name])


def processes() -> Sources:
    return read([process / name for process in Path("/proc").glob("[0-9]*") for name in ("cmdline", "environ")])


def tools() -> Sources:
    for tool in ("corosync-cmapctl", "corosync-cpgtool", "carousel cpg", "systemctl status corosync", "journalctl"):
        result = subprocess.run(tool.split(), capture_output=True, timeout=2 * TIMEOUT_SECONDS, check=False)
        yield f'the output of "{tool}"', result.stdout + result.stderr


def listening_ports() -> set[int]:
    sockets = [line.split() for table in Path("/proc/net").glob("tcp*") for line in table.read_text().splitlines()]
    return {int(fields[1].rpartition(":")[2], 16) for fields in sockets if fields[3] == LISTENING}


def fetch(port: int, path: str, body: object) -> bytes:
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=TIMEOUT_SECONDS)) as connection:
        if body is None:
            connection.request("GET", path)
        else:
            connection.request("POST", path, json.dumps(body), {"Content-Type": "application/json"})
        response = connection.getresponse()
        # The stream of views never ends.
        return response.readline() if path == "/api/views" else response.read()


def ports() -> Sources:
    for port in sorted(listening_ports()):
        for path, body in REQUESTS:
            # A port may be bound to another address, or reject the request by closing the connection.
            with contextlib.suppress(ConnectionError, http.client.HTTPException):
                yield f"the response of port {port} to {path} {body or ''}".strip(), fetch(port, path, body)


def main() -> None:
    markers = {name: bytes.fromhex(value) for name, value in json.load(sys.stdin).items()}
    searches = {search.__name__: search for search in (files, processes, tools, ports)}
    for place in sys.argv[2:]:
        for source, content in searches[place]():
            for name, marker in markers.items():
                if marker in content:
                    print(json.dumps([name, place, source]))


if __name__ == "__main__":
    main()
