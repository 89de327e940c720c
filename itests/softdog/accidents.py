"""The cases of the test. Each begins while the guest runs the singleton, and its docstring is its title."""

from package import INSTALL_WITHOUT_CACHES
from servers import DISK_SECONDS, LAST_STAGE, STOP_SECONDS, WATCHDOG_SECONDS, Servers
from tasks import Failed

# A node asks for a reset this long after the stop timeout of a failed singleton.
MARGIN_SECONDS = 10
EXPIRY_SECONDS = WATCHDOG_SECONDS + 2
KILL_NODE = "systemctl kill --signal=KILL corosync"
STAYS_ARMED = "The watchdog stays armed"


def cancel(servers: Servers) -> None:
    """The administrator cancels the reset after a crash, as the manual describes."""
    servers.guest.run(
        f"""{KILL_NODE}
        while systemctl is-active corosync || test -e /sys/fs/ext4/dm-0; do sleep 0.2; done
        pkill -USR1 -f ^@carousel-watchdog"""
    )
    servers.expect_no_reset(EXPIRY_SECONDS)
    servers.expect_takeover()
    servers.expect_no_reset(0)
    servers.guest.power_off()


def taken(servers: Servers) -> None:
    """A clean stop disarms the device. systemd then takes it, and the advice of the status gets it back."""
    guest = servers.guest
    guest.run("systemctl stop corosync")
    servers.expect_no_reset(EXPIRY_SECONDS)
    servers.expect_takeover()
    guest.run("echo RuntimeWatchdogSec=60 >> /etc/systemd/system.conf; systemctl daemon-reexec")
    servers.start_guest()
    servers.await_console("RuntimeWatchdogSec=off")
    servers.await_problem("RuntimeWatchdogSec=off")
    guest.run("sed -i /RuntimeWatchdogSec/s/60/off/ /etc/systemd/system.conf; systemctl daemon-reexec")
    guest.run("systemctl restart corosync")
    servers.move_to_guest()


def hung(servers: Servers) -> None:
    """A hung disk resets its host only when another server is ready."""
    servers.command("standby spare")
    servers.hang_disk()
    servers.await_problem("cannot read /dev/sdb")
    servers.expect_no_reset(DISK_SECONDS + STOP_SECONDS + MARGIN_SECONDS + EXPIRY_SECONDS)
    servers.tasks.start(lambda: servers.cluster("unstandby spare"))
    servers.expect_reset()


def busy(servers: Servers) -> None:
    """A standby that cannot unmount a readable disk causes no reset, but a reboot that hangs then does."""
    servers.keep_disk_busy()
    servers.hosts.attempt("spare", "timeout 10 carousel cluster standby guest")
    servers.await_problem("cannot be unmounted")
    servers.expect_no_reset(MARGIN_SECONDS + EXPIRY_SECONDS)
    if (check := servers.cluster("status --check")).status != 2:
        raise Failed(f"the status is not critical: {check.output}")
    servers.guest.start("systemctl reboot")
    servers.expect_reset()
    servers.command("unstandby guest")


def lease(servers: Servers) -> None:
    """The lease ends while the disk is busy. The host begins to power off, and the node is killed meanwhile."""
    servers.keep_disk_busy()
    with servers.hosts.cut([("guest", "spare"), ("guest", "witness"), ("spare", "guest"), ("witness", "guest")]):
        servers.await_console("The watchdog resets this machine unless")
        servers.guest.start(f"systemctl poweroff; {KILL_NODE}")
        servers.expect_reset()


def crash(servers: Servers) -> None:
    """The node's whole cgroup is killed. A reboot then kills all other processes."""
    servers.keep_disk_busy()
    # The guards would delay the last stage of the shutdown until after the reset.
    guards = "systemctl kill --signal=KILL 'carousel-guard-*' 'carousel-instance-*' || true"
    servers.guest.start(f"{KILL_NODE}; {guards}; systemctl reboot --force")
    servers.await_console(LAST_STAGE)
    servers.expect_reset()


def upgrade(servers: Servers) -> None:
    """The package is upgraded and the node restarted while the disk is busy."""
    servers.keep_disk_busy()
    servers.guest.start(f"{INSTALL_WITHOUT_CACHES}; systemctl restart corosync")
    servers.await_console(STAYS_ARMED)
    servers.expect_reset()


def bundles(servers: Servers) -> None:
    """The bundles that the watchdog depends on restart while the disk is busy."""
    servers.keep_disk_busy()
    names = ("carousel.service.mon", "carousel.native", "carousel.engine")
    restarts = "; ".join(f"felix:stop {name}; felix:start {name}" for name in names)
    servers.guest.start(f"carousel shell -e '{restarts}'")
    servers.await_console("left the watchdog armed")
    servers.expect_reset()


CASES = {case.__name__: case for case in (cancel, taken, hung, busy, lease, crash, upgrade, bundles)}
