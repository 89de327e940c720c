"""Connects booted hosts to the shared disk and to a network of clients, in ways that a test can break."""

import contextlib
import subprocess
import threading
from collections.abc import Iterator
from pathlib import Path

from hosts import Hosts
from tasks import Failed

CLIENT_NETWORK = "198.51.100"


class DiskPath:
    """Replaces a host's loop device with one on a view of the disk. Create it before the disk is used."""

    def __init__(self, hosts: Hosts, host: str, device: str) -> None:
        directory = hosts.directory
        view = directory / f"{host}.view"
        view.touch()
        command = [Path(__file__).with_name("disk-view"), directory / "disk", view, directory / f"{host}.cut"]
        self._process = subprocess.Popen(
            command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, start_new_session=True
        )
        if not (self._process.stdout and self._process.stdout.readline()):
            raise Failed("this machine cannot mount a FUSE file system")
        self._loop = subprocess.check_output(["losetup", "--find", "--show", view], text=True).strip()
        (directory / f"{host}.loop").write_text(self._loop + "\n")
        number = Path("/sys/class/block", Path(self._loop).name, "dev").read_text()
        hosts.write(host, "/etc/tmpfiles.d/disk.conf", f"b {device} 0660 root disk - {number}")
        hosts.run(host, f"rm {device}; systemd-tmpfiles --create disk.conf")

    def set(self, state: str) -> None:
        """Makes the path one that "works", "hangs" or "fails"."""
        print(state, file=self._process.stdin, flush=True)

    def close(self) -> None:
        self.set("fails")
        subprocess.run(["losetup", "--detach", self._loop], check=False)
        self._process.communicate()


class ClientCable:
    """Gives a host the interface eth1 after each boot. The ring does not use it."""

    def __init__(self, hosts: Hosts, host: str) -> None:
        self._hosts = hosts
        self._host = host
        self._port = f"{host}-front"
        self._switch = hosts.control("network", "switch")
        self._namespace = hosts.control("network", host)
        self._lock = threading.Lock()
        self._fault = ""
        self._ip(self._switch, "link add clients up type bridge", f"address add {CLIENT_NETWORK}.200/24 dev clients")
        hosts.tasks.start(self._follow_power)

    def _ip(self, namespace: str, *commands: str) -> None:
        """Ignores failures, because the host can lose its power at any time."""
        batch = ["ip", "-n", namespace, "-force", "-batch", "-"]
        subprocess.run(batch, input="\n".join(commands) + "\n", text=True, capture_output=True, check=False)

    def _boot_id(self) -> str:
        with contextlib.suppress(FileNotFoundError):
            if not (self._hosts.directory / f"{self._host}.cut").exists():
                return (self._hosts.directory / f"{self._host}.pid").read_text()
        return ""

    def _follow_power(self) -> None:
        known = ""
        while True:
            if (boot := self._boot_id()) != known:
                known = boot
                with self._lock:
                    self._ip(self._switch, f"link delete {self._port}")
                    if boot:
                        self._plug_in()
            self._hosts.tasks.sleep(0.05)

    def _plug_in(self) -> None:
        number = self._hosts.names.index(self._host) + 1
        peer = f"peer name eth1 address 02:00:00:00:01:{number:02x} netns {self._namespace}"
        self._ip(self._switch, f"link add {self._port} type veth {peer}")
        self._ip(self._namespace, f"address add {CLIENT_NETWORK}.{number}/24 dev eth1", "link set eth1 up")
        self._apply()

    def _apply(self) -> None:
        self._ip(self._switch, f"link set {self._port} {self._fault or 'up master clients'}")

    @contextlib.contextmanager
    def pulled(self, keeps_carrier: bool) -> Iterator[None]:
        """With the carrier, the fault is further away, as in the uplink of the host's switch."""
        with self._lock:
            # The port is in the client's namespace, which would still answer ARP requests there.
            self._fault = "up nomaster arp off" if keeps_carrier else "down"
            self._apply()
        yield
        with self._lock:
            self._fault = ""
            self._apply()
