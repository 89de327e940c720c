package carousel.service.maglev.internal.balancer.packet.selection;

import carousel.api.internal.maglev.Affinity;
import carousel.api.internal.maglev.ConnectionHash;
import carousel.api.internal.maglev.DropReason;
import carousel.api.internal.maglev.SharedFlows;
import carousel.api.internal.maglev.SharedFlows.Phase;
import carousel.service.maglev.internal.balancer.packet.Encapsulator;
import carousel.service.maglev.internal.balancer.packet.PacketContext;
import carousel.service.maglev.internal.balancer.packet.counter.ServiceCounter;
import carousel.service.maglev.internal.balancer.packet.counter.TargetCounter;
import carousel.service.maglev.internal.balancer.packet.selection.FlowDirectory.Lookup;
import carousel.service.maglev.internal.common.ip.Flow;
import carousel.service.maglev.internal.common.ip.Protocol;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Selects backends. A known flow keeps its backend. A new flow gets its client's backend if the service has affinity,
 * and otherwise that of the lookup table, and is then recorded.
 */
public final class BackendSelector {
    private static final Logger LOG = LoggerFactory.getLogger("MAGLEV");
    private static final long NANOS_PER_SECOND = 1_000_000_000;
    private static final int FIN = 0x01;
    private static final int SYN = 0x02;
    private static final int RST = 0x04;
    private static final int ACK = 0x10;

    /** A client usually has several flows. */
    private static final int FLOWS_PER_CLIENT = 4;

    private final TargetRegistry targets;
    private final RecentFlowCache recent = new RecentFlowCache();
    private final FlowDirectory connections;
    private final FlowDirectory clients;
    private @Nullable SharedFlows shared;

    /**
     * Only {@link RecentFlowCache} entries with this version are valid. A packet that hits the cache does not update
     * the connection table. The version therefore advances every second, to keep the ages in that table current, and
     * whenever an entry of that table is replaced.
     */
    private long cacheVersion;

    /** The time of the last {@link #tick}. */
    private int seconds;

    /** The number of new flows in the current second. */
    private int newFlows;

    public BackendSelector(TargetRegistry targets) {
        this.targets = targets;
        connections = new FlowDirectory(targets, ConnectionHash.FLOW_BITS);
        clients = new FlowDirectory(targets, ConnectionHash.CLIENT_BITS);
    }

    /** Returns the flows that are not kept by another plane. */
    public FlowTable connections() {
        return connections.own();
    }

    /** Clears the recent-flow cache for a new forwarding state, and resizes the tables. */
    public void reset(int capacity, boolean hasAffinity) {
        recent.clear();
        int rejectedFlows = connections.resize(capacity, seconds);
        int rejectedClients = clients.resize(
                Math.max(FlowTable.MIN_CAPACITY, hasAffinity ? capacity / FLOWS_PER_CLIENT : 0), seconds);
        warnIfRejected(rejectedFlows, hasAffinity ? rejectedClients : 0);
    }

    /** Frees this plane's own tables. */
    public void clear() {
        recent.clear();
        connections.clear();
        clients.clear();
    }

    /** Sets the time for the following calls. */
    public void tick(long nowNanos) {
        int second = (int) (nowNanos / NANOS_PER_SECOND);
        if (second != seconds) {
            connections.own().sweep(second - seconds, second);
            clients.own().sweep(second - seconds, second);
            seconds = second;
            newFlows = 0;
            cacheVersion++;
        }
    }

    /** See {@link carousel.api.internal.maglev.FlowKeeper#share}. */
    public void share(SharedFlows flows, long nowNanos) {
        if (shared != null) {
            release(shared, nowNanos);
        }
        tick(nowNanos);
        cacheVersion++;
        shared = flows;
        int rejectedFlows = connections.share(flows.connections(), seconds);
        int rejectedClients = clients.share(flows.affinities(), seconds);
        warnIfRejected(rejectedFlows, rejectedClients);
        exchangePathMtus(nowNanos);
    }

    /** See {@link carousel.api.internal.maglev.FlowKeeper#release}. */
    public void release(SharedFlows flows, long nowNanos) {
        if (flows.equals(shared)) {
            tick(nowNanos);
            int rejectedFlows = connections.release(seconds);
            int rejectedClients = clients.release(seconds);
            warnIfRejected(rejectedFlows, rejectedClients);
            exchangePathMtus(nowNanos);
            shared = null;
        }
    }

