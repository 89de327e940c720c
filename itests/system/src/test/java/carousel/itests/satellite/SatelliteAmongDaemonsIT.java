package carousel.itests.satellite;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.CorosyncCluster;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.ProgramRun;
import carousel.itests.fixture.traffic.CpgPeer;
import carousel.itests.fixture.traffic.GroupPeer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A ring of two real daemons and one Carousel node, which is the satellite's parent. */
class SatelliteAmongDaemonsIT {
    @TempDir
    static Path directory;

    private static String groups(NamespaceRing ring, int slot) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(ring.cluster().inside(slot));
        command.addAll(List.of("corosync-cpgtool", "-e"));
        return ProgramRun.of(directory, command).output();
    }

    @Test
    void corosyncDaemonsSeeSatelliteAsGroupMember() throws Exception {
        Optional<String> missing = NamespaceRing.missing(2);
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        NamespaceRing ring = NamespaceRing.started(
                Path.of(System.getProperty("full.dir")), directory, 2, 1, SatelliteIT::prepare, "--slots", "3,4");
        List<GroupPeer> peers = new ArrayList<>();
        NodeProcess satellite = null;
        try {
            ring.awaitRing(1, 2, 3);
            satellite = new NodeProcess(
                    Path.of(System.getProperty("satellite.dir")),
                    directory.resolve("satellite"),
                    ring.cluster().inside(SatelliteIT.SATELLITE_SLOT),
                    "-c",
                    "/etc/corosync/corosync.conf");
            Path program = CorosyncCluster.buildPeer(directory);
            for (int slot : new int[] {1, 2, SatelliteIT.SATELLITE_SLOT}) {
                peers.add(new CpgPeer(ring.cluster(), slot, program, "g", directory.resolve("peer" + slot + ".log")));
            }
            for (GroupPeer peer : peers) {
                peer.awaitMembers(3);
            }
            peers.get(2).send(50, 1, "1500,=70000");
            peers.get(1).send(50, 2, "1500,=70000");
            for (GroupPeer peer : peers) {
                peer.awaitCount(100);
                peer.messages().assertSameAs(peers.get(0).messages());
            }
            for (int daemon = 1; daemon <= 2; daemon++) {
                String groups = groups(ring, daemon);
                assertTrue(groups.matches("(?s).*\\s" + SatelliteIT.ID + " \\(.*"), groups);
            }
        } finally {
            for (GroupPeer peer : peers) {
                peer.close();
            }
            if (satellite != null) {
                satellite.close();
            }
            ring.close();
        }
    }
}
