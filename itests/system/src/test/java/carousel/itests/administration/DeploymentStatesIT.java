package carousel.itests.administration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.CorosyncCluster;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.OrdersBundle;
import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.SingleNodeCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks on one node what a deployed bundle does, and compares that with what the node reports. */
class DeploymentStatesIT {
    private static final int STEP_BYTES = 400_000;

    @TempDir
    Path directory;

    private NodeProcess start() throws IOException, InterruptedException {
        SingleNodeCluster.configure(directory, "");
        NodeProcess node = new NodeProcess(
                Path.of(System.getProperty("full.dir")),
                directory.resolve("home"),
                List.of(),
                "--node",
                "one",
                "-c",
                directory.resolve("corosync.conf").toString());
        node.awaitMembers(1);
        return node;
    }

    private void enableAdministration(NodeProcess node) throws IOException, InterruptedException {
        node.shell("keygen -k " + directory.resolve("key"));
        Files.writeString(node.home().resolve("etc/carousel.administration.cfg"), "key=" + directory.resolve("key"));
        Await.untilAsserted("the node takes part", () -> node.shell("on one ring"));
    }

    private static String orders(NodeProcess node) throws IOException {
        Path file = node.state().resolve("orders");
        return Files.exists(file) ? Files.readString(file) : "";
    }

    private Path jar(int version, Map<String, String> headers) throws IOException {
        return OrdersBundle.write(directory.resolve("orders.jar"), Integer.toString(version), headers);
    }

    private static void assertContains(String text, String part) {
        assertTrue(text.contains(part), () -> "expected \"" + part + "\" in: " + text);
    }

    @Test
    void bundleWaitsForItsSettingsAndIsInterruptedIfTheyMakeItHang() throws Exception {
        NodeProcess node = start();
        try {
            enableAdministration(node);

            String waiting = "waiting: its component orders waits for the configuration orders";
            assertContains(node.shell("deploy " + jar(1, Map.of("Requires", "yes"))), "one: " + waiting);
            assertContains(node.shell("deploy"), "one: " + waiting);
            assertContains(node.shell("providers"), waiting);
            node.awaitProblem("bundle_waiting");
            assertFalse(node.log().contains("bundle orders 1.0.0 runs"), node::log);

            node.shell("config set orders limit=none");
            node.awaitProblem("orders failed to activate: java.lang.InterruptedException");
            assertContains(node.log(), "bundle orders 1.0.0 did not start within 10 s");

            node.shell("config set orders limit=5");
            Await.untilAsserted("the bundle runs", () -> assertEquals("1 5", orders(node)));
            assertContains(node.shell("deploy"), "one: runs");
        } finally {
            node.close();
        }
    }

    @Test
    void deploymentOfTheSameJarRestartsOnlyAFailedBundle() throws Exception {
        NodeProcess node = start();
        try {
            enableAdministration(node);
            Path released = OrdersBundle.write(directory.resolve("released.jar"), "1", Map.of());
            node.shell("deploy " + released);
            Path marker = node.state().resolve("orders");
            Files.writeString(marker, "not restarted");
            node.shell("deploy " + released);
            assertEquals("not restarted", orders(node));

            // No version can start while a directory has the name of its file.
            Files.delete(marker);
            Path obstacle = Files.createFile(Files.createDirectory(marker).resolve("obstacle"));
            assertContains(failure(node, "deploy " + jar(2, Map.of())), "the previous version fails too");
            Files.delete(obstacle);
            Files.delete(marker);
            node.shell("deploy " + released);
            assertEquals("1 -", orders(node));

            assertContains(failure(node, "bundle:update orders " + jar(2, Map.of())), "deployed on all nodes");
            assertContains(failure(node, "bundle:install -s " + jar(2, Map.of())), "only one version may run");
            node.shell("undeploy orders; bundle:install -s " + jar(2, Map.of()));
            assertContains(failure(node, "bundle:install -s " + jar(3, Map.of())), "has other content");
            assertEquals("2 -", orders(node));
        } finally {
            node.close();
        }
    }

