package carousel.api.internal.maglev;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Forwards packets according to the most recently installed {@link ForwardingState}. Register it as an OSGi service.
 * Data planes can be added and removed while packets flow.
 *
 * <p>Several planes can run together. The plane with the highest {@code service.ranking} sees a packet first and passes
 * it on if it cannot handle it. The lowest-ranked plane handles all remaining packets. A new state is installed there
 * first, so that no packet is passed to a plane that does not know its address yet.
 *
 * <p>If the node crashes or is upgraded, the plane is not notified and continues with its current state (see {@link
 * ForwardingSettings#persistent}). A node that leaves permanently installs a state without addresses.
 */
@ConsumerType
public interface DataPlane {
    /** Returns a short name for logs and tools, for example {@code tun}. */
    String name();

    /**
     * Replaces the forwarding state. After this method returns, no packet is handled by the old state. An existing flow
     * keeps its backend if that remains in the same pool with the same name, address and encapsulation, and is not
     * {@link Backend.State#DOWN}.
     *
     * <p>Calls never run concurrently or on the event loop, so this method may block.
     *
     * @param state the new state. If it has no addresses, the plane stops forwarding and releases its devices, links
     *     and memory
     * @throws IOException if the state cannot be installed. The plane should then stop handling packets, so that the
     *     next plane gets them. The message is one sentence that gives the cause and the remedy
     */
    void install(ForwardingState state) throws IOException;

    /**
     * Compares the plane's devices, routes, programs and neighbours with those in the kernel, repairs the differences,
     * and reports what the plane can forward now. The node calls this method after {@link #install}, when the network
     * changes, and about once per second. It must be cheap if nothing has changed. It may block, and never runs
     * concurrently with {@code install}.
     *
     * <p>The default implementation repairs nothing, and reports all addresses if {@link #isForwarding} is true.
     *
     * @param state the state of the last call of {@code install}
     */
    default PlaneStatus reconcile(ForwardingState state) {
        if (!isForwarding()) {
            return PlaneStatus.IDLE;
        }
        return new PlaneStatus(
                List.of(),
                state.addresses().stream().map(VirtualAddress::address).collect(Collectors.toSet()),
                Set.of(),
                List.of(),
                state.settings().persistent());
    }

    /**
     * Stops forwarding because the node stops. Unlike a state without addresses, this leaves in place what a backend on
     * this host needs to serve the packets from other balancers. The default implementation installs such a state.
     *
     * @param state the state of the last call of {@link #install}
     * @throws IOException if the plane cannot release its resources
     */
    default void stop(ForwardingState state) throws IOException {
        install(new ForwardingState(state.epoch(), state.settings(), List.of(), state.pools(), state.balancers()));
    }

    /**
     * Returns whether the plane forwards packets with its current state. For example, a plane that has no network
     * interfaces to attach to accepts every state but forwards nothing.
     */
    default boolean isForwarding() {
        return true;
    }

    /**
     * Returns the counters since the plane started. The keys are those of {@code stats.maglev.} without that prefix. A
     * packet is counted only by the plane that handles it. This method must be thread-safe.
     *
     * <ul>
     *   <li>{@code vip.ADDRESS.COUNTER}: packets, bytes, new_flows, conn_hit, conn_miss, conn_full, conn_expired,
     *       flood_bypass and others
     *   <li>{@code vip.ADDRESS.drop.REASON}: dropped packets for a virtual address
     *   <li>{@code backend.POOL.BACKEND.COUNTER}: packets, bytes, new_flows, passive_signals (reports from routers that
     *       could not reach the backend)
     *   <li>{@code io.COUNTER}: rx_packets, rx_bytes, rx_errors (packets that arrived too fast), tx_packets, tx_errors,
     *       batches
     *   <li>{@code drop.REASON}: packets that were dropped before their virtual address was determined
     * </ul>
     *
     * <p>ADDRESS, POOL and BACKEND are the names in the forwarding state.
     */
    Map<String, Long> counters();

    /**
     * Returns what the plane would do with a packet if it arrived now. The packet is not sent, counted or tracked. This
     * method must be thread-safe.
     *
     * @param packet the packet, starting at its IP header, between position and limit; the buffer is not modified
     */
    Verdict trace(ByteBuffer packet);
}
