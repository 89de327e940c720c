package carousel.itest.simulator.failover;

import java.util.BitSet;

/**
 * Separates short interruptions, which must cost no node anything (W-7), from lasting faults.
 *
 * <p>Cuts and pauses form one episode until the ring has delivered messages without any of them, or until none has
 * occurred for a while. If an episode gets too long, all its cuts and pauses become lasting faults.
 */
final class Interruptions {
    private static final long NONE = Long.MAX_VALUE;

    private final FaultGraph lasting;
    private final FaultGraph episode;
    /** The cuts that count as one although messages were delivered in between (protocol rule U-14). */
    private final FaultGraph series;

    private long seriesBeginMillis = NONE;
    private long lastCutMillis;
    private boolean hasCut;
    private long beginMillis = NONE;

    /** When the last cut or pause of the episode ended, or {@link #NONE} while there is one. */
    private long quietSinceMillis = NONE;

    /** The nodes that have not yet delivered another node's message since then. */
    private final BitSet mustReceive = new BitSet();

    /** The nodes of which no other node has delivered a message since then. */
    private final BitSet mustSend = new BitSet();

    Interruptions(long[] votes) {
        lasting = new FaultGraph(votes);
        episode = new FaultGraph(votes);
        series = new FaultGraph(votes);
    }

    /**
     * Records the faults that exist from now on.
     *
     * @param others the faults that count however short they are, such as loss and stopped nodes
     */
    void changed(FaultGraph cutsAndPauses, FaultGraph others, long nowMillis) {
        lasting.addAll(others);
        if (!lasting.covers(cutsAndPauses)) {
            episode.addAll(cutsAndPauses);
            beginMillis = Math.min(beginMillis, nowMillis);
            quietSinceMillis = NONE;
        } else if (beginMillis != NONE && quietSinceMillis == NONE) {
            quietSinceMillis = nowMillis;
            BitSet blameless = lasting.blameless();
            mustReceive.or(blameless);
            mustSend.or(blameless);
        }
    }

    /**
     * Ends an episode that is over or too long.
     *
     * @param maxMillis the longest episode that is not a fault
     * @param quietMillis the time without cuts and pauses that ends an episode in a ring without messages
     */
    void update(long nowMillis, long maxMillis, long quietMillis) {
        if (quietSinceMillis != NONE) {
            if (nowMillis - quietSinceMillis >= quietMillis) {
                endEpisode();
            }
        } else if (beginMillis != NONE && nowMillis - beginMillis > maxMillis) {
            lasting.addAll(episode);
            endEpisode();
        }
    }

    /** Records the cuts that exist from now on. Pauses continue a series, but do not start or prolong one. */
    void cutsChanged(FaultGraph cuts, long nowMillis) {
        hasCut = !lasting.covers(cuts);
        if (hasCut) {
            series.addAll(cuts);
            seriesBeginMillis = Math.min(seriesBeginMillis, nowMillis);
            lastCutMillis = nowMillis;
        }
    }

    /**
     * Turns a series of cuts into a lasting fault once it is too long.
     *
     * @param recoveryMillis the time without an interruption that ends a series
     * @param shortMillis the longest episode that is no fault even in a series
     */
    void updateSeries(long nowMillis, long maxMillis, long recoveryMillis, long shortMillis) {
        boolean isInterrupted = beginMillis != NONE && quietSinceMillis == NONE;
        lastCutMillis = hasCut ? nowMillis : lastCutMillis;
        if (!isInterrupted && seriesBeginMillis != NONE && nowMillis - lastCutMillis > recoveryMillis) {
            series.clear();
            seriesBeginMillis = NONE;
        } else if (isInterrupted
                && nowMillis - seriesBeginMillis > maxMillis
                && nowMillis - beginMillis > shortMillis) {
            lasting.addAll(series);
        }
    }

    void delivered(int receiver, int sender) {
        if (quietSinceMillis != NONE && receiver != sender) {
            mustReceive.clear(receiver);
            mustSend.clear(sender);
            if (mustReceive.isEmpty() && mustSend.isEmpty()) {
                endEpisode();
            }
        }
    }

    private void endEpisode() {
        episode.clear();
        beginMillis = NONE;
        quietSinceMillis = NONE;
        mustReceive.clear();
        mustSend.clear();
    }

    void forget() {
        lasting.clear();
        endEpisode();
    }

    /** Returns the nodes on which no lasting fault can be blamed. */
    BitSet blameless() {
        return lasting.blameless();
    }
}
