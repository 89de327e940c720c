package carousel.itests.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.NodeMemory;
import carousel.itests.fixture.NodeProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes use the class archive and bundle cache of {@code carousel-archive} until the distribution changes. */
class ClassArchiveIT {
    @TempDir
    Path directory;

    @Test
    void nodesUseTheArchiveUntilSomethingIsInstalled() throws Exception {
        NodeProcess first = NodeProcess.startUnpacked(Path.of(System.getProperty("minimal.archive")), directory);
        assertEquals(new UsedCaches(false, false), usedByReady(first));

        List<Path> before = content();
        ProcessBuilder maker =
                new ProcessBuilder(directory.resolve("bin/carousel-archive").toString()).redirectErrorStream(true);
        maker.environment().put("JAVA_HOME", System.getProperty("java.home"));
        Process made = maker.start();
        String output = new String(made.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, made.waitFor(), output);
        assertEquals("", output);
        assertEquals(
                Stream.concat(
                                before.stream(),
                                Stream.of("classes.jar", "classes.jsa", "shell.jsa", "bundle-cache")
                                        .map(directory::resolve))
                        .sorted()
                        .toList(),
                content(),
                "nothing else is left behind");

        NodeProcess second = first.startAnother();
        replaceNetty(second);
        assertEquals(new UsedCaches(true, true), usedByReady(second));

        // A replaced jar keeps the modification time of its build, and the directory's time does not change.
        Path jar = jar("carousel.shell");
        byte[] bytes = Files.readAllBytes(jar);
        FileTime time = Files.getLastModifiedTime(jar);
        Files.write(jar, bytes);
        Files.setLastModifiedTime(jar, time);
        NodeProcess third = second.startAnother();
        assertEquals(new UsedCaches(true, false), usedByReady(third));

        Files.setLastModifiedTime(directory.resolve("bundles"), FileTime.from(Instant.now()));
        NodeProcess fourth = third.startAnother();
        assertEquals(new UsedCaches(false, false), usedByReady(fourth));
    }

    /** Refreshes the epoll bundle. It runs from the archive, and so do Netty's other bundles and the engine. */
    private static void replaceNetty(NodeProcess node) throws Exception {
        Await.until("the node is ready", () -> Files.exists(node.state().resolve("ready")));
        String loaderOfEpoll = "((($.context getservicereference carousel.api.loop.EventLoop) bundle)"
                + " loadClass io.netty.channel.epoll.Epoll) classLoader";
        assertTrue(node.shell("(" + loaderOfEpoll + ") toString").contains("AppClassLoader"), node::log);
        try {
            node.shell("refresh io.netty.transport-classes-epoll");
        } catch (IOException e) {
            // The refresh also restarts the shell.
        }
        Await.until(
                "a new event loop runs on epoll, and the node is synchronised again",
                () -> node.log().split("The event loop runs on epoll", -1).length == 3
                        && node.log().split("Completed service synchronization", -1).length == 3
                        && node.shell("(" + loaderOfEpoll + ") toString").contains("epoll"));
    }

    /**
     * In a large distribution, a garbage collection is likely to unload the bundles' classes before the archive is
     * written.
     */
    @Test
    void archiveHasTheClassesOfBundles() throws IOException {
        Path archive = Path.of(System.getProperty("standard.dir"), "classes.jsa");
        assertTrue(Files.readString(archive, StandardCharsets.ISO_8859_1)
                .contains("carousel/totem/internal/token/TokenPassing"));
    }

    private static boolean listsGson(NodeProcess node, String listing) throws Exception {
        return NodeMemory.request(node.pid(), listing).contains("com.google.gson.");
    }

    /** The caches that a node used at startup. */
    private record UsedCaches(boolean classArchive, boolean bundleCache) {}

    /** Returns the caches that a ready node uses. Also checks that it stops cleanly and prints only log lines. */
    private UsedCaches usedByReady(NodeProcess node) throws Exception {
        try {
            Await.until("the node is ready", () -> Files.exists(node.state().resolve("ready")));
            boolean isMapped = Files.readString(Path.of("/proc/" + node.pid() + "/maps"))
                    .contains(directory.resolve("classes.jsa").toString());
            assertTrue(node.shell("lb").contains("Active"), "bundles are there");
            boolean isCopied = isCopied(node);
            Await.until("all bundles are up", () -> node.log().contains("framework up"));
            // The JVM loads all classes of its archive in advance. There, only Gson's objects show that it has run.
            String listing = isMapped ? "GC.class_histogram" : "VM.class_hierarchy";
            assertFalse(listsGson(node, listing), "a start must not use Gson");
            assertTrue(node.shell("ring --json").contains("\"node_id\": "), node::log);
            assertTrue(listsGson(node, listing));
            node.process().destroy();
            assertEquals(0, node.awaitExit(), node::log);
            assertFalse(node.log().contains("[warning]"), node::log);
            return new UsedCaches(isMapped, isCopied);
        } finally {
            node.close();
        }
    }

    /**
     * The framework records each bundle's installation time. In a copied cache, that is the time of its preparation.
     */
    private boolean isCopied(NodeProcess node) throws IOException {
        Path prepared = directory.resolve("bundle-cache/bundle1/bundle.info");
        return Files.exists(prepared)
                && Files.readString(prepared)
                        .equals(Files.readString(node.state().resolve("cache/bundle1/bundle.info")));
    }

    private Path jar(String prefix) throws IOException {
        try (Stream<Path> jars = Files.list(directory.resolve("bundles"))) {
            return jars.filter(jar -> jar.getFileName().toString().startsWith(prefix))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private List<Path> content() throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            return all.filter(path -> !path.getFileName().toString().startsWith("console"))
                    .sorted()
                    .toList();
        }
    }
}
