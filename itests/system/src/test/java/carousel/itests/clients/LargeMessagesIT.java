package carousel.itests.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.BackgroundRun;
import carousel.itests.fixture.Clients;
import carousel.itests.fixture.CorosyncCluster;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.Soak;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** With the default JVM options, floods of large messages cause no full garbage collection. */
@Soak.Corosync
class LargeMessagesIT {
    private static final int[] NODES = {1, 2};
    private static final int[] MESSAGE_BYTES = {1_000_000, 4_000_000};

    /** More than the initial heap, and less than the backlog at which a Java listener would be evicted. */
    private static final int FLOOD_BYTES = 48_000_000;

    /** Loading classes and compiling code can also cause a full collection, which the log attributes to them. */
    private static final Pattern FULL_COLLECTION =
            Pattern.compile("Pause Full \\((Allocation Failure|System\\.gc\\(\\))\\).*");

    @TempDir
    Path directory;

    @Test
    void floodsCauseNoFullCollection() throws Exception {
        Optional<String> missing = Clients.missing();
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        String peer = CorosyncCluster.buildMisusePeer(directory).toString();
        NamespaceRing ring = new NamespaceRing(directory, 0, 2, "--token", "5000", "--sched-rr", "no");
        try {
            for (int node : NODES) {
                logCollections(ring.node(node).pid(), log(node));
                ring.node(node).shell("bench:join state 1");
            }
            for (int messageBytes : MESSAGE_BYTES) {
                floodFromClient(new Clients(ring, directory), peer, messageBytes);
            }
            for (int messageBytes : MESSAGE_BYTES) {
                ring.node(1).shell("bench:flood " + messageBytes + " 0.5");
            }
            for (int node : NODES) {
                String log = Files.readString(log(node));
                assertTrue(log.contains("Pause Young"), "The log of node " + node + " shows no collections: " + log);
                assertEquals(
                        List.of(),
                        FULL_COLLECTION
                                .matcher(log)
                                .results()
                                .map(MatchResult::group)
                                .toList(),
                        "node " + node);
            }
        } finally {
            ring.close();
        }
    }

    /** Sends to the Java listeners, and to two C clients that read nothing until the flood is over. */
    private static void floodFromClient(Clients clients, String peer, int messageBytes) throws Exception {
        String count = Integer.toString(FLOOD_BYTES / messageBytes);
        try (BackgroundRun receiver = clients.begin(2, peer, "state", count, "0")) {
            receiver.awaitText("sent 1\n");
            try (BackgroundRun sender = clients.begin(1, peer, "state", count, Integer.toString(messageBytes))) {
                sender.awaitText("sent 1\n");
                for (BackgroundRun client : List.of(sender, receiver)) {
                    String output = client.end("read").output();
                    assertTrue(output.endsWith("got all 1\n"), output);
                }
            }
        }
    }

    private Path log(int node) {
        return directory.resolve("gc" + node + ".log");
    }

    private void logCollections(long pid, Path file) throws IOException, InterruptedException {
        String jcmd = Path.of(System.getProperty("java.home"), "bin/jcmd").toString();
        ProgramRun run =
                ProgramRun.of(directory, List.of(jcmd, Long.toString(pid), "VM.log", "output=" + file, "what=gc"));
        assertEquals(0, run.status(), run::toString);
    }
}
