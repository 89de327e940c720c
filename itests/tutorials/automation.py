"""Runs the Ansible role with the files of docs/operating/automation.md, and checks what that page promises."""

import re
import shutil
from dataclasses import dataclass

from machines import ADDRESSES, PREPARE_SSH, SERVICE_ADDRESS, SKIP_CACHES, Machines
from page import Commands, Step
from release import URL, with_url
from shell import Shell, expect

PLAY = "ansible-playbook -i hosts.ini"
OPEN_PORTS = "ufw allow from 192.0.2.0/24"
CONFIGURATION = "/etc/corosync/corosync.conf"
UUID = f"grep cluster_uuid {CONFIGURATION}"
SETTINGS = """
ssh-keygen -q -t ed25519 -N '' -f key
printf '%s\\n' '[defaults]' 'private_key_file = key' 'host_key_checking = no' 'remote_user = root' \\
    'interpreter_python = /usr/bin/python3' \\
    '[ssh_connection]' 'pipelining = yes' \\
    'ssh_args = -o UserKnownHostsFile=/dev/null -o ControlMaster=auto -o ControlPersist=20s' > ansible.cfg
cat key.pub
"""
# Runs a command in the system $1, which has the control machine's directory $2 at the same path.
IN_ROOT = """
mount --rbind /dev "$1/dev"; mount --bind /proc "$1/proc"; mount -t tmpfs tmpfs "$1/tmp"
mount --mkdir --bind "$2" "$1$2"
root=$1; shift 2; exec chroot "$root" "$@"
"""

# Makes apt regard the package in the repository as an upgrade.
LOWER_VERSION = r"sed -i '/^Package: carousel$/,/^$/s/^Version: .*/Version: 0.5.99/' /var/lib/dpkg/status"
ERASE = "systemctl stop corosync; dpkg --purge carousel; rm -rf /etc/corosync/* /var/lib/corosync/*"
LOST = "no longer has the node's address 192.0.2.2"
PASSWORD = "made-up-4711"
SERIAL_FILES = rf"""
sed -i -e '/^node2/s/$/ carousel_witness=false/' -e '/^node3/s/$/ carousel_witness=Yes/' hosts.ini
sed -i -e 's/^  hosts: carousel/&\n  serial: 1\n  order: reverse_inventory/' \
    -e 's/^\( *\)singleton: yes/&\n\1environment {{\n\1DB_PASSWORD: {PASSWORD}\n\1}}/' cluster.yml
"""


@dataclass(frozen=True)
class Ansible:
    """A release of ansible-core, and the root directory of the system that has it."""

    version: str
    root: str = "/"


def changed_hosts(output: str) -> set[str]:
    return set(re.findall(r"^(node\d) +: ok=\d+ +changed=[1-9]", output, re.MULTILINE))


def on_all(machines: Machines, command: str) -> list[str]:
    return [shell.run(command).strip() for shell in machines.running()]


def expect_service(machines: Machines, address: str) -> None:
    for shell in machines.running():
        shell.await_output(f"curl -sm 2 http://{address}:8080/", lambda page: "README.md" in page, "a directory")


def expect_refusal(control: Shell, arguments: str, reason: str) -> None:
    result = control.attempt(f"{PLAY} {arguments}")
    expect(result.returncode != 0 and reason in result.stdout, f"no refusal: {result.stdout}")


def expect_hold(shells: list[Shell], package: str) -> None:
    for shell in shells:
        expect(shell.run("apt-mark showhold").split() == [package], f"{shell.name} does not hold {package}")


def expect_no_change(control: Shell, arguments: str) -> None:
    output = control.run(f"{PLAY} {arguments}")
    expect(not changed_hosts(output), f"a repeated run changes something: {output}")
    expect("DEPRECATION WARNING" not in output, f"the role uses a deprecated feature: {output}")


