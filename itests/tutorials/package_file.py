"""Builds the Debian packages with the commands of the tutorials."""

from functools import cache
from pathlib import Path

from page import Commands, read_steps
from shell import Shell, StepFailed

# The tutorials build the packages in this place, and tell their readers to copy them to the machines under these names.
CLONE = "a clone"
PACKAGE_FILE = "carousel.deb"
SATELLITE_PACKAGE_FILE = "carousel-satellite.deb"


@cache
def build_package(root: Path, page: str = "getting-started") -> Path:
    """Returns the file of the package that a tutorial builds first. Only the first call builds it."""
    step = read_steps(root / "docs/tutorials" / f"{page}.md")[0]
    if not isinstance(step, Commands) or step.place != CLONE:
        raise StepFailed(f"the tutorial {page} does not begin with the build of a package")
    path = Shell(CLONE, [], str(root)).perform(step).splitlines()[-1]
    if not path.endswith(".deb"):
        raise StepFailed(f"the last line of the build's output is not the package's path: {path}")
    return Path(path)
