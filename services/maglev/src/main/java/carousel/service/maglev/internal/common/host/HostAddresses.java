package carousel.service.maglev.internal.common.host;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.nio.channels.DatagramChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** A snapshot of this host's IP addresses. Routes are looked up when a method is called. */
public final class HostAddresses {
    /** Any port serves for a route lookup, because no packet is sent. */
    private static final int DISCARD_PORT = 9;

    private record Link(String name, boolean isUp, boolean isLoopback) {}

    private final Map<InetAddress, Link> links = new LinkedHashMap<>();

    private HostAddresses() {}

    /** Reads the addresses of all interfaces. */
    public static HostAddresses read() throws IOException {
        HostAddresses host = new HostAddresses();
        for (NetworkInterface device : Collections.list(NetworkInterface.getNetworkInterfaces())) {
            try {
                Link link = new Link(device.getName(), device.isUp(), device.isLoopback());
                for (InetAddress address : Collections.list(device.getInetAddresses())) {
                    host.links.put(InetAddress.getByAddress(address.getAddress()), link); // without the scope
                }
            } catch (IOException deleted) {
                // The interface has been deleted since it was listed, and its addresses with it.
            }
        }
        return host;
    }

    /** Returns whether the address belongs to this host. */
    public boolean isLocal(InetAddress address) {
        return address.isLoopbackAddress() || links.containsKey(address);
    }

    /** Returns the name of the interface that has the address. */
    public Optional<String> interfaceOf(InetAddress address) {
        return Optional.ofNullable(links.get(address)).map(Link::name);
    }

    /**
     * Returns the source address of this host's packets to a destination.
     *
     * @throws IOException if there is no route, or the interface of the source address is down
     */
    public InetAddress sourceFor(InetAddress destination) throws IOException {
        try (DatagramChannel channel = DatagramChannel.open()) {
            channel.connect(new InetSocketAddress(destination, DISCARD_PORT));
            InetAddress source = ((InetSocketAddress) channel.getLocalAddress()).getAddress();
            Link link = links.get(source);
            if (link != null && !link.isUp()) {
                throw new IOException("the interface " + link.name() + " is down");
            }
            return source;
        } catch (UnsupportedAddressTypeException e) {
            throw new IOException("IPv6 is disabled", e);
        }
    }

    /**
     * Returns an address of this host to which a backend can respond from a virtual address. It has the family of the
     * virtual address and, if possible, is on the interface that leads to the backend.
     *
     * @throws IOException if there is no route to the backend
     */
    public Optional<InetAddress> replyAddress(InetAddress backend, InetAddress virtualAddress) throws IOException {
        InetAddress nearest = sourceFor(backend);
        Link link = links.get(nearest);
        Stream<InetAddress> sameInterface = links.entrySet().stream()
                .filter(entry -> entry.getValue().equals(link))
                .map(Map.Entry::getKey);
        Stream<InetAddress> others = links.entrySet().stream()
                .filter(entry -> entry.getValue().isUp() && !entry.getValue().isLoopback())
                .map(Map.Entry::getKey);
        return Stream.concat(Stream.of(nearest), Stream.concat(sameInterface, others))
                .filter(address -> NativeSocket.familyOf(address) == NativeSocket.familyOf(virtualAddress))
                .filter(address -> !address.isLinkLocalAddress()
                        && !address.isAnyLocalAddress()
                        && !address.equals(virtualAddress))
                .findFirst();
    }
}
