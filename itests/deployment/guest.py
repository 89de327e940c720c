"""Runs one of the booted hosts in User Mode Linux, where it has a real softdog and can use iSCSI."""

import contextlib
import os
import shutil
import signal
import subprocess
from collections.abc import Iterator
from pathlib import Path

from hosts import Hosts, Result
from tasks import TIMEOUT_SECONDS, Failed

HERE = Path(__file__).resolve().parent
LAUNCHER = HERE.parent / "native/boot-guest"
MODULES = "/usr/lib/uml/modules"
RESET_MESSAGE = "softdog: Initiating system reboot"

# Each process takes long to start, so the guest boots only what the node needs.
UNITS = {
    "sysinit.target": "[Unit]\nDescription=Early boot\n",
    "guest.target": "[Unit]\nWants=systemd-journald.service shell.service\n",
    "shell.service": "[Unit]\nDefaultDependencies=no\nAfter=basic.target\n"
    "[Service]\nExecStart=socat -t 600 TCP4-LISTEN:23,fork EXEC:bash\\x20--norc,stderr\n",
}


def convert(hosts: Hosts, name: str) -> None:
    """Switches a host's container off, and prepares its files for a guest. Each boot begins with those files."""
    if not hosts.file(name, MODULES).exists():  # the host has another system than this machine
        shutil.copytree(MODULES, hosts.file(name, MODULES), symlinks=True)
    hosts.run(
        name,
        """
        mkdir -p /lib/modules; ln -s /usr/lib/uml/modules/* /lib/modules
        rm -rf /etc/systemd/system/*.target.wants /lib/systemd/system/sysinit.target.wants
        rm -rf /lib/systemd/system/timers.target.wants
        cd /lib/systemd/system-generators; ls | grep -v carousel | xargs rm
        """,
    )
    hosts.control("power-off", name)
    shutil.copy(HERE / "guest-init", hosts.file(name, "/init"))
    for unit, text in UNITS.items():
        hosts.write(name, f"/etc/systemd/system/{unit}", text)
    hosts.write(name, "/etc/systemd/journald.conf", "[Journal]\nStorage=none\nForwardToConsole=yes\nReadKMsg=no\n")


class Guest:
    def __init__(self, hosts: Hosts, name: str, address: str, logs: Path, files_of: str = "") -> None:
        """Uses the files of a converted host, by default the one with the same name."""
        self.name = name
        self.address = address
        # With "iscsi", the guest lacks the hosts' disk, and may run udev. With any other value
        # than "local", it has that disk only as /dev/ubdb.
        self.storage = "local"
        self.cpu = max(os.sched_getaffinity(0))
        self._hosts = hosts
        self._root = hosts.directory / (files_of or name)
        self._port = f"{name}-tap"
        self._logs = logs
        self._boots = 0
        self._kernel: subprocess.Popen[bytes] | None = None
        self._in_switch = ["nsenter", f"--net=/run/netns/{hosts.control('network', 'switch')}"]
        self._options: list[str] = []
        links = f"tuntap add {self._port} mode tap\nlink set {self._port} master switch up\n"
        subprocess.run([*self._in_switch, "ip", "-batch", "-"], input=links, text=True, check=True)
        hosts.tasks.node_logs[name] = self.console

    def preload(self, name: str) -> None:
        """Adds a library from itests/native to the kernel."""
        self._options += ["--preload", name]

    def boot(self) -> None:
        self.power_off()
        self._boots += 1
        directory = self._hosts.directory
        arguments = (
            f"{directory}/{self.name}.guest {self._root} /init vec0:transport=tap,ifname={self._port},gro=1"
            f" printk.time=1 ADDRESS={self.address} HOST={self.name} STORAGE={self.storage}"
            # The kernel's built-in watchdog would otherwise take /dev/watchdog.
            " initcall_blacklist=harddog_miscdev_init"
        )
        if self.storage != "iscsi":
            arguments += f" ubdbc={directory}/disk"
        # The guest needs priority, because the watchdog's time passes while it waits for its CPU.
        prefix = [*self._in_switch, "setpriv", "--pdeathsig", "TERM", "nice", "-n", "-15"]
        with self._console_file().open("wb") as console:
            self._kernel = subprocess.Popen(
                [*prefix, LAUNCHER, "--cpu", str(self.cpu), *self._options, *arguments.split()],
                env={"PATH": os.environ["PATH"], "TMPDIR": str(directory)},
                stdout=console,
                stderr=console,
                start_new_session=True,
            )
        with contextlib.suppress(FileNotFoundError):
            Path(f"/proc/{self._kernel.pid}/autogroup").write_text("-15")
        self._hosts.tasks.until(f"{self.name} has booted", lambda: not self.is_on() or self.attempt("true").status == 0)
        if not self.is_on():
            raise Failed(f"{self.name} did not boot: {self.console()[-3000:]}")

    @contextlib.contextmanager
    def paused(self) -> Iterator[None]:
        """Stops the kernel, without which its processes cannot make a system call. See the library uml-pause."""
        # The guest may lose its power during the pause.
        kernel = self._kernel
        assert kernel
        kernel.send_signal(signal.SIGSTOP)
        yield
        kernel.send_signal(signal.SIGCONT)

    def is_on(self) -> bool:
        return self._kernel is not None and self._kernel.poll() is None

    def power_off(self) -> None:
        if self._kernel:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(self._kernel.pid, signal.SIGKILL)
            self._kernel.wait()
            self._kernel = None

    def _console_file(self) -> Path:
        return self._logs / f"{self.name}-{self._boots}.log"

    def console(self) -> str:
        """Returns the kernel's messages and the journal of the latest boot."""
        return self._console_file().read_text(errors="replace")

    def was_reset(self) -> bool:
        return RESET_MESSAGE in self.console()

    def attempt(self, script: str) -> Result:
        """Runs a shell script. The status is -1 if the guest does not finish it."""
        output = subprocess.run(
            [*self._in_switch, "socat", f"-t{TIMEOUT_SECONDS}", "-", f"TCP:{self.address}:23,connect-timeout=3"],
            input=f"(set -e\n{script}\n) < /dev/null; echo status=$?\n",
            capture_output=True,
            text=True,
            check=False,
        ).stdout
        text, _, status = output.strip().rpartition("status=")
        return Result(int(status), text.strip()) if status.isdigit() else Result(-1, output)

    def run(self, script: str) -> str:
        status, output = self.attempt(script)
        if status != 0:
            raise Failed(f'"{script}" exited with status {status} on {self.name}: {output}')
        return output

    def start(self, script: str) -> None:
        """Begins a script that a reset may interrupt. Its output goes to the console."""
        self.run(f"setsid -f bash -e > /dev/console 2>&1 << 'END'\n{script}\nEND")
