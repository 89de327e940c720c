package carousel.service.maglev.internal.packet;

import carousel.api.maglev.DropReason;
import carousel.api.maglev.ForwardingState;
import carousel.api.maglev.Verdict;
import carousel.service.maglev.internal.packet.Passage.Fate;
import carousel.service.maglev.internal.packet.Passage.Kind;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Forwards packets according to the installed state and the connection table. Packet batches, state swaps and traces
 * are serialized, so no packet sees a partially installed state.
 */
public final class Forwarder {
    /** The free space that a buffer needs before a packet. */
    public static final int HEADROOM = Encapsulation.HEADROOM;

    private static final int COUNTED_AT_ONCE = 65_536;
    private static final long FLOWS_AGE_NANOS = 5_000_000_000L;

    private final Ledger ledger = new Ledger();
    private final Targets targets = new Targets(ledger);
    private final Selection selection;
    private final Answers answers = new Answers();
    private final Departure departure = new Departure(answers);
    private final IcmpInput icmp;
    private final FragmentInput fragments;
    private final Reports reports = new Reports();
    private final Passage single = new Passage();

    /** Null until the first state is installed. */
    private @Nullable Tables tables;

    /** Serializes installing and reporting. Packet processing never takes this lock. */
    private final Object book = new Object();

    // Guarded by book.

    private Map<String, Integer> flows = Map.of();
    private long flowsNanos;

    /** Creates a forwarder that drops all packets until a state is installed. */
    public Forwarder() {
        selection = new Selection(targets, new Connections(4));
        icmp = new IcmpInput(selection, departure, answers);
        fragments = new FragmentInput(selection, departure, targets);
    }

    /**
     * Installs a new state. Packets are blocked only during the final swap.
     *
     * @throws IllegalArgumentException if packets could not be sent with this state; the previous state stays installed
     */
    public void install(ForwardingState state) {
        synchronized (book) {
            Targets.Update update = targets.update(state.settings());
            Tables next = Tables.of(state, update, ledger);
            update.commit();
            synchronized (this) {
                update.publish();
                selection.renew(state.settings().connections());
                tables = next;
            }
        }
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
            ByteBuffer bytes, int start, int end, long nowNanos, Sender sender) {
        selection.tick(nowNanos);
        fragments.expire(nowNanos);
        single.begin(bytes, start, end, nowNanos);
        prepare(single);
        return finish(single, sender);
    }

    /**
     * Processes the packets like repeated calls of {@link #accept}, and empties the batch. With many flows this is
     * twice as fast, because the CPU prefetches all their connection entries together.
     */
    public synchronized void acceptAll(Batch batch, long nowNanos, Sender sender) {
        selection.tick(nowNanos);
        fragments.expire(nowNanos);
        boolean areRecent = true;
        for (int i = 0; i < batch.size(); i++) {
            Passage packet = batch.packet(i);
            packet.nowNanos = nowNanos;
            prepare(packet);
            areRecent &= packet.isKnown;
        }
        for (int i = 0; !areRecent && i < batch.size(); i++) {
            selection.fetch(batch.packet(i));
        }
        for (int i = 0; i < batch.size(); i++) {
            finish(batch.packet(i), sender);
        }
        batch.clear();
    }

    /** Does the work that does not depend on earlier packets of the batch. */
    private void prepare(Passage packet) {
        Tables now = tables;
        if (now != null) {
            packet.kind = Triage.of(packet, now);
            if (packet.kind == Kind.FLOW) {
                selection.prepare(packet, now);
            }
        }
    }

    private @Nullable DropReason finish(Passage packet, Sender sender) {
        Fate fate = decide(packet, sender);
        Service service = packet.service;
        if (fate == Fate.DROPPED && packet.reason != null) {
            (service == null ? ledger.drops : service.drops()).increment(packet.reason);
            return packet.reason;
        }
        if (fate == Fate.FORWARDED && service != null) {
            service.traffic().add(packet.arrivedBytes);
            Tables now = tables;
            Target target = packet.target;
            if (now != null && target != null && now.isTraced(packet.flow)) {
                reports.tell(packet, service, target, now.settings(), sender);
            }
        }
        return null;
    }

