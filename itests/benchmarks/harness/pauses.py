"""Reads the pauses of the Carousel nodes from the log of their JVMs."""

import dataclasses
import re
from pathlib import Path

from harness.cluster import Cluster
from harness.failure import Failure

# Each node has its own /dev/shm. A log on a disk could itself cause pauses.
LOG_FILE = "/dev/shm/pauses.log"
JAVA_OPTIONS = f"-Xlog:safepoint,gc:file={LOG_FILE}:uptime:filecount=0"


@dataclasses.dataclass(frozen=True)
class Pauses:
    full_collections: int
    young_collections: int
    # Of any safepoint, including the time to reach it.
    longest_millis: float

    @staticmethod
    def parse(log: str) -> "Pauses":
        nanos = map(int, re.findall(r'Safepoint ".*Total: (\d+) ns', log))
        return Pauses(log.count("Pause Full"), log.count("Pause Young"), max(nanos, default=0) / 1e6)


class PauseLog:
    """Covers the time since its creation. The nodes must have been started with JAVA_OPTIONS."""

    def __init__(self, cluster: Cluster) -> None:
        nodes = [node for node in cluster.nodes if not cluster.system.is_daemon(node)]
        paths = [Path(f"/proc/{cluster.namespaces.holder(node)}/root{LOG_FILE}") for node in nodes]
        self._offsets = {path: path.stat().st_size for path in paths}
        # A JVM has safepoints while it starts. Without this check, an unknown log format would read as no pauses.
        if not all(Pauses.parse(path.read_text()).longest_millis for path in paths):
            raise Failure(f"the JVMs of {cluster.system.name} do not log their safepoints in the expected format")

    def read(self) -> Pauses | None:
        """Returns the pauses of all nodes together, or None if the cluster has no JVM."""
        logs = [path.read_bytes()[offset:].decode() for path, offset in self._offsets.items()]
        return Pauses.parse("\n".join(logs)) if logs else None