    private static void warnIfRejected(int flows, int affinities) {
        if (flows > 0 || affinities > 0) {
            LOG.warn(
                    "Could not copy {} flows and {} client affinities to the new flow table. They can move to"
                            + " another backend if their pool has changed. Raise maglev.connections.",
                    flows,
                    affinities);
        }
    }

    /** Passes the established flows to draining backends in one part of the table; see {@link FlowTable#count}. */
    public void forEachDraining(int part, int partEntries, Consumer<KnownFlow> action) {
        connections.forEachDraining(part, partEntries, seconds, action);
    }

    /** Adds another balancer's flows whose backends exist here. Returns the number that did not fit. */
    public int adopt(List<KnownFlow> flows) {
        Map<List<String>, Target> byName = new HashMap<>();
        targets.forEach(target -> byName.put(List.of(target.pool, target.backend.name()), target));
        int rejected = 0;
        for (KnownFlow flow : flows) {
            Target target = byName.get(List.of(flow.pool(), flow.backend()));
            if (target != null && !connections.adopt(flow, target, seconds)) {
                rejected++;
            }
        }
        return rejected;
    }

    /** Makes the path MTUs that either plane has learned known to both. */
    public void exchangePathMtus(long nowNanos) {
        SharedFlows other = shared;
        if (other != null) {
            targets.forEach(target -> target.exchangePathMtu(other, nowNanos));
        }
    }

    /** Records, in both planes, the path MTU that a router has reported for a backend. */
    public void learnPathMtu(Target target, int bytes, long nowNanos) {
        target.setPathMtu(bytes, nowNanos);
        if (shared != null) {
            target.exchangePathMtu(shared, nowNanos);
        }
    }

    /** Sets the packet's target from its flow and service. Returns null on success, otherwise the drop reason. */
    public @Nullable DropReason select(PacketContext packet, VirtualService service, ForwardingTables tables) {
        hash(packet, service, tables);
        return selectByHash(packet, service, tables);
    }

    /** Works like {@link #select} after {@link #prepare}. Other packets may have been processed in between. */
    public @Nullable DropReason selectPrepared(PacketContext packet, VirtualService service, ForwardingTables tables) {
        if (packet.isKnown) {
            if (packet.cacheVersion == cacheVersion) {
                count(packet, service, ServiceCounter.CONN_HIT);
                return null;
            }
            hash(packet, service, tables); // the cache does not hold the keys
        }
        DropReason reason = selectByHash(packet, service, tables);
        // Another plane changes a shared table without notice, so its entries are not cached.
        if (reason == null && packet.isKnown && !packet.isTrace && (packet.tcpFlags & SYN) == 0 && shared == null) {
            recent.store(packet, cacheVersion);
        }
        return reason;
    }

    private static void hash(PacketContext packet, VirtualService service, ForwardingTables tables) {
        Flow flow = packet.flow;
        ConnectionHash keys = tables.connectionHash();
        long destination = keys.ofDestination(
                flow.isV6, flow.destinationHigh, flow.destinationLow, flow.protocol, flow.destinationPort);
        packet.flowKey = keys.ofFlow(destination, flow.isV6, flow.sourceHigh, flow.sourceLow, flow.sourcePort);
        ClientPrefix prefix = service.clientPrefix();
        if (prefix == null) {
            packet.hash = tables.flowHash().hash(flow, service.address().flowKey());
            return;
        }
        long high = flow.sourceHigh & prefix.highMask();
        long low = flow.sourceLow & prefix.lowMask();
        packet.hash = tables.flowHash().hashSource(flow.isV6, high, low);
        packet.clientKey = keys.ofClient(prefix.serviceHash(), flow.isV6, high, low);
    }

