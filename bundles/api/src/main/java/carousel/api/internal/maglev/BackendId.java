package carousel.api.internal.maglev;

import java.net.InetAddress;

/**
 * Identifies a backend across forwarding states and data planes. A flow keeps its backend while this stays the same.
 *
 * @param pool the name of the pool
 * @param name the name of the backend
 * @param address the backend's address
 * @param encapsulation how packets reach the backend
 */
public record BackendId(String pool, String name, InetAddress address, Backend.Encapsulation encapsulation) {
    /** Returns the id of a backend in the pool with this name. */
    public static BackendId of(String pool, Backend backend) {
        return new BackendId(pool, backend.name(), backend.address(), backend.encapsulation());
    }
}
