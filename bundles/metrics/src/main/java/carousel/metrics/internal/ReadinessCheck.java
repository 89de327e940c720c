package carousel.metrics.internal;

import carousel.api.internal.NodeNames;
import carousel.api.node.Node;
import carousel.api.node.NodeStatus;
import carousel.api.quorum.Quorum;
import carousel.api.quorum.QuorumState;
import carousel.api.totem.RingId;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Checks whether the node is ready for clients: it is in a ring, its services are synchronised, and it is quorate. */
final class ReadinessCheck {
    private static final long TIMEOUT_SECONDS = 2;

    private final Node node;
    private final Supplier<@Nullable Quorum> quorum;

    ReadinessCheck(Node node, Supplier<@Nullable Quorum> quorum) {
        this.node = node;
        this.quorum = quorum;
    }

    /** Returns why the node is not ready, or null if it is ready. */
    @Nullable
    String reasonNotReady() {
        try {
            return reasonNotReady(node.status().get(TIMEOUT_SECONDS, TimeUnit.SECONDS));
        } catch (TimeoutException e) {
            return "the node did not respond within " + TIMEOUT_SECONDS + " s";
        } catch (ExecutionException e) {
            return "the node has stopped";
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "the node is stopping";
        }
    }

    private @Nullable String reasonNotReady(NodeStatus status) {
        if (status.ring().ring().equals(RingId.NONE)) {
            return "the node has not joined a ring yet";
        }
        if (!status.synchronised()) {
            return "a new ring is forming";
        }
        Quorum present = quorum.get();
        QuorumState state = present == null ? null : present.state();
        if (state != null && state.provided() && !state.quorate()) {
            return "the partition of " + NodeNames.of(status).list(status.ring().members()) + " is not quorate";
        }
        return null;
    }
}
