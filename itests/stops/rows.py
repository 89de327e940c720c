"""The rows of the table: the ways to run the same Redis server as a singleton."""

from collections.abc import Mapping
from typing import NamedTuple

# All hosts share this directory, which has one subdirectory for each row.
SHARED = "/srv/shared"
SERVE = "/opt/serve"
UNITS = "/etc/systemd/system"
ALIASED_UNIT = "aliased.service"

WRAPPER = f"""#!/bin/sh
{SERVE} {SHARED}/wrapper
echo "The server has exited with status $?."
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


def notifying_unit(directory: str) -> str:
    return f"[Service]\nType=notify\nExecStart={SERVE} {SHARED}/{directory} --supervised systemd\n"


class Row(NamedTuple):
    """The name is also that of the singleton, its floating address and its directory. A row has a command or a unit."""

    name: str
    files: Mapping[str, str]
    command: str = ""
    unit: str = ""
    # A shell script that completes the installation on each host.
    setup: str = ""


ROWS = [
    Row("command", {}, command=f"{SERVE} {SHARED}/command"),
    Row("wrapper", {"/opt/wrapper": WRAPPER}, command="/opt/wrapper", setup="chmod 755 /opt/wrapper"),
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
]
