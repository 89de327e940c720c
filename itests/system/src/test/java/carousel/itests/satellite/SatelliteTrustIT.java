package carousel.itests.satellite;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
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
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A satellite that is called by its name, and has no key of the ring. */
class SatelliteTrustIT {

    private static final String CHANGED = "certificates for satellite connections have changed";
    private static final String REPLACED = "The connection to the parent was replaced";

    /** Issues the satellite's certificate again, with one of its ten days left. */
    private static final String NEAR_EXPIRY = """
            printf '[ca]\\ndefault_ca=own\\n[own]\\ndatabase=index\\nserial=serial\\nnew_certs_dir=.\\n' > ca.cnf
            printf 'policy=any\\ndefault_md=sha256\\ncopy_extensions=copy\\n[any]\\ncommonName=supplied\\n' >> ca.cnf
            : > index
            openssl req -new -key edge.key -subj /CN=edge -addext subjectAltName=DNS:localhost -out request
            openssl ca -batch -notext -config ca.cnf -rand_serial -in request -cert ca.pem -keyfile ca.key \\
                -startdate "$(date -u -d '-9 days' +%Y%m%d%H%M%SZ)" -days 1 -out edge.pem""";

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
        return Files.writeString(directory.resolve(id + ".conf"), """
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
            """.formatted(id, trust));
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
        make(commandsOfTheManual().replace("-days 3650", "-days 10"));
        NodeProcess satellite = start("satellite", 1001, certificates("edge"));
        NodeProcess parent = start("full", 1, certificates("parent"));
        awaitHeld(parent);
        assertFalse((parent.log() + satellite.log()).contains("expires"), parent::log);
        assertFalse(parent.shell("carousel:satellites status").contains("Warning"));

        make(NEAR_EXPIRY);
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

    private static String commandsOfTheManual() throws IOException {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/openssl")), "skipped: openssl is not installed");
        return Files.readAllLines(Path.of(System.getProperty("docs.dir"), "features/satellites.md")).stream()
                .filter(line -> line.startsWith("    new"))
                .collect(Collectors.joining("\n"))
                .replace("IP:10.0.0.21", "DNS:localhost");
    }

    private static long count(NodeProcess node, String text) {
        return node.log().lines().filter(line -> line.contains(text)).count();
    }

    /** A parent and its satellite, which go through the steps of the manual's rotations. */
    private final class Pair {
        final NodeProcess satellite;
        final NodeProcess parent;

        Pair(String trust) throws IOException, InterruptedException {
            satellite = start("satellite", 1001, trust);
            parent = start("full", 1, trust);
            awaitHeld(parent);
        }

        void reload(NodeProcess node, String trust) throws IOException, InterruptedException {
            long before = count(node, CHANGED);
            configure(node.equals(parent) ? 1 : 1001, trust);
            node.shell("reload");
            Await.until("the node has read its new credentials", () -> count(node, CHANGED) > before);
        }

        void renew(NodeProcess node, String trust) throws IOException, InterruptedException {
            long before = count(satellite, REPLACED);
            reload(node, trust);
            Await.until("the connection is replaced", () -> count(satellite, REPLACED) > before);
            assertFalse(parent.shell("carousel:satellites status").contains("previous credentials"));
        }

        /** Runs three steps. Each function returns the settings of the holder "parent" or "edge". */
        void rotate(UnaryOperator<String> acceptNew, UnaryOperator<String> useNew, UnaryOperator<String> finished)
                throws IOException, InterruptedException {
            reload(parent, acceptNew.apply("parent"));
            reload(satellite, acceptNew.apply("edge"));
            renew(parent, useNew.apply("parent"));
            renew(satellite, useNew.apply("edge"));
            reload(parent, finished.apply("parent"));
            reload(satellite, finished.apply("edge"));
        }

        void assertNeverDisconnected() throws IOException {
            assertTrue(satellite.shell("carousel:cmapctl -g totem.cluster_name").contains("trust"));
            assertEquals(0, count(parent, "(edge) disconnected") + count(satellite, "Disconnected"), parent::log);
        }
    }

    /** The previous secret stays valid, so its withdrawal must not look successful. */
    @Test
    void bothEndsWarnIfAReloadCannotReplaceTheirSecret() throws Exception {
        Pair pair = new Pair(secret("a"));
        for (NodeProcess node : List.of(pair.parent, pair.satellite)) {
            configure(node.equals(pair.parent) ? 1 : 1001, "secretfile: " + directory.resolve("absent"));
            IOException rejection = assertThrows(IOException.class, () -> node.shell("reload"));
            assertTrue(rejection.toString().contains("Nothing was changed: satellites: "), rejection::toString);
            node.shell("carousel:cfgtool -R");
            node.awaitProblem("It still uses the previous ones");
        }
        pair.assertNeverDisconnected();
    }

    @Test
    void rotationsOfTheManualKeepTheSatelliteConnected() throws Exception {
        String commands = commandsOfTheManual();
        make(commands);
        String first = secret("a");
        String second = secret("b");
        Pair pair = new Pair(first);

        pair.reload(pair.parent, first + "\nextra_" + second);
        pair.reload(pair.satellite, first + "\nextra_" + second);
        pair.renew(pair.parent, second + "\nextra_" + first);
        String status = "carousel:satellites status";
        awaitOutput(pair.parent, status, "present the extra secret " + directory.resolve("a") + ": 1001 (edge)");
        pair.renew(pair.satellite, second + "\nextra_" + first);
        awaitOutput(pair.parent, status, "present " + directory.resolve("b") + ": 1001 (edge)");
        pair.reload(pair.parent, second);
        pair.reload(pair.satellite, second);
        pair.assertNeverDisconnected();

        pair.rotate(
                holder -> second + "\ncafile: " + directory.resolve("ca.pem"),
                holder -> certificates(holder) + "\nextra_" + second,
                this::certificates);
        pair.assertNeverDisconnected();

        make(commands.replace("new ca\n", "\n").replace("-days 3650", "-days 10") + "\n" + NEAR_EXPIRY);
        pair.renew(pair.parent, certificates("parent"));
        pair.renew(pair.satellite, certificates("edge"));
        pair.parent.awaitProblem("The certificate of satellite 1001 expires at");
        pair.assertNeverDisconnected();

        make("mkdir next\ncd next\n" + commands + "\ncat ca.pem ../ca.pem > ../both.pem");
        UnaryOperator<String> finished =
                holder -> certificates("next/" + holder).replace("/ca.pem", "/next/ca.pem");
        pair.rotate(
                holder -> certificates(holder).replace("/ca.pem", "/both.pem"),
                holder -> certificates("next/" + holder).replace("/ca.pem", "/both.pem"),
                finished);
        pair.assertNeverDisconnected();

        pair.reload(pair.parent, certificates("next/parent"));
        awaitOutput(pair.parent, "carousel:satellites", "1001 (edge) has no parent: it failed to authenticate");
        assertEquals(1, count(pair.parent, "disconnected: the parent no longer trusts"), pair.parent::log);
    }

    private void make(String commands) throws IOException, InterruptedException {
        ProgramRun made =
                ProgramRun.of(directory, List.of("sh", "-ec", "cd \"$0\"\n" + commands, directory.toString()));
        assertEquals(0, made.status(), made::toString);
    }
}
