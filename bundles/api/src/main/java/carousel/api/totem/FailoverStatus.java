package carousel.api.totem;

import java.util.List;
import java.util.Map;

/**
 * An immutable snapshot of a ring member's failure detection.
 *
 * @param mode how failed members of the current ring are evicted
 * @param evictionMillis how long a member must be unresponsive before it is evicted in this mode. If the nodes have
 *     different times, this is the shortest, after which a member can lose its lease
 * @param legacyMembers the members that cannot use fast eviction with this node, which make the mode {@link Mode#MIXED}.
 *     This node is among them if it has Corosync's timing only by default
 * @param quarantined the nodes that are known to be quarantined, in ascending order of id
 * @param recentFaults the last 32 faults, oldest first
 * @param faultCounts the number of faults of each kind since the member was created; a missing kind means 0
 * @param tokenRetransmits the number of tokens that this member has retransmitted
 * @param recentDepartures the last 128 exits of nodes from the ring, oldest first; recorded in every mode
 * @param times the guarantee and the times that apply to the current ring
 */
public record FailoverStatus(
        Mode mode,
        long evictionMillis,
        List<Integer> legacyMembers,
        List<QuarantinedNode> quarantined,
        List<NodeFault> recentFaults,
        Map<NodeFault.Kind, Long> faultCounts,
        long tokenRetransmits,
        List<Departure> recentDepartures,
        FailoverTimes times) {

    /** The status of a node that has no failure detection of its own, such as a satellite. */
    public static final FailoverStatus OFF =
            new FailoverStatus(Mode.COROSYNC, 0, List.of(), List.of(), List.of(), Map.of(), 0);

    /** Creates a status whose times are {@link FailoverTimes#UNKNOWN}. */
    public FailoverStatus(
            Mode mode,
            long evictionMillis,
            List<Integer> legacyMembers,
            List<QuarantinedNode> quarantined,
            List<NodeFault> recentFaults,
            Map<NodeFault.Kind, Long> faultCounts,
            long tokenRetransmits,
            List<Departure> recentDepartures) {
        this(
                mode,
                evictionMillis,
                legacyMembers,
                quarantined,
                recentFaults,
                faultCounts,
                tokenRetransmits,
                recentDepartures,
                FailoverTimes.UNKNOWN);
    }

    /** Creates the status of a ring that no node has left. */
    public FailoverStatus(
            Mode mode,
            long evictionMillis,
            List<Integer> legacyMembers,
            List<QuarantinedNode> quarantined,
            List<NodeFault> recentFaults,
            Map<NodeFault.Kind, Long> faultCounts,
            long tokenRetransmits) {
        this(mode, evictionMillis, legacyMembers, quarantined, recentFaults, faultCounts, tokenRetransmits, List.of());
    }

    /** The ways in which failed members are evicted. */
    public enum Mode {
        /** All members probe each other, and evict a failed member after the eviction time of their settings. */
        FAST,
        /** Some members are daemons, older nodes or use Corosync's timing, so all evictions wait for its timeouts. */
        MIXED,
        /** This node uses Corosync's timeouts, because of its settings, its transport or the quorum rule. */
        COROSYNC
    }
}
