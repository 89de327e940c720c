package carousel.ipc.internal.server;

/** The flow control state of one connection (ipc-wire 5.2). Use it on the event loop only. */
final class ClientFlowControl {
    private final ClientChannels channels;
    private final ConnectionStatistics statistics;
    private boolean isBlocked;
    private boolean isExempt;

    ClientFlowControl(ClientChannels channels, ConnectionStatistics statistics) {
        this.channels = channels;
        this.statistics = statistics;
    }

    /** Signals the client to stop sending group messages. */
    void block() {
        if (!isBlocked) {
            isBlocked = true;
            statistics.flowControlled++;
            statistics.flowControl = true;
            channels.flowControl(ClientChannels.NO_MULTICAST);
        }
    }

    /** Signals the client that it may send again. */
    void unblock() {
        if (isBlocked) {
            isBlocked = false;
            statistics.flowControl = false;
            channels.flowControl(ClientChannels.FLOW);
        }
    }

    /** Lets the client send regardless of any backlog, until its next request is accepted. */
    void exemptNextRequest() {
        isExempt = true;
    }

    void requestAccepted() {
        isExempt = false;
    }

    boolean isExempt() {
        return isExempt;
    }
}
