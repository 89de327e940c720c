package carousel.itests.clients;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.CorosyncCluster;
import carousel.itests.fixture.NamespaceRing;
import carousel.itests.fixture.traffic.CpgPeer;
import carousel.itests.fixture.traffic.GroupPeer;
import carousel.itests.fixture.traffic.MessageLog;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that libcpg clients on a real daemon (1) and two Carousel nodes (2 and 3), two on each, see one order. */
class CrossTrafficIT {
    private static final int[] NODES = {1, 2, 3};
    private static final int MEMBERS_PER_NODE = 2;
    private static final int MESSAGES = 300;

    @TempDir
    Path directory;

    @Test
    void keepsOneOrderInMixedRingWhenClientIsKilled() throws Exception {
        Optional<String> missing = NamespaceRing.missing(1);
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        NamespaceRing ring = new NamespaceRing(directory, 1, 2, "--sched-rr", "no");
        List<GroupPeer> peers = new ArrayList<>();
        try {
            Path program = CorosyncCluster.buildPeer(directory);
            for (int node : NODES) {
                for (int i = 0; i < MEMBERS_PER_NODE; i++) {
                    Path log = directory.resolve("cross" + node + i);
                    peers.add(new CpgPeer(ring.cluster(), node, program, "cross", log));
                }
            }
            int all = peers.size();
            for (GroupPeer peer : peers) {
                peer.awaitMembers(all);
            }
            List<CompletableFuture<Void>> senders = new ArrayList<>();
            for (GroupPeer peer : peers) {
                senders.add(peer.sendInBackground(MESSAGES, senders.size(), "64,1500,30000,=300000"));
            }
            for (CompletableFuture<Void> sender : senders) {
                Await.result("the sender has finished", sender);
            }
            for (GroupPeer peer : peers) {
                peer.awaitCount((long) all * MESSAGES);
            }
            ring.kill(3);
            List<GroupPeer> left = peers.subList(0, 2 * MEMBERS_PER_NODE);
            for (GroupPeer peer : left) {
                peer.awaitMembers(left.size());
                peer.send(MESSAGES, 100 + peers.indexOf(peer), "64,1500");
            }
            for (GroupPeer peer : left) {
                peer.awaitCount((long) (all + left.size()) * MESSAGES);
            }
            MessageLog first = MessageLog.events(left.get(0).log(), all);
            for (GroupPeer peer : left) {
                MessageLog.events(peer.log(), all)
                        .assertSameAs(first); // with the changes of the group between the messages
            }
        } finally {
            for (GroupPeer peer : peers) {
                peer.close();
            }
            ring.close();
        }
    }
}
