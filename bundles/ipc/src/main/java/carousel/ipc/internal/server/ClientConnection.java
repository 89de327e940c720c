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

/** One client of one service: hands its requests to the session one after another, and events to the client. On the loop only. */
final class ClientConnection implements IpcClient, Channels.Listener {
    /** The socket that the connection began with. */
    interface Setup {
        /** An event is in the client's memory. */
        void announceEvent();

        /** The client sees that the connection is over. */
        void close();
    }

    /** The client, from its first request to its end. */
    private enum Lifecycle {
        OPEN,
        /** The client is gone; what it sent before is still served. */
        HUNG_UP,
        CLOSED
    }

    /** The present request. */
    private enum RequestState {
        /** There is none, or it has its answer. */
        ANSWERED,
        /** The session's answer is still to come. */
        ASKED,
        /** The session had no room for it, and is asked again. */
        HELD
    }

    private static final Logger LOG = LoggerFactory.getLogger("QB");

    /** Requests that are served before others have their turn. */
    private static final int REQUESTS_PER_TURN = 64;

    /** More than fit into the memory that a client shares: what it sent last is served in one turn. */
    private static final int MAX_FINAL_REQUESTS = 1 << 16;

    /** A client that has more than this to read, and reads, sends nothing meanwhile: it would only fill the queue that it is emptying. */
    private static final int MAX_SENDER_BACKLOG_BYTES = 256 << 10;

    private static final int ID = 0;
    private static final int SIZE = 8;
    private static final int ERROR = 16;
    private static final int REQUEST_HEADER_BYTES = 16;

    private final IpcService service;
    private final ClientIdentity identity;
    private final EventLoop loop;
    private final Channels channels;
    private final Setup setup;
    private final EventBacklog backlog;
    private final Consumer<ClientConnection> onClosed;
    private final ConnectionStatistics statistics;

    private final EventQueue queued;
    private final ByteBuffer noTail = ByteBuffer.allocate(0);

    private @Nullable IpcSession session;
    private Object flowGroup;
    private Lifecycle lifecycle = Lifecycle.OPEN;
    private RequestState requestState = RequestState.ANSWERED;
    /** True when the client had read all before it was last given more: it is not slow. */
    private boolean caughtUp;
    /** True when its last request was refused for now, as a part of a long message is. */
    private boolean toldToTryAgain;
    /** True when its present or last request is to send something: the session has asked whether there is room. */
    private boolean sends;
    /** False when the client got a message through while events waited for it, and has read nothing since. */
    private boolean readSinceSent = true;
    /** True when its next request is taken whatever waits. */
    private boolean letThrough;
    /** True from the moment the client is told to send nothing until a request of its is done. */
    private boolean stopped;

    private boolean serving;
    private boolean serveScheduled;
    private final BusyClientPolling polling;

    ClientConnection(
            IpcService service,
            ClientIdentity identity,
            EventLoop loop,
            Channels channels,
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
        polling = new BusyClientPolling(loop, this::serve, Runtime.getRuntime().availableProcessors());
        this.statistics = statistics;
        this.onClosed = onClosed;
    }

