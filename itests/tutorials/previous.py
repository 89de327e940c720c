"""Assembles the Debian package of the previous release from the test resources."""

from pathlib import Path

from shell import Shell

PREVIOUS_VERSION = "0.5.0"
COMMIT = "37df601d"

# The programs, bundles and maintainer scripts are the release's own. The third-party libraries and the files outside
# /usr/share/carousel come from the current package, as in EarlierDistribution.java.
ASSEMBLE = """
dpkg-deb --extract "$(./carousel dist full --deb | tail -n 1)" "$TREE"
cd "$TREE/usr/share/carousel"
rm -r bin defaults package-scripts templates bundles/carousel.* lib/carousel.*
tar -xzf "$RESOURCES/full-$COMMIT.tar.gz" bin bundles defaults lib package-scripts
for jars in bundles lib; do
    (cd $jars && ls -- *.jar > LIST)
done
mkdir "$TREE/DEBIAN"
tar -xzf "$RESOURCES/debian-control-$COMMIT.tar.gz" -C "$TREE/DEBIAN"
dpkg-deb -Zgzip -z1 --build "$TREE" "$TREE.deb"
"""


def build_previous_package(root: Path, work: Path) -> Path:
    variables = [f"TREE={work}/previous", f"RESOURCES={root}/itests/src/test/resources", f"COMMIT={COMMIT}"]
    Shell("clone", ["env", *variables], str(root)).run(ASSEMBLE)
    return work / "previous.deb"
