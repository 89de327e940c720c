"""Searches the hosts, their traffic and the administrator's copies for the markers."""

import json
import subprocess
import zipfile
from collections.abc import Iterable
from functools import partial
from pathlib import Path

from cable import Recording
from shop import ADDRESSES, BACKUP, CONTROL, ENVIRONMENT, FIRST, FIRST_KEY, GROUP, INCIDENT, LIVE_KEY, SECOND, Shop
from tasks import TIMEOUT_SECONDS, Failed

PROBE = Path(__file__).with_name("probe.py").read_text()
NOBODY = ["setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups"]
# The searches read only the files that have changed since this one was created.
STAMP = "/run/booted"


class Search:
    def __init__(self, shop: Shop) -> None:
        self.shop = shop
        self.hosts = shop.hosts
        self.findings: list[str] = []
        for host in ADDRESSES:
            self.hosts.run(host, f"touch {STAMP}")

    def running_cluster(self, recording: Recording) -> None:
        self.hosts.tasks.log("Searching.")
        everything = list(self.shop.markers)
        # An administrator may see the names of groups.
        credentials = [name for name in everything if name != GROUP]
        places = ["files", "processes", "ports", "tools"]
        self.hosts.tasks.concurrently(partial(self._probe, host, NOBODY, places, everything) for host in ADDRESSES)
        for host in ADDRESSES:
            journal = self.hosts.run(host, "journalctl --all --output=export")
            if CONTROL not in journal:
                raise Failed(f"the journal of {host} lacks the control")
            self._scan(f"the journal of {host}", journal.encode(), credentials)
        self.hosts.tasks.until("the control has passed the switch", lambda: CONTROL.encode() in recording.content())
        self._scan("the traffic between the nodes", recording.content(), everything)
        for command, output in self.shop.outputs.items():
            self._scan(f'the output of "{command}"', output.encode(), credentials)
        self._scan("cmap", self.hosts.run(FIRST, "corosync-cmapctl").encode(), [ENVIRONMENT])
        self._scan("the backup", self.hosts.file(FIRST, BACKUP).read_bytes(), [FIRST_KEY, LIVE_KEY])
        with zipfile.ZipFile(self.hosts.file(FIRST, INCIDENT)) as archive:
            for name in archive.namelist():
                self._scan(f"{name} in the incident archive", archive.read(name), credentials)

    def removed_machine(self) -> None:
        """Its next owner is root."""
        self._probe(SECOND, [], ["files"], [LIVE_KEY])

    def _scan(self, place: str, content: bytes, names: Iterable[str]) -> None:
        self.findings += [f"{name} is in {place}" for name in names if self.shop.markers[name] in content]

    def _probe(self, host: str, user: list[str], places: list[str], names: Iterable[str]) -> None:
        """Passes the markers on standard input, where the search itself cannot find them."""
        markers = {name: self.shop.markers[name].hex() for name in names} | {CONTROL: CONTROL.encode().hex()}
        result = subprocess.run(
            [*self.hosts.prefix(host), *user, "/usr/bin/python3", "-c", PROBE, STAMP, *places],
            input=json.dumps(markers),
            capture_output=True,
            text=True,
            timeout=TIMEOUT_SECONDS,
            check=False,
        )
        if result.returncode != 0:
            raise Failed(f"the search on {host} exited with status {result.returncode}: {result.stderr}")
        found = [json.loads(line) for line in result.stdout.splitlines()]
        # The tools should tell this user nothing at all.
        if blind := set(places) - {"tools"} - {place for name, place, _ in found if name == CONTROL}:
            raise Failed(f"the search on {host} has missed the control in: {', '.join(sorted(blind))}")
        reader = "nobody" if user else "root"
        for name, _, source in found:
            if name != CONTROL:
                self.findings.append(f"{name} is in {source} on {host}, for {reader}")
