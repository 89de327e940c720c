"""Builds the Debian package with the command of the first tutorial."""

from functools import cache
from pathlib import Path

from page import Commands, read_steps
from shell import Shell, StepFailed

# The tutorials build the package in this place, and tell their readers to copy it to each machine under this name.
CLONE = "a clone"
PACKAGE_FILE = "carousel.deb"


@cache
def build_package(root: Path) -> Path:
    """Returns the package's file. Only the first call builds it."""
    step = read_steps(root / "docs/tutorials/getting-started.md")[0]
    if not isinstance(step, Commands) or step.place != CLONE:
        raise StepFailed("the first tutorial does not begin with the build of the package")
    path = Shell(CLONE, [], str(root)).perform(step).splitlines()[-1]
    if not path.endswith(".deb"):
        raise StepFailed(f"the last line of the build's output is not the package's path: {path}")
    return Path(path)
