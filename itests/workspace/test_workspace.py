"""Builds a copy of this checkout with bnd alone, compares its jars with Maven's, and runs a node from them.

Run it with ".ci/part workspace". It needs root, Corosync, Maven's build and bnd's command line in target.
"""

import contextlib
import functools
import http.server
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
import unittest
import zipfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.append(str(ROOT / "itests/deployment"))

from waiting import tail, until  # noqa: E402

BND = ROOT / "target/biz.aQute.bnd.jar"
TIMEOUT_SECONDS = 600


def run(*command, cwd=None, env=None):
    return subprocess.run(
        command,
        cwd=cwd,
        env=env,
        text=True,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        timeout=TIMEOUT_SECONDS,
        check=False,
    )


def mirror(mirror_of, url):
    return f"<mirror>\n  <id>site</id>\n  <url>{url}</url>\n  <mirrorOf>{mirror_of}</mirrorOf>\n</mirror>\n"


def write_settings(home, mirrors):
    (home / ".m2").mkdir(parents=True, exist_ok=True)
    (home / ".m2/settings.xml").write_text(f"<settings><mirrors>\n{mirrors}</mirrors></settings>\n")


class MirrorTest(unittest.TestCase):
    def test_finds_the_first_mirror_of_central(self):
        for mirrors, expected in [
            ("", ""),
            (mirror("*", "a"), "a"),
            (mirror("other", "a") + mirror("other, central", "b") + mirror("*", "c"), "b"),
            (mirror("*", "a") + mirror("central", "<![CDATA[b]]>"), "b"),
            (mirror("*,!central-snapshots", "${env.SITE}/b"), "a/b"),
            (mirror("*,!central", "a") + mirror("external:http:*", "b"), ""),
            (f"<!-- {mirror('*', 'a')} -->{mirror('external:*', 'b')}<!-- x -->".replace("\n", "\r\n"), "b"),
        ]:
            with self.subTest(mirrors), tempfile.TemporaryDirectory() as home:
                write_settings(Path(home), mirrors)
                found = run(
                    ROOT / "cnf/workspace/find-mirror",
                    env={**os.environ, "HOME": home, "MAVEN_HOME": home, "SITE": "a"},
                )
                self.assertEqual((0, expected), (found.returncode, found.stdout.strip()))


class Repository(http.server.SimpleHTTPRequestHandler):
    """Serves the libraries that Maven has downloaded."""

    served = set()

    def log_message(self, *_):
        self.served.add(self.path)


