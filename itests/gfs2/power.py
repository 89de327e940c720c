"""A power switch on the hosts' network, and the fence agent with which dlm_controld operates it."""

import contextlib
import select
import socket
from collections.abc import Mapping

from guest import Guest
from hosts import Hosts
from tasks import Failed

ADDRESS = "10.78.0.9"
PORT = 2300
REQUEST_TIMEOUT_SECONDS = 30

# dlm_controld passes the victim's node id as the line "node=ID".
AGENT = f"""#!/bin/sh
grep '^node=' | socat -t 60 - TCP:{ADDRESS}:{PORT} | grep -qx off
"""


class PowerSwitch:
    def __init__(self, hosts: Hosts, guests: Mapping[int, Guest]) -> None:
        # The nodes that are off because they were fenced. The test removes a node when it boots it.
        self.fenced: set[int] = set()
        # Fencing any other node fails the run.
        self.suspects: set[int] = set()
        self._hosts = hosts
        self._guests = guests

    def serve(self) -> None:
        """Handles one request at a time, so that two nodes cannot fence each other. Ends with the run."""
        self._hosts.enter_client_network()
        nodes = {guest.address: node for node, guest in self._guests.items()}
        with socket.create_server((ADDRESS, PORT)) as listener:
            while True:
                self._hosts.tasks.sleep(0)
                if select.select([listener], [], [], 0.5)[0]:
                    connection, (address, _) = listener.accept()
                    with connection, contextlib.suppress(ConnectionError):
                        if nodes[address] not in self.fenced:
                            self._fence(nodes[address], connection)

    def _fence(self, requester: int, connection: socket.socket) -> None:
        connection.settimeout(REQUEST_TIMEOUT_SECONDS)
        with connection.makefile() as request:
            victim = int(request.readline().removeprefix("node="))
        if victim not in self.suspects:
            raise Failed(f"node {requester} fences node {victim}, which has no fault")
        self._hosts.tasks.log(f"  node {requester} fences node {victim}")
        self._guests[victim].power_off()
        # Each fault justifies one victim.
        self.suspects = {victim}
        self.fenced.add(victim)
        connection.sendall(b"off\n")
