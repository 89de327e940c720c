package carousel.api.quorum;

/**
 * The votes and the state of a node, as known to votequorum.
 *
 * @param nodeId the node id. In the lists passed to a {@link VotequorumListener}, 0 denotes the quorum device
 * @param state whether the node is a member
 * @param votes the node's votes, an unsigned 32-bit number
 * @param expectedVotes the node's expected votes, an unsigned 32-bit number
 * @param device the state of the node's quorum device
 */
public record NodeVotes(int nodeId, State state, long votes, long expectedVotes, DeviceFlags device) {
    /** The membership state of a node. */
    public enum State {
        /** The node is a member of the ring. */
        MEMBER(1),
        /** The node is a former member, or is known only from a list of nodes. */
        DEAD(2),
        /** The node has announced that it is leaving. */
        LEAVING(3);

        private final int number;

        State(int number) {
            this.number = number;
        }

        /** Returns Corosync's number for this state. */
        public int number() {
            return number;
        }
    }

    /**
     * The state of a node's quorum device.
     *
     * @param registered whether a device is registered with the node
     * @param alive whether the device has polled within its timeout
     * @param castsVote whether the device votes for the node's partition
     * @param masterWins whether the device's vote alone makes the partition quorate
     */
    public record DeviceFlags(boolean registered, boolean alive, boolean castsVote, boolean masterWins) {
        /** The flags of a node without a quorum device. */
        public static final DeviceFlags NONE = new DeviceFlags(false, false, false, false);
    }
}
