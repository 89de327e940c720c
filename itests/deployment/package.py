"""Installs Carousel's Debian package on booted hosts."""

import shutil
import subprocess
from collections.abc import Sequence
from functools import partial
from pathlib import Path

from hosts import Hosts

HOME = "/usr/share/carousel"
INSTALL = "dpkg --install /root/carousel.deb"
INSTALL_WITHOUT_CACHES = INSTALL.replace("dpkg", f"dpkg --path-exclude={HOME}/bin/carousel-archive")


def install(hosts: Hosts, names: Sequence[str], package: Path) -> None:
    """The start-up caches take most of an installation's CPU time, so only the first host creates them."""
    first = names[0]
    for host in names:
        shutil.copy(package, hosts.file(host, "/root/carousel.deb"))
    hosts.tasks.concurrently(
        partial(hosts.run, host, INSTALL if host == first else INSTALL_WITHOUT_CACHES) for host in names
    )
    for host in names[1:]:
        homes = [f"{hosts.file(name, HOME)}/." for name in (first, host)]
        subprocess.run(["cp", "--archive", "--update", *homes], check=True)
        # A node ignores caches that are older than the installation of its jars.
        hosts.run(host, f"cd {HOME}; touch bundle-cache/home *.jsa")
