"""Replaces "carousel cluster ok-to-stop" for the upgrade of a node of release 0.6.0, which lacks that command."""

import json
import subprocess
import sys
from collections.abc import Iterator
from typing import Any

HARMLESS_KINDS = ("restart_needed", "singleton_disabled")


def needs_quorum() -> bool:
    return b"The floating addresses need no quorum" not in subprocess.check_output(["carousel", "cluster", "status"])


def reasons(status: dict[str, Any]) -> Iterator[str]:
    for problem in status["problem_details"]:
        if problem["severity"] != "note" and problem["kind"] not in HARMLESS_KINDS:
            yield problem["message"]
    (local,) = (node for node in status["nodes"] if node["id"] == status["local_id"])
    has_spare = any(node is not local and not node["witness"] and not node["standby"] for node in status["nodes"])
    for service in status["applications"] + status["floating"]:
        if service.get("owner") == local["id"]:
            if service["name"] in status["maintenance"]["frozen"]:
                yield f"Singleton {service['name']} is frozen."
            if not has_spare:
                yield f"No other node can take over {service['name']}."
    if status["votes"]["present"] - local["votes"] < status["votes"]["needed"] and needs_quorum():
        yield "Quorum would be lost."


if __name__ == "__main__":
    result = subprocess.run(["carousel", "cluster", "status", "--json"], stdout=subprocess.PIPE, check=False)
    sys.exit(result.returncode or " ".join(reasons(json.loads(result.stdout))) or 0)
