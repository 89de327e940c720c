package carousel.api.totem;

import org.osgi.annotation.versioning.ConsumerType;

/** Receives each change of a node's {@link Lease}. A cluster service that implements it is called while attached. */
@ConsumerType
@FunctionalInterface
public interface LeaseListener {
    /**
     * Handles a renewed or shortened lease, or new {@link Lease#times}. There is no call when a lease merely runs out.
     *
     * <p>The method is called on the node's event loop, about twice per second, and must not block. When the node gives
     * up its lease early, the other nodes learn of that only after this method has returned.
     */
    void leaseChanged(Lease lease);
}
