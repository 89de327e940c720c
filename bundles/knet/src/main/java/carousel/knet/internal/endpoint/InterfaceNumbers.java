package carousel.knet.internal.endpoint;

import java.net.Inet6Address;

/**
 * Looks up the index of a local network interface, which scopes link-local addresses. The index changes when an
 * interface is recreated.
 */
@FunctionalInterface
public interface InterfaceNumbers {
    /** Returns the index of the interface with this link-local address, or 0 if there is no such interface. */
    int of(Inet6Address address);
}
