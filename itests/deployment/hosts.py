"""Controls the containers of itests/native/booted-hosts. All methods may be called concurrently."""

import contextlib
import ctypes
import os
import signal
import subprocess
import tempfile
import threading
import time
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from functools import partial
from pathlib import Path
from typing import NamedTuple

from tasks import Failed, Tasks
from waiting import LOG_LINES, tail

SCRIPT = Path(__file__).resolve().parents[1] / "native/booted-hosts"
CANNOT_BOOT_STATUS = 77
CLONE_NEWNET = 0x40000000
# Without CAP_SYS_BOOT, reboot(2) fails. With it, the call would end only the container.
NSPAWN_OPTIONS = "--link-journal=no --drop-capability=CAP_SYS_BOOT"

# Prints the ways in which a service, such as sbd or Pacemaker, could reset the real machine.
LIST_DANGERS = """
[ $((0x$(sed -n 's/^CapBnd:\\s*//p' /proc/1/status) >> 22 & 1)) = 0 ] || echo 'its services have CAP_SYS_BOOT'
for file in /dev/watchdog*; do [ ! -c "$file" ] || echo "$file is a real device"; done
for file in /proc/sysrq-trigger /proc/sys/kernel/sysrq; do
    [ ! -e "$file" ] || findmnt --noheadings --output OPTIONS --target "$file" | tail -n 1 | grep -q '^ro' ||
        echo "$file is writable"
done
"""


def despite_probe(command: str) -> str:
    """Repeats a command that needs a disk exclusively, because an idle node's probe briefly opens it every 3 s."""
    return f"{command} || {{ sleep 1; {command}; }}"


class CannotBoot(Failed):
    """This machine cannot run the containers."""


class Result(NamedTuple):
    status: int
    output: str


