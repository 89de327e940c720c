"""Prepares the files with which all three guests boot, and their shared disk."""

import shutil
from pathlib import Path

from guest import convert
from hosts import Hosts
from namespaces import run
from power import AGENT

IMAGE = "image"
ADDRESSES = {node: f"10.78.0.{node}" for node in (1, 2, 3)}
HOME = "/opt/carousel"
MOUNT_POINT = "/srv/shared"
# Each guest mounts a directory of this machine here, which outlasts its power losses.
STATE = "/var/lib/corosync"
# Twice the default, because the guests are slow and share their CPUs.
TOKEN_SECONDS = 6

WRITER_UNIT = f"""
[Service]
ExecStart=/usr/bin/python3 -IS /usr/local/bin/writer {MOUNT_POINT}
StandardOutput=append:{STATE}/acknowledged
StandardError=journal
"""


def configuration(failure_detection: str | None) -> str:
    mode = f"failure_detection: {failure_detection}\n" if failure_detection else ""
    nodes = "".join(
        f"node {{\nname: node{node}\nnodeid: {node}\nring0_addr: {address}\n}}\n" for node, address in ADDRESSES.items()
    )
    return f"""
totem {{
version: 2
cluster_name: storage
crypto_cipher: aes256
crypto_hash: sha256
token: {TOKEN_SECONDS * 1000}
{mode}}}
quorum {{
provider: corosync_votequorum
}}
nodelist {{
{nodes}}}
"""


def copy_distribution(hosts: Hosts, distribution: Path) -> None:
    """Keeps the path, because the start-up caches apply only there, and take minutes to create on a busy machine."""
    copy = hosts.file(IMAGE, str(distribution))
    shutil.copytree(distribution, copy)
    hosts.file(IMAGE, HOME).symlink_to(distribution)
    # A node ignores caches that are older than the copies of its jars.
    for stamp in copy.glob("bundle-cache/home"):
        stamp.touch()
    # The checkout may be in /tmp.
    hosts.write(IMAGE, "/etc/systemd/system/corosync.service.d/tmp.conf", "[Service]\nPrivateTmp=no\n")


def prepare(hosts: Hosts, distribution: Path, failure_detection: str | None) -> None:
    """Unpacks Carousel without its systemd unit, so that a guest runs Corosync until it is migrated."""
    run("mkfs.gfs2", *f"-O -p lock_dlm -t storage:shared -j {len(ADDRESSES)} -J 8".split(), hosts.directory / "disk")
    copy_distribution(hosts, distribution.resolve())
    shutil.copy(Path(__file__).with_name("writer"), hosts.file(IMAGE, "/usr/local/bin"))
    files = {
        "/etc/corosync/corosync.conf": configuration(failure_detection),
        "/etc/dlm/dlm.conf": "fence_all /usr/local/bin/fence\n",
        "/etc/nsswitch.conf": "passwd: files\ngroup: files\nhosts: files\n",
        "/etc/systemd/system/writer.service": WRITER_UNIT,
        "/usr/local/bin/fence": AGENT,
    }
    for path, text in files.items():
        hosts.write(IMAGE, path, text)
    hosts.run(IMAGE, f"chmod +x /usr/local/bin/fence; mkdir {MOUNT_POINT}; corosync-keygen")
    convert(hosts, IMAGE)
