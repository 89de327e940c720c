package carousel.service.maglev.internal.balancer.plane;

import carousel.api.internal.maglev.DataPlane;
import carousel.api.internal.maglev.DropReason;
import carousel.api.internal.maglev.FlowKeeper;
import carousel.api.internal.maglev.ForwardingState;
import carousel.api.internal.maglev.SharedFlows;
import carousel.api.internal.maglev.Verdict;
import carousel.service.maglev.internal.balancer.packet.FlowStore;
import carousel.service.maglev.internal.balancer.packet.Forwarder;
import carousel.service.maglev.internal.balancer.packet.selection.KnownFlow;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A data plane that takes packets from its caller and returns the results. All other data planes must behave like this
 * reference implementation.
 */
public final class MemoryPlane implements DataPlane, FlowKeeper, FlowStore {
    private final Forwarder forwarder = new Forwarder();
    private final LongSupplier nanoTime;

    /** Creates a plane that ages flows by the clock {@code nanoTime}. */
    public MemoryPlane(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** The drop reason of a processed packet (null if it was not dropped), and the packets that were sent. */
    public record Result(@Nullable DropReason dropped, List<ByteBuffer> packets) {}

    @Override
    public String name() {
        return "memory";
    }

    @Override
    public void install(ForwardingState state) throws IOException {
        try {
            forwarder.install(state);
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Processes a packet that starts with its IP header. */
    public Result accept(ByteBuffer packet) {
        int length = packet.remaining();
        ByteBuffer buffer = ByteBuffer.allocate(Forwarder.HEADROOM + length);
        buffer.put(Forwarder.HEADROOM, packet, packet.position(), length);
        List<ByteBuffer> packets = new ArrayList<>();
        DropReason reason = forwarder.accept(
                buffer,
                Forwarder.HEADROOM,
                Forwarder.HEADROOM + length,
                nanoTime.getAsLong(),
                (bytes, start, end) ->
                        packets.add(ByteBuffer.allocate(end - start).put(0, bytes, start, end - start)));
        return new Result(reason, packets);
    }

    /** Returns the number of active flows by {@code POOL.BACKEND}. */
    public Map<String, Integer> flows() {
        return forwarder.flows(nanoTime.getAsLong());
    }

    @Override
    public Map<String, Long> counters() {
        return forwarder.counters(nanoTime.getAsLong());
    }

    @Override
    public Verdict trace(ByteBuffer packet) {
        return forwarder.trace(packet, nanoTime.getAsLong());
    }

    @Override
    public void share(SharedFlows flows) {
        forwarder.share(flows, nanoTime.getAsLong());
    }

    @Override
    public void release(SharedFlows flows) {
        forwarder.release(flows, nanoTime.getAsLong());
    }

    @Override
    public boolean isLocal(InetAddress backend) {
        return false;
    }

    @Override
    public List<KnownFlow> drainingFlows(int limit) {
        return forwarder.drainingFlows(limit, nanoTime.getAsLong());
    }

    @Override
    public int adopt(List<KnownFlow> flows) {
        return forwarder.adopt(flows, nanoTime.getAsLong());
    }
}
