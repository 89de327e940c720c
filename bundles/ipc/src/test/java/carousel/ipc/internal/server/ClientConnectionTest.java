package carousel.ipc.internal.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.CorosyncStatus;
import carousel.api.ipc.IpcClient;
import carousel.api.ipc.IpcService;
import carousel.api.ipc.IpcSession;
import carousel.api.os.RegionPool;
import carousel.itest.doubles.ManualLoop;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests request and event handling (ipc-wire 5.2, 6) with in-memory channels and a manual loop. */
class ClientConnectionTest {
    private static final long CLIENT_LIMIT_BYTES = 64 << 10;
    private static final int MAX_BYTES = 1000;

    private final ManualLoop loop = new ManualLoop(100);
    private final FakeChannels channels = new FakeChannels();
    private final List<ClientConnection> gone = new ArrayList<>();
    private final FakeAllocator allocator = new FakeAllocator();
    private int announced;
    private boolean hungUp;
    private final EventBacklog backlog = backlog(CLIENT_LIMIT_BYTES, 1 << 20);
    private final FakeService service = new FakeService();
    private final ConnectionStatistics statistics = new ConnectionStatistics("stats.ipcs.service9.1.0x1.", "test");
    private final ClientConnection connection = connect(backlog);

    private EventBacklog backlog(long clientBytes, long totalBytes) {
        return new EventBacklog(
                loop, new BacklogLimits(clientBytes, totalBytes), new EventMemory(new RegionPool(allocator, 0, loop)));
    }

    /** Connects a client that reads nothing. */
    private ClientConnection stoppedReader(EventBacklog backlog, String group) {
        FakeChannels own = new FakeChannels();
        own.eventCapacity = 0;
        ClientConnection reader = connect(backlog, own);
        reader.setFlowGroup(group);
        return reader;
    }

    /** Connects a client whose first message has to wait for a reader. */
    private FakeChannels delayedSender(Object group) {
        FakeChannels own = new FakeChannels();
        ClientConnection sender = connect(backlog, own);
        sender.setFlowGroup(group);
        service.echoBytes = 1;
        own.requests.add(request(1, 16));
        sender.requestsAvailable();
        loop.run();
        assertEquals(1, own.requests.size(), "the sender waits");
        return own;
    }

    private ClientConnection connect(EventBacklog backlog) {
        return connect(backlog, channels);
    }

    private ClientConnection connect(EventBacklog backlog, Channels channels) {
        ClientConnection made = new ClientConnection(
                service,
                new ClientIdentity(1, 0, 0, MAX_BYTES),
                loop,
                channels,
                new ClientConnection.Setup() {
                    @Override
                    public void announceEvent() {
                        announced++;
                    }

                    @Override
                    public void close() {
                        hungUp = true;
                    }
                },
                backlog,
                statistics,
                gone::add);
        made.begin();
        return made;
    }

    /** A request with some bytes behind its header. */
    private static ByteBuffer request(int id, int length) {
        return ByteBuffer.allocate(length)
                .order(ByteOrder.nativeOrder())
                .putInt(0, id)
                .putInt(8, length);
    }

    private void sendRequest(int... ids) {
        for (int id : ids) {
            channels.requests.add(request(id, 16));
        }
        connection.requestsAvailable();
    }

    private static ByteBuffer response(int id) {
        return response(id, 1);
    }

    private static ByteBuffer response(int id, int error) {
        return ByteBuffer.allocate(24)
                .order(ByteOrder.nativeOrder())
                .putInt(0, id)
                .putInt(8, 24)
                .putInt(16, error);
    }

    private static ByteBuffer event(int length) {
        return ByteBuffer.allocate(length).order(ByteOrder.nativeOrder());
    }

    @Test
    void servesRequestsInOrder() {
        sendRequest(1, 2, 3);
        assertEquals(List.of(1, 2, 3), service.served);
        assertEquals(List.of("1:1", "2:1", "3:1"), channels.responses);
        assertEquals(3, statistics.requests);
        assertEquals(3, statistics.responses);
    }

