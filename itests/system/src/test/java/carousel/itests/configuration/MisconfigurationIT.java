package carousel.itests.configuration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.ProgramRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code carousel check} and a running node report the mistakes in corosync.conf and in the settings files. */
class MisconfigurationIT {
    private static final String ZLIB = "knet_compression_model: zlib";

    /** Each section has one mistake. */
    private static final String SECTIONS = """
            quorum {
                provider: corosync_votequorum
                auto_tie_breaker_node: highest
            }
            sam {
                application {
                    name: shop
                    command: /bin/sleep 600
                    interval: 5s
                }
            }
            satellites {
                edge {
                    nodeid: 1
                    address: 127.0.0.21
                }
            }
            maglev {
                mtu: large
            }
            nozzle {
                name: noz0
                ipaddr: 192.0.2.0
                ipprefix: 33
            }
            resources {
                watchdog_timeout: 1000
            }
            notify {
                log: yes
            }
            """;

    @TempDir
    Path directory;

    private Path etc;

    @BeforeEach
    void makeDirectory() throws IOException {
        etc = Files.createDirectory(directory.resolve("etc"));
    }

    private static Path distribution(String name) {
        return Path.of(System.getProperty(name + ".dir"));
    }

    private String write(String totemLine, String sections) throws IOException {
        return Files.writeString(directory.resolve("corosync.conf"), """
            totem {
                version: 2
                cluster_name: checked
                %s
            }
            logging {
                to_stderr: yes
                to_syslog: no
            }
            nodelist {
                node {
                    name: here
                    nodeid: 1
                    ring0_addr: 127.0.0.1
                }
            }
            """.formatted(totemLine) + sections)
                .toString();
    }

    private ProgramRun run(String distribution, String command, String... arguments)
            throws IOException, InterruptedException {
        List<String> words = new ArrayList<>(List.of(
                distribution(distribution).resolve("bin/carousel").toString(),
                command,
                "--node",
                "here",
                "--etc",
                etc.toString()));
        words.addAll(List.of(arguments));
        return ProgramRun.of(directory, words);
    }

    private static void assertContains(String text, String... parts) {
        for (String part : parts) {
            assertTrue(text.contains(part), () -> "\"" + part + "\" is missing in:\n" + text);
        }
    }

    @Test
    void checkRunsTheParserOfEverySectionAndSettingsFile() throws Exception {
        Files.writeString(etc.resolve("carousel.notify.cfg"), "log = maybe\nwebhook.secret = hush${hush}\n");
        Files.setPosixFilePermissions(etc.resolve("carousel.notify.cfg"), PosixFilePermissions.fromString("rw-------"));
        Files.writeString(etc.resolve("carousel.metrics.cfg"), "http.port = 70000\n");
        Files.writeString(etc.resolve("carousel.console.cfg"), "http.port = http\n");
        Files.writeString(etc.resolve("carousel.administration.cfg"), "key = missing.key\ngroup = web\n");
        ProgramRun check = run("full", "check", write(ZLIB, SECTIONS));
        assertEquals(8, check.status(), check::toString);
        assertContains(
                check.errors(),
                "quorum: auto_tie_breaker_node",
                "sam: the application shop is not started",
                "satellites.edge: nodeid 1 is already used by a node of the ring",
                "maglev.mtu is \"large\"",
                "nozzle: the interface is not created",
                "watchdog_timeout",
                "the section notify is unknown",
                "carousel.notify.cfg: log is",
                "carousel.notify.cfg:2: the value of webhook.secret",
                "carousel.metrics.cfg: ",
                "carousel.console.cfg: ",
                "carousel.administration.cfg: the key \"group\" is unknown",
                "missing.key");
        assertFalse(check.errors().matches("(?s).*(hush|incomplete|\\.cfg has no effect).*"), check::errors);
    }

    @Test
    void checkNamesWhatTheDistributionLacks() throws Exception {
        Files.writeString(etc.resolve("carousel.notify.cfg"), "log = true\n");
        ProgramRun check = run("minimal", "check", write(ZLIB, SECTIONS));
        assertEquals(8, check.status(), check::toString);
        assertContains(
                check.errors(),
                "totem.knet_compression_model is 'zlib', which no bundle of this node offers",
                "lacks the bundle carousel.service.sam",
                "carousel.notify.cfg has no effect");
    }

    @Test
    void checkOfASatelliteReadsItsKey() throws Exception {
        ProgramRun check = run("satellite", "check", write(ZLIB, "satellites {\nsecretfile: /missing\n}\n"));
        assertEquals(8, check.status(), check::toString);
        assertContains(check.errors(), "no parent can connect to this satellite", "/missing");
    }

    @Test
    void nodeStartsOnlyIfTheMissingModelIsInDeploy() throws Exception {
        String file = write(ZLIB, "");
        Path deploy = Files.createDirectory(directory.resolve("deploy"));
        ProgramRun refused = run(
                "minimal",
                "node",
                "-c",
                file,
                "--deploy",
                deploy.toString(),
                "--state",
                directory.resolve("state").toString());
        assertEquals(8, refused.status(), refused::toString);
        assertContains(refused.errors(), "totem.knet_compression_model is 'zlib'");

        try (Stream<Path> jars = Files.list(distribution("standard").resolve("bundles"))) {
            Path zlib = jars.filter(jar -> jar.getFileName().toString().startsWith("carousel.compression.zlib-"))
                    .findFirst()
                    .orElseThrow();
            Files.copy(zlib, deploy.resolve("zlib.jar"));
        }
        NodeProcess node = new NodeProcess(
                distribution("minimal"),
                directory.resolve("node"),
                List.of(),
                "-c",
                file,
                "--node",
                "here",
                "--deploy",
                deploy.toString());
        try {
            node.awaitMembers(1);
        } finally {
            node.close();
        }
    }

    @Test
    void nodeLogsUnknownSectionsAndFilesAndReadsUtf8() throws Exception {
        Files.writeString(etc.resolve("carousel.metrics.cfg"), "\ufeffhttp.port = \"0\"\r\njmx.enabled = off\r\n");
        Files.writeString(
                etc.resolve("org.apache.felix.fileinstall-more.cfg"),
                "felix.fileinstall.dir = ${carousel.state}/more\n");
        Files.createDirectories(directory.resolve("node/state/more"));
        NodeProcess node = new NodeProcess(
                distribution("full"),
                directory.resolve("node"),
                List.of(),
                "-c",
                write("", "notify {\nlog: yes\n}\n"),
                "--node",
                "here",
                "--etc",
                etc.toString());
        try {
            Await.until("all bundles have started", () -> node.log().contains("framework up with"));
            // The factory configuration has FileInstall watch this directory, too.
            Files.writeString(node.state().resolve("more/carousel.metric.cfg"), "gr\u00fcn = hush${hush}\n");
            Await.until("the misspelt file is reported", () -> node.log().contains("metric.cfg has no effect"));
            assertContains(node.log(), "the section notify is unknown", "metric.cfg:1: the value of gr\u00fcn has a");
            assertFalse(node.log().matches("(?s).*(hush|metrics\\.cfg|more\\.cfg has no effect).*"), node::log);
        } finally {
            node.close();
        }
    }
}
