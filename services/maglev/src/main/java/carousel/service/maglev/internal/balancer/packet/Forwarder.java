package carousel.service.maglev.internal.balancer.packet;

import carousel.api.internal.maglev.DropReason;
import carousel.api.internal.maglev.ForwardingState;
import carousel.api.internal.maglev.SharedFlows;
import carousel.api.internal.maglev.Verdict;
import carousel.service.maglev.internal.balancer.packet.PacketContext.Disposition;
import carousel.service.maglev.internal.balancer.packet.PacketContext.Kind;
import carousel.service.maglev.internal.balancer.packet.counter.CounterRegistry;
import carousel.service.maglev.internal.balancer.packet.selection.BackendPath;
import carousel.service.maglev.internal.balancer.packet.selection.BackendSelector;
import carousel.service.maglev.internal.balancer.packet.selection.ForwardingTables;
import carousel.service.maglev.internal.balancer.packet.selection.KnownFlow;
import carousel.service.maglev.internal.balancer.packet.selection.Target;
import carousel.service.maglev.internal.balancer.packet.selection.TargetRegistry;
import carousel.service.maglev.internal.balancer.packet.selection.VirtualService;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Forwards packets according to the installed state and the connection table. Packet batches, state swaps and traces
 * are serialized, so no packet sees a partially installed state.
 */
public final class Forwarder {
    /** The free space that a buffer needs before a packet. */
    public static final int HEADROOM = Encapsulator.HEADROOM;

    private static final int ENTRIES_PER_SCAN = 65_536;
    private static final long MAX_FLOW_COUNT_AGE_NANOS = 5_000_000_000L;

    private final CounterRegistry registry = new CounterRegistry();
    private final TargetRegistry targets = new TargetRegistry(registry);
    private final BackendSelector selector;
    private final IcmpResponder responder = new IcmpResponder();
    private final PacketOutput output = new PacketOutput(responder);
    private final IcmpInput icmp;
    private final FragmentInput fragments;
    private final TraceReporter traceReporter = new TraceReporter();
    private final PacketContext single = new PacketContext();

    /** Null until the first state is installed. */
    private @Nullable ForwardingTables tables;

    /** Serializes installing and reporting. Packet processing never takes this lock. */
    private final Object controlLock = new Object();

    // Guarded by controlLock.

    private Map<String, Integer> flows = Map.of();
    private long flowsNanos;

    /** Creates a forwarder that drops all packets until a state is installed. */
    public Forwarder() {
        selector = new BackendSelector(targets);
        icmp = new IcmpInput(selector, output, responder);
        fragments = new FragmentInput(selector, output, targets);
    }

    /**
     * Installs a new state. Packets are blocked only during the final swap.
     *
     * @throws IllegalArgumentException if packets could not be sent with this state; the previous state stays installed
     */
    public void install(ForwardingState state) {
        synchronized (controlLock) {
            TargetRegistry.Update update = targets.update(state.settings());
            ForwardingTables next = ForwardingTables.of(state, update, registry);
            update.commit();
            boolean hasAffinity = state.addresses().stream().anyMatch(address -> address.affinity() != null);
            synchronized (this) {
                update.publish();
                selector.reset(state.settings().connections(), hasAffinity);
                tables = next;
            }
            registry.retainOnly(state);
        }
    }

    /** Frees the flows and the tables. The forwarder then drops all packets until a state is installed. */
    public void clear() {
        synchronized (controlLock) {
            synchronized (this) {
                selector.clear();
                tables = null;
            }
        }
    }

    /** Sets what the host's routing table specifies for the backends, and takes over path MTUs from a sharing plane. */
    public void setPaths(Map<InetAddress, BackendPath> paths, long nowNanos) {
        synchronized (controlLock) {
            synchronized (this) {
                targets.setPaths(paths);
                selector.exchangePathMtus(nowNanos);
            }
        }
    }

    /** See {@link carousel.api.internal.maglev.FlowKeeper#share}. */
    public synchronized void share(SharedFlows other, long nowNanos) {
        selector.share(other, nowNanos);
    }

