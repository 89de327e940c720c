package carousel.ipc.internal.server;

import carousel.api.CorosyncStatus;
import carousel.api.ipc.IpcClient;
import carousel.api.ipc.IpcService;
import carousel.api.ipc.IpcSession;
import carousel.api.ipc.IpcSession.Progress;
import carousel.api.loop.EventLoop;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One client's connection to one service. It passes requests to the session one at a time, and sends or queues events.
 * Use it on the event loop only.
 */
final class ClientConnection implements IpcClient, ClientChannels.Listener {
    /** The socket on which the connection was set up. */
    interface Setup {
        /** Notifies the client of an event in shared memory. */
        void announceEvent();

        /** Closes the socket, which the client sees as the end of the connection. */
        void close();
    }

    private enum Lifecycle {
        OPEN,
        /** The client has disconnected. The requests that it sent earlier are still served. */
        HUNG_UP,
        CLOSED
    }

    private enum RequestState {
        /** No request is in progress. */
        IDLE,
        /** The latest request was rejected with TRY_AGAIN, so the client is about to repeat it. */
        REJECTED,
        /** The session has not responded yet. */
        PENDING,
        /** The session had no capacity for the request, which will be retried. */
        HELD
    }

    private static final Logger LOG = LoggerFactory.getLogger("QB");

    /** The number of requests that are served before the event loop runs other tasks. */
    private static final int REQUESTS_PER_TURN = 64;

    /**
     * The maximum number of requests served after a client disconnects. It is more than the request buffer can hold, so
     * one pass serves them all.
     */
    private static final int MAX_FINAL_REQUESTS = 1 << 16;

    /**
     * A client's sends are delayed while it is reading more than this many bytes of queued events. It receives its own
     * messages, so each send would add to that backlog.
     */
    private static final int MAX_SENDER_BACKLOG_BYTES = 256 << 10;

    /**
     * A request above this size is removed from its channel before the response is sent. Otherwise the client could
     * find too little space for its next request, and libcpg would then sleep for 10 ms.
     */
    private static final int MAX_SHORT_REQUEST_BYTES = 4096;

    private static final int ID = 0;
    private static final int SIZE = 8;
    private static final int ERROR = 16;
    private static final int REQUEST_HEADER_BYTES = 16;

    private final IpcService service;
    private final ClientIdentity identity;
    private final EventLoop loop;
    private final ClientChannels channels;
    private final Setup setup;
    private final EventBacklog backlog;
    private final Consumer<ClientConnection> onClosed;
    private final ConnectionStatistics statistics;

    private final EventQueue queued;
    private final ByteBuffer noTail = ByteBuffer.allocate(0);

    private @Nullable IpcSession session;
    private Object flowGroup;
    private Lifecycle lifecycle = Lifecycle.OPEN;
    private RequestState requestState = RequestState.IDLE;
    private final ClientFlowControl flowControl;
    private final ClientActivity activity = new ClientActivity();

    /** Whether {@link #serve()} is on the stack. A session may respond or close the connection during a request. */
    private boolean serving;

    private final Runnable serveTask = this::serveAsScheduled;
    private boolean serveScheduled;

    private boolean isServingLongRequest;

    /**
     * The response to a long request, which is sent after the request has been removed from its channel. The client
     * sends its next fragment as soon as it has the response, and libcpg sleeps for 10 ms if the channel is full.
     */
    private @Nullable ByteBuffer deferredResponse;

    ClientConnection(
            IpcService service,
            ClientIdentity identity,
            EventLoop loop,
            ClientChannels channels,
            Setup setup,
            EventBacklog backlog,
            ConnectionStatistics statistics,
            Consumer<ClientConnection> onClosed) {
        this.service = service;
        flowGroup = service;
        this.identity = identity;
        this.loop = loop;
        this.channels = channels;
        this.setup = setup;
        this.backlog = backlog;
        queued = new EventQueue(backlog.memory());
        this.statistics = statistics;
        flowControl = new ClientFlowControl(channels, statistics);
        this.onClosed = onClosed;
    }

    /** Creates the session after the client has received the names of its channels. */
    void begin() {
        try {
            session = service.connected(this);
        } catch (RuntimeException | LinkageError e) {
            fail(e);
        }
    }

    ConnectionStatistics statistics() {
        return statistics;
    }

    long queuedBytes() {
        return queued.bytes();
    }

    long queuedPayloadBytes() {
        return queued.payloadBytes();
    }

    Object flowGroup() {
        return flowGroup;
    }

    @Override
    public void setFlowGroup(Object key) {
        Object previous = flowGroup;
        flowGroup = key;
        backlog.regrouped(this, previous);
    }

    @Override
    public int processId() {
        return identity.processId();
    }

    @Override
    public int userId() {
        return identity.userId();
    }

    @Override
    public int groupId() {
        return identity.groupId();
    }

    @Override
    public int maxMessageBytes() {
        return identity.maxMessageBytes();
    }

    @Override
    public EventLoop loop() {
        return loop;
    }

    @Override
    public boolean isOpen() {
        return lifecycle != Lifecycle.CLOSED;
    }

