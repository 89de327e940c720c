"""Runs a tutorial as an ordinary user, who has a release directory but cannot see this clone."""

import os
import shlex
import shutil
import subprocess
import sys
from dataclasses import replace
from pathlib import Path

from page import Commands, Step
from shell import Shell, StepFailed
from tasks import Failed

CLONE = Path(__file__).resolve().parents[2]
USER_ID = 64002

# The user exists only in these namespaces. When the input is closed, the kernel ends all processes in them.
PREPARE = """
ip link set lo up
{ cat /etc/passwd && echo "reader:x:$USER_ID:$USER_ID::$WORK:/bin/sh"; } > "$WORK/passwd"
mount --bind "$WORK/passwd" /etc/passwd
mount --bind -o ro "$RELEASE" "$WORK/release"
mount -t tmpfs tmpfs "$CLONE"
mount -t tmpfs -o mode=1777 tmpfs /dev/shm
echo
cat
"""


def as_ordinary_user(steps: list[Step], release: Path, work: Path) -> None:
    """Maven runs in this host's network, because it may download plugins. All other commands have only loopback."""
    project = work / "project"
    project.mkdir()
    (work / "release").mkdir()
    # The copy saves downloads. It must not have Carousel's artifacts, or the release would not be tested.
    downloads = Path.home() / ".m2/repository"
    shutil.copytree(
        downloads,
        work / ".m2/repository",
        ignore=lambda directory, _: ["carousel", "example"] if Path(directory) == downloads else [],
    )
    subprocess.run(["chown", "-R", f"{USER_ID}:{USER_ID}", str(work)], check=True)
    variables = {"USER_ID": str(USER_ID), "WORK": str(work), "RELEASE": str(release), "CLONE": str(CLONE)}
    holder = ["unshare", "--net", "--pid", "--fork", "--mount-proc", "sh", "-ec", PREPARE]
    with subprocess.Popen(
        holder, stdin=subprocess.PIPE, stdout=subprocess.PIPE, env=os.environ | variables, cwd="/"
    ) as namespaces:
        if namespaces.stdout is None or not namespaces.stdout.readline():
            raise StepFailed("could not create the namespaces")
        links = f"/proc/{namespaces.pid}/ns"
        enter = ["nsenter", f"--mount={links}/mnt", f"--pid={links}/pid_for_children"]
        user = ["setpriv", f"--reuid={USER_ID}", f"--regid={USER_ID}", "--clear-groups", "env", f"HOME={work}"]
        # These builds end before the optimising compiler pays off.
        user.append("MAVEN_OPTS=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC")
        try:
            for step in steps:
                network = [f"--net={links}/net"]
                if isinstance(step, Commands):
                    network = [] if "mvn " in step.script else network
                    path = shlex.quote(str(work / "release"))
                    step = replace(step, script=step.script.replace("RELEASE_DIRECTORY", path))
                Shell("project", [*enter, *network, *user], str(project)).perform(step)
        except Failed:
            for log in sorted([*project.glob("*.log"), *project.glob("*/target/failsafe-reports/*.txt")]):
                print(f"{log.relative_to(project)}:\n{log.read_text(errors='replace')[-20_000:]}", file=sys.stderr)
            raise
