package carousel.ipc.internal.server;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The request, response and event channels between the node and one client. Use them on the event loop only. No method
 * blocks.
 */
interface ClientChannels {
    /** Flow control value: the client may send any request. */
    int FLOW = 0;

    /** Flow control value: the client must not send group messages (ipc-wire 5.2). */
    int NO_MULTICAST = 2;

    /**
     * The connection type and channel names that are sent to the client.
     *
     * @param connectionType 0 for sockets, 1 for shared memory
     */
    record Names(int connectionType, String request, String response, String event) {}

    /** Receives notifications about the client. */
    interface Listener {
        /** Signals that requests may be pending. */
        void requestsAvailable();

        /** Signals that the connection has broken. */
        void broken(String reason);
    }

    /** Returns the names that the client needs to open the channels. */
    Names names();

    /**
     * Returns the next request, or null if there is none. The buffer is in native byte order and runs from 0 to its
     * limit. The same request is returned until {@link #requestDone} is called.
     *
     * @throws IOException if the client violates the protocol
     */
    @Nullable
    ByteBuffer nextRequest() throws IOException;

    /** Consumes the current request. */
    void requestDone();

    /**
     * Sends a response.
     *
     * @throws IOException if it cannot be sent; a correct client waits for each response, so the channel is never full
     */
    void respond(ByteBuffer response) throws IOException;

    /**
     * Sends an event that consists of two buffers.
     *
     * @return false if the channel is currently full
     */
    boolean send(ByteBuffer head, ByteBuffer tail) throws IOException;

    /** Returns whether the client has read all events sent to it. */
    boolean areEventsRead();

    /** Returns whether each event must be announced by a byte on the setup socket. */
    boolean announcesEvents();

    /** Sets the flow control value that tells the client what it may send. */
    void flowControl(int value);

    /** Releases all resources and removes all files. */
    void close();
}
