"""Measures the CPU time and memory of all cluster software on a host at rest, including its helper processes.

Three hosts run a service on one of them, together with its floating address:

  Carousel    the distribution "full", managed and encrypted, with a singleton
  Pacemaker   with encrypted Corosync, the agents "anything" and IPaddr2, a monitor every 10 s for each, and no fencing

Two hosts share only a floating address:

  Carousel    as above, without the singleton
  keepalived  VRRP with its defaults

The service is a sleeping process, which is not counted. CPU time is in percent of one CPU, and includes processes that
have exited, such as Pacemaker's agents. Memory is that of the resident pages of all processes, and a page that several
processes of a host share counts once. Both are the mean of the hosts.

All clusters run concurrently, and each round is one interval on the same processes. "./carousel bench cold" measures
the first minute instead. Needs pacemaker, resource-agents and keepalived.
"""

import argparse
import array
import contextlib
import mmap
import re
import statistics
import subprocess
import time
from pathlib import Path

from harness import builds, options, processes, service
from harness.cluster import Cluster
from harness.failure import Failure, await_true
from harness.session import Session, require
from harness.systems import BASELINE, CAROUSEL, System
from harness.table import Table

ROUNDS = 9
PACEMAKER = "Pacemaker"
KEEPALIVED = "keepalived"
# The fields of an entry of /proc/PID/pagemap.
PAGE_IS_PRESENT = 1 << 63
PAGE_FRAME = (1 << 55) - 1

# Pacemaker's directories are fixed, so each host mounts its own.
START_PACEMAKER = """
for directory in /var/lib/pacemaker /var/log/pacemaker; do mount -t tmpfs tmpfs $directory; done
mkdir -p /var/lib/pacemaker/cib /var/lib/pacemaker/pengine /var/lib/pacemaker/cores /run/crm /run/resource-agents
chown -R hacluster:haclient /var/lib/pacemaker /var/log/pacemaker /run/crm
exec pacemakerd
"""
RESOURCES = f"""
<group id="group">
  <primitive id="service" class="ocf" provider="heartbeat" type="anything">
    <instance_attributes id="service-attributes">
      <nvpair id="service-program" name="binfile" value="{service.PROGRAM}"/>
      <nvpair id="service-argument" name="cmdline_options" value="{service.PROGRAM_ARGUMENT}"/>
    </instance_attributes>
    <operations><op id="service-monitor" name="monitor" interval="10s"/></operations>
  </primitive>
  <primitive id="address" class="ocf" provider="heartbeat" type="IPaddr2">
    <instance_attributes id="address-attributes">
      <nvpair id="address-ip" name="ip" value="{service.ADDRESS}"/>
    </instance_attributes>
    <operations><op id="address-monitor" name="monitor" interval="10s"/></operations>
  </primitive>
</group>
"""
KEEPALIVED_CONF = f"""\
vrrp_instance service {{
    interface {service.INTERFACE}
    virtual_router_id 51
    virtual_ipaddress {{
        {service.ADDRESS}
    }}
}}
"""


def add_arguments(parser: argparse.ArgumentParser) -> None:
    options.add_duration(parser, run_seconds=20, warm_up_seconds=120)
    parser.add_argument("--hosts", type=int, choices=(2, 3), help="measures only the clusters of this size")
    parser.add_argument("--baseline", type=options.directory, metavar="TREE", help="also measures another built tree")
    parser.add_argument("--java", type=options.directory, metavar="HOME", help="the nodes' JDK (default: JAVA_HOME)")
    parser.add_argument("--sched-rr", choices=("yes", "no"), default="no", help="real-time scheduling (default: no)")


def cluster_software(cluster: Cluster, node: int) -> list[int]:
    """Returns the processes in a host's network, except the one that keeps it alive and the service."""
    holder = cluster.namespaces.holder(node)
    network = Path(f"/proc/{holder}/ns/net").readlink()
    pids = []
    for process in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            if (process / "ns/net").readlink() == network and int(process.name) != holder:
                if (process / "cmdline").read_text().split("\0")[:2] != [service.PROGRAM, service.PROGRAM_ARGUMENT]:
                    pids.append(int(process.name))
    return pids


def cpu_seconds(cluster: Cluster) -> float:
    """Returns the mean of the hosts. The time of a process that exits moves to its parent."""
    nanos = 0
    for pid in (pid for node in cluster.nodes for pid in cluster_software(cluster, node)):
        with contextlib.suppress(OSError):
            nanos += processes.cpu_nanos([pid]) + processes.children_cpu_nanos(pid)
    return nanos / 1e9 / len(cluster.nodes)


