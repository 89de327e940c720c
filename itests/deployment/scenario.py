"""The faults of the database's deployment test, and what must hold during and after them."""

from collections import Counter
from collections.abc import Callable, Mapping
from contextlib import ExitStack
from functools import partial

from cablefaults import CableFaults
from database import MOUNT_POINT, SERVERS, UNIT, WATCHDOG_SECONDS, WITNESS, Database, other_server
from driver import Fault, Kind
from hostfaults import HostFaults
from judge import LASTING_OUTAGE_SECONDS, RECHECK_SECONDS
from nodes import MOUNT_UNIT, Nodes
from package import INSTALL
from tasks import Failed

OWNER = ("owner",)
SERVER = ("owner", "owner", "spare")
ANY = ("owner", "owner", "owner", "spare", "witness")
# The victim of these faults still commits rows until it notices them.
FAILOVER_KINDS = ("partition", "pinned-partition", "pinned-pause")

DEPENDENT_UNIT = f"""[Unit]
Wants={UNIT}
After={UNIT}
[Service]
Type=oneshot
ExecStart=/bin/true
[Install]
WantedBy=multi-user.target
"""

HOLDERS = (
    f"cd {MOUNT_POINT}; exec sleep infinity",
    f'trap "" TERM HUP; exec sleep infinity >> {MOUNT_POINT}/held',
)