    @Test
    void waitsForResponseBeforeNextRequest() {
        service.progress = IpcSession.Progress.RESPONSE_PENDING;
        sendRequest(1, 2);
        assertEquals(List.of(1), service.served);
        connection.requestsAvailable();
        assertEquals(List.of(1), service.served);
        connection.respond(response(1));
        assertEquals(List.of(1, 2), service.served);
    }

    @Test
    void acceptsResponseDuringCall() {
        service.progress = IpcSession.Progress.RESPONSE_PENDING;
        service.respondsImmediately = true;
        sendRequest(1, 2);
        assertEquals(List.of(1, 2), service.served);
    }

    @Test
    void removesLongRequestFromItsChannelBeforeResponding() {
        channels.requests.add(request(1, 5000));
        connection.requestsAvailable();
        assertEquals(List.of("1:1"), channels.responses);
        assertEquals(0, channels.requestsAtResponse);
    }

    @Test
    void closesChannelsOnceWhenDisconnectedClientHangsUp() {
        connection.disconnect("it reads nothing");
        connection.hungUp();
        connection.requestsAvailable();
        assertTrue(channels.closed);
        assertEquals(1, gone.size());
    }

    @Test
    void retriesHeldRequestAndEnablesFlowControl() {
        service.progress = IpcSession.Progress.NO_CAPACITY;
        sendRequest(1, 2);
        connection.requestsAvailable();
        assertEquals(List.of(1), service.served);
        assertEquals(List.of(Channels.NO_MULTICAST), channels.flow);
        service.progress = IpcSession.Progress.DONE;
        connection.resume();
        loop.run();
        assertEquals(List.of(1, 1, 2), service.served);
        assertEquals(List.of(Channels.NO_MULTICAST, Channels.FLOW), channels.flow);
        assertEquals(1, statistics.flowControlled);
        assertEquals(2, statistics.requests);
    }

    @Test
    void rejectsUnknownAndShortRequests() {
        channels.requests.add(request(-1, 16));
        channels.requests.add(request(FakeService.LONG_REQUEST, 31));
        channels.requests.add(request(1, 12));
        channels.requests.add(request(1, 20).putInt(8, 16));
        channels.requests.add(ByteBuffer.allocate(0));
        connection.requestsAvailable();
        assertEquals(List.of(), service.served);
        assertEquals(List.of("0:7", "0:7", "0:7", "0:7", "0:7"), channels.responses);
        assertEquals(5, statistics.invalidRequests);
        assertTrue(connection.isOpen());
    }

    @Test
    void yieldsLoopBetweenManyRequests() {
        for (int i = 0; i < 100; i++) {
            channels.requests.add(request(1, 16));
        }
        connection.requestsAvailable();
        assertEquals(64, service.served.size());
        loop.run();
        assertEquals(100, service.served.size());
    }

    @Test
    void closesOnlyConnectionWhoseSessionThrows() {
        service.failing = true;
        sendRequest(1);
        assertFalse(connection.isOpen());
        assertTrue(hungUp);
        assertTrue(channels.closed);
        assertEquals(List.of(connection), gone);
        assertEquals(1, service.closed);
    }

    @Test
    void keepsMemoryMappedUntilSessionReturns() {
        service.closing = true;
        sendRequest(1);
        assertFalse(service.channelsWereClosed);
        assertTrue(channels.closed);
        assertEquals(1, service.closed);
    }

    @Test
    void clientThatBreaksTheProtocolIsDropped() {
        channels.broken = true;
        connection.requestsAvailable();
        assertFalse(connection.isOpen());
        connection.close();
        assertEquals(1, service.closed);
        connection.respond(response(1));
        connection.send(event(24));
        assertEquals(List.of(), channels.responses);
    }