def resident_pages(pid: int) -> set[int]:
    """Returns the physical page numbers."""
    pages: set[int] = set()
    mappings = re.findall(r"^(\w+)-(\w+) .*?^Rss: *(\d+)", Path(f"/proc/{pid}/smaps").read_text(), re.M | re.S)
    with Path(f"/proc/{pid}/pagemap").open("rb", buffering=0) as pagemap:
        for begin, end in ((int(begin, 16), int(end, 16)) for begin, end, resident in mappings if int(resident)):
            entries = array.array("Q")
            pagemap.seek(begin // mmap.PAGESIZE * entries.itemsize)
            entries.frombytes(pagemap.read((end - begin) // mmap.PAGESIZE * entries.itemsize))
            pages.update(entry & PAGE_FRAME for entry in entries if entry & PAGE_IS_PRESENT)
    if pages == {0}:
        raise Failure("the kernel hides the page numbers; the benchmark needs CAP_SYS_ADMIN")
    return pages


def resident_megabytes(pids: list[int]) -> float:
    pages: set[int] = set()
    for pid in pids:
        with contextlib.suppress(OSError):
            pages |= resident_pages(pid)
    return len(pages) * mmap.PAGESIZE / 1e6


def spawn(session: Session, cluster: Cluster, node: int, *command: object) -> None:
    """Starts a daemon. Its children end with the cluster's namespaces."""
    quiet = subprocess.DEVNULL
    session.enter_context(processes.spawn(cluster.command(node, *command), stdin=quiet, stdout=quiet, stderr=quiet))


def start_carousels(session: Session, systems: list[System], size: int) -> list[Cluster]:
    """Starts the clusters together, because a younger JVM uses more CPU time."""
    clusters = [session.create_cluster(system, size, service.CRYPTO, "nss") for system in systems]
    for cluster in clusters:
        service.prepare(cluster, service.SINGLETON_WITH_ADDRESS if size == 3 else service.ADDRESS_ALONE)
    for cluster in clusters:
        cluster.start(cluster.nodes)
    for cluster in clusters:
        cluster.await_ring()
    return clusters


def start_pacemaker(session: Session) -> Cluster:
    require("pacemakerd")
    cluster = session.create_cluster(System(PACEMAKER), 3, service.CRYPTO, "nss")
    cluster.start(cluster.nodes)
    cluster.await_ring()
    for node in cluster.nodes:
        spawn(session, cluster, node, "sh", "-ec", START_PACEMAKER)

    def are_online() -> bool:
        command = list(map(str, cluster.command(1, "crm_mon", "--output-as", "xml")))
        status = subprocess.run(command, capture_output=True, text=True, check=False).stdout
        return status.count(' online="true"') == len(cluster.nodes)

    await_true("all of Pacemaker's nodes are online", are_online, 180, poll_seconds=1)
    processes.run(cluster.command(1, "crm_attribute", "--name", "stonith-enabled", "--update", "false"))
    processes.run(cluster.command(1, "cibadmin", "--create", "--scope", "resources", "--xml-text", RESOURCES))
    return cluster


def start_keepalived(session: Session) -> Cluster:
    require("keepalived")
    cluster = session.create_cluster(System(KEEPALIVED), 2)
    file = session.directory / "keepalived.conf"
    file.write_text(KEEPALIVED_CONF)
    for node in cluster.nodes:
        spawn(session, cluster, node, "keepalived", "--dont-fork", "--vrrp", "--no-syslog", "--use-file", file)
    return cluster


def run(session: Session, arguments: argparse.Namespace) -> None:
    others = (PACEMAKER, KEEPALIVED, BASELINE)
    table = session.table(Table((*others, CAROUSEL), [(CAROUSEL, other) for other in others]))
    carousels = [System(CAROUSEL, builds.ROOT, arguments.java)]
    if arguments.baseline:
        carousels.append(System(BASELINE, arguments.baseline, arguments.java))
    session.build_nodes(service.DISTRIBUTION)
    clusters = []
    if arguments.hosts != 2:
        clusters += [start_pacemaker(session), *start_carousels(session, carousels, 3)]
    if arguments.hosts != 3:
        clusters += [start_keepalived(session), *start_carousels(session, carousels, 2)]
    owners = [service.await_owner(cluster) for cluster in clusters]
    time.sleep(arguments.warm_up)
    for _ in session.rounds():
        with contextlib.ExitStack() as stack:
            for cluster in clusters:
                stack.enter_context(cluster.stable())
            before = [(cpu_seconds(cluster), time.monotonic()) for cluster in clusters]
            time.sleep(arguments.seconds)
            shares = [
                (cpu_seconds(cluster) - used) / (time.monotonic() - begin)
                for cluster, (used, begin) in zip(clusters, before, strict=True)
            ]
        if owners != [service.owners(cluster) for cluster in clusters]:
            raise Failure("an address has moved during the measurement")
        for cluster, share in zip(clusters, shares, strict=True):
            hosts = [cluster_software(cluster, node) for node in cluster.nodes]
            values = {
                "CPU, %": 100 * share,
                "memory, MB": statistics.mean(map(resident_megabytes, hosts)),
                "processes": statistics.mean(map(len, hosts)),
            }
            table.add(cluster.system.name, f"{len(hosts)} hosts", values)
