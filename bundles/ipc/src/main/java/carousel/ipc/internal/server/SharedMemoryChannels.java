package carousel.ipc.internal.server;

import carousel.api.internal.os.SharedMemory;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Implements the channels as three ring buffers in memory shared with the client (ipc-wire 2). */
final class SharedMemoryChannels implements ClientChannels {
    private static final int CONNECTION_TYPE = 1;
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private final ConnectionDirectory directory;
    private final MessageRing requests;
    private final MessageRing responses;
    private final MessageRing events;
    private int requestBytes;

    /**
     * Creates the ring buffers in a directory and takes ownership of the directory.
     *
     * @throws IOException if they cannot be created; nothing is left behind
     */
    SharedMemoryChannels(SharedMemory memory, ConnectionDirectory directory, String service, ClientIdentity client)
            throws IOException {
        this.directory = directory;
        MessageRing[] rings = new MessageRing[3];
        try {
            String[] kinds = {"qb-request-", "qb-response-", "qb-event-"};
            for (int i = 0; i < rings.length; i++) {
                rings[i] = new MessageRing(
                        memory,
                        directory.file(kinds[i] + service),
                        client.maxMessageBytes(),
                        client.userId(),
                        client.groupId());
            }
            directory.handOver(client.userId(), client.groupId());
        } catch (IOException e) {
            for (MessageRing ring : rings) {
                if (ring != null) {
                    ring.close();
                }
            }
            directory.close();
            throw e;
        }
        requests = rings[0];
        responses = rings[1];
        events = rings[2];
    }

    @Override
    public Names names() {
        return new Names(CONNECTION_TYPE, requests.name(), responses.name(), events.name());
    }

    @Override
    public @Nullable ByteBuffer nextRequest() throws ProtocolException {
        ByteBuffer request = requests.peek();
        if (request != null) {
            requestBytes = request.limit();
        }
        return request;
    }

    @Override
    public void requestDone() {
        requests.consumed(requestBytes);
    }

    @Override
    public void respond(ByteBuffer response) throws ProtocolException {
        if (!responses.write(response, NOTHING)) {
            throw new ProtocolException("it does not read its responses");
        }
    }

    @Override
    public boolean send(ByteBuffer head, ByteBuffer tail) throws ProtocolException {
        return events.write(head, tail);
    }

    @Override
    public boolean areEventsRead() {
        return events.isEmpty();
    }

    @Override
    public boolean announcesEvents() {
        return true;
    }

    @Override
    public void flowControl(int word) {
        requests.flowControl(word);
    }

    @Override
    public void close() {
        requests.close();
        responses.close();
        events.close();
        directory.close();
    }
}