    private static String failure(NodeProcess node, String line) {
        return assertThrows(IOException.class, () -> node.shell(line)).toString();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void applicationThatBlocksInItsStartDoesNotKeepTheNodeDown(boolean isLocal) throws Exception {
        NodeProcess node = start();
        try {
            enableAdministration(node);
            if (isLocal) {
                Files.move(jar(1, Map.of()), node.deploy().resolve("orders.jar"));
            } else {
                node.shell("deploy " + jar(1, Map.of()));
            }
            Await.untilAsserted("the bundle runs", () -> assertEquals("1 -", orders(node)));
            // A stored provider starts before the engine, and must not take the application along.
            try (Stream<Path> shipped = Files.list(Path.of(System.getProperty("full.dir"), "bundles"))) {
                node.shell("deploy " + shipped(shipped, "carousel.compression.zlib"));
            }
            node.kill();
            Files.delete(node.state().resolve("orders"));
            Path blocked = Files.createFile(node.state().resolve("blocked"));

            node.restart();
            node.awaitMembers(1);
            node.awaitProblem("bundle_stuck");

            Files.delete(blocked);
            Await.until("the start has returned", () -> !node.problems().contains("bundle_stuck"));
        } finally {
            node.close();
        }
    }

    private static Path shipped(Stream<Path> jars, String name) {
        return jars.filter(jar -> jar.getFileName().toString().startsWith(name))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void copyOfADistributionsJarRestartsNothing() throws Exception {
        NodeProcess node = start();
        try (Stream<Path> shipped = Files.list(Path.of(System.getProperty("full.dir"), "bundles"))) {
            Path cpg = shipped(shipped, "carousel.service.cpg");
            Path kept = node.state().resolve("deployed");
            Path copy = Files.copy(cpg, node.deploy().resolve("cpg.jar"));
            Await.until("the node has read the jar", () -> entries(kept) == 1);
            Files.delete(copy);
            Await.until("the node has forgotten the jar", () -> entries(kept) == 0);

            assertFalse(node.log().contains("Service engine unloaded"), node::log);
        } finally {
            node.close();
        }
    }

    private static int entries(Path directory) {
        String[] jars = directory.toFile().list((parent, name) -> name.endsWith(".jar"));
        return jars == null ? 0 : jars.length;
    }

    /** Frees the disk in steps that are smaller than the jar, so that each write of an update is once the first to fail. */
    @Test
    void workingVersionRunsHoweverFullTheDiskIs() throws Exception {
        Optional<String> missing = CorosyncCluster.missingForNamespaces();
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        Path state = Files.createDirectories(directory.resolve("home/state"));
        run("mount", "-t", "tmpfs", "-o", "size=96m,mode=0700", "none", state.toString());
        try {
            NodeProcess node = start();
            try {
                node.shell("bundle:install -s " + jar(1, Map.of()));
                Path update = jar(2, Map.of());
                Path fill = state.resolve("fill");
                Files.write(fill, new byte[(int) state.toFile().getUsableSpace() - STEP_BYTES]);
                int rejections = 0;
                for (Optional<String> error = update(node, update); error.isPresent(); error = update(node, update)) {
                    assertTrue(error.get().matches("(?s).*(nearly full|No space left on device).*"), error::get);
                    assertEquals("1 -", orders(node));
                    assertFalse(node.log().contains("bundle orders 1.0.0 is stopped"), node::log);
                    run("truncate", "-s", "-" + STEP_BYTES, fill.toString());
                    assertTrue(++rejections < 30, error::get);
                }
                assertTrue(rejections > 0);
                assertEquals("2 -", orders(node));
            } finally {
                node.close();
            }
        } finally {
            run("umount", "--lazy", state.toString());
        }
    }

    private static Optional<String> update(NodeProcess node, Path jar) {
        try {
            node.shell("bundle:update orders " + jar);
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private void run(String... command) throws IOException, InterruptedException {
        ProgramRun run = ProgramRun.of(directory, List.of(command));
        assertEquals(0, run.status(), run::errors);
    }
}