class Hosts:
    def __init__(self, tasks: Tasks, addresses: Mapping[str, str], hardware: Mapping[str, str]) -> None:
        """Takes the address of each host, and the variables of booted-hosts that add hardware."""
        self.tasks = tasks
        self.names = list(addresses)
        self.directory = Path(tempfile.mkdtemp(prefix="carousel-hosts-"))
        self._environment = {
            **os.environ,
            "BOOTED_HOSTS": " ".join(f"{name}={address}" for name, address in addresses.items()),
            "BOOTED_OPTIONS": NSPAWN_OPTIONS,
            "BOOTED_FRESH_NETWORK": "yes",
            # A daemon may change the sysctls of its host's own network, as on a real host.
            "SYSTEMD_NSPAWN_API_VFS_WRITABLE": "network",
            **hardware,
        }
        # The name of the switch's network namespace, after the boot.
        self.switch = ""
        self._boot_time = time.time()
        # Faults overlap, so a host or a path works again only when the last of its faults has ended.
        self._power_losses: Counter[str] = Counter()
        self._power_locks = {name: threading.Lock() for name in addresses}
        self._cuts: Counter[tuple[str, str]] = Counter()
        self._cuts_lock = threading.Lock()
        tasks.node_logs.update({host: partial(self._last_log_lines, host) for host in addresses})

    def boot(self, client_address: str) -> None:
        """Boots the hosts, and gives the switch an address for clients."""
        status, output = self._call("up", str(os.getpid()))
        if status != 0:
            raise (CannotBoot if status == CANNOT_BOOT_STATUS else Failed)(output)
        self.switch = self.control("network", "switch")
        subprocess.check_call(["ip", "-n", self.switch, "address", "add", f"{client_address}/24", "dev", "switch"])
        for host in self.names:
            if dangers := self.run(host, LIST_DANGERS):
                raise Failed(f"{host} could reset this machine: {dangers}")

    def close(self) -> None:
        subprocess.run([SCRIPT, self.directory, "down"], env=self._environment, check=True)

    def enter_client_network(self) -> None:
        """Moves the calling thread to the switch, from where it reaches every host that has power."""
        self.enter_network(self.switch)

    def enter_network(self, name: str) -> None:
        """Moves the calling thread to a network namespace that the command "network" has named."""
        with open(f"/run/netns/{name}") as namespace:
            if ctypes.CDLL(None, use_errno=True).setns(namespace.fileno(), CLONE_NEWNET) != 0:
                raise OSError(ctypes.get_errno(), f"cannot enter the network {name}")

    def _call(self, *arguments: str) -> Result:
        self.tasks.sleep(0)
        with tempfile.TemporaryFile("w+", errors="replace") as output:
            process = subprocess.Popen(
                [SCRIPT, self.directory, *arguments],
                env=self._environment,
                stdin=subprocess.DEVNULL,
                stdout=output,
                stderr=output,
                start_new_session=True,
            )
            try:
                self.tasks.until(
                    f'"{" ".join(arguments)}" has exited',
                    lambda: process.poll() is not None,
                    0.02,
                    state=partial(tail, Path(f"/proc/self/fd/{output.fileno()}")),
                )
            finally:
                if process.poll() is None:
                    os.killpg(process.pid, signal.SIGKILL)
                    process.wait()
            output.seek(0)
            return Result(process.returncode, output.read().strip())

    def control(self, *arguments: str) -> str:
        """Runs a command of booted-hosts, which must succeed."""
        status, output = self._call(*arguments)
        if status != 0:
            raise Failed(f"{' '.join(arguments)} exited with status {status}: {output}")
        return output

    def attempt(self, host: str, script: str) -> Result:
        """Runs a shell script on a host, which may be off or may lose its power meanwhile."""
        return self._call("exec", host, "sh", "-ec", script)

    def run(self, host: str, script: str) -> str:
        return self.control("exec", host, "sh", "-ec", script)

    def prefix(self, host: str) -> list[str]:
        """Returns the command that enters a host, for a program that needs input or keeps running."""
        return [str(SCRIPT), str(self.directory), "exec", host]

    def file(self, host: str, path: str) -> Path:
        return self.directory / host / path.lstrip("/")

    def write(self, host: str, path: str, text: str) -> None:
        self.file(host, path).parent.mkdir(parents=True, exist_ok=True)
        self.file(host, path).write_text(text)

    def is_off(self, host: str) -> bool:
        return (self.directory / f"{host}.off").exists()

    def has_shut_down(self, host: str) -> bool:
        """Returns whether the container has exited, as it does after "systemctl poweroff"."""
        try:
            pid = (self.directory / f"{host}.pid").read_text().strip()
            return "State:\tZ" in Path(f"/proc/{pid}/status").read_text()
        except (FileNotFoundError, ProcessLookupError):
            return True

    def resets(self, host: str) -> int:
        """Returns how often the watchdog has reset a host."""
        file = self.directory / f"{host}.resets"
        return len(file.read_text().splitlines()) if file.exists() else 0

    def reboot(self, host: str) -> None:
        self.control("reboot", host, "--no-wait")

    @contextlib.contextmanager
    def powered_off(self, host: str) -> Iterator[None]:
        with self._power_locks[host]:
            self._power_losses[host] += 1
            if self._power_losses[host] == 1:
                self.control("power-off", host)
        yield
        with self._power_locks[host]:
            self._power_losses[host] -= 1
            if self._power_losses[host] == 0:
                self.control("power-on", host, "--no-wait")

    @contextlib.contextmanager
    def pinned(self, host: str, path: str) -> Iterator[None]:
        """Keeps a mount busy from outside the host, unless the host is off."""
        if self._call("pin", host, path).status != 0:
            self.tasks.log(f"  cannot pin {path} on {host}")
        yield
        self.control("unpin", host)

    @contextlib.contextmanager
    def own_disk(self, host: str, device: str) -> Iterator[None]:
        """Gives a host a small file system that no other host sees, until its next boot."""
        image = self.directory / f"{host}.own"
        subprocess.run(["mkfs.ext4", "-q", image, "8M"], stdout=subprocess.DEVNULL, check=True)
        loop = subprocess.check_output(["losetup", "--find", "--show", image], text=True).strip()
        try:
            number = os.stat(loop).st_rdev
            self.run(host, f"mknod {device} b {os.major(number)} {os.minor(number)}")
            yield
        finally:
            subprocess.run(["losetup", "--detach", loop], check=False)

    @contextlib.contextmanager
    def cut(self, paths: Iterable[tuple[str, str]]) -> Iterator[None]:
        """Makes the switch drop the frames from the first to the second host of each path."""
        cuts = Counter(paths)
        with self._cuts_lock:
            self._cuts += cuts
            self._apply_cuts()
        yield
        with self._cuts_lock:
            self._cuts -= cuts
            self._apply_cuts()

    def _apply_cuts(self) -> None:
        drops = "".join(f'iifname "{sender}*" oifname "{receiver}*" drop; ' for sender, receiver in self._cuts)
        chain = f"chain cuts {{ type filter hook forward priority 0; {drops}}}"
        rules = f"flush ruleset; table bridge cuts {{ {chain}; }}\n"
        subprocess.run(["ip", "netns", "exec", self.switch, "nft", "-f", "-"], input=rules, text=True, check=True)

    def save_logs(self, directory: Path) -> None:
        """Saves the journals of all boots. This works while a host is off, and after a failure."""
        directory.mkdir(parents=True, exist_ok=True)
        (directory / "run.log").write_text("\n".join(self.tasks.lines) + "\n")
        for host in self.names:
            with (directory / f"{host}.log").open("w") as log:
                command = [*self._journalctl(host), f"--since=@{self._boot_time:.0f}"]
                subprocess.run(command, stdout=log, stderr=log, check=False)

    def _last_log_lines(self, host: str) -> str:
        command = [*self._journalctl(host), f"--lines={LOG_LINES}"]
        return subprocess.check_output(command, stderr=subprocess.STDOUT, errors="replace")

    def _journalctl(self, host: str) -> list[str]:
        return ["journalctl", "--directory", str(self.file(host, "/var/log/journal")), "--output=short-precise"]
