package carousel.itests.limits;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.blocks.Coordinator;
import carousel.itests.fixture.Await;
import carousel.itests.fixture.Deployment;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.ShellConnection;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Two nodes of the distribution {@code full} on loopback. The first has the default heap and serves the C clients, and
 * the second has a small heap. Each exits if its heap is exhausted.
 */
final class LimitedRing {
    private static final String CLUSTER = """
            totem {
                version: 2
                cluster_name: limits
                token: 10000
            }
            system {
                sched_rr: no
            }
            quorum {
                provider: corosync_votequorum
            }
            logging {
                to_syslog: no
            }
            nodelist {
                node {
                    name: usual
                    nodeid: 1
                    ring0_addr: 127.0.61.1
                }
                node {
                    name: small
                    nodeid: 2
                    ring0_addr: 127.0.61.2
                }
            }
            """;

    private final Path directory;
    private final List<NodeProcess> nodes = new ArrayList<>();
    private int probeCount;

    LimitedRing(Path directory) {
        this.directory = directory;
    }

    void start() throws Exception {
        configure("");
        Path key = Files.writeString(directory.resolve("key"), "0123456789abcdef".repeat(16));
        key.toFile().setReadable(false, false);
        key.toFile().setReadable(true, true);
        start("usual", List.of(), key);
        start("small", List.of("env", "CAROUSEL_OPTS=-Xmx96m"), key);
        Path blocks = Path.of(Coordinator.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        Path bundle = writeBundle();
        for (NodeProcess node : nodes) {
            node.awaitMembers(1, 2);
            Deployment.drop(node, blocks);
            Deployment.drop(node, bundle);
            Await.until(
                    "the test's commands exist",
                    () -> node.shell("limits:ready").equals("ready"));
        }
        Await.until(
                "both nodes take part in administration",
                () -> !usual().shell("on all 'ring'").isEmpty());
    }

    private void start(String name, List<String> prefix, Path key) throws IOException, InterruptedException {
        Path etc = Files.createDirectories(directory.resolve(name).resolve("etc"));
        Files.writeString(etc.resolve("carousel.administration.cfg"), "key=" + key + "\n");
        nodes.add(new NodeProcess(
                Path.of(System.getProperty("full.dir")),
                directory.resolve(name),
                prefix,
                "-c",
                configuration().toString(),
                "--node",
                name));
    }

    private Path writeBundle() throws IOException {
        Manifest manifest = manifest("limits");
        manifest.getMainAttributes().putValue("Bundle-Activator", LimitsBundle.class.getName());
        manifest.getMainAttributes()
                .putValue(
                        "Import-Package",
                        "carousel.api,carousel.api.cmap,carousel.api.cpg,carousel.api.loop,carousel.api.service,"
                                + "carousel.api.internal.cpg,carousel.blocks,org.osgi.framework");
        Path jar = directory.resolve("limits.jar");
        try (JarOutputStream output = new JarOutputStream(Files.newOutputStream(jar), manifest)) {
            for (Class<?> type : LimitsBundle.class.getNestMembers()) {
                String file = type.getName().replace('.', '/') + ".class";
                try (InputStream bytes = Objects.requireNonNull(type.getResourceAsStream("/" + file))) {
                    output.putNextEntry(new JarEntry(file));
                    bytes.transferTo(output);
                }
            }
        }
        return jar;
    }

    static Manifest manifest(String symbolicName) {
        Manifest manifest = new Manifest();
        Attributes headers = manifest.getMainAttributes();
        headers.putValue("Manifest-Version", "1.0");
        headers.putValue("Bundle-ManifestVersion", "2");
        headers.putValue("Bundle-SymbolicName", symbolicName);
        return manifest;
    }

    NodeProcess usual() {
        return nodes.getFirst();
    }

    NodeProcess small() {
        return nodes.getLast();
    }

    Path file(String name) {
        return directory.resolve(name);
    }

    private Path configuration() {
        return file("corosync.conf");
    }

    /** Writes the file that both nodes read at the next reload. */
    void configure(String sections) throws IOException {
        Files.writeString(configuration(), CLUSTER + sections);
    }

    ShellConnection.Result execute(String line) throws IOException {
        try (ShellConnection shell = new ShellConnection(usual().state())) {
            return shell.execute(line);
        }
    }

    /** Runs a command that must fail on the first node, and returns its output. */
    String refused(String line) throws IOException {
        ShellConnection.Result result = execute(line);
        assertNotEquals(0, result.status(), result::toString);
        return result.errors() + result.output();
    }

    /** Reloads further sections, which must change nothing, and returns the command's output. */
    String refusedReload(String sections) throws IOException {
        configure("shop {\nmarker: 1\n}\n" + sections);
        try {
            String output = refused("reload");
            refused("cmapctl -g shop.marker");
            return output;
        } finally {
            configure("");
        }
    }

    /** Writes a file in the first node's {@code etc} atomically, and returns it. */
    Path writeSettings(String name, String content) throws IOException {
        return Files.move(
                Files.writeString(file("settings"), content),
                usual().home().resolve("etc").resolve(name),
                StandardCopyOption.ATOMIC_MOVE);
    }

    /** Waits for a line of the first node's log that contains a regular expression, and returns the last such line. */
    String awaitLog(String pattern) throws InterruptedException {
        Pattern line = Pattern.compile("(?m)^.*" + pattern + ".*$");
        Await.until("the log has " + pattern, () -> line.matcher(usual().log()).find());
        Matcher found = line.matcher(usual().log());
        return found.results().toList().getLast().group();
    }

    /** Asserts that both processes still run, and that a message of each reaches the other. */
    void assertServes() throws Exception {
        String group = "probe" + ++probeCount;
        for (NodeProcess node : nodes) {
            assertTrue(node.process().isAlive(), node::log);
            node.awaitMembers(1, 2);
            node.shell("limits:listen " + group);
        }
        for (NodeProcess node : nodes) {
            node.shell("limits:send " + group + " 1 100");
        }
        for (NodeProcess node : nodes) {
            assertEquals("received", node.shell("limits:receive " + group + " 2"));
        }
    }

    void close() throws InterruptedException {
        for (NodeProcess node : nodes) {
            node.close();
        }
    }
}
