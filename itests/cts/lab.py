"""Three cluster hosts, their power switch, and a fourth host that runs cts-lab. Their network has no way out."""

import os
import shlex
import shutil
import socket
import threading
from collections.abc import Iterator, Sequence
from functools import partial
from pathlib import Path

from hosts import Hosts
from package import install
from tasks import Tasks

# The directory that make-root fills.
ROOT = Path("/var/cache/carousel-cts")
NODES = {"node1": "10.77.0.1", "node2": "10.77.0.2", "node3": "10.77.0.3"}
EXERCISER = "exerciser"
ADDRESSES = {**NODES, EXERCISER: "10.77.0.10"}
RESOURCE_BASE_ADDRESS = "10.77.0.100"
SWITCH_ADDRESS = "10.77.0.254"
SWITCH_PORT = 6230
# cts-lab gives up on a single step after about ten minutes.
SILENCE_SECONDS = 900

NODELIST = "".join(
    f"    node {{\n        name: {name}\n        nodeid: {number}\n        ring0_addr: {address}\n    }}\n"
    for number, (name, address) in enumerate(NODES.items(), start=1)
)

COROSYNC = f"""totem {{
    version: 2
    cluster_name: cts
    crypto_cipher: aes256
    crypto_hash: sha256
}}
quorum {{
    provider: corosync_votequorum
}}
logging {{
    to_syslog: yes
}}
nodelist {{
{NODELIST}}}
"""

# cts-lab reads each journal with one ssh command per second. A shared connection saves most of their CPU time.
SSH_CLIENT = """ControlMaster auto
ControlPath /run/ssh-%h
ControlPersist yes
"""

SSH_SERVER = """UsePAM no
MaxSessions 100
"""

FENCING = f"ip={SWITCH_ADDRESS},ipport={SWITCH_PORT},pcmk_host_list=all,pcmk_reboot_timeout=180,pcmk_on_timeout=180"

CTS_LAB = [
    "/usr/share/pacemaker/tests/cts-lab",
    f"--nodes={' '.join(NODES)}",
    "--logfile=journal",
    "--outputfile=/root/cts-debug.log",
    "--experimental-tests",
    f"--test-ip-base={RESOURCE_BASE_ADDRESS}",
    "--stonith-type=fence_booted",
    f"--stonith-args={FENCING}",
    # This option only excludes Pacemaker's own daemons from ComponentFail, which then always kills "corosync".
    "--valgrind-tests",
]


class Lab:
    def __init__(self, tasks: Tasks) -> None:
        self._tasks = tasks
        self._power_locks = {host: threading.Lock() for host in NODES}
        # The systemd of Debian 13 does not boot with version 1 of cgroups.
        self.hosts = Hosts(tasks, ADDRESSES, {"BOOTED_ROOT": str(ROOT), "SYSTEMD_NSPAWN_UNIFIED_HIERARCHY": "1"})

    def set_up(self, package: Path | None) -> None:
        """Boots the hosts, with Corosync's daemon if there is no package. cts-lab starts the cluster."""
        hosts, key = self.hosts, os.urandom(256)
        hosts.boot(SWITCH_ADDRESS)
        self._tasks.start(self._serve_power_switch)
        self._connect_by_ssh()
        for host in NODES:
            hosts.file(host, "/etc/corosync/authkey").write_bytes(key)
            hosts.write(host, "/etc/corosync/corosync.conf", COROSYNC)
            shutil.copy(Path(__file__).with_name("fence_booted"), hosts.file(host, "/usr/sbin"))
        if package:
            install(hosts, list(NODES), package)

    def _connect_by_ssh(self) -> None:
        hosts = self.hosts
        public_key = hosts.run(EXERCISER, "ssh-keygen -q -t ed25519 -N '' -f ~/.ssh/id_ed25519; cat ~/.ssh/*.pub")
        # All hosts have the host key of the directory that they boot from.
        hosts.write(EXERCISER, "/root/.ssh/known_hosts", "* " + (ROOT / "etc/ssh/ssh_host_ed25519_key.pub").read_text())
        hosts.write(EXERCISER, "/root/.ssh/config", SSH_CLIENT)
        names = "127.0.0.1 localhost\n" + "".join(f"{address} {name}\n" for name, address in ADDRESSES.items())
        for host in ADDRESSES:
            hosts.write(host, "/etc/hosts", names)
            hosts.write(host, "/root/.ssh/authorized_keys", public_key + "\n")
            hosts.write(host, "/etc/ssh/sshd_config.d/cts.conf", SSH_SERVER)
        self._tasks.concurrently(partial(hosts.run, host, "systemctl enable --now ssh") for host in ADDRESSES)

    def _serve_power_switch(self) -> None:
        self.hosts.enter_client_network()
        with socket.create_server((SWITCH_ADDRESS, SWITCH_PORT)) as server:
            server.settimeout(0.5)
            while True:
                self._tasks.sleep(0)
                try:
                    self._tasks.start(partial(self._answer_fence_agent, server.accept()[0]))
                except TimeoutError:
                    continue

    def _answer_fence_agent(self, connection: socket.socket) -> None:
        connection.settimeout(SILENCE_SECONDS)
        try:
            with connection, connection.makefile() as requests:
                connection.sendall(f"{self._switch_power(requests.readline().split())}\n".encode())
        except OSError as error:
            self._tasks.log(f"  the fence agent has gone: {error}")

    def _switch_power(self, request: list[str]) -> str:
        if request == ["monitor"]:
            return "ok"
        # A host has this prefix while it acts as a remote node.
        host = request[-1].removeprefix("remote-") if request else ""
        if len(request) != 2 or request[0] not in ("off", "on", "reboot") or host not in NODES:
            return f"the power switch does not support {request}"
        with self._power_locks[host]:
            if request[0] != "on":
                self.hosts.control("power-off", host)
                self._tasks.log(f"  the power switch has turned {host} off")
            if request[0] != "off" and self.hosts.is_off(host):
                # This waits for the boot, because cts-lab would sleep for a minute if it found the host unreachable.
                self.hosts.control("power-on", host)
        return "ok"

    def exercise(self, arguments: Sequence[str]) -> Iterator[str]:
        """Runs cts-lab, and yields the lines that it prints. As a service, it has only the host's capabilities."""
        output, done = (self.hosts.file(EXERCISER, f"/root/cts.{suffix}") for suffix in ("out", "done"))
        output.write_text("")
        done.unlink(missing_ok=True)
        script = f"{shlex.join([*CTS_LAB, *arguments])} >> /root/cts.out 2>&1; touch /root/cts.done"
        self.hosts.run(EXERCISER, shlex.join(["systemd-run", "--setenv=HOME=/root", "sh", "-c", script]))
        count, is_done = 0, False

        def new_lines() -> list[str]:
            return output.read_text(errors="replace").split("\n")[count:-1]

        while not is_done:
            self._tasks.until("cts-lab prints a line", lambda: done.exists() or new_lines(), 0.5, SILENCE_SECONDS)
            self._tasks.sleep(0)
            is_done = done.exists()
            for line in new_lines():
                count += 1
                if not line.endswith("profiled by valgrind"):
                    yield line.partition("\t")[2] or line

    def save_logs(self, directory: Path) -> None:
        self.hosts.save_logs(directory)
        for log in self.hosts.file(EXERCISER, "/root").glob("cts-debug.log"):
            shutil.copy(log, directory)
