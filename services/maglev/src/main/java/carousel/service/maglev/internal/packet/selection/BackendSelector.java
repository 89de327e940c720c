package carousel.service.maglev.internal.packet.selection;

import carousel.api.maglev.DropReason;
import carousel.service.maglev.internal.packet.Encapsulator;
import carousel.service.maglev.internal.packet.PacketContext;
import carousel.service.maglev.internal.packet.counter.ServiceCounter;
import carousel.service.maglev.internal.packet.counter.TargetCounter;
import carousel.service.maglev.internal.packet.ip.Protocol;
import org.jspecify.annotations.Nullable;

/** Selects backends. A known flow keeps its backend. A new flow is assigned by the lookup table and then recorded. */
public final class BackendSelector {
    private static final long NANOS_PER_SECOND = 1_000_000_000;
    private static final int FIN = 0x01;
    private static final int SYN = 0x02;
    private static final int RST = 0x04;
    private static final int ACK = 0x10;

    private final TargetRegistry targets;
    private final RecentFlowCache recent = new RecentFlowCache();
    private FlowTable connections;

    /**
     * Only {@link RecentFlowCache} entries with this version are valid. A packet that hits the cache does not update
     * the connection table. The version therefore advances every second, to keep the ages in that table current, and
     * whenever an entry of that table is replaced.
     */
    private long cacheVersion;

    private long cacheSecond;

    /** The number of new flows in {@code countedSecond}. */
    private int newFlows;

    private int countedSecond;

    public BackendSelector(TargetRegistry targets, FlowTable connections) {
        this.targets = targets;
        this.connections = connections;
    }

    public FlowTable connections() {
        return connections;
    }

    /** Clears the recent-flow cache for a new forwarding state, and resizes the connection table. */
    public void reset(int capacity) {
        recent.clear();
        if (connections.capacity() != capacity) {
            connections = connections.resized(capacity);
        }
    }

    /** Invalidates the recent-flow cache once per second. Call before {@link #prepare}. */
    public void tick(long nowNanos) {
        long second = nowNanos / NANOS_PER_SECOND;
        if (second != cacheSecond) {
            cacheSecond = second;
            cacheVersion++;
        }
    }

    /** Sets the packet's target from its flow and service. Returns null on success, otherwise the drop reason. */
    public @Nullable DropReason select(PacketContext packet, VirtualService service, ForwardingTables tables) {
        hash(packet, service, tables);
        return selectByHash(packet, service, tables);
    }

    /** Works like {@link #select} after {@link #prepare}. Other packets may have been processed in between. */
    public @Nullable DropReason selectPrepared(PacketContext packet, VirtualService service, ForwardingTables tables) {
        if (packet.isKnown && packet.cacheVersion == cacheVersion) {
            count(packet, service, ServiceCounter.CONN_HIT);
            return null;
        }
        DropReason reason = selectByHash(packet, service, tables);
        if (reason == null && packet.isKnown && !packet.isTrace && (packet.tcpFlags & SYN) == 0) {
            recent.store(packet, cacheVersion);
        }
        return reason;
    }

    private static void hash(PacketContext packet, VirtualService service, ForwardingTables tables) {
        packet.hash = tables.flowHash().hash(packet.flow, service.address().flowKey());
    }

    /**
     * Looks up the virtual service and the flow hash of an unfragmented packet, and also its backend if the flow is
     * cached. Stores the results in {@code packet} and modifies nothing else.
     */
    public void prepare(PacketContext packet, ForwardingTables tables) {
        packet.cacheVersion = cacheVersion;
        packet.isKnown = (packet.tcpFlags & (SYN | FIN | RST)) == 0 && recent.lookup(packet, cacheVersion);
        if (!packet.isKnown) {
            VirtualService service = tables.services().find(packet.flow);
            packet.service = service;
            if (service != null) {
                hash(packet, service, tables);
            }
        }
    }

    /** Prefetches the connection entry of a prepared packet. */
    public void prefetch(PacketContext packet) {
        VirtualService service = packet.service;
        if (service != null && !packet.isKnown) {
            connections.prefetch(packet.hash ^ service.salt());
        }
    }

    private @Nullable DropReason selectByHash(PacketContext packet, VirtualService service, ForwardingTables tables) {
        int seconds = (int) (packet.nowNanos / NANOS_PER_SECOND);
        boolean isTracked = service.address().connections();
        if (isTracked && findKnown(packet, service, seconds)) {
            return null;
        }
        Target target = service.pool().select(packet.hash);
        if (target == null) {
            return selectFallback(packet, service);
        }
        packet.target = target;
        packet.isKnown = false;
        if (isTracked && !packet.isTrace && (packet.tcpFlags & RST) == 0) {
            track(packet, service, target, seconds, tables.settings().newFlowsPerSecond());
        }
        return null;
    }