    @Test
    void retriesEventsInOrder() {
        channels.eventCapacity = 1;
        connection.send(event(30));
        connection.send(event(31));
        channels.eventCapacity = 1;
        connection.send(event(32));
        assertEquals(List.of(30), channels.events);
        loop.advanceNanos(TimeUnit.MILLISECONDS.toNanos(1));
        assertEquals(List.of(30, 31), channels.events);
        channels.eventCapacity = 10;
        loop.advanceNanos(TimeUnit.SECONDS.toNanos(1));
        assertEquals(List.of(30, 31, 32), channels.events);
        assertEquals(3, announced);
        assertEquals(0, statistics.queued);
        assertFalse(statistics.queueing);
    }

    /** Without a backoff per client, a hundred clients that do not read would keep the loop busy. */
    @Test
    void backsOffWhenClientDoesNotRead() {
        channels.eventCapacity = 0;
        connection.send(event(30));
        loop.advanceNanos(TimeUnit.SECONDS.toNanos(1));
        int tries = channels.tries;
        assertTrue(tries < 130, tries + " tries in a second");
        loop.advanceNanos(TimeUnit.SECONDS.toNanos(1));
        assertTrue(channels.tries - tries > 90, channels.tries - tries + " tries in the next");
    }

    @Test
    void disconnectsAClientWhosePayloadExceedsItsLimit() {
        channels.eventCapacity = 0;
        for (int i = 0; i < 1024; i++) {
            connection.send(event(184), event(64));
        }
        assertTrue(connection.isOpen(), "headers do not count");
        connection.send(event(184), event(1));
        assertFalse(connection.isOpen());
        assertEquals(0, allocator.mappedBytes);
    }

    @Test
    void disconnectsTheLargestBacklogsUntilTheTotalIsWithinItsLimit() {
        EventBacklog shared = backlog(1 << 20, 1 << 20);
        List<ClientConnection> large = List.of(stoppedReader(shared, "large"), stoppedReader(shared, "large"));
        ClientConnection small = stoppedReader(shared, "small");
        for (int i = 0; i < 700; i++) {
            large.forEach(reader -> reader.send(event(1000)));
        }
        for (int i = 0; i < 400; i++) {
            small.send(event(999));
            assertTrue(allocator.mappedBytes <= 1 << 20, allocator.mappedBytes + " bytes");
        }
        assertEquals(large, gone);
    }

    @Test
    void disconnectsAClientWhenTheSystemHasNoMemoryForItsEvents() {
        channels.eventCapacity = 0;
        allocator.exhausted = true;
        connection.send(event(30));
        assertEquals(List.of(connection), gone);
    }

    @Test
    void slowReaderDelaysOnlySendersOfItsGroup() {
        ClientConnection reader = stoppedReader(backlog, "bulk");
        reader.send(event(60_000));
        loop.advanceMillis(1000);
        delayedSender("bulk");
        assertFalse(connection.isCongested(), "a client of the service without a group");
        connection.setFlowGroup("other");
        assertFalse(connection.isCongested());
    }

    @Test
    void senderResumesWhenTheReaderLeavesItsGroupOrDisconnects() {
        ClientConnection reader = stoppedReader(backlog, "bulk");
        reader.send(event(60_000));
        FakeChannels sender = delayedSender("bulk");
        reader.setFlowGroup("other");
        loop.run();
        assertEquals(0, sender.requests.size());
        sender = delayedSender("other");
        reader.close();
        loop.run();
        assertEquals(0, sender.requests.size());
    }

    @Test
    void sendersWaitLongerForTheirReadersNearTheTotalLimit() {
        EventBacklog shared = backlog(64 << 20, 1 << 20);
        ClientConnection reader = stoppedReader(shared, "bulk");
        ClientConnection sender = stoppedReader(shared, "bulk");
        reader.send(event(500_000));
        loop.advanceMillis(1000);
        assertFalse(sender.isCongested());
        stoppedReader(shared, "other").send(event(500_001));
        assertTrue(sender.isCongested());
        loop.advanceNanos(EventBacklog.MAX_TIMEOUT_NANOS);
        assertFalse(sender.isCongested());
    }

