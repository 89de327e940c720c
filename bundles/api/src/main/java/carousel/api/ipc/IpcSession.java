package carousel.api.ipc;

import java.nio.ByteBuffer;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Handles the requests of one client connection. Methods are called on the event loop and must not block. An exception
 * closes the connection.
 */
@ConsumerType
public interface IpcSession {
    /** The outcome of {@link IpcSession#request}. */
    enum Progress {
        /** The response has been sent, or the request has no response. */
        DONE,
        /**
         * The response will be sent later with {@link IpcClient#respond}. The client's next request waits until then.
         */
        RESPONSE_PENDING,
        /**
         * The request was not processed for lack of capacity. It is delivered again after {@link IpcClient#resume}.
         * Until then, flow control makes the client wait (ipc-wire 5.2).
         */
        NO_CAPACITY
    }

    /**
     * Handles a request.
     *
     * @param requestId the id from the request's header
     * @param request the message including its header (ipc-wire 6), from position 0 to the limit, in native byte order.
     *     Its length matches the header and is at least {@link IpcService#smallestRequestBytes}. The buffer is valid
     *     only during the call. Other processes can modify it concurrently, so read each field only once
     */
    Progress request(int requestId, ByteBuffer request);

    /** Signals that the connection has been closed, by either side. Nothing more can be sent. Called once. */
    void closed();
}
