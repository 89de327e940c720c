package carousel.itests.satellite;

import static carousel.itests.satellite.SatelliteIT.SATELLITE_SLOT;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.CorosyncCluster;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.traffic.CpgPeer;
import carousel.itests.fixture.traffic.GroupPeer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client of a Corosync daemon, which no parent can pause, sends to a satellite behind a slow link. */
class SatelliteBurstIT {
    private static final String MESSAGE_BYTES = "=100000";

    @TempDir
    static Path directory;

    private static NamespaceRing ring;
    private static NodeProcess satellite;
    private static GroupPeer sender;
    private static GroupPeer receiver;

    @BeforeAll
    static void start() throws IOException, InterruptedException {
        Optional<String> missing = NamespaceRing.missing(1);
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        Path full = Path.of(System.getProperty("full.dir"));
        // The long token keeps a busy machine from partitioning the ring, which would lose messages.
        String[] options = {"--slots", "2,3,4", "--crypto", "aes256/sha256", "--token", "15000"};
        ring = NamespaceRing.started(full, directory, 1, 2, SatelliteIT::prepare, options);
        ring.awaitRing(1, 2, 3);
        satellite = new NodeProcess(
                Path.of(System.getProperty("satellite.dir")),
                directory.resolve("satellite"),
                ring.cluster().inside(SATELLITE_SLOT),
                "-c",
                "/etc/corosync/corosync.conf");
        Await.until("the satellite has a parent", () -> parentLogs().contains("(edge) is here"));
        Path program = CorosyncCluster.buildPeer(directory);
        sender = new CpgPeer(ring.cluster(), 1, program, "g", directory.resolve("ring.log"));
        receiver = new CpgPeer(ring.cluster(), SATELLITE_SLOT, program, "g", directory.resolve("outside.log"));
        sender.awaitMembers(2);
    }

    @AfterAll
    static void stop() throws IOException, InterruptedException {
        if (receiver != null) {
            sender.close();
            receiver.close();
        }
        if (satellite != null) {
            satellite.close();
        }
        if (ring != null) {
            ring.close();
        }
    }

    private static String parentLogs() throws IOException {
        return ring.logFile(2) + ring.logFile(3);
    }

    @Test
    void burstArrivesUnlessItExceedsTheParentsBudget() throws Exception {
        ring.cluster().run("rate", "0", "40000", "" + SATELLITE_SLOT);
        sender.send(320, 1, MESSAGE_BYTES);
        receiver.awaitCount(320);
        assertFalse(parentLogs().contains("(edge) disconnected"), parentLogs());

        ring.cluster().run("rate", "0", "2000", "" + SATELLITE_SLOT);
        sender.send(1000, 2, MESSAGE_BYTES);
        sender.awaitCount(1320);
        Await.until("the parent blames the link", () -> parentLogs().contains("disconnected: its link is too slow"));
    }
}