    @Test
    void delaysSendersWhileBacklogIsLarge() {
        channels.eventCapacity = 0;
        connection.send(event(1000));
        assertFalse(connection.isCongested());
        connection.send(event(1000));
        connection.send(event(1000));
        assertTrue(connection.isCongested());
        FakeChannels sender = delayedSender(service);
        channels.eventCapacity = 10;
        loop.advanceNanos(TimeUnit.SECONDS.toNanos(1));
        assertFalse(connection.isCongested());
        assertEquals(0, sender.requests.size());
    }

    /** Otherwise a stopped client would block all senders forever, because its backlog would never reach the limit. */
    @Test
    void sendersDoNotWaitForAClientThatReadsNothing() {
        channels.eventCapacity = 0;
        for (int i = 0; i < 3; i++) {
            connection.send(event(1000));
        }
        assertTrue(connection.isCongested());
        FakeChannels sender = delayedSender(service);
        loop.advanceNanos(EventBacklog.MAX_TIMEOUT_NANOS / 5);
        assertFalse(connection.isCongested());
        assertEquals(0, sender.requests.size());
        channels.eventCapacity = 1;
        connection.sendQueued();
        connection.send(event(1000));
        assertTrue(connection.isCongested(), "it reads again");
        for (int i = 0; i < 80 && connection.isOpen(); i++) {
            connection.send(event(1000));
        }
        assertFalse(connection.isOpen(), "memory has an end");
    }

    /** Its messages would only add to its own backlog. Clients without a backlog keep sending. */
    @Test
    void senderThatReadsWaitsBeforeOthersDo() {
        EventBacklog hasCapacity = backlog(256 << 20, 512 << 20);
        ClientConnection sender = connect(hasCapacity);
        ClientConnection other = connect(hasCapacity);
        channels.eventCapacity = 0;
        sender.send(event(200 << 10));
        assertFalse(sender.isCongested());
        sender.send(event(100 << 10));
        assertTrue(sender.isCongested());
        assertFalse(other.isCongested());
        service.progress = IpcSession.Progress.NO_CAPACITY;
        channels.requests.add(request(1, 16));
        sender.requestsAvailable();
        service.progress = IpcSession.Progress.DONE;
        channels.eventCapacity = 10;
        loop.advanceNanos(TimeUnit.MILLISECONDS.toNanos(2));
        assertFalse(sender.isCongested());
        assertEquals(List.of(1, 1), service.served, "the request came again");
    }

    /**
     * Corosync's cpgverify retries until a send succeeds and reads only afterwards. Such a client is admitted, with a
     * delay that grows with its backlog. A client that never reads is eventually disconnected.
     */
    @Test
    void admitsNonReadingSenderUpToMemoryLimit() {
        ClientConnection sender = connect(backlog(64 << 20, 512 << 20));
        service.echoBytes = 1 << 20;
        channels.eventCapacity = 0;
        List<Long> millis = new ArrayList<>();
        while (sender.isOpen()) {
            assertTrue(millis.size() < 100, "memory has an end");
            channels.requests.add(request(1, 16));
            sender.requestsAvailable();
            while (sender.isOpen() && !channels.requests.isEmpty()) {
                loop.advanceNanos(TimeUnit.MILLISECONDS.toNanos(1));
            }
            millis.add(TimeUnit.NANOSECONDS.toMillis(loop.nanoTime()));
        }
        assertEquals(65, millis.size(), millis::toString);
        assertTrue(millis.get(47) < 20, millis::toString);
        assertTrue(millis.get(56) < 6000, millis::toString);
        assertTrue(millis.get(64) > 9000, millis::toString);
    }

