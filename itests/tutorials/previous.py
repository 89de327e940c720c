"""Assembles the Debian package of the previous release from the test resources."""

from pathlib import Path

from shell import Shell

DEFINITION = Path(__file__).resolve().parents[1] / "doubles/src/main/resources/previous-release.properties"
PREVIOUS_VERSION = DEFINITION.read_text().partition("previous.release=")[2].split()[0]

# The programs, bundles and maintainer scripts are the release's own. The third-party libraries and the files outside
# /usr/share/carousel come from the current package, as in EarlierDistribution.java.
ASSEMBLE = """
dpkg-deb --extract "$(./carousel dist full --deb | tail -n 1)" "$TREE"
cd "$TREE/usr/share/carousel"
rm -r bin defaults package-scripts templates bundles/carousel.* lib/carousel.*
tar -xzf "$ARCHIVE" bin bundles defaults lib package-scripts
for jars in bundles lib; do
    (cd $jars && ls -- *.jar > LIST)
done
tar -xzf "$ARCHIVE" -C "$TREE" DEBIAN
dpkg-deb -Zgzip -z1 --build "$TREE" "$TREE.deb"
"""


def build_previous_package(root: Path, work: Path) -> Path:
    variables = [f"TREE={work}/previous", f"ARCHIVE={root}/itests/src/test/resources/full-{PREVIOUS_VERSION}.tar.gz"]
    Shell("clone", ["env", *variables], str(root)).run(ASSEMBLE)
    return work / "previous.deb"
