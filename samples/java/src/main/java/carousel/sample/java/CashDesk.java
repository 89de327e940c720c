package carousel.sample.java;

import carousel.api.quorum.QuorumState;
import carousel.api.quorum.QuorumTrack;
import carousel.embedded.ClusterNode;

/** Shows how to track quorum: the desk closes while its node is not quorate and reopens when quorum returns. */
public final class CashDesk implements AutoCloseable {
    private final QuorumTrack track;
    private volatile boolean open;

    public CashDesk(ClusterNode node) {
        track = node.quorum().track(this::quorumChanged);
    }

    private void quorumChanged(QuorumState state) {
        open = state.quorate();
        System.out.println(open ? "open, with nodes " + state.members() : "closed: this node has no quorum");
    }

    public boolean isOpen() {
        return open;
    }

    @Override
    public void close() {
        track.close();
    }

    public static void main(String[] arguments) throws InterruptedException {
        try (ClusterNode node = SampleNode.parse(arguments).builder("shop").awaitMajority(false).start();
                CashDesk desk = new CashDesk(node)) {
            Thread.currentThread().join(); // Run until the JVM exits, which closes the node.
        }
    }
}