class WorkspaceTest(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.home = Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.workspace = cls.home / "a clone"
        for name in run("git", "ls-files", "--cached", "--others", "--exclude-standard", cwd=ROOT).stdout.splitlines():
            if (ROOT / name).is_file():
                (cls.workspace / name).parent.mkdir(parents=True, exist_ok=True)
                shutil.copy(ROOT / name, cls.workspace / name)
        handler = functools.partial(Repository, directory=Path.home() / ".m2/repository")
        server = cls.enterClassContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), handler))
        threading.Thread(target=server.serve_forever).start()
        cls.addClassCleanup(server.shutdown)
        write_settings(cls.home, mirror("central", f"http://127.0.0.1:{server.server_port}"))
        cls.command = [
            "env",
            f"HOME={cls.home}",
            "java",
            "-XX:TieredStopAtLevel=1",
            f"-Duser.home={cls.home}",
            "-jar",
            BND,
        ]
        cls.build_output = cls.bnd("build")

    @classmethod
    def bnd(cls, *arguments):
        done = run(*cls.command, *arguments, cwd=cls.workspace)
        if done.returncode:
            raise AssertionError(f"bnd {arguments} failed:\n{done.stdout}")
        return done.stdout

    def compare(self):
        done = run(ROOT / "cnf/workspace/compare", self.workspace)
        return done.returncode, done.stdout

    @contextlib.contextmanager
    def changed(self, name, old, new):
        file = self.workspace / name
        before = file.read_text()
        self.assertRegex(before, old)
        file.write_text(re.sub(old, new, before, count=1))
        try:
            yield
        finally:
            file.write_text(before)

    def test_both_builds_give_the_same_jars(self):
        self.assertEqual("", self.build_output)
        status, output = self.compare()
        self.assertEqual(0, status, output)

    def test_libraries_come_from_the_mirror_or_else_from_central(self):
        self.assertTrue([path for path in Repository.served if re.search(r"/netty-buffer-.*\.jar$", path)])
        self.assertRegex(self.bnd("macro", "-p", "bundles", "maven.central"), r"^https://[^'\s]+/maven2/?\s*$")

    def test_comparison_names_another_version_of_a_library(self):
        with self.changed("cnf/workspace/libraries.bnd", r"org.tukaani:xz:\S+", "org.tukaani:xz:1.9"):
            status, output = self.compare()
        self.assertEqual(1, status)
        self.assertIn("org.tukaani:xz:1.9", output)

    def test_comparison_names_a_missing_header(self):
        self.addCleanup(self.bnd, "build", "-P", "bundles")
        with self.changed("bundles/coordination/bnd.bnd", "Automatic-Module-Name: .*", ""):
            self.bnd("build", "-P", "bundles")
            status, output = self.compare()
        self.assertEqual(1, status)
        self.assertIn("carousel.blocks: only Maven has the header Automatic-Module-Name", output)

    def test_provider_gets_a_new_package_that_uses_shared_code(self):
        self.addCleanup(self.bnd, "build", "-P", "compression-providers")
        package = self.workspace / "compression-providers/zlib/src/main/java/carousel/compression/zlib/added"
        package.mkdir()
        self.addCleanup(shutil.rmtree, package)
        (package / "Added.java").write_text(
            "package carousel.compression.zlib.added; class Added { carousel.text.value.Booleans shared; }"
        )
        self.bnd("build", "-P", "compression-providers")
        with zipfile.ZipFile(self.workspace / "compression-providers/generated/carousel.compression.zlib.jar") as jar:
            self.assertIn("carousel/compression/zlib/added/Added.class", jar.namelist())
            self.assertIn(b"carousel.text.value", jar.read("META-INF/MANIFEST.MF").replace(b"\r\n ", b""))

    def test_compile_error_keeps_the_last_good_classes_in_the_jars(self):
        self.addCleanup(self.bnd, "build", "-P", "compression-providers")
        source = "compression-providers/zlib/src/main/java/carousel/compression/zlib/internal/ZlibProvider.java"
        with self.changed(source, r"\Z", "class Broken { int x = y; }"):
            done = run(*self.command, "build", "-P", "compression-providers", cwd=self.workspace)
        self.assertNotEqual(0, done.returncode)
        self.assertIn("cannot find symbol", done.stdout)
        self.assertEqual((0, "Both builds give the same jars.\n"), self.compare())

    def test_resolves_a_file_of_the_user(self):
        file = self.workspace / "launcher/own.bndrun"
        file.write_text(
            "-include: distributions/base.bndrun\n"
            "-runrequires: carousel.engine;filter:='(name=totem)', carousel.compression;filter:='(model=zstd)'\n"
        )
        self.bnd("resolve", "resolve", "-W", "launcher/own.bndrun")
        for bundle in ("carousel.totem;", "carousel.compression.zstd;", "com.github.luben.zstd-jni;"):
            self.assertIn(bundle, file.read_text())
        self.assertNotIn("carousel.compression.lz4", file.read_text())

    def start(self, *command, **options):
        process = subprocess.Popen(
            command, stdin=subprocess.PIPE, text=True, bufsize=1, start_new_session=True, **options
        )
        self.enterContext(process)
        self.addCleanup(lambda: process.poll() is None and os.killpg(process.pid, signal.SIGKILL))
        return process

    def test_node_joins_corosync_and_gets_a_rebuilt_transport(self):
        cluster = [ROOT / "itests/native/corosync-cluster", "--name", f"bnd{os.getpid()}"]
        self.addCleanup(run, *cluster, "down")
        up = run(*cluster, "up", "--nodes", "1", "--leave-slot", "1", "--crypto", "aes256/sha256", "--token", "10000")
        self.assertEqual(0, up.returncode, up.stdout)
        client, log = self.home / "cpgpeer", self.home / "node.log"
        run("cc", "-o", client, ROOT / "itests/native/cpgpeer.c", "-lcpg", "-lcorosync_common").check_returncode()
        wait = functools.partial(
            until, logs={"bnd": lambda: tail(log), "node 2": lambda: run(*cluster, "log", "2").stdout}
        )

        properties = "-runproperties: carousel.conf=/etc/corosync/corosync.conf, carousel.state=/var/lib/corosync\n"
        self.enterContext(self.changed("launcher/run.bndrun", r"\Z", properties))
        node = self.start(
            *cluster,
            "exec",
            "2",
            *self.command,
            "run",
            self.workspace / "launcher/run.bndrun",
            stdout=self.enterContext(log.open("w")),
            stderr=subprocess.STDOUT,
        )
        wait("the ring has both nodes", lambda: "Members[2]: 1 2" in run(*cluster, "log", "2").stdout)
        events = [self.home / f"client{number}.log" for number in (1, 2)]
        clients = []
        for number, file in enumerate(events, 1):
            file.touch()
            clients.append(self.start(*cluster, "exec", str(number), client, "group", file, stdout=subprocess.DEVNULL))
        wait("both clients have joined", lambda: all(re.search("^C 2 ", file.read_text(), re.M) for file in events))

        def exchange(total):
            for each in clients:
                each.stdin.write(f"send 1 {total} =5000\n")
            messages = functools.partial(re.findall, "(?m)^M .*")
            wait(
                f"{total} messages have arrived",
                lambda: all(len(messages(file.read_text())) == total for file in events),
            )
            self.assertEqual(*(messages(file.read_text()) for file in events))

        exchange(2)
        rings = re.findall("(?m)^R .*", events[0].read_text())
        self.addCleanup(self.bnd, "build", "-P", "transports")
        source = "transports/udp/src/main/java/carousel/transport/udp/internal/UdpTransportProvider.java"
        with self.changed(
            source, r"(?m)^(public |final )*class .*\{$", r'\g<0> static { System.out.println("rebuilt udp"); }'
        ):
            self.bnd("build", "-P", "transports")
            wait("the node runs the rebuilt transport", lambda: "rebuilt udp" in log.read_text())
            exchange(4)
            self.assertEqual(rings, re.findall("(?m)^R .*", events[0].read_text()))
            node.stdin.write("carousel:ring\n")
            wait("the shell responds", lambda: re.search(r"State +OPERATIONAL", log.read_text()))
            node.stdin.write("carousel:shutdown\n")
            wait("the node has exited", lambda: node.poll() is not None)
            self.assertEqual(0, node.returncode, tail(log))
