"""Runs the steps of a tutorial on booted containers, including the actions that its comments name."""

import re
import shutil
import time
from collections.abc import Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from dataclasses import replace
from itertools import repeat
from pathlib import Path

from hosts import Hosts
from page import Action, Commands, Step
from release import SERVER_ADDRESS, SERVER_PORT, URL, serve, with_url
from shell import Shell, StepFailed, expect
from tasks import Tasks
from traffic import Traffic

ADDRESSES = {"node1": "192.0.2.1", "node2": "192.0.2.2", "node3": "192.0.2.3"}
SERVICE_ADDRESS = "192.0.2.100"
JOIN_TOKEN = re.compile(r"carousel cluster join \S+ (CRSL\S+)")

# The machines have the packages of this host and no network, so apt must not know Debian's archive, and host names are
# not looked up in DNS. The firewall is on, which shows that the page names all ports.
PREPARE_MACHINE = """
rm -rf /etc/apt/sources.list /etc/apt/sources.list.d/* /var/lib/apt/lists/*
rm -f /etc/corosync/authkey /var/lib/man-db/auto-update
echo 'APT::Get::Assume-Yes "true";' > /etc/apt/apt.conf.d/99tutorial
sed -i 's/^hosts:.*/hosts: files/' /etc/nsswitch.conf
ufw --force enable
"""

# The start-up caches take most of an installation's CPU time, and the first tutorial already tests them.
SKIP_CACHES = "echo path-exclude=/usr/share/carousel/bin/carousel-archive > /etc/dpkg/dpkg.cfg.d/tutorial"

PREPARE_SSH = """
rm -f /etc/ssh/ssh_host_* /etc/ssh/sshd_config.d/*
ssh-keygen -q -t ed25519 -N '' -f /etc/ssh/ssh_host_ed25519_key
mkdir -p .ssh
cat > .ssh/authorized_keys
systemctl restart ssh
ufw allow ssh
"""


