package carousel.service.maglev.internal.packet;

import carousel.api.maglev.DropReason;
import org.jspecify.annotations.Nullable;

/** Selects backends. A known flow keeps its backend. A new flow is assigned by the lookup table and then recorded. */
final class Selection {
    private static final long NANOS_PER_SECOND = 1_000_000_000;
    private static final int FIN = 0x01;
    private static final int SYN = 0x02;
    private static final int RST = 0x04;
    private static final int ACK = 0x10;

    private final Targets targets;
    private final RecentFlows recent = new RecentFlows();
    private Connections connections;

    /**
     * The version of the {@link RecentFlows} cache. While it is unchanged, a packet without SYN, FIN or RST would not
     * modify its flow's connection entry. It advances every second, the resolution of entry ages, and when an entry is
     * replaced.
     */
    private long moment;

    private long momentSecond;

    /** The number of new flows in {@code countedSecond}. */
    private int newFlows;

    private int countedSecond;

    Selection(Targets targets, Connections connections) {
        this.targets = targets;
        this.connections = connections;
    }

    Connections connections() {
        return connections;
    }

    /** Clears the cache for a new state and resizes the connection table to its capacity. */
    void renew(int capacity) {
        recent.clear();
        if (connections.capacity() != capacity) {
            connections = connections.resized(capacity);
        }
    }

    /** Advances the time. Call before preparing packets. */
    void tick(long nowNanos) {
        long second = nowNanos / NANOS_PER_SECOND;
        if (second != momentSecond) {
            momentSecond = second;
            moment++;
        }
    }

    /** Sets the packet's target from its flow and service. Returns null on success, otherwise the drop reason. */
    @Nullable
    DropReason select(Passage packet, Service service, Tables tables) {
        hash(packet, service, tables);
        return selectByHash(packet, service, tables);
    }

    /**
     * Works like {@link #select} for a prepared packet. Other packets may have been processed since it was prepared.
     */
    @Nullable
    DropReason selectPrepared(Passage packet, Service service, Tables tables) {
        if (packet.isKnown && packet.moment == moment) {
            count(packet, service, ServiceCount.CONN_HIT);
            return null;
        }
        DropReason reason = selectByHash(packet, service, tables);
        if (reason == null && packet.isKnown && !packet.isTrace && (packet.tcpFlags & SYN) == 0) {
            recent.note(packet, moment);
        }
        return reason;
    }

    private static void hash(Passage packet, Service service, Tables tables) {
        packet.hash = tables.flowHash().hash(packet.flow, service.address().flowKey());
    }

    /**
     * Finds an unfragmented packet's service, if any, and its hash, and also its target if the flow is cached. Modifies
     * only the packet context.
     */
    void prepare(Passage packet, Tables tables) {
        packet.moment = moment;
        packet.isKnown = (packet.tcpFlags & (SYN | FIN | RST)) == 0 && recent.recall(packet, moment);
        if (!packet.isKnown) {
            Service service = tables.services().find(packet.flow);
            packet.service = service;
            if (service != null) {
                hash(packet, service, tables);
            }
        }
    }

    /** Prefetches the connection entry of a prepared packet. */
    void fetch(Passage packet) {
        Service service = packet.service;
        if (service != null && !packet.isKnown) {
            connections.fetch(packet.hash ^ service.salt());
        }
    }

    private @Nullable DropReason selectByHash(Passage packet, Service service, Tables tables) {
        int seconds = (int) (packet.nowNanos / NANOS_PER_SECOND);
        boolean remembers = service.address().connections();
        if (remembers && findKnown(packet, service, seconds)) {
            return null;
        }
        Target target = service.pool().select(packet.hash);
        if (target == null) {
            return selectElsewhere(packet, service);
        }
        packet.target = target;
        packet.isKnown = false;
        if (remembers && !packet.isTrace && (packet.tcpFlags & RST) == 0) {
            remember(packet, service, target, seconds, tables.settings().newFlowsPerSecond());
        }
        return null;
    }

