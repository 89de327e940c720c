package carousel.itest.simulator;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/** The faults that affect only some paths of the network. In a path, the node id 0 stands for every node. */
public final class PathFaults {
    /** How well one direction of a path works, from best to worst. */
    public enum Quality {
        HEALTHY,
        IMPAIRED,
        CUT
    }

    private record Delay(long minNanos, long maxNanos) {}

    private final Map<Integer, Integer> sides = new HashMap<>();
    private final Set<Long> cuts = new HashSet<>();
    /** Pairs of a node id and a link number. */
    private final Set<Long> unplugged = new HashSet<>();

    /** Whether a rejecting firewall also drops outgoing packets, by pair of a node id and a link number. */
    private final Map<Long, Boolean> firewalls = new HashMap<>();

    private final Map<Long, Double> lossRates = new HashMap<>();
    private final Map<Long, Integer> maxPacketBytes = new HashMap<>();
    private final Map<Long, Integer> maxMessageBytes = new HashMap<>();
    private final Map<Integer, Delay> slowNodes = new HashMap<>();

    private boolean hadMessageFilter;

    PathFaults() {}

    void partition(int side, int nodeId) {
        sides.put(nodeId, side);
    }

    void cut(int from, int to) {
        cuts.add(pair(from, to));
    }

    void setLoss(int from, int to, double rate) {
        if (rate > 0) {
            lossRates.put(pair(from, to), rate);
        } else {
            lossRates.remove(pair(from, to));
        }
    }

    /** Disconnects one link of a node in both directions. */
    public void unplug(int nodeId, int link) {
        unplugged.add(pair(nodeId, link));
    }

    /** Makes a host answer the packets that arrive on a link with "port unreachable", instead of delivering them. */
    public void reject(int nodeId, int link, boolean dropsOutgoing) {
        firewalls.put(pair(nodeId, link), dropsOutgoing);
    }

    /** Returns whether any host has a rejecting firewall. */
    public boolean hasFirewall() {
        return !firewalls.isEmpty();
    }

    boolean rejectsIncoming(int nodeId, int link) {
        return hasFirewall() && firewalls.containsKey(pair(nodeId, link));
    }

    boolean dropsOutgoing(int nodeId, int link) {
        return hasFirewall() && firewalls.getOrDefault(pair(nodeId, link), false);
    }

    /** Silently drops the packets on a path that are longer than the limit. */
    public void limitPacketSize(int from, int to, int bytes) {
        maxPacketBytes.put(pair(from, to), bytes);
    }

    /** Drops the ring's messages on a path that are longer than the limit. Tokens, joins and all probes pass. */
    public void limitMessageSize(int from, int to, int bytes) {
        maxMessageBytes.put(pair(from, to), bytes);
        hadMessageFilter = true;
    }

    /** Returns whether {@link #limitMessageSize} is in effect. */
    public boolean hasMessageFilter() {
        return !maxMessageBytes.isEmpty();
    }

    /** Returns whether {@link #limitMessageSize} was ever called. */
    public boolean hadMessageFilter() {
        return hadMessageFilter;
    }

    /** Returns whether a packet of knet is lost because of {@link #limitMessageSize}. */
    boolean dropsMessage(int from, int to, byte[] packet) {
        return !maxMessageBytes.isEmpty()
                && PacketDescriptions.messageBytes(ByteBuffer.wrap(packet), 0) > limit(maxMessageBytes, from, to);
    }

    /** Delays each packet to or from a node by a random time in the range, which also reorders them. */
    public void slowDown(int nodeId, long minNanos, long maxNanos) {
        slowNodes.put(nodeId, new Delay(minNanos, maxNanos));
    }

    /** Removes partitions, cuts and firewalls, and reconnects unplugged links. */
    void heal() {
        sides.clear();
        cuts.clear();
        unplugged.clear();
        firewalls.clear();
    }

    void clear() {
        heal();
        lossRates.clear();
        maxPacketBytes.clear();
        maxMessageBytes.clear();
        slowNodes.clear();
    }

    /** Returns whether any path has a fault. */
    public boolean exist() {
        return sides.size()
                        + cuts.size()
                        + unplugged.size()
                        + firewalls.size()
                        + lossRates.size()
                        + maxPacketBytes.size()
                        + maxMessageBytes.size()
                        + slowNodes.size()
                > 0;
    }

    /** Returns the quality of the best of the links from one node to another. */
    public Quality quality(int from, int to, int links) {
        boolean isCut = true;
        for (int link = 0; link < links; link++) {
            isCut &= blocks(from, to, link, 0) || dropsOutgoing(from, link) || rejectsIncoming(to, link);
        }
        if (isCut || lossRate(from, to) >= 1) {
            return Quality.CUT;
        }
        boolean isSlow = slowNodes.containsKey(from) || slowNodes.containsKey(to);
        boolean isLimited =
                Math.min(limit(maxPacketBytes, from, to), limit(maxMessageBytes, from, to)) < Integer.MAX_VALUE;
        return isSlow || isLimited || lossRate(from, to) > 0 ? Quality.IMPAIRED : Quality.HEALTHY;
    }

    /** Returns whether every packet of this size is lost between the two hosts. */
    boolean blocks(int from, int to, int link, int bytes) {
        return (!sides.isEmpty() && !sides.getOrDefault(from, 0).equals(sides.getOrDefault(to, 0)))
                || (!cuts.isEmpty() && cuts.contains(pair(from, to)))
                || (!unplugged.isEmpty()
                        && (unplugged.contains(pair(from, link)) || unplugged.contains(pair(to, link))))
                || (!maxPacketBytes.isEmpty() && bytes > limit(maxPacketBytes, from, to));
    }

    boolean dropsAtRandom(int from, int to, Random random) {
        return !lossRates.isEmpty() && random.nextDouble() < lossRate(from, to);
    }

    long extraDelayNanos(int from, int to, Random random) {
        return slowNodes.isEmpty() ? 0 : delayNanos(from, random) + delayNanos(to, random);
    }

    private long delayNanos(int nodeId, Random random) {
        Delay delay = slowNodes.get(nodeId);
        return delay == null ? 0 : DelayShape.UNIFORM.nanos(random, delay.minNanos(), delay.maxNanos());
    }

    private double lossRate(int from, int to) {
        double rate = lossRates.getOrDefault(pair(from, to), 0.0);
        rate = Math.max(rate, lossRates.getOrDefault(pair(from, 0), 0.0));
        return Math.max(rate, lossRates.getOrDefault(pair(0, to), 0.0));
    }

    private static int limit(Map<Long, Integer> limits, int from, int to) {
        int bytes = Integer.MAX_VALUE;
        for (long path : new long[] {pair(from, to), pair(from, 0), pair(0, to), pair(0, 0)}) {
            bytes = Math.min(bytes, limits.getOrDefault(path, bytes));
        }
        return bytes;
    }

    private static long pair(int first, int second) {
        return (long) first << 32 | Integer.toUnsignedLong(second);
    }
}