def check_changes(machines: Machines, control: Shell) -> None:
    expect_no_change(control, "cluster.yml")
    expect_no_change(control, "cluster.yml --check --diff")
    before = on_all(machines, "cat /etc/corosync/corosync.conf")
    control.run(f"sed -i s/{SERVICE_ADDRESS}/192.0.2.101/ cluster.yml")
    output = control.run(f"{PLAY} cluster.yml --check --diff")
    expect(bool(changed_hosts(output)) and "192.0.2.101" in output, f"check mode hides the change: {output}")
    expect_refusal(control, """cluster.yml --limit node1 -e '{"carousel_sections": null}'""", "is undefined")
    expect_refusal(control, "cluster.yml --limit node2 -e carousel_nodeid=7", "differs from the inventory")
    expect_refusal(control, "cluster.yml -e carousel_witness=flase", "must be true or false")
    expect(on_all(machines, "cat /etc/corosync/corosync.conf") == before, "check mode has changed the configuration")


def check_reinstallation(machines: Machines, control: Shell) -> None:
    """The run that brings the first host back also applies the new address."""
    uuids = on_all(machines, UUID)
    first = machines.shells["node1"]
    first.run(ERASE)
    output = control.run(f"{PLAY} cluster.yml --check --limit node1")
    expect("would be installed" in output, f"check mode hides the installation: {output}")
    machines.perform_on(machines.running()[1:], Commands("", "systemctl stop ssh"))
    control.run("rm -f .ansible/cp/*")  # open connections outlast the server
    expect_refusal(control, "cluster.yml --limit node1", "a cluster may exist")
    machines.perform_on(machines.running()[1:], Commands("", "systemctl start ssh"))
    control.run(f"{PLAY} cluster.yml")
    expect(on_all(machines, UUID) == uuids, "the first host has founded another cluster")
    expect_hold(machines.running(), "carousel")
    expect_service(machines, "192.0.2.101")


def check_failed_upgrade(machines: Machines, control: Shell) -> None:
    """The new package rejects the first host's file. The play must end there, and leave the package held."""
    before = on_all(machines, "pidof corosync")
    first = machines.shells["node1"]
    first.run(f"""echo 'DPkg::Pre-Invoke {{"echo }} >> {CONFIGURATION}";}};' > /etc/apt/apt.conf.d/fault""")
    first.run(f"cp -p {CONFIGURATION} valid.conf")
    expect_refusal(control, "upgrade.yml", "dpkg: error processing package carousel")
    first.run(f"rm /etc/apt/apt.conf.d/fault; cp -p valid.conf {CONFIGURATION}")
    expect(on_all(machines, "pidof corosync") == before, "a node has restarted although the first upgrade failed")
    expect_hold(machines.running(), "carousel")


def check_upgrades(machines: Machines, control: Shell) -> None:
    on_all(machines, LOWER_VERSION)
    check_failed_upgrade(machines, control)
    machines.shells["node3"].run("apt-mark unhold carousel")
    before = on_all(machines, "pidof corosync")
    first = machines.shells["node1"]
    first.run("carousel cluster move web node1; carousel cluster freeze web")
    expect_refusal(control, "upgrade.yml -e carousel_health_timeout_seconds=2", "The singleton is frozen")
    first.run("carousel cluster unfreeze web")
    # The next start of node2 succeeds, but leaves it without its load balancer.
    stop_bundle = "carousel bundle:stop carousel.service.maglev"
    unit = "/etc/systemd/system/corosync.service.d/fault.conf"
    second = machines.shells["node2"]
    second.run(f"mkdir -p $(dirname {unit}); printf '[Service]\\nExecStartPost={stop_bundle}\\n' > {unit}")
    stopped = control.attempt(f"{PLAY} upgrade.yml -e carousel_health_timeout_seconds=20")
    restarted = [old != new for old, new in zip(before, on_all(machines, "pidof corosync"), strict=True)]
    expect(stopped.returncode != 0 and restarted == [True, True, False], f"restarted: {restarted}\n{stopped.stdout}")
    second.run(f"rm {unit}; systemctl daemon-reload; systemctl restart corosync")
    expect(changed_hosts(output := control.run(f"{PLAY} upgrade.yml")) == {"node3"}, output)
    expect_hold(machines.running(), "carousel")
    states = on_all(machines, "dpkg-query --show --showformat '${db:Status-Status} ${Version}' carousel")
    expect(all(re.fullmatch(r"installed (?!0\.5\.99).+", state) for state in states), f"the packages are {states}")
    expect_service(machines, "192.0.2.101")


