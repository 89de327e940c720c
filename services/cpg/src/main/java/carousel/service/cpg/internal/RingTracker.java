package carousel.service.cpg.internal;

import carousel.api.cpg.RingListener;
import carousel.api.internal.SubsystemLog;
import carousel.api.totem.RingId;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;

/** A listener that watches ring changes without joining a group. */
final class RingTracker {
    private static final Logger LOG = SubsystemLog.of("CPG");

    private final Executor executor;
    private final RingListener listener;

    RingTracker(Executor executor, RingListener listener) {
        this.executor = executor;
        this.listener = listener;
    }

    @SuppressWarnings("CatchingUnchecked") // a listener that throws must not affect the others
    void notifyListener(RingId ring, List<Integer> members) {
        try {
            executor.execute(() -> listener.ringChanged(ring, members));
        } catch (RejectedExecutionException e) {
            LOG.warn("A ring listener missed a ring change, because its executor rejected the task", e);
        } catch (Exception | LinkageError e) {
            LOG.error("A ring listener failed", e);
        }
    }
}
