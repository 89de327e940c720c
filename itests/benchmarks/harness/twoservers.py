"""Two web servers that share a floating address, and a client, in network namespaces."""

import abc
import contextlib
import itertools
import os
import signal
import subprocess
import time
from pathlib import Path

from harness import builds, processes, webclient
from harness.failure import Failure, await_true
from harness.shell import Shell

ADDRESS = "192.0.2.10"
RING_NETWORK = "198.51.100."
SERVERS = (1, 2)
CLIENT = 3
SWITCH = 0
NGINX = """\
daemon off; master_process off; user root; pid nginx.pid;
events {}
http { access_log off; server { listen 80; root ..; } }
"""
KEEPALIVED = f"""\
vrrp_instance web {{
    interface eth0
    virtual_router_id 51
    virtual_ipaddress {{
        {ADDRESS}
    }}
}}
"""
# The file of "carousel cluster init" and "join", to which a migration appends the import of keepalived.conf.
INITIAL_COROSYNC_CONF = """\
totem {
    version: 2
    cluster_name: web
    transport: knet
    crypto_cipher: aes256
    crypto_hash: sha256
    failure_detection: adaptive
}
nodelist {
    node {
        name: server1
        nodeid: 1
        ring0_addr: 192.0.2.1
    }
    node {
        name: server2
        nodeid: 2
        ring0_addr: 192.0.2.2
    }
}
quorum {
    provider: corosync_votequorum
}
logging {
    to_syslog: yes
}
"""


class TwoServers(abc.ABC):
    """The network and nginx. A subclass supplies the daemon that moves the address."""

    name: str

    def __init__(self, directory: Path, stack: contextlib.ExitStack) -> None:
        self.directory = directory / self.name
        self.daemons: dict[int, subprocess.Popen[str]] = {}
        self.started = 0.0
        self._stack = stack
        self._prefix = f"failover{os.getpid()}-{self.name}-"

    def create(self) -> None:
        self.directory.mkdir()
        (self.directory / "index.html").write_text("ok\n")
        (self.directory / "large").write_bytes(bytes(webclient.FILE_BYTES))
        for host in (SWITCH, *SERVERS, CLIENT):
            processes.run(["ip", "netns", "add", f"{self._prefix}{host}"])
            self._stack.callback(self._remove, host)
            self.ip(host, "link set lo up")
        self.ip(SWITCH, "link add br0 up type bridge")
        for host in (*SERVERS, CLIENT):
            peer = f"peer name eth0 address 02:00:00:00:00:0{host} netns {self._prefix}{host}"
            self.ip(SWITCH, f"link add port{host} up master br0 type veth {peer}")
            self.ip(host, "link set eth0 up")
            self.ip(host, f"address add 192.0.2.{host}/24 dev eth0")
        self.ip(SWITCH, "link add br1 up type bridge")
        for server in SERVERS:
            peer = f"peer name eth1 netns {self._prefix}{server}"
            self.ip(SWITCH, f"link add direct{server} up master br1 type veth {peer}")
            self.ip(server, "link set eth1 up")
            self.ip(server, f"address add {RING_NETWORK}{server}/24 dev eth1")
        for server in SERVERS:
            home = self.directory / str(server)
            home.mkdir()
            (home / "nginx.conf").write_text(NGINX)
            self._spawn(server, "nginx", "-e", "stderr", "-p", f"{home}/", "-c", "nginx.conf")
            self.start(server)

    def set_direct_cable(self, is_connected: bool) -> None:
        """Makes the second network, which only joins the servers, pass or silently drop packets."""
        self.ip(SWITCH, f"link set direct{SERVERS[0]} {'master br1' if is_connected else 'nomaster'}")

    def _remove(self, host: int) -> None:
        with processes.signals_deferred():
            self.kill_all_except(host, "")
            processes.run(["ip", "netns", "delete", f"{self._prefix}{host}"])

    def command(self, host: int, *arguments: object) -> list[object]:
        return ["nsenter", f"--net=/run/netns/{self._prefix}{host}", *arguments]

    def ip(self, host: int, arguments: str) -> str:
        return processes.run(self.command(host, "ip", *arguments.split()))

    def _spawn(self, server: int, *arguments: object) -> subprocess.Popen[str]:
        with (self.directory / f"{server}/log").open("a") as log:
            command = self.command(server, *arguments)
            return self._stack.enter_context(processes.spawn(command, stdin=subprocess.PIPE, stdout=log, stderr=log))

    def start(self, server: int) -> None:
        self.daemons[server] = self._spawn(server, *self.prepare_daemon(server))
        self.started = time.monotonic()

    def kill_all_except(self, host: int, program: str) -> None:
        """Kills a host's processes. They are stopped first, so that none can react to the death of another."""
        pids = []
        for pid in map(int, processes.run(["ip", "netns", "pids", f"{self._prefix}{host}"]).split()):
            with contextlib.suppress(FileNotFoundError):
                if Path(f"/proc/{pid}/comm").read_text().strip() != program:
                    pids.append(pid)
        for number, pid in itertools.product((signal.SIGSTOP, signal.SIGKILL), pids):
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, number)

    def await_owner(self) -> int:
        """Waits until one server owns the address and the other can take over, and returns the owner."""

        def is_stable() -> bool:
            for server, daemon in self.daemons.items():
                if daemon.poll() is not None:
                    raise Failure(f"{self.name} has exited:\n{(self.directory / f'{server}/log').read_text()[-2000:]}")
            return sorted(map(self.role, SERVERS)) == ["owner", "standby"]

        await_true(f"{self.name} has an owner and a standby", is_stable, poll_seconds=0.5)
        return next(server for server in SERVERS if self.role(server) == "owner")

    @abc.abstractmethod
    def prepare_daemon(self, server: int) -> list[object]:
        """Prepares a server for the start of its daemon, and returns the command."""

    @abc.abstractmethod
    def role(self, server: int) -> str:
        """Returns "owner", "standby", or anything else if the server is not ready."""