def check_serial_creation(machines: Machines, control: Shell) -> None:
    """Creates a cluster with a password, one host at a time. The witness is first, and the first server is last."""
    on_all(machines, "systemctl stop corosync; rm -rf /etc/corosync/* /var/lib/corosync/*")
    output = control.run(f"{PLAY} cluster.yml --check")
    expect(changed_hosts(output) == set(ADDRESSES), f"check mode hides the new cluster: {output}")
    control.run(SERIAL_FILES)
    output = control.run(f"{PLAY} cluster.yml -vvv --diff")
    readable = on_all(machines, "journalctl --all; runuser -u nobody -- grep -rs . /etc/corosync || true")
    expect(not any(PASSWORD in text for text in [output, *readable]), "the password is exposed")
    first = machines.shells["node1"]
    first.run(f"grep -q {PASSWORD} /etc/corosync/corosync.conf")
    first.await_output("carousel cluster status --check", lambda text: "OK - 3 of 3" in text, "OK")
    witnesses = re.findall(r"(node\d) .*yes, witness", first.run("carousel cluster status"))
    expect(witnesses == ["node3"], f"the witnesses are {witnesses}")


def check_changed_address(machines: Machines) -> None:
    """Follows the advice of the status, after the member's state has also been deleted."""
    first, second = machines.running()[:2]
    second.run("ip address flush dev eth0; ip address add 192.0.2.12/24 dev eth0")
    second.await_output("carousel cluster status --check | sed -n 1p || true", lambda text: LOST in text, LOST)
    first.await_output("corosync-quorumtool -l", lambda text: "node2" not in text, "a ring without node2")
    first.run("carousel cluster remove node2")
    (join,) = re.findall(r"carousel cluster join .*", first.run("carousel cluster token"))
    second.run(f"rm -r /etc/corosync/carousel-cluster; {join} --force")
    first.await_output("carousel cluster status --check", lambda text: "OK - 3 of 3" in text, "OK")


def prepare_control(machines: Machines, ansible: Ansible) -> Shell:
    """Returns the shell of a control machine that can log in to all hosts."""
    directory = machines.work / "control"
    directory.mkdir()
    enter = ["ip", "netns", "exec", machines.hosts.switch, "env", f"HOME={directory}", "LC_ALL=C.UTF-8", "no_proxy=*"]
    if ansible.root != "/":
        enter += ["unshare", "--mount", "sh", "-ec", IN_ROOT, "sh", ansible.root, str(directory)]
    control = Shell("control", enter, str(directory))
    version = control.run("ansible-playbook --version")
    expect(f"[core {ansible.version}." in version, f"expected ansible-core {ansible.version}, found {version}")
    control.run("ip link set lo up")  # for the web server in the same network
    key = control.run(SETTINGS)
    for shell in machines.running():
        shell.run(f"{SKIP_CACHES}; {OPEN_PORTS}; {PREPARE_SSH}", key)
    return control


def run_role(ansible: Ansible, machines: Machines, steps: list[Step]) -> None:
    expect(shutil.which("ansible-lint") is not None, "ansible-lint is missing")
    control = prepare_control(machines, ansible)
    # The page's service needs /usr/share/doc, which the root of Debian 13 excludes.
    on_all(machines, "rm -f /etc/dpkg/dpkg.cfg.d/99mmdebstrap")
    for step in steps:
        control.perform(with_url(step, URL))
    if ansible.root == "/":
        control.run("ansible-lint --offline --profile production roles/carousel cluster.yml upgrade.yml satellites.yml")
    expect_hold(machines.running(), "carousel")
    ids = on_all(machines, "corosync-quorumtool -s | sed -n 's/^Node ID: *//p'")
    expect(ids == [name[-1] for name in ADDRESSES], f"the nodes have the ids {ids}")
    expect_service(machines, SERVICE_ADDRESS)
    check_changes(machines, control)
    check_reinstallation(machines, control)
    check_upgrades(machines, control)
    check_serial_creation(machines, control)
    check_changed_address(machines)
