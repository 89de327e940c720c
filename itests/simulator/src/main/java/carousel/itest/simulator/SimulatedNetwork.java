package carousel.itest.simulator;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/** Carries datagrams between nodes, with seeded faults. Without faults it keeps the order between each two nodes. */
public final class SimulatedNetwork {
    /** The link number of a datagram that Totem sends directly. */
    private static final int NO_LINK_LAYER = -1;

    private static final byte[] ICMP = {};
    private static final long MAX_TOLERATED_DELAY_NANOS = 30_000_000;

    /** The faults of single paths. */
    public final PathFaults paths = new PathFaults();

    /** The lower bound of the network delay. */
    public long minDelayNanos = 200_000;
    /** The upper bound of the network delay, without reordering. */
    public long maxDelayNanos = 400_000;
    /** The distribution of the network delay. */
    public DelayShape delayShape = DelayShape.UNIFORM;
    /** The share of datagrams that are lost. */
    public double loss;
    /** The share of datagrams that are duplicated. */
    public double duplication;
    /** How many more copies a duplicated datagram has. */
    public int copies = 1;
    /** The share of datagrams that are delayed and may be overtaken. */
    public double reordering;
    /** The maximum extra delay of a late datagram. */
    public long reorderNanos = 5_000_000;
    /** The share of datagrams that are corrupted. */
    public double corruption;
    /** Whether any byte may be corrupted. Otherwise only the header or the length is, which every receiver detects. */
    public boolean corruptsAnywhere;

    private final VirtualTime time;
    private final Random random;
    private final Corruption damage;
    private final List<SimulatedNode> nodes = new ArrayList<>();
    private final Map<Integer, SimulatedNode> nodesById = new HashMap<>();
    private final PacketTrace packetTrace = new PacketTrace();
    private final List<DatagramFilter> filters = new ArrayList<>();
    private long[][] lastArrivals = new long[0][0];
    private @Nullable Trace trace;
    private long carried;
    private long lost;
    private long duplicated;
    private long late;
    private long damaged;

    SimulatedNetwork(VirtualTime time, Random random) {
        this.time = time;
        this.random = random;
        damage = new Corruption(random);
    }

    void attach(SimulatedNode node) {
        node.index = nodes.size();
        nodes.add(node);
        nodesById.put(node.id(), node);
        lastArrivals = new long[nodes.size()][nodes.size()];
    }

    void trace(Trace observer) {
        trace = observer;
    }

    /** Returns the number of datagrams sent between two nodes; a broadcast counts once per receiver. */
    public long carried() {
        return carried;
    }

    /** Returns the number of datagrams that were lost. */
    public long lost() {
        return lost;
    }

    /** Returns the number of duplicates that the network made. */
    public long duplicated() {
        return duplicated;
    }

    /** Returns the number of datagrams that were delayed for reordering. */
    public long late() {
        return late;
    }

    /** Returns the number of datagrams that were corrupted. */
    public long damaged() {
        return damaged;
    }

    /** Puts nodes on one side of a partition, where they reach only each other. */
    public void partition(int side, int... nodeIds) {
        for (int nodeId : nodeIds) {
            paths.partition(side, nodeId);
        }
    }

    /** Cuts one direction. */
    public void cut(int from, int to) {
        paths.cut(from, to);
    }

    /** Drops a share of the datagrams in one direction; 0 stands for every node. */
    public void lossOnPath(int from, int to, double rate) {
        paths.setLoss(from, to, rate);
    }

    /** Removes partitions, cuts and firewalls. Filters and the rates of other faults stay. */
    public void heal() {
        paths.heal();
    }

    /** Removes all faults of every kind. */
    public void clearFaults() {
        paths.clear();
        filters.clear();
        loss = 0;
        duplication = 0;
        reordering = 0;
        corruption = 0;
    }

    public void addFilter(DatagramFilter filter) {
        filters.add(filter);
    }

    public void clearFilters() {
        filters.clear();
    }

    void broadcast(SimulatedNode from, byte[] bytes, boolean loopback) {
        for (int i = 0; i < nodes.size(); i++) {
            SimulatedNode to = nodes.get(i);
            if (to != from) {
                carry(from, to, NO_LINK_LAYER, bytes);
            } else if (loopback) {
                to.deliverAt(time.nowNanos(), bytes);
            }
        }
    }

    void unicast(SimulatedNode from, int nodeId, byte[] bytes) {
        SimulatedNode to = nodesById.get(nodeId);
        if (to == from) {
            to.deliverAt(time.nowNanos(), bytes);
        } else if (to != null) {
            carry(from, to, NO_LINK_LAYER, bytes);
        }
    }

