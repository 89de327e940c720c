"""Measures what a client sees when the owner of a floating address fails, for Carousel and for keepalived.

Two servers run nginx. keepalived runs VRRP with its defaults and without IPVS, so the owner's own nginx serves all
requests. Carousel runs the import of the same file, as after a migration. With --balanced, it runs the two-server
tutorial of docs/features/load-balancer.md instead, in which connections survive a move.

A client sends a request every 10 ms on a new connection, and a request fails after 0.5 s. The client also runs 20
downloads. For a power loss, the owner is disconnected from the switch. In the other cases its nginx keeps running. An
owner that is cut off from the clients is also disconnected, but keeps running and keeps the direct cable that
Carousel's ring uses.

The outage is the longest gap between two responses. Consider the following when you compare the systems:

- With IPVS and its sync daemon, keepalived can keep connections too.
- If only keepalived's main process is killed, its VRRP process stops cleanly. If all its processes are killed, the
  address stays on the host and nginx keeps serving it, even after the other server has added the address.
- Carousel is one process. After a kill, the host serves an imported address until it expires, and the other server
  takes it only then. A balanced address without --xdp loses packets until the kernel has ended the process and removed
  its network device.
- After a power loss, Carousel waits for totem.token. A server that is disconnected loses the downloads that its own
  nginx was serving.

Needs keepalived and nginx. A round takes about 150 s.
"""

import argparse
import contextlib
import itertools
import json
import subprocess
import sys
import time
from collections.abc import Callable

from harness import builds, options, processes, webclient
from harness.failure import TIMEOUT_SECONDS, Failure
from harness.session import Session, require
from harness.table import Table
from harness.twoservers import ADDRESS, CLIENT, SWITCH, CarouselServers, KeepalivedServers, TwoServers

SECONDS_BEFORE_FAULT = 1
SECONDS_AFTER_FAULT = 9


def stop(servers: TwoServers, owner: int) -> None:
    servers.daemons[owner].terminate()


def kill_main_process(servers: TwoServers, owner: int) -> None:
    servers.daemons[owner].kill()


def kill_all_processes(servers: TwoServers, owner: int) -> None:
    servers.kill_all_except(owner, "nginx")


def cut_off(servers: TwoServers, owner: int) -> None:
    servers.ip(SWITCH, f"link set port{owner} nomaster")


def cut_power(servers: TwoServers, owner: int) -> None:
    servers.set_direct_cable(is_connected=False)
    cut_off(servers, owner)
    kill_all_processes(servers, owner)


FAULTS: dict[str, tuple[str, Callable[[TwoServers, int], None]]] = {
    "stop": ("Clean stop", stop),
    "kill": ("kill -9 of the main process", kill_main_process),
    "kill-all": ("kill -9 of all processes", kill_all_processes),
    "power": ("Power loss", cut_power),
    "cut-off": ("Cut off from the clients", cut_off),
}


def add_arguments(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--fault", choices=FAULTS, action="append", help="may be repeated (default: all)")
    parser.add_argument("--balanced", action="store_true", help="makes Carousel balance the address over both servers")
    parser.add_argument("--xdp", action="store_true", help="like --balanced, with a persistent XDP program")
    parser.add_argument(
        "--settle",
        type=options.seconds,
        default=12,
        metavar="S",
        help="the least time between the start of a daemon and the next fault (default: %(default)s)",
    )


def measure(servers: TwoServers, fault: Callable[[TwoServers, int], None], settle_seconds: float) -> dict[str, float]:
    time.sleep(max(0, servers.started + settle_seconds - time.monotonic()))
    owner = servers.await_owner()
    seconds = SECONDS_BEFORE_FAULT + SECONDS_AFTER_FAULT
    command = servers.command(CLIENT, sys.executable, webclient.__file__, ADDRESS, seconds)
    with processes.spawn(command, stdout=subprocess.PIPE) as client:
        if client.stdout is None or client.stdout.readline() != "ready\n":
            raise Failure(f"the client cannot reach the address of {servers.name}")
        time.sleep(SECONDS_BEFORE_FAULT)
        fault_time = time.monotonic()
        fault(servers, owner)
        result = json.loads(processes.output_of(client))
    if fault is not cut_off:
        servers.daemons[owner].wait(TIMEOUT_SECONDS)
        servers.start(owner)
    servers.set_direct_cable(is_connected=True)
    servers.ip(SWITCH, f"link set port{owner} master br0")
    servers.await_owner()

    requests = result["requests"]
    if not requests[-1][2]:
        raise Failure(f"{servers.name} has not recovered {SECONDS_AFTER_FAULT} s after the fault")
    responses = sorted(end for _, end, succeeded in requests if succeeded)
    failures = [start for start, _, succeeded in requests if not succeeded]
    return {
        "longest gap between responses, ms": 1e3 * max(b - a for a, b in itertools.pairwise(responses)),
        "failed requests": len(failures),
        "last failed request, ms after the fault": 1e3 * (max([fault_time, *failures]) - fault_time),
        f"complete downloads of {webclient.DOWNLOADS}": result["downloads"],
    }


def run(session: Session, arguments: argparse.Namespace) -> None:
    require("ip", "nsenter", "keepalived", "nginx")
    session.build(builds.distribution_module("full"))
    names = [KeepalivedServers.name, CarouselServers.name]
    table = session.table(Table(names, [(names[1], names[0])], shows_value_ranges=True))
    stack = session.enter_context(contextlib.ExitStack())
    systems = [
        KeepalivedServers(session.directory, stack),
        CarouselServers(session.directory, stack, arguments.balanced or arguments.xdp, arguments.xdp),
    ]
    for servers in systems:
        servers.create()
    for servers in systems:
        servers.await_owner()
    for _ in session.rounds():
        for key, servers in itertools.product(arguments.fault or FAULTS, systems):
            name, fault = FAULTS[key]
            table.add(servers.name, name, measure(servers, fault, arguments.settle))