    /**
     * Looks up the virtual service and the hashes of an unfragmented packet, or its backend if the flow is cached.
     * Stores the results in {@code packet} and modifies nothing else.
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
        if (packet.service != null && !packet.isKnown) {
            connections.own().prefetch(packet.flowKey);
        }
    }

    private @Nullable DropReason selectByHash(PacketContext packet, VirtualService service, ForwardingTables tables) {
        boolean isTracked = service.address().connections();
        Target ofClient = ofClient(packet, service);
        Target target = isTracked ? findKnown(packet, service) : null;
        packet.isKnown = target != null;
        if (target == null) {
            target = ofClient != null ? ofClient : service.pool().select(packet.hash);
            if (target == null) {
                return selectFallback(packet, service);
            }
            if (isTracked && !packet.isTrace && (packet.tcpFlags & RST) == 0) {
                track(packet, service, target, tables.settings().newFlowsPerSecond());
            }
        }
        packet.target = target;
        Affinity affinity = service.address().affinity();
        // An older flow to another backend does not change the client's affinity.
        if (affinity != null
                && !packet.isTrace
                && target.accepts(true)
                && (ofClient == null || ofClient.id == target.id)) {
            clients.put(packet.clientKey, target, Phase.DATAGRAM, affinity.timeoutSeconds(), seconds);
        }
        return null;
    }

    /** Returns the backend to which the packet's client has affinity, or null. */
    private @Nullable Target ofClient(PacketContext packet, VirtualService service) {
        if (service.clientPrefix() == null || clients.find(packet.clientKey, seconds) != Lookup.FOUND) {
            return null;
        }
        return accepting(clients.target, service, true);
    }

    private static @Nullable Target accepting(@Nullable Target target, VirtualService service, boolean isNew) {
        return target != null && target.pool.equals(service.pool().name()) && target.accepts(isNew) ? target : null;
    }

    /** Selects the backend for an ICMP error about the flow, without recording a connection. */
    public @Nullable DropReason selectForError(PacketContext packet, VirtualService service, ForwardingTables tables) {
        packet.tcpFlags = 0;
        hash(packet, service, tables);
        Target target = connections.find(packet.flowKey, seconds) == Lookup.FOUND
                ? accepting(connections.target, service, false)
                : null;
        packet.isKnown = target != null;
        if (target == null) {
            target = ofClient(packet, service);
        }
        packet.target = target != null ? target : service.pool().select(packet.hash);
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

    /**
     * Returns the backend of a known flow, or null. A SYN packet matches only an entry that is still in the SYN phase,
     * because it is then a retransmission. Any other SYN starts a new flow that reuses the ports of an old one.
     */
    private @Nullable Target findKnown(PacketContext packet, VirtualService service) {
        boolean isNew = (packet.tcpFlags & (SYN | ACK)) == SYN;
        Lookup lookup = connections.find(packet.flowKey, seconds);
        if (lookup != Lookup.MISSING && (!isNew || connections.phase == Phase.SYN)) {
            Target target = accepting(connections.target, service, isNew);
            if (lookup == Lookup.EXPIRED) {
                count(packet, service, ServiceCounter.CONN_EXPIRED);
            } else if (target != null) {
                if (!packet.isTrace) {
                    service.counts().increment(ServiceCounter.CONN_HIT);
                    Phase next = nextPhase(connections.phase, packet.tcpFlags, isNew);
                    connections.put(packet.flowKey, target, next, next.lifetimeSeconds(), seconds);
                }
                return target;
            }
        }
        if (lookup != Lookup.MISSING) {
            cacheVersion++;
        }
        count(packet, service, ServiceCounter.CONN_MISS);
        return null;
    }

    private static void count(PacketContext packet, VirtualService service, ServiceCounter what) {
        if (!packet.isTrace) {
            service.counts().increment(what);
        }
    }

    private static Phase nextPhase(Phase phase, int tcpFlags, boolean isNew) {
        if (phase == Phase.DATAGRAM) {
            return phase;
        }
        if ((tcpFlags & (FIN | RST)) != 0) {
            return Phase.CLOSING;
        }
        return phase == Phase.SYN && !isNew ? Phase.OPEN : phase;
    }

    private void track(PacketContext packet, VirtualService service, Target target, int newFlowsPerSecond) {
        if (++newFlows > newFlowsPerSecond) {
            service.counts().increment(ServiceCounter.FLOOD_BYPASS);
            return;
        }
        Phase phase = packet.flow.protocol == Protocol.TCP ? firstPhase(packet.tcpFlags) : Phase.DATAGRAM;
        if (connections.put(packet.flowKey, target, phase, phase.lifetimeSeconds(), seconds)) {
            service.counts().increment(ServiceCounter.NEW_FLOWS);
            target.counts.increment(TargetCounter.NEW_FLOWS);
        } else {
            service.counts().increment(ServiceCounter.CONN_FULL);
        }
    }

    private static Phase firstPhase(int tcpFlags) {
        if ((tcpFlags & FIN) != 0) {
            return Phase.CLOSING;
        }
        return (tcpFlags & (SYN | ACK)) == SYN ? Phase.SYN : Phase.OPEN;
    }
}
