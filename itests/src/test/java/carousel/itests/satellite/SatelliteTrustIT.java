package carousel.itests.satellite;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.ProgramRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A satellite that is called by its name, and has no key of the ring. */
class SatelliteTrustIT {
    private static final String CONFIGURATION = """
            totem {
                version: 2
                cluster_name: trust
            }
            nodelist {
                node {
                    name: self
                    nodeid: %d
                    ring0_addr: 127.0.0.1
                }
            }
            logging {
                to_stderr: yes
                to_syslog: no
            }
            satellites {
                %s
                edge {
                    nodeid: 1001
                    address: localhost
                }
            }
            """;

    @TempDir
    Path directory;

    private final List<NodeProcess> nodes = new ArrayList<>();

    @AfterEach
    void stop() throws InterruptedException {
        for (NodeProcess node : nodes) {
            node.close();
        }
    }

    private Path configure(int id, String trust) throws IOException {
        return Files.writeString(directory.resolve(id + ".conf"), CONFIGURATION.formatted(id, trust));
    }

    private NodeProcess start(String distribution, int id, String trust) throws IOException, InterruptedException {
        NodeProcess node = new NodeProcess(
                Path.of(System.getProperty(distribution + ".dir")),
                directory.resolve(distribution),
                List.of(),
                "-c",
                configure(id, trust).toString(),
                "--node",
                "self");
        nodes.add(node);
        return node;
    }

    private static void awaitHeld(NodeProcess parent) throws InterruptedException {
        Await.untilAsserted(
                "the satellite has its parent",
                () -> assertEquals("1001 (edge) parent 1", parent.shell("carousel:satellites"), parent::log));
    }

    private static void awaitOutput(NodeProcess node, String command, String text) throws InterruptedException {
        Await.untilAsserted(command + " prints " + text, () -> {
            String output = node.shell(command);
            assertTrue(output.contains(text), output);
        });
    }

    private String secret(String letter) throws IOException {
        return "secretfile: " + Files.writeString(directory.resolve(letter), letter.repeat(256));
    }

    @Test
    void acceptsOnlyParentWithSameJoinSecret() throws Exception {
        start("satellite", 1001, secret("a"));
        NodeProcess parent = start("full", 1, secret("b"));
        Await.untilAsserted(
                "the parent is refused",
                () -> assertTrue(
                        parent.log().contains("Cannot connect to satellite 1001 (edge): it failed to authenticate"),
                        parent::log));
        awaitOutput(parent, "carousel:satellites", "1001 (edge) has no parent: it failed to authenticate");
        awaitOutput(parent, "carousel:satellites --json", "\"state\": \"authentication_failed\"");
        awaitOutput(parent, "carousel:cmapctl runtime.satellites.", "1001.reason (str) = it failed to authenticate");
        configure(1, secret("a"));
        parent.shell("carousel:cfgtool -R");
        awaitHeld(parent);
    }

    private String certificates(String holder) {
        return "certfile: %1$s/%2$s.pem\nkeyfile: %1$s/%2$s.key\ncafile: %1$s/ca.pem".formatted(directory, holder);
    }

    @Test
    void acceptsParentWithCertificatesFromTheManual() throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/openssl")), "skipped: openssl is not installed");
        String commands = Files.readAllLines(Path.of(System.getProperty("docs.dir"), "features/satellites.md")).stream()
                .filter(line -> line.startsWith("    new"))
                .collect(Collectors.joining("\n"))
                .replace("IP:10.0.0.21", "DNS:localhost");
        make(commands);
        NodeProcess satellite = start("satellite", 1001, certificates("edge"));
        NodeProcess parent = start("full", 1, certificates("parent"));
        awaitHeld(parent);
        assertFalse((parent.log() + satellite.log()).contains("expires"), parent::log);

        String shortLived = commands.lines()
                .filter(line -> line.contains("new()") || line.contains("new edge"))
                .collect(Collectors.joining("\n"))
                .replace("-days 3650", "-days 10");
        make(shortLived);
        satellite.shell("carousel:cfgtool -R");
        Await.untilAsserted("both warn about the new certificate", () -> {
            assertTrue(satellite.log().contains("edge.pem expires at"), satellite::log);
            assertTrue(parent.log().contains("\"CN=edge\" of the peer expires at"), parent::log);
        });
        awaitOutput(parent, "carousel:satellites", "1001 (edge) parent 1; its certificate expires at");
        awaitOutput(parent, "carousel:satellites status", "ca.pem expires at");
        parent.awaitProblem("The certificate of satellite 1001 expires at");
        satellite.awaitProblem("edge.pem expires at");
    }

    private void make(String commands) throws IOException, InterruptedException {
        ProgramRun made =
                ProgramRun.of(directory, List.of("sh", "-ec", "cd \"$0\"\n" + commands, directory.toString()));
        assertEquals(0, made.status(), made::toString);
    }
}
