package carousel.sample.java;

import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupChange;
import carousel.api.cpg.GroupListener;
import carousel.api.cpg.GroupMember;
import carousel.embedded.Carousel;
import carousel.embedded.ClusterNode;
import java.nio.ByteBuffer;

/**
 * Shows leader election without messages: the lowest member of a group leads while its node is quorate.
 *
 * <p>A partitioned leader learns of the partition late, so two members can lead at the same time. For work that must
 * not run twice, use a lock and its fencing token instead.
 */
public final class Leader implements GroupListener, AutoCloseable {
    private final ClusterNode node;
    private final CpgSession session;
    private volatile GroupMember lowest;

    public Leader(ClusterNode node, String group) {
        this.node = node;
        session = node.cpg().join(group, this);
    }

    public boolean isLeader() {
        return session.self().equals(lowest) && node.quorum().state().quorate();
    }

    @Override
    public void membershipChanged(GroupChange change) {
        lowest = change.members().isEmpty() ? null : change.members().get(0);
    }

    @Override
    public void delivered(GroupMember sender, ByteBuffer message) {
        // Only the membership matters here.
    }

    @Override
    public void close() {
        session.close();
    }

    public static void main(String[] addresses) throws InterruptedException {
        try (ClusterNode node = Carousel.join("crew", addresses);
                Leader leader = new Leader(node, "bridge")) {
            while (true) {
                System.out.println(node.name() + (leader.isLeader() ? " leads" : " follows"));
                Thread.sleep(1_000);
            }
        }
    }
}
