package carousel.itests.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.Essential;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.ProbeBundle;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The archive of the minimal distribution, unpacked somewhere else and run as its user would. */
@Essential
@Tag("long")
class DistributionIT {
    private static final Pattern LOG_LINE = Pattern.compile(
            "[A-Z][a-z]{2} \\d\\d \\d\\d:\\d\\d:\\d\\d\\.\\d{3} (crit   |error  |warning|notice |info   |debug  ) \\[.{6,}] .*");

    @TempDir
    Path directory;

    private NodeProcess node;

    @BeforeEach
    void start() throws Exception {
        node = NodeProcess.startUnpacked(Path.of(System.getProperty("minimal.archive")), directory);
        Await.until("the shell listens", () -> Files.exists(node.state().resolve("shell.address")));
    }

    @AfterEach
    void end() throws Exception {
        node.close();
    }

    @Test
    void everyBundleIsActiveAndTheNodeReady() throws Exception {
        Await.until("the node is ready", () -> Files.exists(node.state().resolve("ready")));
        Await.until("all bundles are up", () -> node.log().contains("framework up"));
        node.shell("providers"); // starts the bundles that wait until they are needed
        List<String> idle = node.shell("lb -s")
                .lines()
                .filter(line -> line.matches("\\s*\\d+\\|.*") && !line.contains("Active"))
                .filter(line -> !line.contains("native-epoll")) // a fragment, which has nothing to start
                .toList();
        assertEquals(List.of(), idle);
    }

    @Test
    void logsInCorosyncFormat() throws Exception {
        Await.until("all bundles are up", () -> node.log().contains("framework up"));
        assertEquals(0, terminate(), node::log);
        for (String written : node.log().lines().toList()) {
            assertTrue(LOG_LINE.matcher(written).matches(), written);
        }
        assertEquals(node.log(), Files.readString(node.state().resolve("carousel.log")));
    }

    @Test
    void deploysUpdatesAndRemovesBundleWithItsFile() throws Exception {
        Path jar = node.home().resolve("deploy/probe.jar");
        Path markerFile = directory.resolve("told");
        ProbeBundle.drop(jar, "1.0.0", markerFile);
        Await.until("it is started", () -> Files.readString(markerFile).equals("1.0.0"));
        ProbeBundle.drop(jar, "1.0.1", markerFile);
        Await.until("it is replaced", () -> Files.readString(markerFile).equals("1.0.1"));
        Files.delete(jar);
        Await.until("it is uninstalled", () -> !node.shell("lb -s").contains(ProbeBundle.NAME));
        assertFalse(Files.exists(markerFile), "stopped before it was uninstalled");
    }

    @Test
    void refreshTakesALazyBundleForRunning() throws Exception {
        Manifest manifest = new Manifest();
        Map.of(
                        "Manifest-Version", "1.0",
                        "Bundle-ManifestVersion", "2",
                        "Bundle-SymbolicName", "lazy",
                        "Bundle-ActivationPolicy", "lazy")
                .forEach(manifest.getMainAttributes()::putValue);
        Path jar = directory.resolve("lazy.jar");
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();
        Files.move(jar, node.deploy().resolve("lazy.jar"));
        Await.until("it waits for its first use", () -> node.shell("lb -s lazy").contains("Starting"));
        node.shell("bundle:start -t lazy");
        assertTrue(node.shell("lb -s lazy").contains("Active"));
        node.shell("bundle:refresh lazy");
        assertTrue(node.shell("lb -s lazy").contains("Starting"));
    }

    @Test
    void brokenJarIsReportedOnceAndHarmsNothing() throws Exception {
        Await.until("all bundles are up", () -> node.log().contains("framework up"));
        String before = node.shell("lb");
        Files.writeString(node.home().resolve("deploy/broken.jar"), "this is not a jar");
        Await.until("it is reported", () -> node.log().contains("broken.jar"));
        Path markerFile = directory.resolve("told");
        ProbeBundle.drop(node.home().resolve("deploy/probe.jar"), "1.0.0", markerFile);
        Await.until("hot deployment continues", () -> Files.exists(markerFile));
        Files.delete(node.home().resolve("deploy/probe.jar"));
        Await.until("more polls go by", () -> !Files.exists(markerFile));
        assertEquals(
                1,
                node.log().lines().filter(text -> text.contains("broken.jar")).count(),
                node::log);
        Await.until("all else is as before", () -> before.equals(node.shell("lb"))); // the file goes before its bundle
    }

    @Test
    void stopsCleanlyOnSigterm() throws Exception {
        assertEquals(0, terminate(), node::log);
        for (String name : List.of("pid", "ready", "shell.address")) {
            assertFalse(Files.exists(node.state().resolve(name)), name);
        }
        try (FileChannel channel = FileChannel.open(node.state().resolve("lock"), StandardOpenOption.WRITE);
                FileLock lock = channel.tryLock()) {
            assertTrue(lock != null && lock.isValid(), "the lock is free");
        }
    }

    @Test
    void logsShutdownInCorosyncWording() throws Exception {
        Await.until(
                "the start is over",
                () -> node.log().contains("ready to provide service")
                        && node.log().contains("framework up with"));
        assertEquals(0, terminate(), node::log);
        List<String> last = node.log()
                .lines()
                .map(line -> line.substring(line.indexOf('.') + 5)) // after the timestamp
                .dropWhile(line -> !line.contains("shut down"))
                .filter(line -> line.contains("[MAIN  ]") || line.contains("[SERV  ]"))
                .toList();
        assertEquals("notice  [MAIN  ] Node was shut down by a signal", last.get(0));
        assertEquals("notice  [SERV  ] Unloading all Corosync service engines.", last.get(1));
        assertTrue(last.get(2).startsWith("notice  [SERV  ] Service engine unloaded: "), node::log);
        assertEquals("notice  [MAIN  ] Corosync Cluster Engine exiting normally", last.get(last.size() - 1));
    }

    @Test
    void exitsWithItsParent() throws Exception {
        node.process().getOutputStream().close();
        assertEquals(0, node.awaitExit(), node::log);
    }

    /** Sends only the signal. {@code Process.destroy} would also close standard input, which stops the node too. */
    private int terminate() throws InterruptedException {
        node.process().toHandle().destroy();
        return node.awaitExit();
    }
}
