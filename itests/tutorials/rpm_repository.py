"""Installs the RPM from the release's repository with Debian's dnf, by the commands of docs/operating/install.md."""

from machines import Machines
from page import Commands, Step
from release import URL, with_url
from shell import expect

# Debian's rpm has an empty database, so one package stands for the dependencies that RHEL and SUSE have in common.
PREPARE = """
mkdir -p /etc/yum.repos.d /etc/dnf/vars
echo 9 > /etc/dnf/vars/releasever
printf '[main]\\nassumeyes=1\\n' > /etc/dnf/dnf.conf
{
    printf '%s\\n' 'Name: base' 'Version: 1' 'Release: 1' 'Summary: base' 'License: MIT' 'BuildArch: noarch'
    echo 'Provides: corosync = 3.1 jre-17-headless /bin/sh /usr/bin/getconf bash coreutils'
    echo 'Provides: diffutils findutils grep sed util-linux'
    printf '%s\\n' %description base %files
} > base.spec
rpmbuild --quiet --define '_rpmdir /root' -bb base.spec
dnf --releasever 9 --nogpgcheck install noarch/base-1-1.noarch.rpm
dnf() { command dnf --releasever 9 "$@"; }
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