    private Fate decide(Passage packet, Sender sender) {
        Tables now = tables;
        if (now == null) {
            return packet.drop(DropReason.NO_VIP);
        }
        return switch (packet.kind) {
            case FLOW -> forward(packet, now, sender);
            case FRAGMENT -> fragments.accept(packet, now, sender);
            case ICMP_TO_SERVICE -> icmp.toService(packet, now, sender);
            case ICMP_TO_SELF -> icmp.toSelf(packet, now);
            case REFUSED -> Fate.DROPPED;
        };
    }

    private Fate forward(Passage packet, Tables now, Sender sender) {
        Service service = packet.service;
        if (service == null) {
            return packet.drop(DropReason.NO_VIP);
        }
        DropReason reason = selection.selectPrepared(packet, service, now);
        Target target = packet.target;
        if (reason != null || target == null) {
            return packet.drop(reason == null ? DropReason.NO_BACKEND : reason);
        }
        return departure.send(packet, target, now, false, sender);
    }

    /** Drops fragments that have waited too long. Call this periodically while no packets arrive. */
    public synchronized void expire(long nowNanos) {
        fragments.expire(nowNanos);
    }

    /** Returns what would happen to the packet if it arrived now. See {@link carousel.api.maglev.DataPlane#trace}. */
    public Verdict trace(ByteBuffer traced, long nowNanos) {
        int length = Math.min(traced.remaining(), Batch.LONGEST_PACKET);
        ByteBuffer room = ByteBuffer.allocate(HEADROOM + length);
        room.put(HEADROOM, traced, traced.position(), length);
        ByteBuffer[] sent = {ByteBuffer.allocate(0)};
        Passage passage = new Passage();
        passage.isTrace = true;
        passage.begin(room, HEADROOM, HEADROOM + length, nowNanos);
        synchronized (this) {
            selection.tick(nowNanos);
            prepare(passage);
            Fate fate = decide(passage, (bytes, start, end) -> {
                sent[0] = ByteBuffer.allocate(end - start).put(0, bytes, start, end - start);
                return true;
            });
            return verdict(passage, fate, sent[0]);
        }
    }

    private static Verdict verdict(Passage passage, Fate fate, ByteBuffer sent) {
        Service service = passage.service;
        Target target = passage.target;
        if (fate == Fate.FORWARDED && service != null && target != null) {
            return new Verdict.Forwarded(
                    service.address().name(), target.pool, target.backend.name(), passage.hash, passage.isKnown, sent);
        }
        return switch (fate) {
            case ANSWERED -> new Verdict.Answered(sent);
            case HELD -> new Verdict.Held();
            case NOTED -> new Verdict.Noted();
            case FORWARDED, DROPPED ->
                new Verdict.Dropped(passage.reason == null ? DropReason.NO_BACKEND : passage.reason);
        };
    }

    /**
     * Returns the counters under the names of {@link carousel.api.maglev.DataPlane#counters}. Active flow counts may be
     * up to five seconds old.
     */
    public Map<String, Long> counters(long nowNanos) {
        synchronized (book) {
            Map<String, Long> counters = new TreeMap<>();
            ledger.report(counters);
            if (nowNanos - flowsNanos >= FLOWS_AGE_NANOS || flows.isEmpty()) {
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
        synchronized (book) {
            int[] counts = new int[targets.capacity()];
            int parts = (selection.connections().capacity() + COUNTED_AT_ONCE - 1) / COUNTED_AT_ONCE;
            for (int part = 0; part < parts; part++) {
                synchronized (this) {
                    selection.connections().count(part, COUNTED_AT_ONCE, seconds, counts);
                }
            }
            targets.forEach(
                    target -> flows.merge(target.pool + "." + target.backend.name(), counts[target.id], Integer::sum));
        }
        return flows;
    }
}
