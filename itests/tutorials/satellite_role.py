"""Runs the Ansible role for one parent and two satellites, and checks the satellite's Debian package."""

from automation import PLAY, Ansible, changed_hosts, expect_hold, expect_no_change, expect_refusal, prepare_control
from machines import Machines
from page import Commands, File, Step
from release import URL, with_url
from shell import Shell, expect

INVENTORY = """
[carousel]
node1 ansible_host=192.0.2.1 carousel_nodeid=1
[satellites]
node2 ansible_host=192.0.2.2
node3 ansible_host=192.0.2.3
"""
CLUSTER = f"""
- name: Run the cluster
  hosts: carousel
  roles:
    - role: carousel
      carousel_release_url: {URL}
      carousel_sections: |
        satellites {{
            secretfile: /etc/corosync/join.secret
            edge {{
                nodeid: 1001
                address: 192.0.2.2
                count: 1
            }}
        }}
"""
LOWER_VERSION = r"sed -i '/^Package: carousel-satellite$/,/^$/s/^Version: .*/Version: 0.7.99/' /var/lib/dpkg/status"
SECRET_SUM = "sha256sum /etc/corosync/join.secret"


def expect_parent(satellite: Shell) -> None:
    satellite.await_output("corosync-cmapctl -g runtime.satellite.parent", lambda text: "= 1" in text, "parent 1")


def check_installation(control: Shell, parent: Shell, first: Shell, second: Shell) -> None:
    """The second satellite has no entry at first. Adding it must not restart the first."""
    expect_refusal(control, "satellites.yml", "No entry of the section satellites matches")
    expect_parent(first)
    process = first.run("pidof corosync")
    control.run(f"sed -i 's/count: 1/count: 2/' cluster.yml; {PLAY} cluster.yml")
    output = control.run(f"{PLAY} satellites.yml -vvv --diff")
    expect(parent.run("base64 -w 0 /etc/corosync/join.secret")[:40] not in output, "the secret is exposed")
    expect(first.run("pidof corosync") == process, "a new entry has restarted another satellite")
    expect(parent.run(SECRET_SUM) == second.run(SECRET_SUM), "the secrets differ")
    second.run("test ! -e /etc/corosync/authkey; test $(stat -c %a /etc/corosync/join.secret) = 600")
    expect_hold([first, second], "carousel-satellite")
    for options in ("", "--check"):
        expect_no_change(control, f"satellites.yml {options}")


def check_upgrade(control: Shell, satellite: Shell) -> None:
    satellite.run(LOWER_VERSION)
    process = satellite.run("pidof corosync")
    output = control.run(f"{PLAY} satellites.yml -e carousel_satellite_state=latest")
    expect(changed_hosts(output) == {satellite.name}, output)
    expect(satellite.run("pidof corosync") != process, "the upgrade has not restarted the satellite")
    expect_hold([satellite], "carousel-satellite")


def check_wrong_package(satellite: Shell) -> None:
    """Installs the package of ring members by mistake, and follows the advice of its warning."""
    satellite.run("apt-mark unhold carousel-satellite")
    satellite.run("touch /etc/carousel/own.txt; apt-get install carousel; systemctl start corosync")
    for command in ("carousel check", "carousel status", "carousel cluster status --check", "journalctl -u corosync"):
        satellite.await_output(command, lambda text: "looks like a satellite's file" in text, "the warning")
    satellite.run("apt-get install carousel-satellite; apt-get purge carousel; test -e /etc/carousel/own.txt")
    satellite.run("systemctl enable --now corosync")
    expect_parent(satellite)


def check_removal(control: Shell, satellite: Shell) -> None:
    """Removes one satellite through the inventory, in a play that also has the other."""
    control.run(f"sed -i '/^{satellite.name} /s/$/ carousel_satellite_state=absent/' hosts.ini; {PLAY} satellites.yml")
    state = satellite.attempt("systemctl is-active corosync || systemctl is-enabled corosync").stdout.split()
    expect(state == ["inactive", "disabled"], f"the service is {state}")
    left = satellite.attempt("ls -d /etc/carousel /etc/corosync/join.secret /usr/share/carousel* 2> /dev/null").stdout
    expect(not left, f"files are left: {left}")
    expect(not satellite.run("apt-mark showhold"), "the hold is left")
    expect_no_change(control, "satellites.yml")


def run_satellite_role(ansible: Ansible, machines: Machines, steps: list[Step]) -> None:
    control = prepare_control(machines, ansible)
    for step in steps:
        is_download = isinstance(step, Commands) and "carousel.tar.gz" in step.script
        if is_download or (isinstance(step, File) and step.path == "satellites.yml"):
            control.perform(with_url(step, URL))
    control.perform(File("", "hosts.ini", INVENTORY))
    control.perform(File("", "cluster.yml", CLUSTER))
    control.run(f"{PLAY} cluster.yml")
    parent, first, second = machines.running()
    check_installation(control, parent, first, second)
    check_upgrade(control, first)
    check_wrong_package(second)
    check_removal(control, first)
    expect_hold([second], "carousel-satellite")
    expect_parent(second)
