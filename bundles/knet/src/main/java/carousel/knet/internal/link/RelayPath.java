package carousel.knet.internal.link;

import org.jspecify.annotations.Nullable;

/** The path to one peer through a third node (knet-connectivity 6). */
public final class RelayPath {
    private PingHistory pings = new PingHistory();
    private @Nullable PeerHost via;
    private boolean isInUse;
    private boolean isSearching;
    private long searchStartNanos;
    private long lastRoundNanos;
    private int nextCandidate;

    /** Returns the history of the relayed pings to the peer, whichever node forwarded them. */
    public PingHistory pings() {
        return pings;
    }

    /** Returns the node that last forwarded a response, or null. */
    public @Nullable PeerHost via() {
        return via;
    }

    /** Returns the link to the relaying node, or null if there is none. */
    public @Nullable Link firstHop() {
        return via == null ? null : via.active(0);
    }

    /** Returns whether data for the peer takes this path. */
    public boolean isInUse() {
        return isInUse;
    }

    /** Returns whether a search for a relaying node is running. */
    public boolean isSearching() {
        return isSearching;
    }

    /** Starts the search for a relaying node unless it is running, and returns its duration in nanoseconds. */
    public long search(long now) {
        if (!isSearching) {
            isSearching = true;
            searchStartNanos = now;
        }
        return now - searchStartNanos;
    }

    /** Starts a round of pings to candidate relays if {@code intervalNanos} has passed, and returns whether it did. */
    public boolean startRound(long now, long intervalNanos) {
        if (now != searchStartNanos && now - lastRoundNanos < intervalNanos) {
            return false;
        }
        lastRoundNanos = now;
        return true;
    }

    /** Returns the index of the next host to try as a relay, in round-robin order. */
    public int nextCandidate(int hostCount) {
        nextCandidate = (nextCandidate + 1) % hostCount;
        return nextCandidate;
    }

    /** Ends the search for a relay, and selects the given node, which has forwarded a pong. */
    public void found(PeerHost relay) {
        via = relay;
        isSearching = false;
    }

    /** Sends the peer's data over this path from now on. */
    public void use() {
        isInUse = true;
    }

    /** Gives up the path and forgets its measurements. */
    public void clear() {
        if (isSearching || via != null) {
            pings = new PingHistory();
        }
        via = null;
        isInUse = false;
        isSearching = false;
    }
}