    @Override
    public boolean isCongested() {
        activity.sendAttempted();
        return lifecycle != Lifecycle.HUNG_UP && !flowControl.isExempt() && (isBehind() || backlog.delays(this));
    }

    /**
     * Returns whether the client has a large event backlog and keeps reading it, so that delaying its request lets it
     * catch up. False for a client that reads only after its next message is sent.
     */
    private boolean isBehind() {
        return queued.bytes() > MAX_SENDER_BACKLOG_BYTES && !activity.isCaughtUp() && backlog.isReading(this);
    }

    /** Returns whether the client is waiting to send: its request is delayed or was rejected with TRY_AGAIN. */
    boolean wouldSend() {
        return isHeld() || requestState == RequestState.REJECTED;
    }

    /**
     * Returns whether the client is waiting to send, and will probably read events once it has sent, as it did after
     * its previous send.
     */
    boolean wouldSendAndRead() {
        return activity.readsBetweenSends() && requestState != RequestState.IDLE;
    }

    private boolean isHeld() {
        return requestState == RequestState.HELD;
    }

    private boolean acceptsNextRequest() {
        return requestState == RequestState.IDLE || requestState == RequestState.REJECTED;
    }

    /** Accepts the client's next request regardless of any backlog. */
    void letThrough() {
        flowControl.exemptNextRequest();
        resume();
    }

    /** Retries a delayed request, unless it still has to wait for clients that read their events slowly. */
    void resumeUnlessCongested() {
        if (isHeld() && !isCongested()) {
            resume();
        }
    }

    // ---- requests

    @Override
    public void requestsAvailable() {
        if (!queued.isEmpty()) { // a client that sends a request is running, and may have read events
            sendQueued();
        }
        serve();
    }

    @Override
    public void resume() {
        if (isHeld() && !serveScheduled) {
            serveLater();
        }
    }

    private void serveLater() {
        serveScheduled = true;
        loop.execute(serveTask);
    }

    private void serveAsScheduled() {
        serveScheduled = false;
        release();
        serve();
    }

    /** Lets the next {@code serve()} retry a request that was delayed for lack of capacity. */
    private void release() {
        if (requestState == RequestState.HELD) {
            requestState = RequestState.IDLE;
        }
    }

    /** Serves pending requests. The JVM throws InternalError if the client has truncated a mapped file. */
    @SuppressWarnings("CatchingUnchecked")
    private void serve() {
        // Do not serve recursively, or after a close has unmapped the connection's shared memory.
        if (serving || !isOpen()) {
            return;
        }
        serving = true;
        try {
            int maxRequests = lifecycle == Lifecycle.HUNG_UP ? MAX_FINAL_REQUESTS : REQUESTS_PER_TURN;
            for (int served = 0; isOpen() && acceptsNextRequest(); served++) {
                if (served == maxRequests) {
                    if (!serveScheduled) {
                        serveLater();
                    }
                    break;
                }
                ByteBuffer request = channels.nextRequest();
                if (request == null) {
                    break;
                }
                serve(request);
            }
        } catch (IOException e) {
            broken(String.valueOf(e.getMessage()));
        } catch (RuntimeException | LinkageError | InternalError e) {
            fail(e);
        } finally {
            serving = false;
            if (!isOpen()) {
                channels.close();
            }
        }
    }

    private void serve(ByteBuffer request) {
        IpcSession current = session;
        if (current == null) {
            return;
        }
        int length = request.limit();
        int id = length < REQUEST_HEADER_BYTES ? IpcService.UNKNOWN_REQUEST : request.getInt(ID);
        int minBytes = length < REQUEST_HEADER_BYTES ? IpcService.UNKNOWN_REQUEST : service.smallestRequestBytes(id);
        if (minBytes == IpcService.UNKNOWN_REQUEST || length < minBytes || request.getInt(SIZE) != length) {
            statistics.requests++;
            statistics.invalidRequests++;
            rejectRequest();
            done();
            return;
        }
        requestState = RequestState.PENDING;
        activity.requestStarted();
        statistics.requests++;
        isServingLongRequest = length > MAX_SHORT_REQUEST_BYTES;
        Progress progress = current.request(id, request);
        isServingLongRequest = false;
        if (!isOpen()) {
            return;
        }
        if (progress == Progress.NO_CAPACITY) {
            statistics.requests--; // the request is counted when it is retried
            requestState = RequestState.HELD;
            flowControl.block();
            return;
        }
        flowControl.requestAccepted();
        if (requestState != RequestState.REJECTED) {
            activity.requestAccepted(!queued.isEmpty());
        }
        if (progress == Progress.DONE && requestState == RequestState.PENDING) {
            requestState = RequestState.IDLE;
        }
        done();
    }

    private void done() {
        channels.requestDone();
        flowControl.unblock();
        writeDeferredResponse();
    }

    /** Responds to an unknown or malformed request (ipc-wire 6). */
    private void rejectRequest() {
        respond(ByteBuffer.allocate(HEADER_BYTES)
                .order(ByteOrder.nativeOrder())
                .putInt(SIZE, HEADER_BYTES)
                .putInt(ERROR, CorosyncStatus.INVALID_PARAM.number()));
    }

