package carousel.service.maglev.internal.floating;

import carousel.service.maglev.internal.common.config.FloatingSettings.Address;
import carousel.service.maglev.internal.common.config.LinkLocalIds;
import carousel.service.maglev.internal.common.host.NeighbourPort;
import carousel.service.maglev.internal.common.host.ProbeTag;
import carousel.service.maglev.internal.floating.FloatingNetwork.Place;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** Keeps one {@link NeighbourPort} open for each interface and IP version that a pass has used. Not thread-safe. */
final class NeighbourPorts {
    /** One IP version on one interface. */
    record Key(int link, long mac, boolean isV6) {
        Key(Place place, InetAddress address) {
            this(place.index(), place.mac(), address instanceof Inet6Address);
        }
    }

    /**
     * An open port, and what is known about the hosts that it reaches.
     *
     * @param linkLocalIds the ids of the link-local floating addresses on this interface, which the port's thread reads
     */
    record Entry(Key key, NeighbourPort port, LinkWatch watch, Map<InetAddress, InetAddress> linkLocalIds) {}

    private record Receiver(
            LinkWatch link,
            Map<InetAddress, AddressWatch> addresses,
            Map<InetAddress, InetAddress> linkLocalIds,
            RestGuard rest)
            implements NeighbourPort.Listener {
        private @Nullable AddressWatch watchOf(InetAddress address) {
            InetAddress id = LinkLocalIds.isPerInterface(address) ? linkLocalIds.get(address) : address;
            return id == null ? null : addresses.get(id);
        }

        @Override
        public void claimed(InetAddress address, long mac, boolean isResponse) {
            AddressWatch watch = watchOf(address);
            if (watch != null && isResponse) {
                watch.claimed(mac, System.nanoTime());
                rest.received(watch, mac);
            }
            link.received(address, mac, isResponse);
        }

        @Override
        public void probed(InetAddress address, long mac, ProbeTag tag) {
            AddressWatch watch = watchOf(address);
            if (watch != null) {
                watch.probedBy(mac, tag, System.nanoTime());
                rest.received(watch, mac);
            }
        }
    }

    private final Map<InetAddress, AddressWatch> addresses;
    private final RestGuard rest;
    private final Map<Key, Entry> ports = new HashMap<>();

    /** The ports that the current pass has used, with the addresses to answer for. */
    private final Map<Key, Set<InetAddress>> used = new HashMap<>();

    /** The ports' threads read {@code addresses}. */
    NeighbourPorts(Map<InetAddress, AddressWatch> addresses, RestGuard rest) {
        this.addresses = addresses;
        this.rest = rest;
    }

    /** Passes all frames that have arrived to the watches. */
    void drain() {
        ports.values().forEach(entry -> entry.port().drain());
    }

    /** Returns whether the other nodes have responded to the last probes. */
    boolean isAnswered() {
        for (Entry entry : ports.values()) {
            if (!entry.watch().isAnswered()) {
                return false;
            }
        }
        return true;
    }

    /** Returns the port for an address, and opens it if necessary. */
    Entry use(Place place, Address address) throws IOException {
        Key key = new Key(place, address.address());
        Entry entry = ports.get(key);
        if (entry == null) {
            LinkWatch watch = new LinkWatch();
            Map<InetAddress, InetAddress> linkLocalIds = new ConcurrentHashMap<>();
            NeighbourPort.Listener listener = new Receiver(watch, addresses, linkLocalIds, rest);
            try {
                entry = new Entry(
                        key, new NeighbourPort(key.link(), key.mac(), key.isV6(), listener), watch, linkLocalIds);
            } catch (IOException e) {
                throw new IOException(
                        "Cannot open a packet socket on " + place.name() + " (" + e.getMessage()
                                + "). Run the node as root or with CAP_NET_RAW, and allow it AF_PACKET.",
                        e);
            }
            ports.put(key, entry);
        }
        if (LinkLocalIds.isPerInterface(address.address())) {
            entry.linkLocalIds().put(address.address(), address.id());
        }
        used.computeIfAbsent(key, _ -> new HashSet<>());
        return entry;
    }

    /** Makes the port respond for an address from the end of this pass until the end of the next. */
    void answerFor(Place place, InetAddress address) {
        used.computeIfAbsent(new Key(place, address), _ -> new HashSet<>()).add(address);
    }

    /** Applies the pass: sets the addresses of the used ports, and closes the others. */
    void endPass() throws IOException {
        Map<Key, Set<InetAddress>> wanted = Map.copyOf(used);
        used.clear();
        IOException failure = null;
        for (Entry entry : List.copyOf(ports.values())) {
            Set<InetAddress> answered = wanted.get(entry.key());
            if (answered == null) {
                entry.port().close();
                ports.remove(entry.key());
                continue;
            }
            try {
                entry.port().answerFor(answered);
            } catch (IOException e) {
                failure = new IOException("Cannot join an IPv6 multicast group: " + e.getMessage(), e);
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    void closeAll() {
        ports.values().forEach(entry -> entry.port().close());
        ports.clear();
        used.clear();
    }
}