    /** See {@link carousel.api.internal.maglev.FlowKeeper#release}. */
    public synchronized void release(SharedFlows other, long nowNanos) {
        selector.release(other, nowNanos);
    }

    /**
     * Processes one packet.
     *
     * @param bytes must have {@link #HEADROOM} bytes before the packet; is modified
     * @param start the offset of the IP header
     * @param nowNanos a monotonic time with an arbitrary origin
     * @param sender receives the outgoing packets before this method returns
     * @return the reason if the packet was dropped, otherwise null
     */
    public synchronized @Nullable DropReason accept(
            ByteBuffer bytes, int start, int end, long nowNanos, PacketSender sender) {
        selector.tick(nowNanos);
        fragments.expire(nowNanos);
        single.reset(bytes, start, end, nowNanos);
        prepare(single);
        return finish(single, sender);
    }

    /**
     * Processes the packets like repeated calls of {@link #accept}, and empties the batch. With many flows this is
     * twice as fast, because the CPU prefetches all their connection entries together.
     */
    public synchronized void acceptAll(PacketBatch batch, long nowNanos, PacketSender sender) {
        selector.tick(nowNanos);
        fragments.expire(nowNanos);
        boolean areRecent = true;
        for (int i = 0; i < batch.size(); i++) {
            PacketContext packet = batch.packet(i);
            packet.nowNanos = nowNanos;
            prepare(packet);
            areRecent &= packet.isKnown;
        }
        for (int i = 0; !areRecent && i < batch.size(); i++) {
            selector.prefetch(batch.packet(i));
        }
        for (int i = 0; i < batch.size(); i++) {
            finish(batch.packet(i), sender);
        }
        batch.clear();
    }

    /** Classifies the packet and computes its hash. Neither depends on earlier packets of the batch. */
    private void prepare(PacketContext packet) {
        ForwardingTables now = tables;
        if (now != null) {
            packet.kind = PacketClassifier.classify(packet, now);
            if (packet.kind == Kind.FLOW) {
                selector.prepare(packet, now);
            }
        }
    }

    private @Nullable DropReason finish(PacketContext packet, PacketSender sender) {
        Disposition disposition = decide(packet, sender);
        VirtualService service = packet.service;
        if (disposition == Disposition.DROPPED && packet.reason != null) {
            (service == null ? registry.drops : service.drops()).increment(packet.reason);
            return packet.reason;
        }
        if (disposition == Disposition.FORWARDED && service != null) {
            service.traffic().add(packet.arrivedBytes);
            ForwardingTables now = tables;
            Target target = packet.target;
            if (now != null && target != null && now.isTraced(packet.flow)) {
                traceReporter.report(packet, service, target, now.settings(), sender);
            }
        }
        return null;
    }

    private Disposition decide(PacketContext packet, PacketSender sender) {
        ForwardingTables now = tables;
        if (now == null) {
            return packet.drop(DropReason.NO_VIP);
        }
        return switch (packet.kind) {
            case FLOW -> forward(packet, now, sender);
            case FRAGMENT -> fragments.accept(packet, now, sender);
            case ICMP_TO_SERVICE -> icmp.toService(packet, now, sender);
            case ICMP_TO_SELF -> icmp.toSelf(packet, now);
            case REFUSED -> Disposition.DROPPED;
        };
    }

    private Disposition forward(PacketContext packet, ForwardingTables now, PacketSender sender) {
        VirtualService service = packet.service;
        if (service == null) {
            return packet.drop(DropReason.NO_VIP);
        }
        DropReason reason = selector.selectPrepared(packet, service, now);
        Target target = packet.target;
        if (reason != null || target == null) {
            return packet.drop(reason == null ? DropReason.NO_BACKEND : reason);
        }
        return output.send(packet, target, now, false, sender);
    }

    /** Drops fragments that have waited too long. Call this periodically while no packets arrive. */
    public synchronized void expire(long nowNanos) {
        fragments.expire(nowNanos);
    }

