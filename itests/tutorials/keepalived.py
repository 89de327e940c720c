"""Provides the keepalived pair with which the migration tutorial begins, and a client that checks for an outage."""

import subprocess
import sys
from pathlib import Path

from machines import SERVICE_ADDRESS, SKIP_CACHES, Machines
from page import Action, Commands, File, Step
from shell import StepFailed, expect

OWNER = "node1"
PRIORITIES = {OWNER: 150, "node2": 100}
ROUNDS_PER_CHECK = 20
UNITS_BY_ACTION = {"check that the node serves": "corosync", "check that keepalived serves": "keepalived"}

KEEPALIVED_CONF = """
global_defs {{
    script_user root
}}
vrrp_script haproxy {{
    script "/usr/bin/pgrep -x haproxy"
    interval 2
    timeout 60
}}
vrrp_instance web {{
    interface eth0
    virtual_router_id 51
    priority {priority}
    advert_int 2
    virtual_ipaddress {{
        {address}/24
    }}
    track_script {{
        haproxy
    }}
    notify /usr/local/sbin/record-state
}}
"""

# Each state is recorded with the unit that has reported it.
PREPARE_SERVER = """
cat > /usr/local/sbin/record-state << 'END'
#!/bin/sh
echo "$(grep -oE -m 1 'keepalived|corosync' /proc/self/cgroup) $3" >> /root/states
END
chmod +x /usr/local/sbin/record-state
cat >> /etc/haproxy/haproxy.cfg << END
frontend web
    bind :80
    no log
    http-request return status 200 content-type text/plain string $(hostname)
END
ufw allow 80/tcp
ufw allow to 224.0.0.18
systemctl enable --now haproxy keepalived
"""


class KeepalivedMachines(Machines):
    def __init__(self, work: Path) -> None:
        super().__init__(work, count=len(PRIORITIES))
        self.responses = work / "responses"
        self.client: subprocess.Popen[str] | None = None

    def boot(self, release: Path) -> None:
        super().boot(release)
        self.perform(Commands("each machine", f"{SKIP_CACHES}; systemctl stop corosync"))
        for name, priority in PRIORITIES.items():
            text = KEEPALIVED_CONF.format(priority=priority, address=SERVICE_ADDRESS)
            self.perform(File(name, "/etc/keepalived/keepalived.conf", text))
            self.perform(Commands(name, PREPARE_SERVER))
        self.tasks.until("keepalived has an owner", lambda: "MASTER" in self.states(OWNER, "keepalived"))
        self.start_client()

    def start_client(self) -> None:
        """Runs the client on the switch, with the address of the release's web server."""
        program = [sys.executable, str(Path(__file__).with_name("web_client.py")), SERVICE_ADDRESS]
        with self.responses.open("w") as output:
            self.client = subprocess.Popen(
                ["ip", "netns", "exec", self.hosts.switch, *program],
                stdin=subprocess.PIPE,
                stdout=output,
                stderr=subprocess.PIPE,
                text=True,
            )

    def close(self) -> None:
        if self.client:
            self.client.kill()
            self.client.communicate()
        super().close()

    def perform(self, step: Step) -> None:
        if isinstance(step, Action):
            self.check_owner(UNITS_BY_ACTION[step.name])
        else:
            super().perform(step)
        self.check_client()

    def check_client(self) -> None:
        if self.client and self.client.poll() is not None:
            _, error = self.client.communicate()
            self.client = None
            raise StepFailed(f"the client has failed after {len(self.rounds())} rounds:\n{error}")

    def rounds(self) -> list[str]:
        return self.responses.read_text().split("\n")[:-1]

    def states(self, name: str, unit: str) -> list[str]:
        file = self.hosts.file(name, "/root/states")
        lines = file.read_text().split("\n")[:-1] if file.exists() else []
        return [line.split()[1] for line in lines if line.split()[0] == unit]

    def check_owner(self, unit: str) -> None:
        """Checks that this unit now serves the address, and that neither the client nor a script has seen a fault."""
        self.tasks.until(f"{unit} has reported MASTER", lambda: self.states(OWNER, unit)[-1:] == ["MASTER"])
        holder = self.only_machine(f"ip -brief address | grep -F {SERVICE_ADDRESS}/")
        expect(holder.name == OWNER, f"{holder.name} has the address")
        routes = holder.run(f"ip route show table local {SERVICE_ADDRESS} dev lo")
        expect(not routes, f"the temporary route remains: {routes}")
        wanted = len(self.rounds()) + ROUNDS_PER_CHECK

        def has_continued() -> bool:
            self.check_client()
            return len(self.rounds()) >= wanted

        self.tasks.until("the client has made further requests", has_continued)
        expect(set(self.rounds()) == {f"{OWNER} {OWNER}"}, f"the responses came from {set(self.rounds())}")
        for name in PRIORITIES:
            states = self.states(name, "corosync") + self.states(name, "keepalived")
            expect("FAULT" not in states and (name == OWNER or "MASTER" not in states), f"{name} has reported {states}")
        print(f"{unit} serves the address, and none of {2 * len(self.rounds())} requests has failed.")
