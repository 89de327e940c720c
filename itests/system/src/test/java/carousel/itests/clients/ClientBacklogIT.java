package carousel.itests.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.BackgroundRun;
import carousel.itests.fixture.Clients;
import carousel.itests.fixture.CorosyncCluster;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.NodeMemory;
import carousel.itests.fixture.ProgramRun;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** With default settings, a C client sends a large state before it or a member on another node reads anything. */
class ClientBacklogIT {
    private static final int STATE_BYTES = 144 << 20;

    @TempDir
    static Path directory;

    private static Clients clients;
    private static String peer;

    @BeforeAll
    static void start() throws Exception {
        Optional<String> missing = Clients.missing();
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        peer = CorosyncCluster.buildMisusePeer(directory).toString();
        clients = new Clients(new NamespaceRing(directory, 0, 2, "--token", "5000", "--sched-rr", "no"), directory);
    }

    @AfterAll
    static void stop() throws Exception {
        if (clients != null) {
            clients.ring().close();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {4_000, 3_000_000})
    void deliversTheWholeStateAndReturnsTheMemory(int messageBytes) throws Exception {
        String count = Integer.toString(STATE_BYTES / messageBytes);
        ProgramRun complete = new ProgramRun(0, "sent 1\ngot all 1\n", "");
        long senderNode = clients.ring().node(1).pid();
        try (BackgroundRun receiver = clients.begin(2, peer, "state", count, "0")) {
            receiver.awaitText("sent 1\n");
            try (BackgroundRun sender = clients.begin(1, peer, "state", count, Integer.toString(messageBytes))) {
                sender.awaitText("sent 1\n");
                assertTrue(NodeMemory.heap(senderNode).kilobytes() < 96 << 10, "the backlog is outside the heap");
                long fullKilobytes = NodeMemory.anonymousKilobytes(senderNode);
                assertEquals(complete, withoutRetryNotices(sender.end("read")));
                Await.until(
                        "the node has returned the memory",
                        () -> fullKilobytes - NodeMemory.anonymousKilobytes(senderNode) > 80 << 10);
            }
            assertEquals(complete, receiver.end("read"));
        }
    }

    /** libcpg prints a line whenever it repeats a fragment. */
    private static ProgramRun withoutRetryNotices(ProgramRun run) {
        return new ProgramRun(run.status(), run.output().replaceAll("sleep. counter=.*\n", ""), run.errors());
    }
}
