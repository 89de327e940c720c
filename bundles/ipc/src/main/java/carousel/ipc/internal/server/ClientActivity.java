package carousel.ipc.internal.server;

/**
 * Records how a client alternates between sending messages and reading events. Flow control uses it to predict whether
 * waiting will make the client's backlog shrink. Use it on the event loop only.
 */
final class ClientActivity {
    /** Whether the client's current or latest request is a multicast. */
    private boolean isSendRequest;

    /** False if the client sent a message while it had a backlog, and has read nothing since. */
    private boolean hasReadSinceSend = true;

    private boolean isCaughtUp;

    void requestStarted() {
        isSendRequest = false;
    }

    /** Marks the current request as a multicast. Called when the session checks for congestion. */
    void sendAttempted() {
        isSendRequest = true;
    }

    void requestAccepted(boolean hasBacklog) {
        if (isSendRequest) {
            hasReadSinceSend = !hasBacklog;
        }
    }

    /**
     * Records that a fragmented send failed with INTERRUPT. The client retries it before it reads events, so not
     * reading in between is not held against the client.
     */
    void sendInterrupted() {
        hasReadSinceSend = true;
    }

    void eventsRead() {
        hasReadSinceSend = true;
    }

    void setCaughtUp(boolean hasReadAll) {
        isCaughtUp = hasReadAll;
    }

    /** Returns whether the client had read all earlier events when the node last sent it queued ones. */
    boolean isCaughtUp() {
        return isCaughtUp;
    }

    /** Returns whether the client's current request is a multicast and it has read events since its previous one. */
    boolean readsBetweenSends() {
        return isSendRequest && hasReadSinceSend;
    }
}
