package carousel.knet.internal.link;

import carousel.knet.internal.crypto.CryptoOverhead;
import carousel.knet.internal.wire.Data;
import carousel.knet.internal.wire.Header;

/**
 * Records whether a new transport carries each packet of a batch on one link (knet-connectivity 13). The batch looks
 * like the fragments of a long message: full packets, and then a shorter one.
 */
public final class BatchCheck {
    private static final int MAX_PACKETS = 3;

    /** Each check has its own marks, so that a late reply to the previous transport proves nothing. */
    private static final int GENERATIONS = 16;

    /** The highest mark. Marks are sent in the size field of a probe; path MTU discovery uses larger values. */
    public static final int MAX_MARK = GENERATIONS * MAX_PACKETS;

    /** A transport need not accept a longer batch than that of the longest frame. */
    private static final int MAX_BATCH_BYTES = 65_536;

    /** Limits the traffic of a check, which would otherwise congest a slow path with a large MTU. */
    private static final int BYTES_PER_ROUND = 16_384;

    private int generation;
    private int onWireBytes;
    private int sentPacketBytes;
    private int packetCount;
    private int repliedBits;
    private int roundsToSkip;

    /** Starts a check with the longest packet that the link has carried. Call it before the transport changes. */
    public void start(Link link, CryptoOverhead overhead) {
        generation = (generation + 1) % GENERATIONS;
        onWireBytes = link.mtu.isKnown()
                ? link.headersBytes() + overhead.encryptedBytes(Header.MAX_BYTES + link.mtu.dataMtuBytes())
                : link.pathMtu.expectedBytes();
        sentPacketBytes = 0;
        packetCount = 0;
        repliedBits = 0;
        roundsToSkip = 0;
    }

    /**
     * Sends the batch unless this round is skipped, and returns whether it did.
     *
     * @param hasPong whether a pong has arrived in the last round. Without one, a long batch may still be queued
     */
    public boolean sendIfDue(Link link, boolean hasPong, ControlSender control, CryptoOverhead overhead) {
        if (roundsToSkip > 0) {
            roundsToSkip -= hasPong ? 1 : 0;
            return false;
        }
        int dataBytes = Math.max(overhead.dataMtu(onWireBytes - link.headersBytes()), overhead.safeMinimumDataMtu());
        int fullBytes = Data.HEADER_BYTES + dataBytes;
        int lastBytes = Math.min(fullBytes / 2, overhead.safeMinimumDataMtu());
        sentPacketBytes = overhead.encryptedBytes(fullBytes);
        packetCount = 2 * fullBytes + lastBytes > MAX_BATCH_BYTES ? MAX_PACKETS - 1 : MAX_PACKETS;
        roundsToSkip = (packetCount - 1) * fullBytes / BYTES_PER_ROUND;
        control.probeBatch(link, firstMark(), packetCount, fullBytes, lastBytes);
        return true;
    }

    /** Shortens the packets if the transport has reported that they are too long. That is no fault of the transport. */
    public void packetTooLong(int packetSizeBytes, int pathMtuBytes) {
        if (packetSizeBytes <= sentPacketBytes) {
            onWireBytes = pathMtuBytes < onWireBytes ? pathMtuBytes : 0;
            sentPacketBytes = 0; // The other packets of the batch cause the same report.
            roundsToSkip = 0;
        }
    }

    /** Records the reply to a probe with a mark of up to {@link #MAX_MARK}. */
    public void replied(int mark) {
        int index = mark - firstMark();
        if (index >= 0 && index < packetCount) {
            repliedBits |= 1 << index;
        }
    }

    /** Returns whether each packet has had a reply. The replies may belong to different rounds on a lossy path. */
    public boolean hasPassed() {
        int allBits = (1 << packetCount) - 1;
        return packetCount > 0 && (repliedBits & allBits) == allBits;
    }

    private int firstMark() {
        return 1 + generation * MAX_PACKETS;
    }
}