class DatabaseScenario:
    def __init__(self, database: Database, nodes: Nodes, allows_resets: bool) -> None:
        self.counts: Counter[str] = Counter()
        self._database = database
        self._hosts = database.hosts
        self._tasks = database.tasks
        self._client = database.client
        self._nodes = nodes
        self._allows_resets = allows_resets
        self._host_faults = HostFaults(database.hosts, "corosync", WATCHDOG_SECONDS, self._hold)
        self._first_commit_of_round = 0

    def kinds(self) -> list[Kind]:
        host, planned = self._host_faults, self._planned
        return [
            Kind("power-loss", self._power_loss, ANY, weight=4),
            Kind("blackout", host.blackout, ANY, weight=1, max_seconds=6),
            Kind("partition", host.partition, ANY, weight=4),
            Kind("partial-partition", host.partial_partition, ANY),
            Kind("kill", host.kill, ANY, weight=3, max_seconds=1),
            Kind("pause", host.pause, ANY, weight=4, max_seconds=8),
            Kind("reboot", planned(host.reboot), ANY, weight=3),
            Kind("upgrade", planned(self._upgrade), ANY, weight=1, group="upgrade"),
            Kind("move", planned(self._move), OWNER, weight=4),
            Kind("standby", planned(self._standby), SERVER, max_seconds=4, group="mode"),
            Kind("freeze", planned(self._freeze), OWNER, max_seconds=6, group="mode"),
            Kind("frozen-power-loss", self._frozen_power_loss, OWNER, weight=1, group="mode"),
            Kind("busy-mount", planned(self._busy_mount), OWNER, weight=3, group="holder"),
            Kind("pinned-move", planned(self._pinned_move), OWNER, group="pin"),
            Kind("pinned-partition", partial(self._pinned, host.partition), OWNER, max_seconds=14, group="pin"),
            Kind("pinned-kill", partial(self._pinned, host.kill), OWNER, weight=1, max_seconds=1, group="pin"),
            Kind("pinned-pause", partial(self._pinned, host.pause), OWNER, weight=1, group="pin"),
            Kind("second-copy", planned(self._second_copy), ("spare",), weight=3),
            Kind("second-copy-without-node", planned(self._second_copy_without_node), ("spare", "owner"), weight=1),
            *CableFaults(self._database, self._nodes).kinds(),
        ]

    def start(self) -> None:
        # From now on, every boot of a server asks for the database too.
        for server in SERVERS:
            self._hosts.write(server, "/etc/systemd/system/report.service", DEPENDENT_UNIT)
            self._hosts.run(server, "systemctl enable report.service")
        self._tasks.start(self._watch_monitoring)

    def roles(self) -> Mapping[str, str]:
        owner = self._client.commits[-1].server
        return {"owner": owner, "spare": other_server(owner), "witness": WITNESS}

    def recover(self) -> None:
        self._client.await_commit("the service has returned by itself")
        self._clear_warnings()
        self._nodes.await_no_fault()
        commit = self._client.await_commit("the service works, as the status claims")
        self._client.check_rows()
        outage_seconds = self._client.longest_outage_seconds(self._first_commit_of_round)
        self._first_commit_of_round = len(self._client.commits) - 1
        self._tasks.log(f"  recovered on {commit.server}; the longest outage was {outage_seconds:.1f} s")

    def _clear_warnings(self) -> None:
        """Follows the advice for a server on which the database has failed repeatedly, as with a failing path."""
        for server in SERVERS:
            records = self._hosts.file(server, "/var/lib/corosync/sam/.singletons")
            if records.exists() and "gave_up" in records.read_text():
                self._tasks.until(f"{server} clears its warning", partial(self._start_again, server), 1)
                self.counts["warnings that a server had given the singleton up"] += 1

    def _start_again(self, server: str) -> bool:
        return self._hosts.attempt(server, "carousel sam start db").status == 0

    def finish(self) -> None:
        self._client.check_rows()
        self._nodes.insist("disable db")
        self._database.disk.check_file_system()

    def resets(self) -> int:
        return sum(map(self._hosts.resets, self._hosts.names))

    def _watch_monitoring(self) -> None:
        def check(host: str, commits: int) -> None:
            self.counts["checks during lasting outages"] += 1
            self._nodes.judge(host).expect_fault(LASTING_OUTAGE_SECONDS, lambda: len(self._client.commits) > commits)

        while True:
            commits = len(self._client.commits)
            if self._client.outage_seconds() > LASTING_OUTAGE_SECONDS:
                self._tasks.concurrently(partial(check, host, commits) for host in self._hosts.names)
                self._tasks.sleep(RECHECK_SECONDS)
            self._tasks.sleep(0.5)

    def _hold(self, fault: Fault) -> None:
        """Lets a fault last. The service must survive a single fault, and so return before it ends."""
        resets = self._hosts.resets(fault.host)
        self._tasks.sleep(fault.seconds)
        if fault.is_alone:
            if fault.kind.name in FAILOVER_KINDS:
                # After a reset, the host can return within the takeover delay and run the database again.
                self._tasks.until(
                    f"the service has left {fault.host}, or that host has been reset",
                    lambda: self._client.commits[-1].server != fault.host or self._hosts.resets(fault.host) > resets,
                )
            self._client.await_commit(f"the service works in spite of {fault.kind.name} on {fault.host}")
            self.counts["single faults that lasted until the service worked"] += 1

    def _expect_outage(self, spare: str, severity: str) -> None:
        """Checks that the service stays down for longer than a failover takes, and that the spare reports that."""
        self._tasks.until("the service stays down", lambda: self._client.outage_seconds() > LASTING_OUTAGE_SECONDS)
        self._nodes.await_report(spare, rf"(?m)^({severity}): .*Singleton db")
        if self._database.disk.is_mounted(spare):
            raise Failed(f"the singleton has moved to {spare}, but must stay where it is")
        self.counts["outages that had to last and be reported"] += 1

    def _planned(self, inject: Callable[[Fault], None]) -> Callable[[Fault], None]:
        """Adds the check that planned work alone resets no host."""

        def checked(fault: Fault) -> None:
            resets = self.resets()
            inject(fault)
            if fault.is_alone and not self._allows_resets and self.resets() > resets:
                raise Failed(f"the watchdog reset a host during {fault.kind.name}")

        return checked

    def _command(self, fault: Fault, arguments: str) -> None:
        """Runs a command, which may fail only if other faults overlap."""
        if fault.is_alone:
            self._nodes.insist(arguments)
        else:
            self._nodes.attempt(fault.choose(SERVERS), arguments)

    def _await_other_server(self, fault: Fault) -> None:
        if fault.is_alone:
            self._client.await_commit(f"the service has left {fault.host}", other_than=fault.host)

    def _power_loss(self, fault: Fault) -> None:
        if not fault.is_alone:
            self._host_faults.power_loss(fault)
            return
        with ExitStack() as outage:
            with self._nodes.judge(fault.host).stopping(lambda: len(self._client.commits) > commits):
                outage.enter_context(self._hosts.powered_off(fault.host))
                commits = len(self._client.commits) + 1
            self._hold(fault)

    def _upgrade(self, fault: Fault) -> None:
        """Installs the package over itself, for which dpkg runs the same scripts as for a newer version."""
        if fault.is_alone:
            self._hosts.run(fault.host, INSTALL)
        elif self._hosts.attempt(fault.host, INSTALL).status != 0:
            # Another fault has interrupted dpkg, so the administrator repeats the upgrade.
            self._tasks.until("dpkg succeeds", lambda: self._hosts.attempt(fault.host, INSTALL).status == 0, 1)
            self._host_faults.start_daemon(fault.host)

    def _move(self, fault: Fault) -> None:
        self._command(fault, f"move db {other_server(fault.host)}")
        self._await_other_server(fault)

    def _standby(self, fault: Fault) -> None:
        self._command(fault, f"standby {fault.host}")
        self._await_other_server(fault)
        if fault.is_alone and self._nodes.judge(other_server(fault.host)).may_stop():
            raise Failed("the last usable server is called safe to stop")
        self._tasks.sleep(fault.seconds)
        self._nodes.insist(f"unstandby {fault.host}")

    def _freeze(self, fault: Fault) -> None:
        self._command(fault, "freeze db")
        self._tasks.sleep(fault.seconds)
        self._nodes.insist("unfreeze db")

    def _frozen_power_loss(self, fault: Fault) -> None:
        spare = other_server(fault.host)
        self._command(fault, "freeze db")
        with self._hosts.powered_off(fault.host):
            self._tasks.sleep(fault.seconds)
            if fault.is_alone:
                # The outage of a frozen singleton counts as maintenance.
                self._expect_outage(spare, "WARNING|CRITICAL")
        self._nodes.insist("unfreeze db")

    def _busy_mount(self, fault: Fault) -> None:
        """Moves the service while a process that is not part of it uses the mount."""
        holder = f"systemd-run --collect --unit=holder --property=KillSignal=SIGKILL sh -c '{fault.choose(HOLDERS)}'"
        self._hosts.attempt(fault.host, f"mountpoint --quiet {MOUNT_POINT}; {holder}")
        self._move(fault)
        self._hosts.attempt(fault.host, "systemctl stop holder")

    def _pinned_move(self, fault: Fault) -> None:
        """Moves the service while its mount cannot be released. The move must fail, and the service must return."""
        spare = other_server(fault.host)
        with self._hosts.pinned(fault.host, MOUNT_POINT):
            move = self._tasks.start(partial(self._nodes.attempt, fault.choose(SERVERS), f"move db {spare}"))
            self._tasks.sleep(fault.seconds)
            if fault.is_alone:
                move.join()
                if self._client.await_commit("the service has returned").server != fault.host:
                    raise Failed(f"the singleton has moved to {spare}, but must stay where it is")
        move.join()

    def _pinned(self, inject: Callable[[Fault], None], fault: Fault) -> None:
        """Adds a mount that cannot be released to a fault, so that only the watchdog makes a failover safe."""
        with self._hosts.pinned(fault.host, MOUNT_POINT):
            inject(fault)

    def _second_copy(self, fault: Fault) -> None:
        """Asks systemd for the parts of the service. The disk's observer notices if it starts them."""
        for unit in (UNIT, MOUNT_UNIT, "report.service"):
            self._hosts.attempt(fault.host, f"systemctl start {unit}")

    def _second_copy_without_node(self, fault: Fault) -> None:
        with self._host_faults.stopped(fault.host):
            self._await_other_server(fault)
            self._second_copy(fault)
