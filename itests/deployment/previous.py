"""Assembles the Debian package and the distribution of the previous release from the test resources."""

import subprocess
from pathlib import Path

TESTS = Path(__file__).resolve().parents[1]
DEFINITION = TESTS / "doubles/src/main/resources/previous-release.properties"
PREVIOUS_VERSION = DEFINITION.read_text().partition("previous.release=")[2].split()[0]
ARCHIVE = TESTS / f"system/src/test/resources/full-{PREVIOUS_VERSION}.tar.gz"

# The programs, bundles and maintainer scripts are the release's own. The third-party libraries and the files outside
# /usr/share/carousel come from the current package, as in EarlierDistribution.java.
ASSEMBLE = """
dpkg-deb --extract "$CURRENT" "$TREE"
cd "$TREE/usr/share/carousel"
rm -r bin defaults package-scripts templates bundles/carousel.* lib/carousel.*
tar -xzf "$ARCHIVE" bin bundles defaults lib package-scripts
for jars in bundles lib; do
    (cd $jars && ls -- *.jar > LIST)
done
tar -xzf "$ARCHIVE" -C "$TREE" DEBIAN
dpkg-deb -Zgzip -z1 --build "$TREE" "$TREE.deb"
"""

UNPACK = """
mkdir -p "$TREE"/{bundles,lib}
tar -xzf "$ARCHIVE" -C "$TREE" --exclude=DEBIAN
for jars in bundles lib; do
    find "$CURRENT/$jars" -maxdepth 1 -name '*.jar' ! -name 'carousel.*' -exec cp {} "$TREE/$jars" ';'
    (cd "$TREE/$jars" && ls -- *.jar > LIST)
done
"""


def _run(script: str, current: Path, work: Path) -> None:
    variables = [f"CURRENT={current}", f"TREE={work}/previous", f"ARCHIVE={ARCHIVE}"]
    subprocess.run(["env", *variables, "bash", "-ec", script], check=True, stdout=subprocess.DEVNULL)


def build_previous_package(current: Path, work: Path) -> Path:
    _run(ASSEMBLE, current, work)
    return work / "previous.deb"


def unpack_previous_distribution(current: Path, work: Path) -> Path:
    """Unpacks the distribution full, with the third-party libraries of the current one."""
    _run(UNPACK, current, work)
    return work / "previous"