    /** Otherwise clients that read a little after each message would wait seconds for each other. */
    @Test
    void quicklyAdmitsSenderThatReadsAfterEachMessage() {
        ClientConnection sender = connect(backlog(64 << 20, 512 << 20));
        service.echoBytes = 1 << 20;
        channels.eventCapacity = 0;
        for (int i = 0; i < 55; i++) {
            sender.send(event(1 << 20));
        }
        for (int i = 0; i < 10; i++) {
            channels.eventCapacity = 1;
            loop.advanceMillis(10);
            assertEquals(0, channels.eventCapacity, "it was given something to read");
            channels.requests.add(request(1, 16));
            sender.requestsAvailable();
            loop.advanceMillis(10);
            assertEquals(0, channels.requests.size(), "message " + i);
        }
    }

    /** A leaving member interrupts fragmented messages. Clients that resend them must not wait for each other. */
    @Test
    void quicklyAdmitsSenderAfterInterruptedMessage() {
        ClientConnection sender = connect(backlog(64 << 20, 512 << 20));
        service.echoBytes = 1 << 20;
        channels.eventCapacity = 0;
        for (int i = 0; i < 55; i++) {
            sender.send(event(1 << 20));
        }
        for (int id : new int[] {1, FakeService.INTERRUPTED, 1}) {
            channels.requests.add(request(id, 16));
            sender.requestsAvailable();
            loop.advanceMillis(10);
            assertEquals(0, channels.requests.size(), "request " + id);
        }
    }

    /** One client's backlog must not delay another client. */
    @Test
    void admitsSenderWithSmallerBacklogFirst() {
        EventBacklog hasCapacity = backlog(64 << 20, 512 << 20);
        List<FakeChannels> both = List.of(new FakeChannels(), new FakeChannels());
        List<ClientConnection> senders = new ArrayList<>();
        int[] waitingMegabytes = {57, 49};
        service.echoBytes = 1;
        for (int i = 0; i < 2; i++) {
            ClientConnection sender = connect(hasCapacity, both.get(i));
            senders.add(sender);
            both.get(i).eventCapacity = 0;
            for (int megabyte = 0; megabyte < waitingMegabytes[i]; megabyte++) {
                sender.send(event(1 << 20));
            }
            both.get(i).requests.add(request(1, 16));
            sender.requestsAvailable();
            loop.advanceMillis(20);
            assertEquals(0, both.get(i).requests.size(), "its first message");
        }
        for (int i = 0; i < 2; i++) {
            both.get(i).requests.add(request(1, 16));
            senders.get(i).requestsAvailable();
        }
        loop.advanceMillis(1500);
        assertEquals(0, both.get(1).requests.size());
        assertEquals(1, both.get(0).requests.size());
        loop.advanceMillis(6000);
        assertEquals(0, both.get(0).requests.size());
    }

    /** The client empties its channel between two messages, so the node is the slow side. */
    @Test
    void resumesSenderThatHasCaughtUp() {
        ClientConnection sender = connect(backlog(64 << 20, 512 << 20));
        service.echoBytes = 1 << 20;
        channels.eventCapacity = 0;
        for (int i = 0; i < 3; i++) {
            channels.requests.add(request(1, 16));
        }
        sender.requestsAvailable();
        assertEquals(2, channels.requests.size());
        channels.eventCapacity = 1;
        channels.eventsRead = true;
        loop.advanceNanos(TimeUnit.MILLISECONDS.toNanos(1));
        assertEquals(0, channels.requests.size());
    }

    @Test
    void servesRequestsSentBeforeHangUp() {
        service.progress = IpcSession.Progress.NO_CAPACITY;
        sendRequest(1);
        service.progress = IpcSession.Progress.DONE;
        for (int i = 0; i < 200; i++) {
            channels.requests.add(request(2, 16));
        }
        connection.hungUp();
        assertEquals(202, service.served.size());
        assertFalse(connection.isOpen());
        assertEquals(List.of(connection), gone);
    }

