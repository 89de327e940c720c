package carousel.itests.hotswap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.JoinSecret;
import carousel.itests.fixture.NodeMemory;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.RingOutput;
import carousel.itests.fixture.ShellConnection;
import carousel.itests.fixture.SingleNodeCluster;
import carousel.itests.fixture.Soak;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Updates the bundles of the distribution full, also the libraries, in a running node. The JVM frees class metadata
 * together with its class loader, so the metaspace cannot grow if the old loaders are collected. {@code
 * -Dcarousel.updates} sets the number of updates per bundle, and {@code -Dcarousel.updated} a regular expression for
 * their names. With {@code -Dcarousel.together=true}, a round updates all bundles and refreshes them once, which takes
 * a tenth of the time.
 */
@Soak.Hotswap
class BundleUpdatesIT {
    private static final int UPDATES = Integer.getInteger("carousel.updates", 2);
    private static final String UPDATED = System.getProperty("carousel.updated", ".*");
    private static final boolean IS_TOGETHER = Boolean.getBoolean("carousel.together");

    /** A long-lived thread of the JDK or of a library may keep the version of a bundle that caused its start. */
    private static final int MAX_ADDED_VERSIONS = 1;

    /** Longer than any idle thread or cancelled timer of an old version lasts. */
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private static final Pattern CLASS = Pattern.compile("--((?!java|jdk|sun)[a-z.0-9]+\\.[A-Z]\\w+)/0x");
    private static final Pattern USED_METASPACE = Pattern.compile("Metaspace +used (\\d+)K");

    private static final String SECTIONS = """
            system {
                sched_rr: no
            }
            sam {
                application {
                    name: shop
                    command: sleep 100000
                    health: command true
                }
            }
            maglev {
                vip {
                    web {
                        addr: 192.0.2.10
                        port: 80
                    }
                }
                pool {
                    web {
                        backends: 127.0.0.2
                    }
                }
            }
            satellites {
                edge {
                    nodeid: 1001
                    address: 127.0.0.21
                }
            }
            """;

    @TempDir
    Path directory;

    private final Path distribution = Path.of(System.getProperty("full.dir"));
    private NodeProcess node;
    private String installed;

    @AfterEach
    void stop() throws InterruptedException {
        if (node != null) {
            node.close();
        }
    }

    @Test
    void oldVersionsOfAllBundlesAreCollected() throws Exception {
        start();
        use();
        Map<String, Integer> before = loadedVersions();
        for (int updates = 1; updates <= UPDATES; updates++) {
            // The ring, an application and the balancer run throughout. A long run adds the requests less often.
            boolean isObserved = updates <= 2 || updates % 20 == 0;
            if (IS_TOGETHER) {
                updateTogether();
                use();
            } else {
                updateOneByOne(isObserved);
            }
            if (isObserved) {
                System.out.println("Metaspace after " + updates + " updates: " + usedMetaspaceKilobytes() + " KB");
            }
        }
        assertFalse(node.log().contains("resulted in a cycle"), node::log);
        Await.untilAsserted(
                "the old class loaders are collected", TIMEOUT, () -> assertEquals(Map.of(), leakedPackages(before)));
        assertEquals(0, node.stop(), node::log);
    }

    private void updateOneByOne(boolean isObserved) throws IOException, InterruptedException {
        for (String update : updateCommands(headers -> true)) {
            change(update);
            change("bundle:refresh");
            if (isObserved) {
                use();
            }
        }
    }

    /** Updates the libraries while the node runs. An update stops any other bundle, so those share one interruption. */
    private void updateTogether() throws IOException, InterruptedException {
        Predicate<Attributes> isLibrary = headers ->
                headers.getValue("Service-Component") == null && headers.getValue("Bundle-Activator") == null;
        List<String> lines = new ArrayList<>(updateCommands(isLibrary));
        lines.add("bundle:stop carousel.loop");
        lines.addAll(updateCommands(isLibrary.negate()));
        lines.add("bundle:refresh");
        for (String line : lines) {
            execute(line);
            Await.until(
                    "the shell is back after " + line,
                    () -> !node.shell("bundle:list carousel.loop").isEmpty());
        }
        change("bundle:start carousel.loop");
    }

