"""Installs the RPMs from the release's repository with Debian's dnf, by the commands of docs/operating/install.md."""

from machines import Machines
from page import Commands, Step
from release import URL, with_url
from shell import Shell, expect

# Debian's rpm has an empty database, so one package stands for the dependencies that RHEL and SUSE have in common.
PREPARE = """
mkdir -p /etc/yum.repos.d /etc/dnf/vars
echo 9 > /etc/dnf/vars/releasever
printf '[main]\\nassumeyes=1\\n' > /etc/dnf/dnf.conf
{
    printf '%s\\n' 'Name: base' 'Version: 1' 'Release: 1' 'Summary: base' 'License: MIT' 'BuildArch: noarch'
    echo 'Provides: corosync = 3.1 jre-25-headless /bin/sh /usr/bin/getconf bash coreutils'
    echo 'Provides: diffutils findutils grep sed util-linux'
    printf '%s\\n' %description base %files
} > base.spec
rpmbuild --quiet --define '_rpmdir /root' -bb base.spec
dnf --releasever 9 --nogpgcheck install noarch/base-1-1.noarch.rpm
dnf() { command dnf --releasever 9 "$@"; }
"""
SATELLITE_FILE = """
totem {
    version: 2
    cluster_name: fleet
}
satellites {
    secretfile: /etc/corosync/join.secret
    edge {
        nodeid: 1001
        address: 192.0.2.0/24
    }
}
"""


def install_with_dnf(machines: Machines, steps: list[Step]) -> None:
    shell = machines.shells["node2"]
    step = next(with_url(step, URL) for step in steps if isinstance(step, Commands) and "dnf install" in step.script)
    assert isinstance(step, Commands)
    download, install, *start = step.script.splitlines()
    daemon = shell.run("pidof corosync")
    shell.run(f"{PREPARE}\n{download}\n{install}")
    expect(shell.run("pidof corosync") == daemon, "the installation has restarted the service")
    signature = shell.run("rpm --query --info carousel | grep ^Signature")
    expect("Key ID" in signature, f"the package is not signed: {signature}")
    shell.run("\n".join(start))
    expect("OPERATIONAL" in shell.run("carousel status"), "no node runs")
    check_satellite_package(shell)


def check_satellite_package(shell: Shell) -> None:
    """Replaces the package with the satellite's, and removes that."""
    dnf = "dnf --releasever 9"
    conflict = shell.attempt(f"{dnf} install carousel-satellite")
    expect(conflict.returncode != 0 and "conflicts with" in conflict.stdout, f"no conflict: {conflict.stdout}")
    shell.run(f"{dnf} --setopt clean_requirements_on_remove=0 swap carousel carousel-satellite")
    shell.run("corosync-keygen -k /etc/corosync/join.secret")
    shell.run("cat > /etc/corosync/corosync.conf; systemctl enable corosync", SATELLITE_FILE)
    shell.run("carousel check --strict; systemctl restart corosync")
    shell.await_output("corosync-cmapctl -g runtime.satellite.nodeid", lambda text: "= 1002" in text, "the id 1002")
    shell.run(f"{dnf} remove --noautoremove carousel-satellite")
    state = shell.attempt("systemctl is-active corosync || systemctl is-enabled corosync").stdout.split()
    expect(state == ["inactive", "disabled"], f"after the removal, the service is {state}")
