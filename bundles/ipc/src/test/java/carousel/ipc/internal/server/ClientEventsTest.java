package carousel.ipc.internal.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.ipc.IpcSession;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests how events wait for slow clients, and how their backlog delays senders (ipc-wire 5.2, 6). */
class ClientEventsTest extends ConnectionFixture {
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
        assertEquals(0, allocator.mappedBytes());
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
            assertTrue(allocator.mappedBytes() <= 1 << 20, allocator.mappedBytes() + " bytes");
        }
        assertEquals(large, gone);
    }

    @Test
    void disconnectsAClientWhenTheSystemHasNoMemoryForItsEvents() {
        channels.eventCapacity = 0;
        allocator.exhaust();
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

    /** The client cannot read before its message is accepted, so further messages of others would disconnect it. */
    @Test
    void sendersWaitForAClientNearItsLimitThatIsItselfWaitingToSend() {
        EventBacklog shared = backlog(64 << 20, 512 << 20);
        ClientConnection waiting = connect(shared);
        ClientConnection other = connect(shared, new FakeChannels());
        channels.eventCapacity = 0;
        for (int i = 0; i < 55; i++) {
            waiting.send(event(1 << 20));
        }
        service.echoBytes = 1;
        channels.requests.add(request(1, 16));
        waiting.requestsAvailable();
        // The ring's send queue stays full, so the message is not accepted even in its turn.
        service.isSendQueueFull = true;
        loop.advanceMillis(100);
        assertEquals(1, channels.requests.size());
        assertTrue(other.isCongested());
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
    void sendsQueuedEventsWhenRequestArrives() {
        channels.eventCapacity = 0;
        connection.send(event(30));
        channels.eventCapacity = 10;
        sendRequest(1);
        assertEquals(List.of(30), channels.events);
        assertEquals(List.of(1), service.served);
    }
}
