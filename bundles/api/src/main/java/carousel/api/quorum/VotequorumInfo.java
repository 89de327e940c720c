package carousel.api.quorum;

import java.util.Set;

/**
 * The votes of one node, together with this node's view of the cluster's votes ({@code votequorum_getinfo}, services
 * reference 4.6).
 *
 * @param node the node that was queried
 * @param highestExpected the highest expected votes of any member, an unsigned 32-bit number
 * @param totalVotes the sum of the members' votes, plus those of the quorum device if it casts its vote
 * @param quorum the number of votes required for quorum
 * @param flags the votequorum options in effect, and whether the partition is quorate
 * @param deviceVotes the votes of the quorum device, or 0 if there is none
 * @param deviceName the name of the quorum device, or the empty string if there is none
 */
public record VotequorumInfo(
        NodeVotes node,
        long highestExpected,
        long totalVotes,
        long quorum,
        Set<Flag> flags,
        long deviceVotes,
        String deviceName) {

    /** A votequorum option or status. The flags of the quorum device are in {@link NodeVotes.DeviceFlags}. */
    public enum Flag {
        /** The option {@code two_node} is in effect. */
        TWO_NODE(1),
        /** This node's partition has quorum. */
        QUORATE(2),
        /** The option {@code wait_for_all} is in effect. */
        WAIT_FOR_ALL(4),
        /** The option {@code last_man_standing} is in effect. */
        LAST_MAN_STANDING(8),
        /** The option {@code auto_tie_breaker} is in effect. */
        AUTO_TIE_BREAKER(16),
        /** The option {@code allow_downscale} is in effect. */
        ALLOW_DOWNSCALE(32);

        private final int number;

        Flag(int number) {
            this.number = number;
        }

        /** Returns Corosync's bit mask for this flag. */
        public int number() {
            return number;
        }
    }
}