    /** Selects the backend for an ICMP error about the flow, without recording a connection. */
    @Nullable
    DropReason selectForError(Passage packet, Service service, Tables tables) {
        packet.tcpFlags = 0;
        hash(packet, service, tables);
        int entry = connections.find(packet.hash ^ service.salt());
        int seconds = (int) (packet.nowNanos / NANOS_PER_SECOND);
        Target known =
                entry == Connections.NONE || connections.isExpired(entry, seconds) ? null : target(entry, service);
        packet.isKnown = known != null && known.takes(false);
        packet.target = packet.isKnown ? known : service.pool().select(packet.hash);
        return packet.target == null ? selectElsewhere(packet, service) : null;
    }

    /**
     * Selects from the fallback pool. The flow is not recorded, so it returns when the primary backends recover. A
     * packet that arrived as another cluster's fallback traffic is not passed on again.
     */
    private static @Nullable DropReason selectElsewhere(Passage packet, Service service) {
        TargetPool elsewhere = service.lastResort();
        Target target = elsewhere == null ? null : elsewhere.select(packet.hash);
        if (target == null) {
            return DropReason.NO_BACKEND;
        }
        if (packet.recursion >= Encapsulation.ELSEWHERE) {
            return DropReason.LOOP;
        }
        packet.target = target;
        packet.isKnown = false;
        return null;
    }

    private @Nullable Target target(int entry, Service service) {
        Target target = targets.get(connections.target(entry), connections.generation(entry));
        return target != null && target.pool.equals(service.pool().name()) ? target : null;
    }

    /**
     * Looks up the flow's connection entry. A SYN matches only an entry in the SYN state, as a retransmission.
     * Otherwise it starts a new flow that reuses the ports of an old one.
     */
    private boolean findKnown(Passage packet, Service service, int seconds) {
        boolean isNew = (packet.tcpFlags & (SYN | ACK)) == SYN;
        int entry = connections.find(packet.hash ^ service.salt());
        if (entry != Connections.NONE && (!isNew || connections.state(entry) == Connections.SYN)) {
            if (connections.isExpired(entry, seconds)) {
                count(packet, service, ServiceCount.CONN_EXPIRED);
            } else {
                Target target = target(entry, service);
                if (target != null && target.takes(isNew)) {
                    packet.target = target;
                    packet.isKnown = true;
                    if (!packet.isTrace) {
                        service.counts().increment(ServiceCount.CONN_HIT);
                        connections.refresh(
                                entry, seconds, nextState(connections.state(entry), packet.tcpFlags, isNew));
                    }
                    return true;
                }
            }
        }
        if (entry != Connections.NONE) {
            moment++;
        }
        count(packet, service, ServiceCount.CONN_MISS);
        return false;
    }

    private static void count(Passage packet, Service service, ServiceCount what) {
        if (!packet.isTrace) {
            service.counts().increment(what);
        }
    }

    private static int nextState(int state, int tcpFlags, boolean isNew) {
        if (state == Connections.DATAGRAM) {
            return state;
        }
        if ((tcpFlags & (FIN | RST)) != 0) {
            return Connections.CLOSING;
        }
        return state == Connections.SYN && !isNew ? Connections.OPEN : state;
    }

    private void remember(Passage packet, Service service, Target target, int seconds, int newFlowsPerSecond) {
        if (countedSecond != seconds) {
            countedSecond = seconds;
            newFlows = 0;
        }
        if (++newFlows > newFlowsPerSecond) {
            service.counts().increment(ServiceCount.FLOOD_BYPASS);
            return;
        }
        int state = packet.flow.protocol == Protocol.TCP ? firstState(packet.tcpFlags) : Connections.DATAGRAM;
        if (connections.put(packet.hash ^ service.salt(), seconds, target.id, target.generation, state)) {
            service.counts().increment(ServiceCount.NEW_FLOWS);
            target.counts.increment(TargetCount.NEW_FLOWS);
        } else {
            service.counts().increment(ServiceCount.CONN_FULL);
        }
    }

    private static int firstState(int tcpFlags) {
        if ((tcpFlags & FIN) != 0) {
            return Connections.CLOSING;
        }
        return (tcpFlags & (SYN | ACK)) == SYN ? Connections.SYN : Connections.OPEN;
    }
}