class Machines:
    def __init__(
        self,
        work: Path,
        hardware: Mapping[str, str] | None = None,
        count: int | None = None,
        addresses: Mapping[str, str] = ADDRESSES,
    ) -> None:
        """Takes an empty directory, variables for booted-hosts, and the hosts, of which it boots the first "count"."""
        self.work = work
        self.tasks = Tasks()
        self.hosts = Hosts(self.tasks, dict(list(addresses.items())[:count]), hardware or {})
        self.shells = {name: Shell(name, self.hosts.prefix(name), "/root", self.tasks) for name in self.hosts.names}
        self.traffic = Traffic(self.hosts)
        self.servers = ExitStack()
        self.join_tokens: list[str] = []
        self.powered_off = ""
        self.power_off_time = 0.0
        self.first_owner = ""
        self.first_fencing_token = 0
        self.first_keys: set[bytes] = set()

    def boot(self, release: Path) -> None:
        self.hosts.boot(SERVER_ADDRESS)
        in_switch = ["ip", "netns", "exec", self.hosts.switch]
        self.servers.enter_context(serve(release, SERVER_ADDRESS, SERVER_PORT, in_switch))
        self.perform(Commands("each machine", PREPARE_MACHINE))
        # Debian starts Corosync with an example file when it installs it. The other machines cover a stopped service.
        self.shells["node2"].run("systemctl start corosync")

    def set_up_ssh(self) -> None:
        key = self.shells["node1"].run(
            "mkdir -p .ssh; ssh-keygen -q -t ed25519 -N '' -f .ssh/id_ed25519; cat .ssh/id_ed25519.pub;"
            " echo 'StrictHostKeyChecking accept-new' > .ssh/config"
        )
        for shell in self.running():
            shell.run(PREPARE_SSH, key)

    def copy_to_all(self, source: Path, name: str) -> None:
        """Copies a file of this host into the working directory of each machine."""
        for shell in self.running():
            shutil.copyfile(source, self.hosts.file(shell.name, f"{shell.directory}/{name}"))

    def close(self) -> None:
        self.traffic.stop_sending()
        self.servers.close()
        self.hosts.close()

    def running(self) -> list[Shell]:
        return [shell for shell in self.shells.values() if shell.name != self.powered_off]

    def logs(self) -> str:
        return "\n".join(shell.attempt("journalctl --priority notice --lines 40").stdout for shell in self.running())

    def perform(self, step: Step) -> None:
        step = with_url(step, URL)
        if isinstance(step, Action):
            {
                "power off the owner": self.power_off_owner,
                "check the new owner": self.check_new_owner,
                "power on": self.power_on,
                "start traffic": self.start_traffic,
                "check the new key": self.check_new_key,
                "check that no message was lost": self.traffic.check_after_removal_of_last_node,
            }[step.name]()
        elif step.place in ("each machine", "another machine"):
            self.perform_on(self.running(), step)
        else:
            if isinstance(step, Commands) and "TOKEN" in step.script:
                step = replace(step, script=step.script.replace("TOKEN", self.join_tokens.pop(0)))
            self.join_tokens += JOIN_TOKEN.findall(self.shells[step.place].perform(step))

    def perform_on(self, shells: list[Shell], step: Step) -> None:
        with ThreadPoolExecutor(len(shells)) as pool:
            list(pool.map(Shell.perform, shells, repeat(step)))

    def only_machine(self, condition: str) -> Shell:
        found = [shell for shell in self.running() if shell.attempt(condition).returncode == 0]
        expect(len(found) == 1, f'"{condition}" must hold on one machine, but holds on {[s.name for s in found]}')
        return found[0]

    def check_no_restart_is_advised(self) -> None:
        """A tutorial must not leave its nodes in need of the optimising compiler, which only a restart would add."""
        status = self.running()[0].attempt("carousel cluster status --json").stdout
        expect('"problems"' in status and "restart_advised" not in status, f"a restart is advised: {status}")

    def owner(self) -> tuple[str, int]:
        """Returns the machine that runs the service, and its fencing token, without asking Carousel."""
        server = "pgrep -u www-data -x python3"
        owner = self.only_machine(server)
        holder = self.only_machine(f"ip -brief address | grep -F {SERVICE_ADDRESS}/")
        expect(holder == owner, f"{owner.name} runs the application, but {holder.name} has the address")
        page = f"Hello from {owner.name}\n"
        for shell in self.running():
            shell.await_output(f"curl --silent --max-time 2 http://{SERVICE_ADDRESS}:8080/", page.__eq__, page)
        token = re.search(r"CAROUSEL_SAM_FENCING_TOKEN=(\d+)", owner.run(f"cat /proc/$({server})/environ"))
        if token is None:
            raise StepFailed(f"the application on {owner.name} has no fencing token")
        return owner.name, int(token.group(1))

    def power_off_owner(self) -> None:
        self.first_owner, self.first_fencing_token = self.owner()
        self.check_no_restart_is_advised()
        self.power_off(self.first_owner)

    def power_off(self, name: str) -> None:
        self.powered_off = name
        self.power_off_time = time.monotonic()
        self.hosts.control("power-off", self.powered_off)

    def check_new_owner(self) -> None:
        if self.powered_off:
            print(f"The service answered {time.monotonic() - self.power_off_time:.0f} s after the power-off.")
        name, token = self.owner()
        expect(name != self.first_owner, f"the service has returned to {name}")
        expect(token > self.first_fencing_token, f"fencing token {token} follows {self.first_fencing_token}")

    def power_on(self) -> None:
        self.hosts.control("power-on", self.powered_off)
        self.powered_off = ""

    def keys(self) -> set[bytes]:
        return {self.hosts.file(name, "/etc/corosync/authkey").read_bytes() for name in self.hosts.names}

    def start_traffic(self) -> None:
        self.first_keys = self.keys()
        self.traffic.start(self.running())

    def check_new_key(self) -> None:
        keys = self.keys()
        expect(len(keys) == 1, "the machines have different keys")
        expect(keys != self.first_keys, "the key has not changed")
        self.traffic.check_undisturbed()
