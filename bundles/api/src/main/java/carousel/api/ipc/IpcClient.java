package carousel.api.ipc;

import carousel.api.loop.EventLoop;
import java.nio.ByteBuffer;
import org.osgi.annotation.versioning.ProviderType;

/**
 * A client that is connected to an {@link IpcService}. Use it only on the event loop. No method blocks.
 *
 * <p>Responses and events start with a 24-byte header that has the id at offset 0, the size at 8 and the error at 16
 * (ipc-wire 6). The bytes between a buffer's position and limit are copied, and the buffer is not changed. Messages to
 * a disconnected client are discarded.
 */
@ProviderType
public interface IpcClient {
    /** The length of the header of responses and events. */
    int HEADER_BYTES = 24;

    /** Returns the client's process id, as reported by the kernel. */
    int processId();

    /** Returns the client's unsigned user id, as reported by the kernel. */
    int userId();

    /** Returns the client's unsigned group id, as reported by the kernel. */
    int groupId();

    /** Returns the maximum length of a message in either direction. */
    int maxMessageBytes();

    /** Returns the node's event loop. */
    EventLoop loop();

    /** Responds to the current request. Call this exactly once for each request that has a response. */
    void respond(ByteBuffer response);

    /**
     * Sends an event. Events that the client has not read yet are queued in the node, and the client is disconnected if
     * its backlog exceeds the limit.
     *
     * @param head the event, or its first part
     * @param tail the rest of the event; may be empty
     */
    void send(ByteBuffer head, ByteBuffer tail);

    /** Sends an event. */
    default void send(ByteBuffer event) {
        send(event, ByteBuffer.allocate(0));
    }

    /**
     * Retries the request for which the session returned {@link IpcSession.Progress#NO_CAPACITY}. Call this when
     * capacity may be available. Does nothing if there is no such request.
     */
    void resume();

    /**
     * Puts this client into a flow group: the clients that receive what it sends. Only slow readers in that group make
     * {@link #isCongested} true. By default all clients of one service form one group.
     *
     * @param key identifies the group by {@code equals}
     */
    void setFlowGroup(Object key);

    /**
     * Returns whether the clients that receive this client's messages (see {@link #setFlowGroup}) have too many unread
     * events. If so, the session should return {@link IpcSession.Progress#NO_CAPACITY} for a request that would cause
     * more events. The request is delivered again when the backlog has shrunk.
     */
    boolean isCongested();

    /** Returns whether the client is still connected. */
    boolean isOpen();

    /** Closes the connection. {@link IpcSession#closed} is called before this method returns. */
    void close();
}
