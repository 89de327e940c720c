package carousel.service.maglev.internal.balancer.packet;

import carousel.api.internal.maglev.DropReason;
import carousel.api.internal.maglev.VirtualAddress.FlowKey;
import carousel.service.maglev.internal.balancer.packet.PacketContext.Disposition;
import carousel.service.maglev.internal.balancer.packet.counter.ServiceCounter;
import carousel.service.maglev.internal.balancer.packet.selection.BackendSelector;
import carousel.service.maglev.internal.balancer.packet.selection.ForwardingTables;
import carousel.service.maglev.internal.balancer.packet.selection.Target;
import carousel.service.maglev.internal.balancer.packet.selection.TargetRegistry;
import carousel.service.maglev.internal.balancer.packet.selection.VirtualService;
import carousel.service.maglev.internal.balancer.packet.selection.VirtualServiceTable;
import carousel.service.maglev.internal.common.ip.Flow;
import carousel.service.maglev.internal.common.ip.Protocol;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Sends all fragments of a datagram to the backend chosen for the first fragment. Routers may spread the fragments over
 * several balancers, so each is redirected to the balancer that owns its pair of addresses.
 */
final class FragmentInput {
    static final int MAX_DATAGRAMS = 4096;

    /** Enough for the largest datagram at an MTU of 1500, even if another balancer has split each fragment in two. */
    static final int MAX_PACKETS = 128;

    static final int MAX_BYTES = 4 << 20;

    private static final long REMEMBER_NANOS = 30_000_000_000L;
    private static final long HOLD_NANOS = 1_000_000_000;

    private record Key(
            boolean isV6,
            long sourceHigh,
            long sourceLow,
            long destinationHigh,
            long destinationLow,
            int protocol,
            int identification) {
        static Key of(PacketContext packet) {
            Flow flow = packet.flow;
            return new Key(
                    flow.isV6,
                    flow.sourceHigh,
                    flow.sourceLow,
                    flow.destinationHigh,
                    flow.destinationLow,
                    packet.fragmentProtocol,
                    packet.identification);
        }
    }

    private record Deadline(Key key, HeldDatagram datagram) {}

    private final BackendSelector selector;
    private final PacketOutput output;
    private final TargetRegistry targets;
    private final Map<Key, HeldDatagram> datagrams = new HashMap<>();

    /**
     * The deadlines of datagrams that are waiting for their first fragment. All wait equally long, so the queue is
     * ordered by expiry.
     */
    private final Queue<Deadline> held = new ArrayDeque<>();

    private final Queue<Deadline> remembered = new ArrayDeque<>();
    private final PacketContext released = new PacketContext();
    private ByteBuffer buffer = ByteBuffer.allocate(0);
    private int heldBytes;

    FragmentInput(BackendSelector selector, PacketOutput output, TargetRegistry targets) {
        this.selector = selector;
        this.output = output;
        this.targets = targets;
    }

    /** Processes a fragment addressed to a virtual address. */
    Disposition accept(PacketContext packet, ForwardingTables tables, PacketSender sender) {
        VirtualService service = service(packet, tables.services());
        if (service == null) {
            return packet.drop(DropReason.NO_VIP);
        }
        packet.service = service;
        if (Protocol.isIcmp(packet.fragmentProtocol) && !IcmpInput.acceptsFragment(packet, service)) {
            return packet.drop(DropReason.ICMP_POLICY);
        }
        if (!service.address().fragments()) {
            return packet.drop(DropReason.FRAG_DISALLOWED);
        }
        Target owner = packet.recursion == 0 ? owner(packet, tables) : null;
        if (owner != null) {
            count(packet, service, ServiceCounter.FRAG_REDIRECT);
            packet.target = owner;
            return output.send(packet, owner, tables, true, sender);
        }
        return packet.isFirstFragment ? first(packet, service, tables, sender) : later(packet, service, tables, sender);
    }

    /** Finds the fragment's service. ICMP matches by address alone, whatever protocols the service accepts. */
    private static @Nullable VirtualService service(PacketContext packet, VirtualServiceTable services) {
        if (Protocol.isIcmp(packet.fragmentProtocol)) {
            return services.findWithoutPort(packet.flow, 0);
        }
        return packet.isFirstFragment
                ? services.find(packet.flow)
                : services.findWithoutPort(packet.flow, packet.fragmentProtocol);
    }

    /** Returns the balancer that handles all fragments of this datagram, or null if it is this one. */
    private static @Nullable Target owner(PacketContext packet, ForwardingTables tables) {
        if (tables.balancers().table().size() == 0) {
            return null;
        }
        int protocol = packet.flow.protocol;
        packet.flow.protocol = packet.fragmentProtocol;
        packet.hash = tables.flowHash().hash(packet.flow, FlowKey.THREE_TUPLE);
        packet.flow.protocol = protocol;
        Target owner = tables.balancers().select(packet.hash);
        return owner == null || tables.isSelf(owner) ? null : owner;
    }

