package carousel.itests.hotswap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.ShellConnection;
import carousel.itests.fixture.SingleNodeCluster;
import carousel.itests.fixture.Soak;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Updates each of Carousel's bundles in a running node. The JVM frees class metadata together with its class loader,
 * so the metaspace cannot grow if the old loaders are collected. {@code -Dcarousel.updates} sets the number of updates
 * per bundle, and {@code -Dcarousel.updated} a regular expression for their names.
 */
@Soak.Slice2
@Timeout(value = 3, unit = TimeUnit.HOURS)
class BundleUpdatesIT {
    private static final int UPDATES = Integer.getInteger("carousel.updates", 3);
    private static final String UPDATED = System.getProperty("carousel.updated", "carousel\\..*");

    /** A long-lived thread of the JDK or of a library may keep the version of a bundle that caused its start. */
    private static final int MAX_VERSIONS = 2;

    /** Longer than any idle thread or cancelled timer of an old version lasts. */
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private static final Pattern CLASS = Pattern.compile("\\bcarousel\\.[a-z.0-9]+\\.[A-Z]\\w+(?=\\s)");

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

    @Test
    void oldVersionsOfAllBundlesAreCollected() throws Exception {
        Path distribution = Path.of(System.getProperty("full.dir"));
        NodeProcess node = start(distribution);
        try {
            for (String jar : Files.readAllLines(distribution.resolve("bundles/LIST"))) {
                String name = jar.replaceFirst("-\\d.*", "");
                for (int i = 0; name.matches(UPDATED) && i < UPDATES; i++) {
                    change(node, "bundle:update " + name + " " + distribution.resolve("bundles/" + jar));
                    change(node, "bundle:refresh");
                    use(node);
                }
            }
            Await.untilAsserted(
                    "the old class loaders are collected", TIMEOUT, () -> assertEquals(Map.of(), leakedPackages(node)));
            assertEquals(0, node.stop(), node::log);
        } finally {
            node.close();
        }
    }

    private NodeProcess start(Path distribution) throws IOException, InterruptedException {
        SingleNodeCluster.configure(directory, SECTIONS);
        Path key = Files.writeString(directory.resolve("authkey"), "k".repeat(256));
        Path configuration = directory.resolve("corosync.conf");
        String crypto = "\ncrypto_cipher: aes256\ncrypto_hash: sha256\nknet_compression_model: zstd\nkeyfile: " + key;
        Files.writeString(configuration, Files.readString(configuration).replace("knet", "knet" + crypto));
        NodeProcess node = new NodeProcess(
                distribution,
                directory.resolve("home"),
                List.of("env", "CAROUSEL_OPTS=-XX:SoftRefLRUPolicyMSPerMB=0 -Dcarousel.on-demand=false"),
                "--node",
                "one",
                "-c",
                configuration.toString());
        Files.writeString(node.home().resolve("etc/carousel.notify.cfg"), "command = /bin/true\n");
        return node;
    }

    /** Runs a command that may restart the shell, and waits until the node is back. */
    private static void change(NodeProcess node, String line) throws InterruptedException {
        try (ShellConnection connection = new ShellConnection(node.state())) {
            ShellConnection.Result result = connection.execute(line);
            assertEquals(0, result.status(), () -> line + ": " + result.errors() + node.log());
        } catch (IOException e) {
            assertTrue(node.process().isAlive(), node::log);
        }
        node.awaitMembers(TIMEOUT, 1);
    }

    private static void use(NodeProcess node) throws InterruptedException {
        node.await("the node's services respond", () -> {
            node.shell("providers; cfgtool -R; cpgtool; quorumtool -s; sam");
            URI.create("http://127.0.0.1:9666/metrics").toURL().openStream().close();
            URI.create("http://127.0.0.1:9665/").toURL().openStream().close();
            return true;
        });
    }

    /** Returns the packages that are loaded in too many versions, with their number. */
    private Map<String, Integer> leakedPackages(NodeProcess node) throws IOException, InterruptedException {
        jcmd(node, "GC.run");
        String hierarchy = jcmd(node, "VM.class_hierarchy");
        Map<String, Integer> versions = new TreeMap<>();
        for (Matcher name = CLASS.matcher(hierarchy.replace("/", " ")); name.find(); ) {
            versions.merge(name.group(), 1, Integer::sum);
        }
        assertTrue(versions.containsKey("carousel.engine.internal.NodeEngine"), hierarchy);
        Map<String, Integer> leaked = new TreeMap<>();
        versions.forEach((name, count) -> {
            // Many bundles have their own copy of shared code, but a package named "internal" belongs to one.
            if (count > MAX_VERSIONS && (name.contains(".internal.") || name.startsWith("carousel.api."))) {
                leaked.merge(name.substring(0, name.lastIndexOf('.')), count, Math::max);
            }
        });
        return leaked;
    }

    private String jcmd(NodeProcess node, String command) throws IOException, InterruptedException {
        String jcmd = Path.of(System.getProperty("java.home"), "bin/jcmd").toString();
        ProgramRun run = ProgramRun.of(directory, List.of(jcmd, Long.toString(node.pid()), command));
        assertEquals(0, run.status(), run::toString);
        return run.output();
    }
}
