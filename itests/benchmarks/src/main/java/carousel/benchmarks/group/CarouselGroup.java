package carousel.benchmarks.group;

import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupChange;
import carousel.api.cpg.GroupListener;
import carousel.api.cpg.GroupMember;
import carousel.embedded.Carousel;
import carousel.embedded.ClusterNode;
import java.nio.ByteBuffer;

/** A process group on an embedded node with default settings. */
final class CarouselGroup implements Group {
    private final ClusterNode node;
    private final CpgSession session;

    CarouselGroup(String address, Inbox inbox) {
        node = Carousel.cluster("bench")
                .members(ADDRESSES.toArray(String[]::new))
                .localAddress(address)
                .inMemory()
                .awaitMajority(false)
                .start();
        session = node.cpg().join("bench", new GroupListener() {
            @Override
            public void membershipChanged(GroupChange change) {
                inbox.members(change.members().size());
            }

            @Override
            public void delivered(GroupMember sender, ByteBuffer message) {
                inbox.delivered(message);
            }
        });
    }

    /** A message that is refused is missed when the counts are compared. */
    @Override
    public void send(byte[] message) {
        session.multicast(ByteBuffer.wrap(message));
    }

    @Override
    public void close() {
        node.close();
    }
}
