"""Measures the throughput of one sender, with the same C client at both systems and with a sender inside the node.

Node 1 of three sends as fast as flow control allows. The table shows the messages per second that are delivered to
the sender. "C client" is Carousel with the client that Corosync has. "Java" is Carousel with a bundle inside the nodes
as the sender and the receivers. The baseline is measured like "Java".
"""

import argparse

from harness import options, systems
from harness.cluster import Cluster
from harness.senders import ClientSender, InProcessSender, Sender
from harness.session import Session
from harness.systems import BASELINE, CAROUSEL, COROSYNC
from harness.table import Table, size_label

C_CLIENT = "C client"
IN_PROCESS = "Java"
COLUMNS = (COROSYNC, C_CLIENT, IN_PROCESS, BASELINE)
RATIOS = ((C_CLIENT, COROSYNC), (IN_PROCESS, COROSYNC), (IN_PROCESS, BASELINE))


def add_arguments(parser: argparse.ArgumentParser) -> None:
    add = parser.add_argument
    add(
        "--sizes",
        type=options.sizes,
        default="64,1600,8000,40000,1000000",
        metavar="A,B",
        help="bytes (default: %(default)s)",
    )
    add("--crypto", type=options.names, default="none,aes256/sha256", metavar="A,B", help="(default: %(default)s)")
    add("--members", choices=("one", "all"), default="all", help="a member on node 1 only, or on all (default: all)")
    options.add_duration(parser, run_seconds=1, warm_up_seconds=20)
    systems.add_arguments(parser)


def prepare_senders(session: Session, cluster: Cluster) -> dict[str, Sender]:
    """Returns the senders by column. The baseline gets the same warm-up as this tree, with both kinds of sender."""
    arguments = session.options
    receivers = (2, 3) if arguments.members == "all" else ()
    client = ClientSender(session, cluster, receivers)
    if not cluster.system.tree:
        return {COROSYNC: client}
    bundle = InProcessSender(session, cluster, receivers)
    for size in arguments.sizes if arguments.warm_up else ():
        seconds = arguments.warm_up / len(arguments.sizes) / 2
        client.flood(size, seconds)
        bundle.flood(size, seconds)
    return {C_CLIENT: client, IN_PROCESS: bundle} if cluster.system.name == CAROUSEL else {BASELINE: bundle}


def measure(session: Session, clusters: list[Cluster], prefix: str, table: Table) -> None:
    arguments = session.options
    senders: dict[str, Sender] = {}
    for cluster in clusters:
        senders |= prepare_senders(session, cluster)
    for _ in session.rounds():
        for size in arguments.sizes:
            for column, sender in senders.items():
                with sender.cluster.stable():
                    flood = sender.flood(size, arguments.seconds)
                table.add(column, prefix, {size_label(size): flood.messages_per_second})


def run(session: Session, arguments: argparse.Namespace) -> None:
    selected = systems.select(arguments)
    table = session.table(Table(COLUMNS, RATIOS))
    session.build_nodes(with_load_bundle=True)
    for crypto in arguments.crypto:
        with session.scope():
            clusters = session.start_clusters(selected, crypto)
            measure(session, clusters, "Unencrypted" if crypto == "none" else crypto, table)