    /** Selects the backend for an ICMP error about the flow, without recording a connection. */
    public @Nullable DropReason selectForError(PacketContext packet, VirtualService service, ForwardingTables tables) {
        packet.tcpFlags = 0;
        hash(packet, service, tables);
        int entry = connections.find(packet.hash ^ service.salt());
        int seconds = (int) (packet.nowNanos / NANOS_PER_SECOND);
        Target known = entry == FlowTable.NONE || connections.isExpired(entry, seconds) ? null : target(entry, service);
        packet.isKnown = known != null && known.accepts(false);
        packet.target = packet.isKnown ? known : service.pool().select(packet.hash);
        return packet.target == null ? selectFallback(packet, service) : null;
    }

    /**
     * Selects a backend from the fallback pool. The flow is not added to the connection table, so it moves back to the
     * primary pool when that recovers. A packet that another cluster has sent here as its own fallback is dropped,
     * because it could loop.
     */
    private static @Nullable DropReason selectFallback(PacketContext packet, VirtualService service) {
        TargetPool fallback = service.fallback();
        Target target = fallback == null ? null : fallback.select(packet.hash);
        if (target == null) {
            return DropReason.NO_BACKEND;
        }
        if (packet.recursion >= Encapsulator.FALLBACK) {
            return DropReason.LOOP;
        }
        packet.target = target;
        packet.isKnown = false;
        return null;
    }

    private @Nullable Target target(int entry, VirtualService service) {
        Target target = targets.get(connections.target(entry), connections.generation(entry));
        return target != null && target.pool.equals(service.pool().name()) ? target : null;
    }

    /**
     * Looks up the flow in the connection table. A SYN packet matches only an entry that is still in the SYN state,
     * because it is then a retransmission. Any other SYN starts a new flow that reuses the ports of an old one.
     */
    private boolean findKnown(PacketContext packet, VirtualService service, int seconds) {
        boolean isNew = (packet.tcpFlags & (SYN | ACK)) == SYN;
        int entry = connections.find(packet.hash ^ service.salt());
        if (entry != FlowTable.NONE && (!isNew || connections.state(entry) == FlowTable.SYN)) {
            if (connections.isExpired(entry, seconds)) {
                count(packet, service, ServiceCounter.CONN_EXPIRED);
            } else {
                Target target = target(entry, service);
                if (target != null && target.accepts(isNew)) {
                    packet.target = target;
                    packet.isKnown = true;
                    if (!packet.isTrace) {
                        service.counts().increment(ServiceCounter.CONN_HIT);
                        connections.refresh(
                                entry, seconds, nextState(connections.state(entry), packet.tcpFlags, isNew));
                    }
                    return true;
                }
            }
        }
        if (entry != FlowTable.NONE) {
            cacheVersion++;
        }
        count(packet, service, ServiceCounter.CONN_MISS);
        return false;
    }

    private static void count(PacketContext packet, VirtualService service, ServiceCounter what) {
        if (!packet.isTrace) {
            service.counts().increment(what);
        }
    }

    private static int nextState(int state, int tcpFlags, boolean isNew) {
        if (state == FlowTable.DATAGRAM) {
            return state;
        }
        if ((tcpFlags & (FIN | RST)) != 0) {
            return FlowTable.CLOSING;
        }
        return state == FlowTable.SYN && !isNew ? FlowTable.OPEN : state;
    }

    private void track(
            PacketContext packet, VirtualService service, Target target, int seconds, int newFlowsPerSecond) {
        if (countedSecond != seconds) {
            countedSecond = seconds;
            newFlows = 0;
        }
        if (++newFlows > newFlowsPerSecond) {
            service.counts().increment(ServiceCounter.FLOOD_BYPASS);
            return;
        }
        int state = packet.flow.protocol == Protocol.TCP ? firstState(packet.tcpFlags) : FlowTable.DATAGRAM;
        if (connections.put(packet.hash ^ service.salt(), seconds, target.id, target.generation, state)) {
            service.counts().increment(ServiceCounter.NEW_FLOWS);
            target.counts.increment(TargetCounter.NEW_FLOWS);
        } else {
            service.counts().increment(ServiceCounter.CONN_FULL);
        }
    }

    private static int firstState(int tcpFlags) {
        if ((tcpFlags & FIN) != 0) {
            return FlowTable.CLOSING;
        }
        return (tcpFlags & (SYN | ACK)) == SYN ? FlowTable.SYN : FlowTable.OPEN;
    }
}