    /** The client knows its channels: from now on it may ask. */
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
        sends = true;
        return lifecycle != Lifecycle.HUNG_UP && !letThrough && (isBehind() || backlog.delays(this));
    }

    /** Whether the client has much to read, and will read it if it has to wait. One that reads only after its next message is not waited for. */
    private boolean isBehind() {
        return queued.bytes() > MAX_SENDER_BACKLOG_BYTES && !caughtUp && backlog.isReading(this);
    }

    /** Whether the client waits until it may send, or was told to try again. */
    boolean wouldSend() {
        return isHeld() || toldToTryAgain;
    }

    /** Whether the client waits until it may send, and can be expected to read then: it did so after its last message. */
    boolean wouldSendAndRead() {
        return readSinceSent && sends && (requestState != RequestState.ANSWERED || toldToTryAgain);
    }

    private boolean isHeld() {
        return requestState == RequestState.HELD;
    }

    /** Takes the client's next request whatever waits. */
    void letThrough() {
        letThrough = true;
        resume();
    }

    /** Tries again what the client would send, unless it has to wait for programs that read. */
    void resumeUnlessCongested() {
        if (isHeld() && !isCongested()) {
            resume();
        }
    }

    // ---- requests

    @Override
    public void requestsAvailable() {
        if (!queued.isEmpty()) { // a client that asks is awake, and may have read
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
        loop.execute(() -> {
            serveScheduled = false;
            release();
            serve();
        });
    }

    /** Lets a held request be read again. */
    private void release() {
        if (requestState == RequestState.HELD) {
            requestState = RequestState.ANSWERED;
        }
    }

    /** InternalError is what a mapped file becomes that its owner made shorter. */
    @SuppressWarnings("CatchingUnchecked")
    private void serve() {
        if (serving
                || !isOpen()) { // closed, its channels are too: a second time they would be written to where nothing is
            // mapped any more
            return;
        }
        serving = true;
        try {
            int maxRequests = lifecycle == Lifecycle.HUNG_UP ? MAX_FINAL_REQUESTS : REQUESTS_PER_TURN;
            for (int served = 0; isOpen() && requestState == RequestState.ANSWERED; served++) {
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
                polling.requestReceived();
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
        requestState = RequestState.ASKED;
        toldToTryAgain = false;
        sends = false;
        statistics.requests++;
        Progress progress = current.request(id, request);
        if (!isOpen()) {
            return;
        }
        if (progress == Progress.NO_CAPACITY) {
            statistics.requests--; // it comes again
            hold();
            return;
        }
        letThrough = false;
        if (sends && !toldToTryAgain) {
            readSinceSent = queued.isEmpty();
        }
        if (progress == Progress.DONE) {
            requestState = RequestState.ANSWERED;
        }
        done();
    }

    private void hold() {
        requestState = RequestState.HELD;
        if (!stopped) {
            stopped = true;
            statistics.flowControlled++;
            statistics.flowControl = true;
            channels.flowControl(Channels.NO_MULTICAST);
        }
    }

    private void done() {
        channels.requestDone();
        if (stopped) {
            stopped = false;
            statistics.flowControl = false;
            channels.flowControl(Channels.FLOW);
        }
    }

    /** The answer to what is no request of the service (ipc-wire 6). */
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
        toldToTryAgain = error == CorosyncStatus.TRY_AGAIN.number();
        if (error == CorosyncStatus.INTERRUPT.number()) {
            readSinceSent = true; // its long message did not get through after all, and it reads behind the next one
        }
        try {
            channels.respond(response);
            statistics.responses++;
            if (channels.supportsPolling()) {
                polling.responseSent();
            }
        } catch (IOException e) {
            broken(String.valueOf(e.getMessage()));
            return;
        } catch (InternalError e) {
            fail(e);
            return;
        }
        if (requestState == RequestState.ASKED) {
            requestState = RequestState.ANSWERED;
        }
        if (!serving) {
            serve();
        }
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

    /** Sends what waits, as far as there is room. Answers whether something went. */
    boolean sendQueued() {
        boolean progress = false;
        caughtUp = hasReadAll();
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
            readSinceSent = true;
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

    // ---- end

    /**
     * The client is gone. What it sent before is still served, as far as nothing has to wait: it was told that it is sent, and a buffer that it was just
     * sharing has a file to be removed.
     */
    void hungUp() {
        if (isOpen()) {
            lifecycle = Lifecycle.HUNG_UP;
        }
        release();
        serve();
        broken("it hung up");
    }

    @Override
    public void broken(String reason) {
        if (isOpen()) {
            LOG.debug("Connection of process {} to {} ends: {}", processId(), service.name(), reason);
            close();
        }
    }

    /** Something is wrong with the session, or with the client's files. */
    private void fail(Throwable cause) {
        if (cause instanceof InternalError) {
            disconnect("it made a file shorter that is in use.");
        } else if (isOpen()) {
            LOG.warn("The connection of process {} to {} failed and is closed.", processId(), service.name(), cause);
            close();
        }
    }

    /** The client does what it must not. */
    void disconnect(String reason) {
        if (isOpen()) {
            LOG.warn("The connection of process {} to {} is closed: {}", processId(), service.name(), reason);
            close();
        }
    }

    @Override
    @SuppressWarnings("CatchingUnchecked") // whatever a session throws, the rest is given back
    public void close() {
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
            LOG.warn("A session of {} failed at its end.", service.name(), e);
        }
        queued.clear();
        backlog.left(this);
        polling.stop();
        setup.close();
        if (!serving) { // else the session may still read a request in memory that would be gone
            channels.close();
        }
        onClosed.accept(this);
    }
}
