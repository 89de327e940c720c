package carousel.itests.monitoring;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.BackgroundRun;
import carousel.itests.fixture.Clients;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.ProgramRun;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One node with receivers that fail, query the node or have secrets. */
class NotificationsIT {
    private static final String SECRET = "S3CRET";

    private static final String CONFIGURATION = """
            totem {
                version: 2
                cluster_name: notifications
                crypto_cipher: none
                crypto_hash: none
            }
            system {
                sched_rr: no
            }
            logging {
                to_stderr: yes
                to_syslog: no
                debug: on
            }
            quorum {
                provider: corosync_votequorum
            }
            nodelist {
                node {
                    name: one
                    nodeid: 1
                    ring0_addr: 127.0.0.1
                }
            }
            sam {
                application {
                    name: clock
                    command: sleep 3600
                    singleton: yes
                }
                application {
                    name: shop
                    command: sh -c 'echo $DATABASE; exit 1'
                    recovery: quit
                    environment {
                        DATABASE: postgres://shop:S3CRET-database@db.example/shop
                    }
                }
            }
            """;

    /** Like the standard policy of the system bus, it allows signals but no bus names. */
    @TempDir
    static Path directory;

    private static NodeProcess node;

    @BeforeAll
    static void start() throws Exception {
        Optional<String> missing = Clients.missing();
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        Path configuration = Files.writeString(directory.resolve("corosync.conf"), CONFIGURATION);
        node = new NodeProcess(
                Path.of(System.getProperty("full.dir")),
                directory.resolve("node"),
                List.of(),
                "-c",
                configuration.toString(),
                "--node",
                "one");
        Await.until("the node is ready", () -> Files.exists(node.state().resolve("ready")));
    }

    @AfterAll
    static void stop() throws InterruptedException {
        if (node != null) {
            assertEquals(0, node.stop(), node::log);
        }
    }

    /** After a settings change, the node's first event reports its quorum. */
    private static void configure(String settings) throws IOException {
        Path privateFile = Files.writeString(Files.createTempFile(directory, "notify", null), settings);
        Files.move(privateFile, directory.resolve("node/etc/carousel.notify.cfg"), StandardCopyOption.ATOMIC_MOVE);
    }

    private static void awaitLog(String text) throws InterruptedException {
        Await.until("the log has \"" + text + "\"", () -> node.log().contains(text));
    }

    @Test
    void commandThatQueriesTheNodeIsDetected() throws Exception {
        Path program = Files.writeString(directory.resolve("query"), "#!/bin/sh\nexec corosync-quorumtool -s\n");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
        configure("command = " + program + "\n");
        awaitLog("command runs the client corosync-quorum when it handles an event.");
    }

    @Test
    void signalsNeedNoBusName() throws Exception {
        Path socket = directory.resolve("bus");
        Path policy = Files.writeString(directory.resolve("bus.conf"), """
            <busconfig>
              <listen>unix:path=%s</listen>
              <policy context="default">
                <allow user="*"/>
                <allow send_destination="*"/>
                <allow receive_sender="*"/>
                <deny own="*"/>
              </policy>
            </busconfig>
            """.formatted(socket));
        try (BackgroundRun bus = new BackgroundRun(
                directory, List.of("dbus-daemon", "--nofork", "--print-address", "--config-file=" + policy))) {
            bus.awaitText("unix:path=");
            try (BackgroundRun signals = new BackgroundRun(
                    directory, List.of("dbus-monitor", "--address", "unix:path=" + socket, "interface=org.corosync"))) {
                signals.awaitText("NameAcquired");
                configure("dbus = unix:path=" + socket + "\n");
                signals.awaitText("member=QuorumStateChange");
                configure("dbus = unix:path=" + socket + "\ndbus.events = problem, singleton\n");
                signals.awaitText("member=CarouselEvent");
                signals.awaitText("Application shop has failed.");
                Await.untilAsserted(
                        "the node owns the singleton",
                        () -> assertTrue(node.shell("cmapctl runtime.sam.owner").contains("= 1"), node::log));
                node.shell("sam stop clock");
                signals.awaitText("string \"lost\"");
                node.shell("sam start clock");
                signals.awaitText("string \"gained\"");
            }
        }
        assertFalse(node.log().contains("did not accept the signal"), node::log);
    }

    private static BackgroundRun snmpManager(String user) throws IOException {
        Path home = Files.createDirectory(directory.resolve(user));
        Path settings = Files.writeString(
                home.resolve("settings"),
                "createUser %s SHA-256 first-password AES second-password%nauthUser log %s priv%n"
                        .formatted(user, user));

        return new BackgroundRun(
                directory,
                List.of(
                        "env SNMP_PERSISTENT_DIR=%s MIBS= /usr/sbin/snmptrapd -f -C -c %s -X -n -On -Lo udp:127.0.0.1:1620"
                                .formatted(home, settings)
                                .split(" ", -1)));
    }

    @Test
    void informIsRepeatedAfterAReport() throws Exception {
        assumeTrue(Files.exists(Path.of("/usr/sbin/snmptrapd")), "skipped: snmptrapd is missing (.ci/run installs it)");
        try (BackgroundRun manager = snmpManager("other")) {
            manager.awaitText("NET-SNMP version");
            configure("""
                    snmp.managers = 127.0.0.1:1620
                    snmp.user = watcher
                    snmp.authentication = first-password
                    snmp.privacy = second-password
                    snmp.inform = true
                    """);
            awaitLog("the manager sent a Report: it does not know snmp.user");
        }
        try (BackgroundRun manager = snmpManager("watcher")) {
            manager.awaitText("\"quorate\"");
        }
    }

    @Test
    void failingEventIsDroppedAndNoSecretIsRecorded() throws Exception {
        List<String> accepted = new CopyOnWriteArrayList<>();
        HttpServer webhook = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        webhook.createContext("/", exchange -> {
            String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            boolean isBad = body.contains("\"event\": \"quorum\"");
            if (!isBad) {
                accepted.add(body);
            }
            exchange.sendResponseHeaders(isBad ? 500 : 204, -1);
            exchange.close();
        });
        webhook.start();
        try {
            configure("""
                    webhook = http://ops:S3CRET-password@127.0.0.1:%d/S3CRET-path
                    webhook.events = quorum, application
                    webhook.secret = S3CRET-signature
                    snmp.managers = 127.0.0.1:1162
                    snmp.community = S3CRET-community
                    S3CRET-on-its-own-line
                    """.formatted(webhook.getAddress().getPort()));
            awaitLog("Cannot deliver events to webhook: it responded with status 500.");
            assertEquals(
                    0,
                    ProgramRun.of(directory, List.of("corosync-cmapctl", "totem.version"))
                            .status());
            awaitLog("is now quorate) for webhook: it responded with status 500.");
            assertTrue(
                    accepted.get(0).matches(".*\"application\".*\"time\": \"20.*Z\", \"sequence\": 2}"),
                    accepted::toString);
        } finally {
            webhook.stop(0);
        }
        awaitLog("Output of shop: ");
        assertFalse(node.log().contains(SECRET), node::log);
        Path archive = directory.resolve("incident.zip");
        node.shell("incident " + archive);
        try (ZipFile files = new ZipFile(archive.toFile())) {
            assertTrue(files.getEntry("node1/fdata").getSize() > 0);
            for (ZipEntry file : Collections.list(files.entries())) {
                assertFalse(
                        new String(files.getInputStream(file).readAllBytes(), ISO_8859_1).contains(SECRET),
                        file::getName);
            }
        }
    }
}