    private Disposition first(
            PacketContext packet, VirtualService service, ForwardingTables tables, PacketSender sender) {
        DropReason reason = selector.select(packet, service, tables);
        Target target = packet.target;
        if (reason != null || target == null) {
            return packet.drop(reason == null ? DropReason.NO_BACKEND : reason);
        }
        if (packet.isTrace) {
            return output.send(packet, target, tables, false, sender);
        }
        service.counts().increment(ServiceCounter.FRAG_FIRST);
        Key key = Key.of(packet);
        HeldDatagram known = datagrams.get(key);
        if (known != null || datagrams.size() < MAX_DATAGRAMS) {
            HeldDatagram datagram = new HeldDatagram(packet.nowNanos + REMEMBER_NANOS, service, target);
            datagram.hash = packet.hash;
            datagrams.put(key, datagram);
            remembered.add(new Deadline(key, datagram));
        }
        long now = packet.nowNanos;
        Disposition disposition = output.send(packet, target, tables, false, sender);
        if (known != null) {
            known.hash = packet.hash;
            release(known, target, tables, now, sender);
        }
        return disposition;
    }

    private Disposition later(
            PacketContext packet, VirtualService service, ForwardingTables tables, PacketSender sender) {
        Key key = Key.of(packet);
        HeldDatagram datagram = datagrams.get(key);
        if (datagram != null && datagram.target != null) {
            packet.hash = datagram.hash;
            return sendToSameBackend(packet, datagram.service, datagram.target, tables, sender);
        }
        if (packet.isTrace) {
            return Disposition.HELD;
        }
        if (heldBytes + packet.length() > MAX_BYTES || (datagram == null && datagrams.size() >= MAX_DATAGRAMS)) {
            return packet.drop(DropReason.FRAG_LIMIT);
        }
        if (datagram == null) {
            datagram = new HeldDatagram(packet.nowNanos + HOLD_NANOS, service, null);
            datagrams.put(key, datagram);
            held.add(new Deadline(key, datagram));
        } else if (datagram.packets.size() >= MAX_PACKETS) {
            return packet.drop(DropReason.FRAG_OVERFLOW);
        }
        byte[] copy = new byte[packet.length()];
        packet.bytes.get(packet.start, copy);
        datagram.packets.add(copy);
        datagram.bytes += copy.length;
        heldBytes += copy.length;
        service.counts().increment(ServiceCounter.FRAG_BUFFERED);
        return Disposition.HELD;
    }

    /**
     * Sends a later fragment to the first fragment's backend, unless that backend has since been removed or gone down.
     */
    private Disposition sendToSameBackend(
            PacketContext packet, VirtualService service, Target first, ForwardingTables tables, PacketSender sender) {
        packet.service = service;
        Target target = targets.get(first.id, first.generation);
        if (target == null || !target.accepts(false)) {
            return packet.drop(DropReason.NO_BACKEND);
        }
        packet.target = target;
        packet.isKnown = true;
        count(packet, service, ServiceCounter.FRAG_LATER);
        return output.send(packet, target, tables, false, sender);
    }

    private static void count(PacketContext packet, VirtualService service, ServiceCounter what) {
        if (!packet.isTrace) {
            service.counts().increment(what);
        }
    }

    private void release(
            HeldDatagram datagram, Target target, ForwardingTables tables, long nowNanos, PacketSender sender) {
        heldBytes -= datagram.bytes;
        datagram.bytes = 0;
        for (byte[] packet : datagram.packets) {
            int end = Encapsulator.HEADROOM + packet.length;
            if (buffer.capacity() < end) {
                buffer = ByteBuffer.allocate(end);
            }
            buffer.put(Encapsulator.HEADROOM, packet);
            released.reset(buffer, Encapsulator.HEADROOM, end, nowNanos);
            released.service = datagram.service;
            released.hash = datagram.hash;
            if (HeaderParser.read(released) == null
                    && output.send(released, target, tables, false, sender) == Disposition.FORWARDED) {
                datagram.service.traffic().add(packet.length);
                datagram.service.counts().increment(ServiceCounter.FRAG_LATER);
            } else {
                datagram.service.drops().increment(DropReason.TX_ERROR);
            }
        }
        datagram.packets.clear();
    }

    /** Discards expired datagrams. Must be called frequently. */
    void expire(long nowNanos) {
        expire(held, nowNanos);
        expire(remembered, nowNanos);
    }

    private void expire(Queue<Deadline> queue, long nowNanos) {
        for (Deadline next = queue.peek();
                next != null && nowNanos - next.datagram().untilNanos >= 0;
                next = queue.peek()) {
            queue.remove();
            HeldDatagram datagram = next.datagram();
            if (datagram.equals(datagrams.get(next.key()))) {
                datagrams.remove(next.key());
            }
            int count = datagram.packets.size();
            heldBytes -= datagram.bytes;
            if (count > 0) {
                datagram.service.counts().add(ServiceCounter.FRAG_EXPIRED, count);
                datagram.service.drops().add(DropReason.FRAG_EXPIRED, count);
            }
        }
    }

    /** Returns the number of buffered fragments. */
    int waiting() {
        return datagrams.values().stream()
                .mapToInt(datagram -> datagram.packets.size())
                .sum();
    }
}
