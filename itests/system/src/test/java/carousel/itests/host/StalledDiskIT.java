package carousel.itests.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.configuration.ReloadRing;
import carousel.itests.fixture.Await;
import carousel.itests.fixture.CorosyncCluster;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.traffic.GroupPeer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Traces the system calls of the event loop of node 2, in a ring with a daemon. After the start, none may use a disk. */
class StalledDiskIT {
    private static final int DAEMON = 1;
    private static final int NODE = 2;

    /** A path argument, or the path of a descriptor, outside the kernel's own file systems. */
    private static final Pattern ON_DISK = Pattern.compile("(?:\"|\\d<)/(?!dev/|proc/|sys/)");

    @TempDir
    Path directory;

    private NamespaceRing ring;
    private Process strace;

    @BeforeEach
    void startRing() throws IOException, InterruptedException {
        Optional<String> missing = NamespaceRing.missing(1)
                .or(CorosyncCluster::missingLibraries)
                .or(() -> Files.exists(Path.of("/usr/bin/strace"))
                        ? Optional.empty()
                        : Optional.of("strace is missing (.ci/run installs it)"));
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        ring = new NamespaceRing(directory, 1, 1, "--token", "3000");
    }

    @AfterEach
    void stopRing() throws IOException, InterruptedException {
        if (strace != null) {
            strace.destroy();
            strace.waitFor();
        }
        if (ring != null) {
            ring.close();
        }
    }

    @Test
    void eventLoopNeverTouchesTheDisk() throws Exception {
        Path trace = traceLoop();
        useEveryService();
        reloadWithCryptoCompressionAndAnotherLog();
        reloadWhileTheFileCannotBeRead();
        ring.kill(DAEMON);
        ring.awaitRing(NODE);
        ring.start(DAEMON);
        ring.awaitRing(DAEMON, NODE);
        strace.destroy();
        strace.waitFor();

        List<String> calls = Files.readAllLines(trace);
        assertTrue(
                calls.stream().anyMatch(call -> call.contains("/dev/shm/qb-")), "the trace shows the clients' files");
        assertEquals(
                List.of(),
                calls.stream().filter(ON_DISK.asPredicate()).limit(40).toList());
    }

    private Path traceLoop() throws IOException, InterruptedException {
        Path loop = null;
        try (Stream<Path> threads =
                Files.list(Path.of("/proc/" + ring.node(NODE).pid() + "/task"))) {
            for (Path thread : threads.toList()) {
                loop = name(thread).equals("carousel-loop") ? thread : loop;
            }
        }
        assertTrue(loop != null, "the node has a thread carousel-loop");
        Path trace = directory.resolve("trace");
        Path status = loop.resolve("status");
        String id = loop.getFileName().toString();
        strace = new ProcessBuilder("strace", "-y", "-s0", "-e", "trace=%file,%desc", "-o", trace.toString(), "-p", id)
                .redirectError(directory.resolve("strace.log").toFile())
                .start();
        Await.until("strace is attached", () -> !Files.readString(status).contains("TracerPid:\t0\n"));
        return trace;
    }

    private static String name(Path thread) {
        try {
            return Files.readString(thread.resolve("comm")).strip();
        } catch (IOException e) {
            return ""; // The thread has exited.
        }
    }

    private void useEveryService() throws IOException, InterruptedException {
        onNode("corosync-cmapctl");
        onNode("corosync-cmapctl", "-m", "stats");
        onNode("corosync-cmapctl", "-s", "totem.token", "u32", "3100");
        onNode("corosync-cmapctl", "-s", "runtime.blackbox.dump_flight_data", "str", "now");
        onNode("corosync-quorumtool", "-s");
        onNode("corosync-cfgtool", "-n");
        onNode("corosync-cfgtool", "-L");
        ring.node(NODE).shell("carousel:links");
        // The member on the node comes from a bundle that was deployed after the start.
        List<GroupPeer> peers = List.of(ring.join(DAEMON, "disk", "daemon"), ring.join(NODE, "disk", "node"));
        for (GroupPeer peer : peers) {
            peer.awaitMembers(peers.size());
        }
        onNode("corosync-cpgtool");
    }

    private void reloadWithCryptoCompressionAndAnotherLog() throws IOException, InterruptedException {
        for (int id : List.of(DAEMON, NODE)) {
            Path file = ring.configuration(id);
            Files.write(file.resolveSibling("authkey"), ReloadRing.key(7));
            String text = Files.readString(file)
                    .replaceAll("(?m)^\\s*(crypto_|knet_compression_).*\n", "")
                    .replace("totem {", """
                            totem {
                            crypto_model: openssl
                            crypto_cipher: aes256
                            crypto_hash: sha256
                            knet_compression_model: zstd
                            knet_compression_threshold: 1""")
                    .replace("corosync.log", "other.log");
            Files.writeString(file, text);
        }
        onNode("corosync-cfgtool", "-R");
        Await.until(
                "the node uses the new settings",
                () -> count("tx_crypt_packets") > 0
                        && count("rx_compressed_packets") + count("tx_compressed_packets") > 0);
    }

    /** A FIFO blocks its reader as a stalled disk does. */
    private void reloadWhileTheFileCannotBeRead() throws IOException, InterruptedException {
        Path file = ring.configuration(NODE);
        String text = Files.readString(file).replace("totem {", "totem {\nmax_messages: 11");
        Files.delete(file);
        assertEquals(
                0, ProgramRun.of(directory, List.of("mkfifo", file.toString())).status());
        ring.cluster().run("reload", Integer.toString(DAEMON));
        Await.until("the node answers in the middle of the reload", () -> key("config.reload_in_progress") == 1);
        Path fifo = Files.createLink(file.resolveSibling("fifo"), file);
        Files.move(Files.writeString(file.resolveSibling("next"), text), file, StandardCopyOption.ATOMIC_MOVE);
        Files.writeString(fifo, text);
        Await.until("the reload is applied", () -> key("totem.max_messages") == 11);
    }

    private long count(String counter) throws IOException, InterruptedException {
        return lastNumber(onNode("corosync-cmapctl", "-m", "stats", "-g", "stats.knet.handle." + counter));
    }

    private long key(String name) throws IOException, InterruptedException {
        return lastNumber(onNode("corosync-cmapctl", "-g", name));
    }

    private static long lastNumber(String output) {
        return Long.parseLong(output.substring(output.lastIndexOf(' ') + 1).strip());
    }

    private String onNode(String... command) throws IOException, InterruptedException {
        List<String> arguments = new ArrayList<>(ring.cluster().inside(NODE));
        arguments.addAll(List.of(command));
        ProgramRun run = ProgramRun.of(directory, arguments);
        if (run.status() != 0) {
            throw new IOException(run.toString());
        }
        return run.output();
    }
}