    @Test
    void doesNotWaitForDisconnectedClient() {
        service.progress = IpcSession.Progress.NO_CAPACITY;
        sendRequest(1, 2);
        connection.hungUp();
        assertEquals(List.of(1, 1), service.served);
        assertFalse(connection.isOpen());
        loop.run();
        assertEquals(1, service.closed);
    }

    @Test
    void sendsQueuedEventsWhenRequestArrives() {
        channels.eventCapacity = 0;
        connection.send(event(30));
        channels.eventCapacity = 10;
        sendRequest(1);
        assertEquals(List.of(30), channels.events);
        assertEquals(List.of(1), service.served);
    }

    private final class FakeService implements IpcService {
        static final int LONG_REQUEST = 5;
        /** The last fragment of a message that a membership change has interrupted. */
        static final int INTERRUPTED = 6;

        final List<Integer> served = new ArrayList<>();
        IpcSession.Progress progress = IpcSession.Progress.DONE;
        boolean respondsImmediately;
        /** Each request sends a message of this size back to the client, unless the client is congested. */
        int echoBytes;

        boolean failing;
        boolean closing;
        boolean channelsWereClosed;
        int closed;

        @Override
        public String name() {
            return "fake";
        }

        @Override
        public int id() {
            return 9;
        }

        @Override
        public int smallestRequestBytes(int requestId) {
            return requestId == LONG_REQUEST ? 32 : requestId > 0 ? 16 : UNKNOWN_REQUEST;
        }

        @Override
        public IpcSession connected(IpcClient client) {
            return new IpcSession() {
                @Override
                public Progress request(int requestId, ByteBuffer request) {
                    served.add(requestId);
                    if (echoBytes > 0) {
                        if (requestId == INTERRUPTED) {
                            client.respond(response(requestId, CorosyncStatus.INTERRUPT.number()));
                            return Progress.DONE;
                        }
                        if (client.isCongested()) {
                            return Progress.NO_CAPACITY;
                        }
                        client.send(event(echoBytes), event(0));
                        return Progress.DONE;
                    }
                    if (failing) {
                        throw new IllegalStateException("wanted");
                    }
                    if (closing) {
                        client.close();
                        channelsWereClosed = channels.closed;
                    }
                    if (progress == Progress.DONE || respondsImmediately) {
                        client.respond(response(requestId));
                    }
                    return progress;
                }

                @Override
                public void closed() {
                    closed++;
                }
            };
        }
    }

    private static final class FakeChannels implements Channels {
        final Queue<ByteBuffer> requests = new ArrayDeque<>();
        final List<String> responses = new ArrayList<>();
        final List<Integer> events = new ArrayList<>();
        final List<Integer> flow = new ArrayList<>();
        int eventCapacity = 100;
        int tries;
        int requestsAtResponse;
        boolean eventsRead;
        boolean broken;
        boolean closed;

        @Override
        public Names names() {
            return new Names(1, "", "", "");
        }

        @Override
        public ByteBuffer nextRequest() throws ProtocolException {
            if (broken) {
                throw new ProtocolException("wanted");
            }
            return requests.peek();
        }

        @Override
        public void requestDone() {
            requests.remove();
        }

        @Override
        public void respond(ByteBuffer response) {
            requestsAtResponse = requests.size();
            responses.add(response.getInt(0) + ":" + response.getInt(16));
        }

        @Override
        public boolean send(ByteBuffer head, ByteBuffer tail) {
            tries++;
            if (eventCapacity == 0) {
                return false;
            }
            eventCapacity--;
            events.add(head.remaining() + tail.remaining());
            return true;
        }

        @Override
        public boolean areEventsRead() {
            return eventsRead;
        }

        @Override
        public boolean supportsPolling() {
            return true;
        }

        @Override
        public boolean announcesEvents() {
            return true;
        }

        @Override
        public void flowControl(int word) {
            flow.add(word);
        }

        @Override
        public void close() {
            assertFalse(closed, "what was mapped is gone");
            closed = true;
        }
    }
}
