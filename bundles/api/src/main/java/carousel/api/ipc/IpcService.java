package carousel.api.ipc;

import org.osgi.annotation.versioning.ConsumerType;

/**
 * Serves local libqb clients, such as programs that use libcpg or libcmap (ipc-wire). Register it as a service. The
 * node listens on a socket with the service's name while both are running. Unregistering the service disconnects its
 * clients.
 *
 * <p>Methods are called on the event loop and must not block.
 */
@ConsumerType
public interface IpcService {
    /** The result of {@link #smallestRequestBytes} for an unknown request id. */
    int UNKNOWN_REQUEST = -1;

    /** Returns the name of the socket, for example {@code cpg}. */
    String name();

    /**
     * Returns the number N that identifies this service in the statistics keys {@code stats.ipcs.serviceN.*}.
     * Corosync's services use 0 to 7.
     */
    int id();

    /**
     * Returns the minimum length of a request, including its 16-byte header. Shorter and unknown requests are rejected
     * with INVALID_PARAM and never reach the session.
     *
     * @param requestId the id from the request's header, which can have any value
     * @return at least 16, or {@link #UNKNOWN_REQUEST}
     */
    int smallestRequestBytes(int requestId);

    /** Creates the session for a client that has just connected. */
    IpcSession connected(IpcClient client);
}
