"""The namespaces of one cluster, which itests/native/corosync-cluster creates."""

import itertools
import os
import subprocess
from pathlib import Path

from harness import processes

SCRIPT = Path(__file__).resolve().parents[2] / "native/corosync-cluster"
STATE_DIRECTORY = Path("/run/corosync-cluster")
# Long enough to wait for a ring of 64 daemons.
SCRIPT_TIMEOUT_SECONDS = 600

_numbers = itertools.count()


class Namespaces:
    """Each node has its own network, /etc/corosync, /run and /dev/shm. A bridge connects the nodes."""

    def __init__(self) -> None:
        # The script accepts at most eight characters.
        self.name = f"b{os.getpid() % 100_000:05d}{next(_numbers) % 100:02d}"

    def script(self, *arguments: object) -> str:
        return processes.run([SCRIPT, "--name", self.name, *arguments], SCRIPT_TIMEOUT_SECONDS)

    def node_directory(self, node: int) -> Path:
        return STATE_DIRECTORY / self.name / f"node{node}"

    def holder(self, node: int) -> int:
        """Returns the id of the process that keeps the node's namespaces alive."""
        return int((self.node_directory(node) / "holder").read_text())

    def inside(self, node: int) -> list[str]:
        """Returns the prefix that runs a command in the node's namespaces. The command keeps the process id."""
        return ["nsenter", "--target", str(self.holder(node)), "--mount", "--net", "--uts", "--wd=.", "--"]

    def close(self) -> None:
        """Stops all processes in the namespaces and removes the namespaces."""
        with processes.signals_deferred():
            subprocess.run([SCRIPT, "--name", self.name, "down"], start_new_session=True, check=False)
            (STATE_DIRECTORY / f"{self.name}.lock").unlink(missing_ok=True)
