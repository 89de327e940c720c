"""Makes a release directory with a throwaway key, checks its files, and serves it."""

import os
import re
import subprocess
import sys
import tempfile
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import replace
from pathlib import Path

from page import Commands, File, Step
from previous import build_previous_package
from shell import Shell, StepFailed, expect

# The machines' switch has this address.
SERVER_ADDRESS = "192.0.2.254"
SERVER_PORT = 8000
URL = f"http://{SERVER_ADDRESS}:{SERVER_PORT}"

LIBRARIES = ("carousel.api", "carousel.blocks", "carousel.embedded", "carousel-spring-boot-starter")

CHECK_DOWNLOADS = """
gpg --dearmor < signing-key.asc > "$GNUPGHOME/published.gpg"
cd downloads/*
gpgv --keyring "$GNUPGHOME/published.gpg" SHA256SUMS.asc SHA256SUMS
sha256sum --check SHA256SUMS
"""


def make_release(root: Path, work: Path, with_previous: bool) -> Path:
    """Returns a new release directory, whose apt repository has the previous release too if that is requested."""
    release = work / "release"
    with tempfile.TemporaryDirectory(prefix="carousel-key-") as keys:
        clone = Shell("clone", ["env", f"GNUPGHOME={keys}"], str(root))
        try:
            clone.run("gpg --batch --passphrase '' --quick-generate-key 'Throwaway test key' ed25519 sign 2d")
            command = f"./carousel release '{release}' --key 'Throwaway test key' --url {URL}/"
            if with_previous:
                previous = os.environ.get("TUTORIAL_PREVIOUS_PACKAGE") or build_previous_package(
                    Path(clone.run("./carousel dist full --deb").splitlines()[-1]), work
                )
                command += f" --package '{previous}'"
            clone.run(command)
            expect("already has the release" in clone.attempt(command).stdout, "a release can be overwritten")
            replace(clone, directory=str(release)).run(CHECK_DOWNLOADS)
        finally:
            clone.run("gpgconf --kill gpg-agent")
    check_files(release)
    return release


def check_files(release: Path) -> None:
    for link in re.findall(r'href="([^"]*)"', (release / "index.html").read_text()):
        expect((release / link).is_file(), f"index.html links to the missing file {link}")
    artifacts = release / "maven/carousel"
    for library in LIBRARIES:
        for kind in ("sources", "javadoc"):
            expect(any(artifacts.glob(f"{library}/*/*-{kind}.jar")), f"{library} has no {kind}")
    bom = next(artifacts.glob("carousel.bom/*/*.pom")).read_text()
    for name in re.findall(r"<groupId>carousel</groupId><artifactId>(.*)</artifactId>", bom):
        expect(any(artifacts.glob(f"{name}/*/{name}-*.pom")), f"the BOM names the missing artifact {name}")
    index = next(release.glob("osgi/*/index.xml"))
    # A URN stands for a part of a multi-release jar.
    for url in re.findall(r'name="url" value="(?!urn:)([^"]*)"', index.read_text()):
        expect((index.parent / url).is_file() and "/" not in url, f"the OSGi index names the missing file {url}")
    features = next(artifacts.glob("carousel.karaf/*/*-features.xml")).read_text()
    for url in re.findall(r"mvn:carousel/([^<]*)<", features):
        name, version, *kind = url.split("/")
        suffix = f"-{kind[1]}.{kind[0]}" if kind else ".jar"
        expect((artifacts / name / version / f"{name}-{version}{suffix}").is_file(), f"Karaf's features lack {url}")


@contextmanager
def serve(release: Path, address: str, port: int, prefix: Sequence[str] = ()) -> Iterator[str]:
    """Runs a static web server, and yields its URL. The prefix enters a network, and port 0 selects a free port."""
    server = [sys.executable, "-u", "-m", "http.server", "--bind", address, "--directory", str(release), str(port)]
    with subprocess.Popen([*prefix, *server], stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True) as process:
        try:
            listening = re.search(r" port (\d+) ", process.stdout.readline() if process.stdout else "")
            if listening is None:
                raise StepFailed(f"the web server cannot listen on {address}")
            yield f"http://{address}:{listening.group(1)}"
        finally:
            process.terminate()


def with_url(step: Step, url: str) -> Step:
    """Replaces the manual's placeholder, as a reader does."""
    if isinstance(step, Commands):
        return replace(step, script=step.script.replace("RELEASE_URL", url))
    if isinstance(step, File):
        return replace(step, content=step.content.replace("RELEASE_URL", url))
    return step