    /** Returns what would happen to the packet if it arrived now. See {@link carousel.api.internal.maglev.DataPlane#trace}. */
    public Verdict trace(ByteBuffer traced, long nowNanos) {
        int length = Math.min(traced.remaining(), PacketBatch.MAX_PACKET_BYTES);
        ByteBuffer buffer = ByteBuffer.allocate(HEADROOM + length);
        buffer.put(HEADROOM, traced, traced.position(), length);
        ByteBuffer[] sent = {ByteBuffer.allocate(0)};
        PacketContext context = new PacketContext();
        context.isTrace = true;
        context.reset(buffer, HEADROOM, HEADROOM + length, nowNanos);
        synchronized (this) {
            selector.tick(nowNanos);
            prepare(context);
            Disposition disposition = decide(context, (bytes, start, end) -> {
                sent[0] = ByteBuffer.allocate(end - start).put(0, bytes, start, end - start);
                return true;
            });
            return verdict(context, disposition, sent[0]);
        }
    }

    private static Verdict verdict(PacketContext context, Disposition disposition, ByteBuffer sent) {
        VirtualService service = context.service;
        Target target = context.target;
        if (disposition == Disposition.FORWARDED && service != null && target != null) {
            return new Verdict.Forwarded(
                    service.address().name(), target.pool, target.backend.name(), context.hash, context.isKnown, sent);
        }
        return switch (disposition) {
            case ANSWERED -> new Verdict.Answered(sent);
            case HELD -> new Verdict.Held();
            case NOTED -> new Verdict.Noted();
            case FORWARDED, DROPPED ->
                new Verdict.Dropped(context.reason == null ? DropReason.NO_BACKEND : context.reason);
        };
    }

    /**
     * Returns the counters under the names of {@link carousel.api.internal.maglev.DataPlane#counters}. Active flow counts may be
     * up to five seconds old.
     */
    public Map<String, Long> counters(long nowNanos) {
        synchronized (controlLock) {
            Map<String, Long> counters = new TreeMap<>();
            registry.report(counters);
            if (nowNanos - flowsNanos >= MAX_FLOW_COUNT_AGE_NANOS || flows.isEmpty()) {
                flows = flows(nowNanos);
                flowsNanos = nowNanos;
            }
            flows.forEach((name, count) -> counters.put("backend." + name + ".active_flows", (long) count));
            return counters;
        }
    }

    /** Counts the active flows by {@code POOL.BACKEND}. Blocks packets only while it scans one part of the table. */
    public Map<String, Integer> flows(long nowNanos) {
        int seconds = (int) (nowNanos / 1_000_000_000);
        Map<String, Integer> flows = new TreeMap<>();
        synchronized (controlLock) {
            synchronized (this) {
                selector.tick(nowNanos);
            }
            int[] counts = new int[targets.capacity()];
            int parts = (selector.connections().capacity() + ENTRIES_PER_SCAN - 1) / ENTRIES_PER_SCAN;
            for (int part = 0; part < parts; part++) {
                synchronized (this) {
                    selector.connections().count(part, ENTRIES_PER_SCAN, seconds, counts);
                }
            }
            targets.forEach(
                    target -> flows.merge(target.pool + "." + target.backend.name(), counts[target.id], Integer::sum));
        }
        return flows;
    }

    /** See {@link FlowStore#drainingFlows}. Blocks packets only while it scans one part of the table. */
    public List<KnownFlow> drainingFlows(int limit, long nowNanos) {
        List<KnownFlow> found = new ArrayList<>();
        synchronized (controlLock) {
            int parts = (selector.connections().capacity() + ENTRIES_PER_SCAN - 1) / ENTRIES_PER_SCAN;
            synchronized (this) {
                selector.tick(nowNanos);
            }
            for (int part = 0; part < parts; part++) {
                synchronized (this) {
                    selector.forEachDraining(part, ENTRIES_PER_SCAN, flow -> {
                        if (found.size() < limit) {
                            found.add(flow);
                        }
                    });
                }
            }
        }
        return found;
    }

    /** See {@link FlowStore#adopt}. */
    public synchronized int adopt(List<KnownFlow> others, long nowNanos) {
        selector.tick(nowNanos);
        return selector.adopt(others);
    }
}
