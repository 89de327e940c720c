package carousel.api.service;

import carousel.api.config.ClusterConfiguration;
import carousel.api.config.ReloadPlan;
import carousel.api.totem.RingId;
import java.nio.ByteBuffer;
import java.util.List;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * A service that runs inside the node and exchanges totally ordered messages with its peers on other nodes. Register it
 * as an OSGi service; the node attaches it at run time. The bundle provides the capability {@code
 * carousel.service;name=NAME}. Methods are called on the event loop and must not block.
 *
 * <p>After each ring change, the engine synchronises the services one at a time, in ascending order of id. It calls
 * {@link #syncInit}, then {@link #syncProcess} until that returns true, and then {@link #syncActivate} once all members
 * have reached this point. All members call {@code syncActivate} at the same position in the message order. By default these methods do nothing, which suits a service without replicated state.
 */
@ConsumerType
public interface ClusterService {
    /** The namespace of the bundle capability. */
    String NAMESPACE = "carousel.service";

    /** Returns the service id, from 0 to 63. Corosync's services use 0 to 7 (totem-wire 12). */
    int id();

    /** Returns a short name for logs and tools, for example {@code cpg}. */
    String name();

    /**
     * Returns the description that is logged when the service is loaded or unloaded. Corosync's services use Corosync's
     * wording. The default is {@link #name}.
     */
    default String description() {
        return name();
    }

    /**
     * Returns the number of message types (functions), for the counters {@code runtime.services.*}. The default is 0.
     */
    default int functions() {
        return 0;
    }

    /**
     * Returns whether the service should run with this configuration. Called before the service is attached. The
     * default is true.
     */
    default boolean isWanted(ClusterConfiguration configuration) {
        return true;
    }

    /**
     * Returns whether the service must exchange state with other members. The default is true.
     *
     * <p>A service that returns false can be attached without forming a new ring. It learns the current ring through
     * consecutive calls of {@link #syncInit}, {@link #syncActivate} and {@link #synchronised}.
     */
    default boolean needsSynchronisation() {
        return true;
    }

    /**
     * Returns whether the service needs its own turn in each synchronisation, which costs one rotation of the token.
     * The default is true.
     *
     * <p>A service that returns false is not announced to the other members. It still receives {@link #syncInit} and
     * {@link #synchronised}, but must not rely on {@link #syncProcess}, {@link #syncActivate} or {@link #syncAbort}.
     */
    default boolean needsBarrier() {
        return true;
    }

    /**
     * Attaches the service to the node. Called before any message or synchronisation event. A synchronisation follows.
     * If this method throws, the service is not attached.
     */
    void attach(ServiceContext context);

    /**
     * Detaches the service because it was unregistered or the node is stopping. Send any final messages to the other
     * members, and do not use the context afterwards.
     */
    void detach();

    /**
     * Handles a message for this service. An exception is logged and does not affect other services.
     *
     * @param function the message type, from the lower 16 bits of the message id
     * @param senderNodeId the node that sent the message
     * @param message the message including its 16-byte {@link RequestHeader}, between position and limit, in
     *     little-endian order; valid only during the call
     */
    void deliver(int function, int senderNodeId, ByteBuffer message);

    /**
     * Starts the synchronisation for a new ring.
     *
     * @param transitional the members that were also in this node's previous ring
     * @param members all members of the new ring
     * @param ring the new ring
     */
    default void syncInit(List<Integer> transitional, List<Integer> members, RingId ring) {}

    /**
     * Sends the state that other members need, or the next part of it. First called when the preceding service has
     * been synchronised.
     *
     * @return true if everything has been sent; false to be called again at the next token visit
     */
    default boolean syncProcess() {
        return true;
    }

    /** Applies the state that was received during the synchronisation. All members have finished sending. */
    default void syncActivate() {}

    /** Discards the state that was received during the synchronisation, because the ring changed again. */
    default void syncAbort() {}

    /** Signals that all services are synchronised. The service may send messages until the next {@link #syncInit}. */
    default void synchronised() {}

    /**
     * Handles a configuration change, caused by a reload or by setting a cmap key.
     *
     * @param change the differences from the previous configuration
     */
    default void configurationChanged(ReloadPlan change) {
        // most services have no settings
    }

    /**
     * Handles a successful reload, even if nothing changed. The default calls {@link #configurationChanged}. Override
     * this method to distinguish a reload from a change to a cmap key.
     *
     * @param change the differences from the previous configuration
     */
    default void configurationReread(ReloadPlan change) {
        configurationChanged(change);
    }

    /** Signals that {@link ServiceContext#multicast} would accept a message again after it rejected one. */
    default void sendQueueAvailable() {}
}