    /** Sends a packet of knet. A rejecting firewall, or the host of a stopped node, answers that the port is closed. */
    void sendPacket(SimulatedNode from, int nodeId, int link, byte[] packet) {
        SimulatedNode to = Objects.requireNonNull(nodesById.get(nodeId));
        if (carry(from, to, link, packet)
                && to.reportsClosedPort(paths.rejectsIncoming(nodeId, link))
                && !isLost(nodeId, from.id(), link, ICMP)) {
            long delayNanos = 2 * maxDelayNanos + 2 * paths.extraDelayNanos(nodeId, from.id(), random);
            from.refusedAt(time.nowNanos() + delayNanos, nodeId, link);
        }
    }

    /** Returns whether the bytes reach the other host. */
    private boolean carry(SimulatedNode from, SimulatedNode to, int link, byte[] bytes) {
        carried++;
        boolean reachesHost = !paths.dropsOutgoing(from.id(), link) && !isLost(from.id(), to.id(), link, bytes);
        if (!reachesHost || paths.rejectsIncoming(to.id(), link)) {
            lost++;
            traceCopy(from, to, link, bytes, time.nowNanos(), Trace.DatagramOutcome.LOST);
            return reachesHost;
        }
        int times = duplication > 0 && random.nextDouble() < duplication ? 1 + copies : 1;
        duplicated += times - 1;
        for (int i = 0; i < times; i++) {
            send(from, to, link, bytes, i == 0 ? Trace.DatagramOutcome.ARRIVES : Trace.DatagramOutcome.DUPLICATED);
        }
        return true;
    }

    private void send(SimulatedNode from, SimulatedNode to, int link, byte[] bytes, Trace.DatagramOutcome usual) {
        Trace.DatagramOutcome fate = usual;
        long arrival = time.nowNanos() + delayShape.nanos(random, minDelayNanos, maxDelayNanos);
        long extraNanos = paths.extraDelayNanos(from.id(), to.id(), random);
        if (extraNanos > 0 || (reordering > 0 && random.nextDouble() < reordering)) {
            arrival += extraNanos > 0 ? extraNanos : (long) (random.nextDouble() * reorderNanos);
            late++;
            fate = Trace.DatagramOutcome.LATE;
        } else {
            arrival = Math.max(arrival, lastArrivals[from.index][to.index]);
            lastArrivals[from.index][to.index] = arrival;
        }
        boolean isDamaged = corruption > 0 && random.nextDouble() < corruption;
        if (isDamaged) {
            damaged++;
            fate = Trace.DatagramOutcome.DAMAGED;
        }
        if (link == NO_LINK_LAYER) {
            to.deliverAt(
                    arrival, !isDamaged ? bytes : corruptsAnywhere ? damage.anywhere(bytes) : damage.detectable(bytes));
        } else if (!isDamaged) { // the UDP checksum drops a damaged packet
            to.deliverPacketAt(
                    arrival, from.id(), link, usual == Trace.DatagramOutcome.DUPLICATED ? bytes.clone() : bytes);
        }
        traceCopy(from, to, link, bytes, arrival, fate);
    }

    private void traceCopy(
            SimulatedNode from, SimulatedNode to, int link, byte[] bytes, long arrival, Trace.DatagramOutcome fate) {
        Trace observer = trace;
        if (observer != null && link == NO_LINK_LAYER) {
            observer.carried(from.id(), to.id(), bytes, arrival, fate);
        } else if (observer != null) {
            packetTrace.carried(observer, from.id(), to.id(), link, bytes, time.nowNanos(), arrival, fate);
        }
    }

    private boolean isLost(int from, int to, int link, byte[] bytes) {
        if (paths.blocks(from, to, link, bytes.length)
                || (link != NO_LINK_LAYER && bytes.length > 0 && paths.dropsMessage(from, to, bytes))
                || (loss > 0 && random.nextDouble() < loss)
                || paths.dropsAtRandom(from, to, random)) {
            return true;
        }
        for (int i = 0; i < filters.size(); i++) {
            if (filters.get(i).drops(from, to, littleEndian(bytes))) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether all paths lose more than this share of their datagrams, or are slower than a LAN may be. */
    public boolean isImpairedEverywhere(double toleratedLoss) {
        return loss + corruption > toleratedLoss
                || maxDelayNanos + (reordering > 0 ? reorderNanos : 0) > MAX_TOLERATED_DELAY_NANOS;
    }

    static ByteBuffer littleEndian(byte[] bytes) {
        return ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }
}
