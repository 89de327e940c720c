package carousel.api.internal.diagnosis;

import java.util.List;
import java.util.Locale;

/**
 * One result of a {@link Diagnosis}. Immutable.
 *
 * @param kind the type of the finding
 * @param nodeId the node that the finding is about. If it has a single peer, either of the two may be at fault
 * @param peerNodeIds the other ends of the affected paths, in ascending order; empty if no path is involved
 * @param linkNumber the affected link, or {@link #NO_LINK}
 * @param message the finding and its evidence, in full sentences
 */
public record Finding(Kind kind, int nodeId, List<Integer> peerNodeIds, int linkNumber, String message) {
    /** The link number of a finding that is not about one link. */
    public static final int NO_LINK = -1;

    /** Copies the list. */
    public Finding {
        peerNodeIds = List.copyOf(peerNodeIds);
    }

    /** The types of findings, the most urgent first. Later versions may add more. */
    public enum Kind {
        /** Packets cannot be decrypted or authenticated. */
        KEY_MISMATCH("Use the same key, crypto_cipher and crypto_hash on all nodes."),
        /** No direct or relayed path works. */
        UNREACHABLE("Check that the nodes are running, and check their network and firewalls."),
        /** A node stays out of the ring because it was flapping, slow or losing messages. */
        QUARANTINED("Repair its network or reduce its load. \"carousel quarantine release\" readmits it earlier."),
        /** A configured node is not in the ring. It stopped cleanly, or no other finding explains why. */
        MISSING("Start the node. If it is running, read its log."),
        /** A link works in one direction only. */
        ONE_WAY("Check the receiver's firewall and the sender's routes."),
        /** A link carries nothing, but another path between its nodes works. */
        LINK_DOWN("Check the cables, switches, addresses and firewalls of this link."),
        /** A link loses many packets. */
        PACKET_LOSS("Check for interface errors and congestion."),
        /** A link delivers small packets and silently drops large ones. */
        MTU_BLACK_HOLE("Set the same MTU on all interfaces and switches of this link."),
        /** The round-trip time of a link is a large part of the time after which a silent node is evicted. */
        HIGH_LATENCY("Check for congestion and overloaded nodes."),
        /** Two nodes communicate through a third. */
        RELAYED("Repair the direct link. Traffic returns to it automatically."),
        /** A node's configuration differs from that of most other nodes. */
        CONFIGURATION_MISMATCH("Copy the same corosync.conf to all nodes, and run \"carousel cfgtool -R\"."),
        /** A node's process was recently not scheduled for a while. */
        SCHEDULING_PAUSE("If this recurs, check for CPU overload, swapping and virtual machine snapshots."),
        /** A node was recently removed from the ring by the failure detector. */
        EVICTED("If this was unexpected, read that node's log."),
        /** Fast failover is off because not all members support it. */
        MIXED_RING(
                "Fast failover starts when all members run Carousel with totem.failure_detection set to tolerant or adaptive.");

        private final String advice;

        Kind(String advice) {
            this.advice = advice;
        }

        /** Returns what an administrator should do, in full sentences. */
        public String advice() {
            return advice;
        }

        /** Returns the name that is used in JSON, metrics and events, such as {@code packet_loss}. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }

        /** Returns true for a fault that exists now, and false for a note about the past or the setup. */
        public boolean isFault() {
            return this != SCHEDULING_PAUSE && this != EVICTED && this != MIXED_RING;
        }
    }
}
