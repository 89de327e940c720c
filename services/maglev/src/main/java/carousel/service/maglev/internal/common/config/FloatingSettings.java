package carousel.service.maglev.internal.common.config;

import carousel.service.maglev.internal.common.health.Probe;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A set of addresses that one node owns at a time.
 *
 * @param addresses empty for a set that only elects an owner and runs commands
 * @param interfacesById the interfaces that may carry each address, by its id
 * @param priorities by node id; the node with the highest priority is preferred, and 0 excludes a node
 * @param checks their results are local, and the nodes do not vote on them
 * @param application the name of a SAM application that must run on the owner; empty for none
 * @param verifiesLink whether the nodes probe for the addresses, and probe each other on their interfaces
 * @param needsQuorum whether only a node with quorum may own the addresses
 * @param isWhole whether a node that cannot serve every address takes none
 */
public record FloatingSettings(
        String name,
        List<Address> addresses,
        Map<InetAddress, Interfaces> interfacesById,
        Map<Integer, Integer> priorities,
        Preemption preemption,
        List<TrackedCheck> checks,
        String application,
        Announcements announcements,
        boolean verifiesLink,
        boolean needsQuorum,
        boolean isWhole) {
    static final int DEFAULT_PRIORITY = 100;
    static final int MAX_PRIORITY = 255;

    /**
     * One floating address.
     *
     * @param prefixLength the configured length, or the length of the whole address
     * @param isBalanced whether it is also a virtual address with a pool
     * @param id unique among all floating addresses; the address itself, unless it has one of the {@link LinkLocalIds}
     */
    public record Address(InetAddress address, int prefixLength, boolean isBalanced, InetAddress id) {}

    /**
     * The interfaces for an address.
     *
     * @param key the key that lists them, for error messages
     * @param names the first of these that exists on a node is used; empty to select the interface by subnet
     */
    public record Interfaces(String key, List<String> names) {}

    /** Which nodes take the addresses from a working owner with a lower priority, and after what time. */
    public record Preemption(boolean isForAllNodes, Set<Integer> nodeIds, int delayMillis) {
        public boolean appliesTo(int nodeId) {
            return isForAllNodes || nodeIds.contains(nodeId);
        }
    }

    /**
     * A check that each node runs against itself, with keepalived's meaning of weight and reverse.
     *
     * @param weight 0 for a check that decides whether the node may own the addresses
     */
    public record TrackedCheck(Probe probe, int weight, boolean isReversed) {
        public boolean isRequired() {
            return weight == 0;
        }

        /** Returns what a result adds to the node's priority. */
        public int priorityChange(boolean passes) {
            if (passes != (weight > 0)) {
                return 0;
            }
            return isReversed ? -weight : weight;
        }
    }

    /**
     * The settings for gratuitous ARP and unsolicited neighbour advertisements.
     *
     * @param repeat the number of frames in a new owner's first announcement, and in the delayed one
     * @param delayMillis the time from the first announcement to the delayed one; 0 for none
     * @param refreshMillis the interval of the periodic announcements; 0 for none
     * @param refreshRepeat the number of frames in each of these
     */
    public record Announcements(int repeat, int delayMillis, int refreshMillis, int refreshRepeat) {
        public static final Announcements DEFAULT = new Announcements(1, 0, 30_000, 1);
    }

    public List<InetAddress> ipAddresses() {
        return addresses.stream().map(Address::address).toList();
    }

    public List<InetAddress> ids() {
        return addresses.stream().map(Address::id).toList();
    }

    /** Returns the ids by which the nodes compare their reports. A section without an address has a stand-in. */
    public List<InetAddress> rankedIds() {
        return addresses.isEmpty() ? List.of(LinkLocalIds.standIn(name)) : ids();
    }

    public Interfaces interfacesOf(Address address) {
        return Objects.requireNonNull(interfacesById.get(address.id()));
    }

    /** Returns the distinct lists of interface names. */
    public Set<List<String>> interfaces() {
        return interfacesById.values().stream().map(Interfaces::names).collect(Collectors.toSet());
    }

    /** Returns the number of addresses for the election, in which a set without any counts as one. */
    public int size() {
        return Math.max(1, addresses.size());
    }

    /** Returns whether the nodes probe for the addresses. */
    public boolean isProbed() {
        return verifiesLink && !addresses.isEmpty();
    }

    /** Returns what the weights add to the priority while every check has its good result. */
    public int bestPriorityChange() {
        return checks.stream()
                .mapToInt(check -> Math.max(check.priorityChange(true), check.priorityChange(false)))
                .sum();
    }

    /** Returns whether any node preempts. */
    public boolean preempt() {
        return preemption.isForAllNodes() || !preemption.nodeIds().isEmpty();
    }

    public List<Probe> probes() {
        return checks.stream().map(TrackedCheck::probe).toList();
    }

    /** Returns the configured priority. */
    public int priority(int nodeId) {
        return priorities.getOrDefault(nodeId, DEFAULT_PRIORITY);
    }

    /** Returns the priority after the weights of the checks. They change neither 0 nor 255, and never lead to them. */
    public int effectivePriority(int nodeId, int change) {
        int priority = priority(nodeId);
        return priority == 0 || priority == MAX_PRIORITY
                ? priority
                : Math.max(1, Math.min(MAX_PRIORITY - 1, priority + change));
    }
}
