"""Assembles the Debian package of the previous release from the test resources."""

import subprocess
from pathlib import Path

TESTS = Path(__file__).resolve().parents[1]
DEFINITION = TESTS / "doubles/src/main/resources/previous-release.properties"
PREVIOUS_VERSION = DEFINITION.read_text().partition("previous.release=")[2].split()[0]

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


def build_previous_package(current: Path, work: Path) -> Path:
    archive = TESTS / f"src/test/resources/full-{PREVIOUS_VERSION}.tar.gz"
    variables = [f"CURRENT={current}", f"TREE={work}/previous", f"ARCHIVE={archive}"]
    subprocess.run(["env", *variables, "bash", "-ec", ASSEMBLE], check=True, stdout=subprocess.DEVNULL)
    return work / "previous.deb"
