"""Builds and installs the programs that a benchmark runs."""

import os
import shutil
from collections.abc import Iterable
from pathlib import Path

from harness import processes
from harness.failure import Failure

ROOT = Path(__file__).resolve().parents[3]
MAVEN_TIMEOUT_SECONDS = 3600
LOAD_MODULE = "itests/load"


def maven(modules: Iterable[str]) -> None:
    command = ["cnf/maven", "-B", "-q", "package", "-Dmaven.test.skip=true", "-pl", ",".join(modules), "-am"]
    processes.run(command, MAVEN_TIMEOUT_SECONDS, cwd=ROOT)


def compile_client(name: str, directory: Path, library: str = "cpg") -> Path:
    """Compiles a client of a C library from itests/benchmarks/native into the directory."""
    program = directory / name
    source = ROOT / f"itests/benchmarks/native/{name}.c"
    processes.run(["cc", "-O2", "-o", program, source, f"-l{library}", "-lpthread"])
    return program


def built_file(tree: Path, *patterns: str) -> Path:
    """Returns the newest file in the source tree that matches one of the patterns."""
    paths = [path for pattern in patterns for path in tree.glob(pattern)]
    if not paths:
        raise Failure(f"{tree / patterns[0]} does not exist; run mvn package -DskipTests in {tree}")
    return max(paths, key=os.path.getmtime)


def distribution_module(name: str) -> str:
    return f"launcher/distributions/{name}"


def load_bundle(tree: Path) -> Path:
    """Returns the bundle that sends messages from inside a node."""
    jars = f"{LOAD_MODULE}/target/carousel.itest.load-"
    return built_file(tree, jars + "*[0-9].jar", jars + "*-SNAPSHOT.jar")


def java_environment(java_home: Path | None) -> dict[str, str]:
    return {**os.environ, "JAVA_HOME": str(java_home)} if java_home else dict(os.environ)


def install(distribution: Path, home: Path, bundles: Iterable[Path] = (), java_home: Path | None = None) -> None:
    """Copies a built distribution, adds bundles, and creates the start-up caches, as the Debian package does."""
    shutil.copytree(distribution, home, symlinks=True)
    for bundle in bundles:
        shutil.copy(bundle, home / "bundles")
        with (home / "bundles/LIST").open("a") as listing:
            print(bundle.name, file=listing)
    processes.run([home / "bin/carousel-archive"], env=java_environment(java_home))
