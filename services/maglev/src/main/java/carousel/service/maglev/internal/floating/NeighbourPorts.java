package carousel.service.maglev.internal.floating;

import carousel.service.maglev.internal.host.NeighbourPort;
import carousel.service.maglev.internal.plane.FloatingNetwork.Place;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.ObjLongConsumer;

/** Keeps one {@link NeighbourPort} open for each interface and IP version that a pass has used. Not thread-safe. */
final class NeighbourPorts {
    private record Key(int link, long mac, boolean isV6) {
        Key(Place place, InetAddress address) {
            this(place.index(), place.mac(), address instanceof Inet6Address);
        }
    }

    private final ObjLongConsumer<InetAddress> claims;
    private final Map<Key, NeighbourPort> ports = new HashMap<>();

    /** The ports that the current pass has used, with the addresses to answer for. */
    private final Map<Key, Set<InetAddress>> used = new HashMap<>();

    NeighbourPorts(ObjLongConsumer<InetAddress> claims) {
        this.claims = claims;
    }

    /** Returns the port for an address, and opens it if necessary. */
    NeighbourPort use(Place place, InetAddress address) throws IOException {
        Key key = new Key(place, address);
        NeighbourPort port = ports.get(key);
        if (port == null) {
            try {
                port = new NeighbourPort(key.link(), key.mac(), key.isV6(), claims);
            } catch (IOException e) {
                throw new IOException(
                        "Cannot open a packet socket on " + place.name() + " (" + e.getMessage()
                                + "). Run the node as root or with CAP_NET_RAW, and allow it AF_PACKET.",
                        e);
            }
            ports.put(key, port);
        }
        used.computeIfAbsent(key, unused -> new HashSet<>());
        return port;
    }

    /** Makes the port respond for an address from the end of this pass until the end of the next. */
    void answerFor(Place place, InetAddress address) {
        used.computeIfAbsent(new Key(place, address), unused -> new HashSet<>()).add(address);
    }

    /** Applies the pass: sets the addresses of the used ports, and closes the others. */
    void endPass() throws IOException {
        Map<Key, Set<InetAddress>> wanted = Map.copyOf(used);
        used.clear();
        IOException failure = null;
        for (Map.Entry<Key, NeighbourPort> entry : Map.copyOf(ports).entrySet()) {
            Set<InetAddress> addresses = wanted.get(entry.getKey());
            if (addresses == null) {
                entry.getValue().close();
                ports.remove(entry.getKey());
                continue;
            }
            try {
                entry.getValue().answerFor(addresses);
            } catch (IOException e) {
                failure = new IOException("Cannot join an IPv6 multicast group: " + e.getMessage(), e);
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    void closeAll() {
        ports.values().forEach(NeighbourPort::close);
        ports.clear();
        used.clear();
    }
}
