"""A cluster of two nodes with a marker in each kind of secret, and the commands of its administrator."""

import json
import re
import secrets
import shutil
from functools import partial
from pathlib import Path

from hosts import Hosts
from package import INSTALL_WITHOUT_CACHES

ADDRESSES = {"node1": "10.78.0.1", "node2": "10.78.0.2"}
FIRST, SECOND = ADDRESSES
CONFIGURATION = "/etc/corosync/corosync.conf"
BACKUP = "/srv/shop.backup"
INCIDENT = "/srv/incident.zip"

ENVIRONMENT = "the application's environment"
FIRST_KEY = "the first cluster key"
LIVE_KEY = "the live cluster key"
GROUP = "the name of a process group"

# This is no secret. It is put into each place, to show that the search there works.
CONTROL = "control-" + secrets.token_hex(8)

# The long token keeps a busy machine from evicting a node.
TOTEM = "system {\nsched_rr: no\n}\ntotem {\ntoken: 15000"
APPLICATION = """
sam {{
    application {{
        name: shop
        command: /usr/bin/python3 -m http.server 8080 --bind 127.0.0.1 --directory /srv/{control}
        user: www-data
        health: http://shop:{health}@127.0.0.1:8080/
        start_timeout: 120000
        environment {{
            DB_PASSWORD: {environment}
        }}
    }}
}}
"""


class Shop:
    def __init__(self, hosts: Hosts) -> None:
        self.hosts = hosts
        self.tasks = hosts.tasks
        # The markers by their descriptions.
        self.markers: dict[str, bytes] = {}
        # The output of each command, unless its purpose is to print a secret.
        self.outputs: dict[str, str] = {}

    def _plant(self, description: str, value: str = "") -> str:
        marker = value or "m" + secrets.token_hex(12)
        self.markers[description] = marker.encode()
        return marker

    def _plant_file(self, description: str, path: str) -> None:
        self.markers[description] = self.hosts.file(FIRST, path).read_bytes()

    def _write(self, host: str, path: str, text: str, mode: str = "600") -> None:
        """The node never sees the file with another mode."""
        self.hosts.write(host, "/root/next", text)
        self.hosts.run(host, f"chmod {mode} /root/next; mv /root/next {path}.new; mv {path}.new {path}")

    def _carousel(self, host: str, arguments: str) -> None:
        self.outputs[f"carousel {arguments}"] = self.hosts.run(host, f"carousel {arguments}")

    def _attempt(self, host: str, arguments: str) -> None:
        self.outputs[f"carousel {arguments}"] = self.hosts.attempt(host, f"carousel {arguments}").output

    def _query(self, arguments: str, field: str) -> str:
        return str(json.loads(self.hosts.run(FIRST, f"carousel {arguments} --json"))[field])

    def _await(self, description: str, host: str, script: str) -> None:
        self.tasks.until(description, lambda: self.hosts.attempt(host, script).status == 0)

    def _apply(self, text: str, is_valid: bool = True) -> None:
        self._write(FIRST, "/root/new.conf", text)
        (self._carousel if is_valid else self._attempt)(FIRST, "cluster apply /root/new.conf")

    def _configuration(self) -> str:
        return self.hosts.file(FIRST, CONFIGURATION).read_text()

    def install(self, package: Path) -> None:
        """Installs or upgrades the package, on one host at a time."""
        self.tasks.log(f"Installing {package.name}.")
        for host in ADDRESSES:
            shutil.copy(package, self.hosts.file(host, "/root/carousel.deb"))
            self.hosts.run(host, f"systemctl daemon-reload; {INSTALL_WITHOUT_CACHES}")

    def set_up(self, settings_mode: str) -> None:
        self.tasks.log("Creating the cluster.")
        self._write_settings(settings_mode)
        self.hosts.run(FIRST, f"carousel cluster init --cluster-name shop --tokens 0 --address {ADDRESSES[FIRST]}")
        self._plant_file(FIRST_KEY, "/etc/corosync/authkey")
        application = APPLICATION.format(
            control=CONTROL, health=self._plant("the password of a health check"), environment=self._plant(ENVIRONMENT)
        )
        self._apply(self._configuration().replace("totem {", TOTEM) + application)
        self.hosts.run(SECOND, self._query("cluster token", "command"))

    def _write_settings(self, mode: str) -> None:
        key = self._plant("the administration key", secrets.token_hex(128))
        files = {
            "notify": f"webhook = http://127.0.0.1:8080/{self._plant('the URL of the webhook')}\n"
            f"webhook.secret = {self._plant('the secret of the webhook')}\n"
            f"snmp.community = {self._plant('the SNMP community')}\n",
            "console": f"tls.password = {self._plant('the password of the keystore')}\n",
            "administration": "key = administration.key\n",
        }
        for host in ADDRESSES:
            self.hosts.write(host, f"/srv/{CONTROL}/index.html", CONTROL)
            self._write(host, "/etc/carousel/administration.key", key)
            for name, text in files.items():
                self._write(host, f"/etc/carousel/carousel.{name}.cfg", text, mode)

    def operate(self) -> None:
        self.tasks.log("Running the routine commands.")
        self._await("both nodes are current", FIRST, "carousel cluster status --wait && corosync-quorumtool -s")
        self._carousel(FIRST, "cluster rotate-key")
        self._plant_file(LIVE_KEY, "/etc/corosync/authkey")
        old_password = self.markers[ENVIRONMENT].decode()
        self.markers["the application's previous password"] = old_password.encode()
        self._apply(self._configuration().replace(old_password, self._plant(ENVIRONMENT)))
        self._plant("a join token", self._query("cluster token", "token").rpartition("-")[2])
        self._plant("a console password", self._query("console user ann viewer", "password"))
        self._plant("a login link", self._query("console login", "url").rpartition("=")[2])
        self.hosts.run(FIRST, f"carousel config set org.example.shop password={self._plant('a shared setting')}")
        self.hosts.run(FIRST, f"carousel cpg join {self._plant(GROUP)}")
        # The reload fails while the change of sched_rr waits for a restart.
        self._attempt(FIRST, "reload")
        for arguments in ("check", "sam", "cluster history", "cluster diff"):
            self._carousel(FIRST, arguments)
        self._carousel(FIRST, f"cluster backup {BACKUP}")
        self._carousel(FIRST, f"incident {INCIDENT}")
        # The author of this generated file has forgotten the cipher.
        self._apply(re.sub(r" *(crypto_\w+|config_version):.*\n", "", self._configuration()), is_valid=False)
        self.hosts.run(SECOND, f"carousel cpg send orders {self._plant('a message')}")
        self._attempt(SECOND, "cluster status")
        self._attempt(SECOND, "doctor")
        self.tasks.concurrently(partial(self._leave_controls, *pair) for pair in ((FIRST, SECOND), (SECOND, FIRST)))

    def _leave_controls(self, host: str, peer: str) -> None:
        self._await(f"the application on {host} serves", host, "bash -c ': < /dev/tcp/127.0.0.1/8080'")
        self.hosts.run(host, f"carousel console; logger {CONTROL}; journalctl --sync")
        self.hosts.run(host, f"bash -c 'echo {CONTROL} > /dev/udp/{ADDRESSES[peer]}/9'")

    def remove_second_node(self) -> None:
        self.tasks.log("Removing a node.")
        self._carousel(FIRST, f"cluster remove {SECOND}")
        self._await(f"{SECOND} has stopped", SECOND, '[ "$(systemctl show --value -p MainPID corosync)" = 0 ]')
