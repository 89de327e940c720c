package carousel.service.quorum.internal;

import carousel.api.quorum.NodeVotes.DeviceFlags;

/** The flags that a node reports about itself in {@link VoteMessages#nodeInfo} (services reference 4.1). */
final class VoterFlags {
    /** The node's partition is quorate. */
    static final int QUORATE = 1;
    /** The node is leaving cleanly, so the others lower their expected votes ({@code allow_downscale}). */
    static final int LEAVING = 2;
    /** The node is waiting for all nodes to join. */
    static final int WAIT_FOR_ALL_STATUS = 4;
    /** The node has not yet been in a ring with other nodes. */
    static final int FIRST = 8;
    /** A quorum device is registered with the node. */
    static final int DEVICE_REGISTERED = 16;
    /** The device has polled within its timeout. */
    static final int DEVICE_ALIVE = 32;
    /** The device votes for the node. */
    static final int DEVICE_CASTS_VOTE = 64;
    /** The quorum device's vote alone makes a partition quorate ({@code master_wins}). */
    static final int DEVICE_MASTER_WINS = 128;

    /**
     * The node has attached data ("extra information") that all members can read, such as the state of its quorum
     * device.
     */
    static final int EXTRA_INFORMATION = 256;

    static final int DEVICE = DEVICE_REGISTERED | DEVICE_ALIVE | DEVICE_CASTS_VOTE | DEVICE_MASTER_WINS;

    private VoterFlags() {}

    static boolean has(int flags, int wanted) {
        return (flags & wanted) == wanted;
    }

    static int with(int flags, int bit, boolean isSet) {
        return isSet ? flags | bit : flags & ~bit;
    }

    static DeviceFlags device(int flags) {
        return new DeviceFlags(
                has(flags, DEVICE_REGISTERED),
                has(flags, DEVICE_ALIVE),
                has(flags, DEVICE_CASTS_VOTE),
                has(flags, DEVICE_MASTER_WINS));
    }
}
