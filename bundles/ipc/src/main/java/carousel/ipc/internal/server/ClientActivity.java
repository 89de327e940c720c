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

    /** Records that a fragmented send was interrupted. The client is still expected to read after it has retried. */
    void sendInterrupted() {
        hasReadSinceSend = true;
    }

    void eventsRead() {
        hasReadSinceSend = true;
    }

    void setCaughtUp(boolean hasReadAll) {
        isCaughtUp = hasReadAll;
    }

    /** Returns whether the client's channel was empty when it was last refilled. Such a client is not slow. */
    boolean isCaughtUp() {
        return isCaughtUp;
    }

    /** Returns whether the client is sending, and read events after its previous message. */
    boolean readsBetweenSends() {
        return isSendRequest && hasReadSinceSend;
    }
}