    private List<String> updateCommands(Predicate<Attributes> selects) throws IOException {
        List<String> commands = new ArrayList<>();
        for (String file : Files.readAllLines(distribution.resolve("bundles/LIST"))) {
            Path path = distribution.resolve("bundles/" + file);
            try (JarFile jar = new JarFile(path.toFile())) {
                Attributes headers = jar.getManifest().getMainAttributes();
                String name = headers.getValue("Bundle-SymbolicName").replaceFirst(";.*", "");
                // The node installs Netty's native library only for its own processor.
                if (name.matches(UPDATED) && installed.contains(name) && selects.test(headers)) {
                    commands.add("bundle:update " + name + " " + path);
                }
            }
        }
        return commands;
    }

    private void start() throws IOException, InterruptedException {
        SingleNodeCluster.configure(directory, JoinSecret.addTo(SECTIONS, directory));
        Path key = Files.writeString(directory.resolve("authkey"), "k".repeat(256));
        Path configuration = directory.resolve("corosync.conf");
        String crypto = "\ncrypto_cipher: aes256\ncrypto_hash: sha256\nknet_compression_model: zstd\nkeyfile: " + key;
        Files.writeString(configuration, Files.readString(configuration).replace("knet", "knet" + crypto));
        node = new NodeProcess(
                distribution,
                directory.resolve("home"),
                List.of(
                        "env",
                        "CAROUSEL_OPTS=-XX:TieredStopAtLevel=1 -XX:SoftRefLRUPolicyMSPerMB=0 -Dcarousel.on-demand=false"),
                "--node",
                "one",
                "-c",
                configuration.toString());
        Files.writeString(node.home().resolve("etc/carousel.notify.cfg"), "command = /bin/true\n");
        Await.until("all bundles have started", () -> node.log().contains("framework up"));
        installed = node.shell("bundle:list");
    }

    /** Runs a command that may restart the shell. */
    private void execute(String line) {
        try (ShellConnection connection = new ShellConnection(node.state())) {
            ShellConnection.Result result = connection.execute(line);
            assertEquals(0, result.status(), () -> line + ": " + result.errors() + node.log());
        } catch (IOException e) {
            assertTrue(node.process().isAlive(), node::log);
        }
    }

    /** Runs a command, and waits until the node is back. */
    private void change(String line) throws InterruptedException {
        execute(line);
        Await.until("the node is back after " + line, () -> {
            String ring = node.shell("carousel:ring");
            return RingOutput.members(ring).equals(List.of(1)) && RingOutput.isSynchronised(ring);
        });
    }

    private void use() throws InterruptedException {
        Await.until("the node's services respond", () -> {
            node.shell("providers; cfgtool -R; cpgtool; quorumtool -s; sam");
            URI.create("http://127.0.0.1:9666/metrics").toURL().openStream().close();
            URI.create("http://127.0.0.1:9665/").toURL().openStream().close();
            return true;
        });
    }

    /** Returns the packages that have gained too many versions, with their number. */
    private Map<String, Integer> leakedPackages(Map<String, Integer> before) throws IOException, InterruptedException {
        Map<String, Integer> leaked = new TreeMap<>();
        loadedVersions().forEach((name, count) -> {
            if (count > before.getOrDefault(name, 1) + MAX_ADDED_VERSIONS) {
                leaked.merge(name.substring(0, name.lastIndexOf('.')), count, Math::max);
            }
        });
        return leaked;
    }

    /** Returns the number of class loaders that have each class. */
    private Map<String, Integer> loadedVersions() throws IOException, InterruptedException {
        NodeMemory.request(node.pid(), "GC.run");
        String hierarchy = NodeMemory.request(node.pid(), "VM.class_hierarchy");
        Map<String, Integer> versions = new TreeMap<>();
        CLASS.matcher(hierarchy).results().forEach(name -> versions.merge(name.group(1), 1, Integer::sum));
        assertTrue(versions.containsKey("carousel.engine.internal.NodeEngine"), hierarchy);
        return versions;
    }

    private long usedMetaspaceKilobytes() throws IOException, InterruptedException {
        NodeMemory.request(node.pid(), "GC.run");
        String usage = NodeMemory.request(node.pid(), "VM.metaspace");
        return Long.parseLong(USED_METASPACE
                .matcher(usage)
                .results()
                .findFirst()
                .orElseThrow()
                .group(1));
    }
}