    @Override
    public void respond(ByteBuffer response) {
        if (!isOpen()) {
            return;
        }
        int error = response.getInt(response.position() + ERROR);

        if (error == CorosyncStatus.INTERRUPT.number()) {
            activity.sendInterrupted();
        }
        if (isServingLongRequest) {
            deferredResponse = ByteBuffer.allocate(response.remaining())
                    .put(response.duplicate())
                    .flip()
                    .order(response.order());
        } else if (!write(response)) {
            return;
        }
        if (!isHeld()) {
            requestState = error == CorosyncStatus.TRY_AGAIN.number() ? RequestState.REJECTED : RequestState.IDLE;
        }
        if (!serving) {
            serve();
        }
    }

    private void writeDeferredResponse() {
        ByteBuffer response = deferredResponse;
        if (response != null) {
            deferredResponse = null;
            write(response);
        }
    }

    /** Sends a response. Returns false if that failed, which closes the connection. */
    private boolean write(ByteBuffer response) {
        try {
            channels.respond(response);
            statistics.responses++;
            return true;
        } catch (IOException e) {
            broken(String.valueOf(e.getMessage()));
        } catch (InternalError e) {
            fail(e);
        }
        return false;
    }

    // ---- events

    @Override
    public void send(ByteBuffer head, ByteBuffer tail) {
        if (!isOpen()) {
            return;
        }
        if (!queued.isEmpty() || !put(head, tail)) {
            if (isOpen()) {
                queue(head, tail);
            }
        }
    }

    private boolean put(ByteBuffer head, ByteBuffer tail) {
        try {
            if (!channels.send(head, tail)) {
                statistics.sendRetries++;
                return false;
            }
        } catch (IOException e) {
            broken(String.valueOf(e.getMessage()));
            return false;
        } catch (InternalError e) {
            fail(e);
            return false;
        }
        statistics.events++;
        if (channels.announcesEvents()) {
            setup.announceEvent();
        }
        return true;
    }

    private void queue(ByteBuffer head, ByteBuffer tail) {
        try {
            queued.add(head, tail);
        } catch (IOException e) {
            disconnect("the node cannot allocate memory for its unread events: " + e.getMessage());
            return;
        }
        statistics.queued++;
        statistics.queueing = true;
        backlog.add(this);
    }

    /** Sends as many queued events as fit. Returns whether any was sent. */
    boolean sendQueued() {
        boolean progress = false;
        activity.setCaughtUp(hasReadAll());
        for (ByteBuffer event = queued.first();
                event != null && isOpen() && put(event, noTail);
                event = queued.first()) {
            progress = true;
            statistics.sent++;
            queued.removeFirst();
        }
        if (queued.isEmpty()) {
            statistics.queuesEmpty();
        }
        if (progress) {
            activity.eventsRead();
            backlog.progressed(this);
            resumeUnlessCongested();
        }
        return progress;
    }

    private boolean hasReadAll() {
        try {
            return isOpen() && channels.areEventsRead();
        } catch (InternalError e) {
            fail(e);
            return false;
        }
    }

    boolean hasQueued() {
        return !queued.isEmpty();
    }

    // ---- closing

    /**
     * Handles a client's disconnect: serves its remaining requests until one would block, and then closes. They must be
     * served because the client believes that its messages were sent, and a zero-copy request may have a file to
     * remove.
     */
    void hungUp() {
        if (isOpen()) {
            lifecycle = Lifecycle.HUNG_UP;
        }
        release();
        serve();
        broken("the client disconnected");
    }

    @Override
    public void broken(String reason) {
        if (isOpen()) {
            LOG.debug("Connection of process {} to {} is closed: {}", processId(), service.name(), reason);
            close();
        }
    }

    /** Closes the connection after an exception from the session or a fault in the client's mapped files. */
    private void fail(Throwable cause) {
        if (cause instanceof InternalError) {
            disconnect("it truncated one of the connection's shared memory files.");
        } else if (isOpen()) {
            LOG.warn("The connection of process {} to {} failed and is closed.", processId(), service.name(), cause);
            close();
        }
    }

    void disconnect(String reason) {
        if (isOpen()) {
            LOG.warn("The connection of process {} to {} is closed: {}", processId(), service.name(), reason);
            close();
        }
    }

    @Override
    @SuppressWarnings("CatchingUnchecked") // resources must be released whatever the session throws
    public void close() {
        writeDeferredResponse();
        if (!isOpen()) {
            return;
        }
        lifecycle = Lifecycle.CLOSED;
        IpcSession ended = session;
        session = null;
        try {
            if (ended != null) {
                ended.closed();
            }
        } catch (RuntimeException | LinkageError e) {
            LOG.warn("Closing a session of {} failed.", service.name(), e);
        }
        queued.clear();
        backlog.left(this);
        setup.close();
        if (!serving) { // otherwise the session may still be reading a request from the mapped memory
            channels.close();
        }
        onClosed.accept(this);
    }
}
