package carousel.ipc.internal.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.ipc.IpcSession;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how a connection serves requests and how it closes (ipc-wire 5.2, 6). */
class ClientConnectionTest extends ConnectionFixture {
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
        assertEquals(List.of(ClientChannels.NO_MULTICAST), channels.flow);
        service.progress = IpcSession.Progress.DONE;
        connection.resume();
        loop.run();
        assertEquals(List.of(1, 1, 2), service.served);
        assertEquals(List.of(ClientChannels.NO_MULTICAST, ClientChannels.FLOW), channels.flow);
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
}
