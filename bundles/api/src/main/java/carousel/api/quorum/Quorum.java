package carousel.api.quorum;

import carousel.api.totem.Lease;
import carousel.api.totem.LeaseListener;
import java.util.concurrent.CompletableFuture;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Reports whether this node's partition has quorum (services reference 3, quorum_overview(3)). The quorum bundle
 * registers this service. All methods are thread-safe and do not block.
 *
 * <p>An application that must run in only one partition registers a {@link QuorumListener} and stops working when
 * quorum is lost. In a ring that uses a {@link Lease}, {@link #state} is never quorate in two partitions at once,
 * with the exceptions in {@code docs/operating/guarantees.md}, such as a hypervisor's pause. A process can also be
 * paused between the query and its action, so protect shared resources with fencing.
 *
 * <p>If the lease ends during a pause of the node, the node tries to renew it for up to one second before it notifies
 * listeners. If that succeeds, they are only notified that the node is quorate.
 */
@ProviderType
public interface Quorum {
    /**
     * Returns the current state, or {@link QuorumState#UNDECIDED} while the node is not running. Each call checks the
     * lease against the clock, so the result can show a loss of quorum before the listeners have been notified.
     */
    QuorumState state();

    /**
     * Returns the state like {@link #state}, but waits for a renewal that the node attempts after a pause. The future
     * then completes within a second, on another thread. It never fails.
     */
    default CompletableFuture<QuorumState> settledState() {
        return CompletableFuture.completedFuture(state());
    }

    /** Reports the current state and every later change to a listener, until the returned handle is closed. */
    QuorumTrack track(QuorumListener listener);

    /**
     * Reports the current lease and every later change to a listener, until the returned handle is closed. The first
     * call is made before this method returns, and the others on the node's event loop. Calls never run concurrently.
     * While the node is not running, the listener keeps the last lease, which has then ended if it was required.
     */
    default QuorumTrack trackLease(LeaseListener listener) {
        listener.leaseChanged(Lease.NOT_REQUIRED);
        return () -> {};
    }
}