class KeepalivedServers(TwoServers):
    name = "keepalived"

    def prepare_daemon(self, server: int) -> list[object]:
        home = self.directory / str(server)
        (home / "keepalived.conf").write_text(KEEPALIVED)
        for stale in home.glob("keepalived-*.pid"):
            stale.unlink()
        self.ip(server, f"address flush dev eth0 to {ADDRESS}")
        pid_files = ["-p", home / "keepalived-main.pid", "-r", home / "keepalived-vrrp.pid"]
        return ["keepalived", "--dont-fork", "--vrrp", "--log-console", "-f", home / "keepalived.conf", *pid_files]

    def role(self, server: int) -> str:
        return "owner" if ADDRESS in self.ip(server, "address show dev eth0") else "standby"


class CarouselServers(TwoServers):
    """Runs the import of keepalived's file, or the load balancer's tutorial, with the ring on the direct cable."""

    name = "Carousel"

    def __init__(self, directory: Path, stack: contextlib.ExitStack, is_balanced: bool, uses_xdp: bool) -> None:
        super().__init__(directory, stack)
        self._is_balanced = is_balanced
        self._uses_xdp = uses_xdp
        self._node_prefix: list[object] = []

    def _mount_bpf(self) -> None:
        """Gives the nodes their own /sys/fs/bpf, so that their pinned programs end with the benchmark."""
        script = "mount -t bpf bpf /sys/fs/bpf && echo mounted && exec cat"
        command = ["unshare", "--mount", "sh", "-c", script]
        holder = self._stack.enter_context(processes.spawn(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE))
        if holder.stdout is None or not holder.stdout.readline():
            raise Failure("cannot mount /sys/fs/bpf")
        self._node_prefix = ["nsenter", "--target", holder.pid, "--mount"]

    def create(self) -> None:
        if self._uses_xdp:
            self._mount_bpf()
        built = builds.built_file(builds.ROOT, f"{builds.distribution_module('full')}/target/node")
        builds.install(built, self.directory.with_name("distribution"))
        super().create()

    def _corosync_conf(self) -> str:
        if self._is_balanced:
            page = (builds.ROOT / "docs/features/load-balancer.md").read_text()
            lines = page[page.index("    totem {") :].splitlines()
            return "\n".join(itertools.takewhile(lambda line: not line or line.startswith("    "), lines))
        source = self.directory / "keepalived.conf"
        source.write_text(KEEPALIVED)
        program = self.directory.with_name("distribution") / "bin/carousel"
        return INITIAL_COROSYNC_CONF + processes.run([program, "maglev", "import", source, source])

    def prepare_daemon(self, server: int) -> list[object]:
        key, configuration = self.directory / "authkey", self.directory / "corosync.conf"
        if not key.exists():
            key.write_bytes(os.urandom(256))
            text = self._corosync_conf()
            text = text.replace("totem {", f"totem {{\nkeyfile: {key}").replace("to_syslog", "to_stderr")
            text = text.replace("ring0_addr: 192.0.2.", f"ring0_addr: {RING_NETWORK}")
            if self._uses_xdp:
                text = text.replace("maglev {", "maglev {\ninterfaces: eth0\npersistent: yes")
            configuration.write_text(text + "\n")
        processes.run(self.command(server, "sysctl", "-w", "net.ipv4.ip_forward=1"))
        options = ["--state", self.directory / f"{server}/state", "--parent-pipe", "--node", f"server{server}"]
        program = self.directory.with_name("distribution") / "bin/carousel-node"
        return [*self._node_prefix, program, "-c", configuration, *options]

    def role(self, server: int) -> str:
        try:
            with contextlib.closing(Shell(self.directory / f"{server}/state")) as shell:
                status = shell.ask("carousel:maglev --json")
        except (OSError, Failure):
            return "starting"
        if self._uses_xdp and "forwarding, persistent" not in status:
            return "starting"
        if self._is_balanced and status.count('"state": "up"') != len(SERVERS):
            return "starting"
        return status.partition('"role": "')[2].partition('"')[0]
