"""Measures the time and memory with which embedded nodes recover a large map.

Two nodes with data directories hold the map. A third one joins without data, while one client writes continuously on
a follower. Then all three are killed, and restart from their directories. Times run from the start of the JVM until
the node is available. The heap is -Xmx256m per 60 MB of map, and at least 256m. Memory is that of the largest node.

A round with the default sizes takes several minutes and needs 8 GB of memory. For a quick check: --megabytes 60
"""

import argparse
import re
import shutil
import time
from pathlib import Path

from harness import options, stores
from harness.failure import Failure
from harness.networks import Loopback
from harness.session import Session
from harness.stores import Store
from harness.systems import CAROUSEL
from harness.table import Table

ROUNDS = 1
BASE_MEGABYTES, BASE_HEAP_MEBIBYTES = 60, 256
# The overhead that Limits.ENTRY_OVERHEAD_BYTES counts, and the key.
ENTRY_OVERHEAD_BYTES = 128 + 12
MAX_VALUE_BYTES = 256 << 10
JOINER = 2


def add_arguments(parser: argparse.ArgumentParser) -> None:
    add = parser.add_argument
    add("--megabytes", type=options.counts, default="60,200,600", metavar="N,N", help="(default: 60,200,600)")
    add("--value-bytes", type=value_bytes, default=10_000, metavar="N", help="(default: 10000)")
    stores.add_arguments(parser)


def value_bytes(text: str) -> int:
    if options.count(text) > MAX_VALUE_BYTES:
        raise argparse.ArgumentTypeError(f"a value can have at most {MAX_VALUE_BYTES} bytes")
    return int(text)


def memory(store: Store) -> dict[str, float]:
    members = store.members.values()
    statuses = "".join(Path(f"/proc/{member.jvm.pid}/status").read_text() for member in members)
    return {
        "live heap, MB": max(member.call("heap")[0] for member in members) / 1e6,
        "peak resident memory, MB": max(map(int, re.findall(r"VmHWM:\s*(\d+)", statuses))) * 1024 / 1e6,
    }


def check_complete(store: Store, entries: int) -> None:
    for index, member in store.members.items():
        if (size := member.call("size")[0]) < entries:
            raise Failure(f"member {index + 1} has {size} entries, expected {entries}")


def join(store: Store) -> dict[str, float]:
    writer = store.members[store.leader_first()[1]]
    start_nanos = time.monotonic_ns()
    store.launch([JOINER])
    latencies = []
    while not store.members[JOINER].has_response(0.002):
        latencies.append(writer.call("writes", 1, 0)[-1])
    [ready_nanos] = store.members[JOINER].response()
    return {
        "time, s": (ready_nanos - start_nanos) / 1e9,
        "writes meanwhile": len(latencies),
        "slowest write, ms": max(latencies) / 1e6,
    }


def restart(store: Store) -> dict[str, float]:
    store.kill(store.indexes)
    start_nanos = time.monotonic_ns()
    store.launch(store.indexes)
    return {"time, s": (max(member.response()[0] for member in store.members.values()) - start_nanos) / 1e9}


def run(session: Session, arguments: argparse.Namespace) -> None:
    stores.prepare(session)
    columns = {megabytes: f"{megabytes} MB" for megabytes in sorted(arguments.megabytes)}
    smallest, *larger = columns.values()
    table = session.table(Table(columns.values(), [(column, smallest) for column in larger[-1:]]))
    for _ in session.rounds():
        for megabytes, column in columns.items():
            scale = max(1, megabytes / BASE_MEGABYTES)
            java_options = [f"-Xmx{int(BASE_HEAP_MEBIBYTES * scale)}m", "-XX:+ExitOnOutOfMemoryError"]
            entries = megabytes * 1_000_000 // (arguments.value_bytes + ENTRY_OVERHEAD_BYTES)
            with session.scope():
                max_state_bytes = int(stores.DEFAULT_MAX_STATE_BYTES * scale)
                store = Store(session, CAROUSEL, Loopback(session, 3), java_options, max_state_bytes)
                store.start()  # The first start needs all voters.
                store.kill([JOINER])
                shutil.rmtree(store.directory / f"data{JOINER}")
                store.members[0].call("await-write")
                store.members[0].call("fill", entries, arguments.value_bytes)
                size = store.members[0].call("size")[0]
                for name, recover in (("Join", join), ("Restart", restart)):
                    table.add(column, name, recover(store) | memory(store))
                    check_complete(store, size)
