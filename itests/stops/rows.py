"""The rows of the table: the ways to run the same Redis server as a singleton."""

from collections.abc import Mapping
from typing import NamedTuple

# All hosts share this directory, which has one subdirectory for each row.
SHARED = "/srv/shared"
SERVE = "/opt/serve"
UNITS = "/etc/systemd/system"
ALIASED_UNIT = "aliased.service"

WRAPPER = f"""#!/bin/sh
{SERVE} "$@"
echo "The server has exited with status $?."
"""

# The server's log gets the line that confirms the save only if the reader is still running.
PIPELINE = f"""#!/bin/sh
{SERVE} "$1" --logfile '' | cat >> "$1/redis.log"
"""

# On Debian, su opens a login session, and thus leaves the application's cgroup.
SU = f"""#!/bin/sh
su root -c "{SERVE} $1"
echo "su has exited with status $?."
"""

# A unit with this setting does not finish its start while the file exists.
START_BLOCKER = "/run/block-starts"
BLOCKABLE_START = f"ExecStartPost=/bin/sh -c 'while [ -e {START_BLOCKER} ]; do sleep 0.1; done'\n"

RUNUSER_UNIT = f"""[Service]
ExecStart=/usr/sbin/runuser -u root -- {SERVE} {SHARED}/runuser
ExecStop=/bin/kill -TERM $MAINPID
{BLOCKABLE_START}"""

WAITING_RUNUSER_UNIT = f"""[Service]
ExecStart=/usr/sbin/runuser -u root -- {SERVE} {SHARED}/run-wait
ExecStop=/sbin/start-stop-daemon --stop --retry 60 --pid $MAINPID
"""

FORKING_UNIT = f"""[Service]
Type=forking
PIDFile=/run/forking.pid
ExecStart={SERVE} {SHARED}/forking --daemonize yes --pidfile /run/forking.pid
"""

# systemd generates a unit with KillMode=process for this script, whose "stop" does not wait for the server.
INIT_SCRIPT = f"""#!/bin/sh
### BEGIN INIT INFO
# Provides:          sysv
# Required-Start:
# Required-Stop:
# Default-Start:     2 3 4 5
# Default-Stop:      0 1 6
### END INIT INFO
case $1 in
    start) {SERVE} {SHARED}/init-script --daemonize yes --pidfile /run/sysv.pid ;;
    stop) [ ! -f /run/sysv.pid ] || kill -TERM "$(cat /run/sysv.pid)" || true ;;
esac
"""

# su leaves the unit's cgroup empty, and loses its parent. The script's "stop" leaves the server to the node.
SU_INIT_SCRIPT = f"""#!/bin/sh
[ "$1" != start ] || su root -c "{SERVE} {SHARED}/su-init" &
"""

# su exits, and leaves the server in its login session without the unit's environment.
SU_DAEMON_SCRIPT = f"""#!/bin/sh
[ "$1" != start ] || su - root -c "{SERVE} {SHARED}/su-daemon --daemonize yes --pidfile /run/su-daemon.pid"
"""


def notifying_unit(directory: str) -> str:
    return f"[Service]\nType=notify\nExecStart={SERVE} {SHARED}/{directory} --supervised systemd\n"


def scripted(name: str, script: str) -> tuple[dict[str, str], str]:
    """Returns a row's script as its files, and the command that runs it."""
    return {f"/opt/{name}": script}, f"/bin/sh /opt/{name} {SHARED}/{name}"


class Row(NamedTuple):
    """The name is also that of the singleton, its floating address and its directory. A row has a command or a unit."""

    name: str
    files: Mapping[str, str]
    command: str = ""
    unit: str = ""
    # A shell script that completes the installation on each host.
    setup: str = ""

    def has_blockable_start(self) -> bool:
        return any(BLOCKABLE_START in text for text in self.files.values())


def simple_unit(name: str, files: Mapping[str, str], command: str, settings: str = "") -> Row:
    unit = f"{name}.service"
    text = f"[Service]\nExecStart={command}\n{BLOCKABLE_START}{settings}"
    return Row(name, {**files, f"{UNITS}/{unit}": text}, unit=unit)


ROWS = [
    Row("command", {}, command=f"{SERVE} {SHARED}/command"),
    Row("wrapper", *scripted("wrapper", WRAPPER)),
    Row("pipeline", *scripted("pipeline", PIPELINE)),
    Row("su", *scripted("su", SU)),
    Row("forking", {f"{UNITS}/forking.service": FORKING_UNIT}, unit="forking.service"),
    Row("init-script", {"/etc/init.d/sysv": INIT_SCRIPT}, unit="sysv.service", setup="chmod 755 /etc/init.d/sysv"),
    Row("native", {f"{UNITS}/native.service": notifying_unit("native")}, unit="native.service"),
    Row(
        "alias",
        {
            f"{UNITS}/{ALIASED_UNIT}": notifying_unit("alias")
            + "[Install]\nWantedBy=multi-user.target\nAlias=nick.service\n"
        },
        unit="nick.service",
        setup=f"systemctl enable {ALIASED_UNIT}",
    ),
    Row("template", {f"{UNITS}/store@.service": notifying_unit("%i")}, unit="store@template.service"),
    simple_unit("mixed-unit", *scripted("mixed-unit", WRAPPER), "KillMode=mixed\n"),
    simple_unit("piped-unit", *scripted("piped-unit", PIPELINE)),
    simple_unit("su-unit", *scripted("su-unit", SU)),
    Row("runuser", {f"{UNITS}/runuser.service": RUNUSER_UNIT}, unit="runuser.service"),
    Row("run-wait", {f"{UNITS}/run-wait.service": WAITING_RUNUSER_UNIT}, unit="run-wait.service"),
    Row("su-init", {"/etc/init.d/by-su": SU_INIT_SCRIPT}, unit="by-su.service", setup="chmod 755 /etc/init.d/by-su"),
    Row("su-daemon", {"/etc/init.d/lone": SU_DAEMON_SCRIPT}, unit="lone.service", setup="chmod 755 /etc/init.d/lone"),
]
