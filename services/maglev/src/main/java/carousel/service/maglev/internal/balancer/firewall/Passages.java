package carousel.service.maglev.internal.balancer.firewall;

import carousel.api.internal.config.AddressText;
import carousel.api.internal.maglev.Backend;
import carousel.api.internal.maglev.ForwardingState;
import carousel.api.internal.maglev.Pool;
import carousel.api.internal.maglev.VirtualAddress;
import carousel.service.maglev.internal.common.ip.Checksum;
import carousel.service.maglev.internal.common.ip.Protocol;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Derives from a forwarding state which packets must pass the forward hook. */
final class Passages {
    /** A probe has a hop limit of 1 in the forward hook, which tells it from the packets that the TUN plane sends. */
    private static final byte PROBE_HOP_LIMIT = 2;

    private static final int PROBE_SOURCE_PORT = 65_535;

    /** The port that is probed for a virtual address that has all ports. */
    private static final int ANY_PORT = 80;

    private static final int TRANSPORT_BYTES = 20;
    private static final int SYN = 0x02;
    private static final int SYN_ACK = 0x12;
    private static final String NOT_ICMP = " meta l4proto != { icmp, icmpv6 }";
    private static final String DROPS = "The host's firewall drops ";
    private static final String ALLOW = " in the forward hook. Allow them. ";

    private final ForwardingState state;
    private final Predicate<InetAddress> isLocal;
    private final List<Passage> passages = new ArrayList<>();

    private Passages(ForwardingState state, Predicate<InetAddress> isLocal) {
        this.state = state;
        this.isLocal = isLocal;
    }

    /** Returns the passages in the order in which packets must be matched. */
    static List<Passage> of(ForwardingState state, Predicate<InetAddress> isLocal) {
        Passages all = new Passages(state, isLocal);
        state.addresses().stream()
                .sorted(Comparator.comparing((VirtualAddress address) -> address.protocol() == 0)
                        .thenComparing(address -> address.port() == 0))
                .forEach(all::addAddress);
        all.addTunnel(state.settings().tunnel4());
        all.addTunnel(state.settings().tunnel6());
        return all.passages;
    }

    private void addAddress(VirtualAddress service) {
        InetAddress address = service.address();
        Pool pool = state.poolOf(service);
        String destination = Remedies.family(address) + " daddr " + AddressText.of(address);
        String protocol = service.protocol() == 0 ? NOT_ICMP : " meta l4proto " + service.protocol();
        boolean hasPort = service.protocol() != 0 && service.port() != 0;
        String packets = "the packets for " + AddressText.of(address);
        if (pool.isTranslated()) {
            String connection = " ct status dnat ct original " + destination + protocol
                    + (hasPort ? " ct original proto-dst " + service.port() : "");
            String problem = DROPS
                    + packets
                    + ALLOW
                    + Remedies.allowTranslated(address, pool.backends().get(0).address());
            for (String direction : List.of("ct direction original", "ct direction reply")) {
                passages.add(new Passage(direction + connection, Set.of(address), List.of(), List.of(), problem, ""));
            }
            return;
        }
        int probed = service.protocol() == 0 ? Protocol.TCP : service.protocol();
        int port = hasPort ? service.port() : ANY_PORT;
        boolean isOneWay = probed == Protocol.TCP
                && !pool.backends().stream().map(Backend::address).allMatch(isLocal);
        // The probes come from the virtual address, because no other source passes a reverse path filter on the device.
        passages.add(new Passage(
                destination + protocol + (hasPort ? " th dport " + port : ""),
                Set.of(address),
                List.of(probe(address, address, probed, port, SYN)),
                isOneWay ? List.of(probe(address, address, probed, port, SYN_ACK)) : List.of(),
                DROPS + packets + ALLOW + Remedies.allow(address, false),
                DROPS + packets + " that connection tracking finds invalid. That breaks connections, because the"
                        + " responses bypass this host. " + Remedies.untrack(address)));
    }

    private void addTunnel(@Nullable InetAddress source) {
        if (source == null) {
            return;
        }
        Set<InetAddress> addresses = new HashSet<>();
        List<ByteBuffer> probes = new ArrayList<>();
        for (VirtualAddress service : state.addresses()) {
            state.poolOf(service).backends().stream()
                    .filter(backend -> backend.encapsulation().isTunnel() && !isLocal.test(backend.address()))
                    .filter(backend -> backend.address() instanceof Inet4Address == source instanceof Inet4Address)
                    .findFirst()
                    .ifPresent(backend -> {
                        addresses.add(service.address());
                        probes.add(probe(
                                source,
                                backend.address(),
                                protocol(service, backend),
                                state.settings().guePort(),
                                0));
                    });
        }
        if (!addresses.isEmpty()) {
            String text = AddressText.of(source);
            passages.add(new Passage(
                    Remedies.family(source) + " saddr " + text + NOT_ICMP,
                    addresses,
                    probes,
                    List.of(),
                    DROPS + "the tunnel packets from " + text + ALLOW + Remedies.allow(source, true),
                    ""));
        }
    }

    private static int protocol(VirtualAddress service, Backend backend) {
        return switch (backend.encapsulation()) {
            case GRE -> Protocol.GRE;
            case IPIP -> service.address() instanceof Inet4Address ? Protocol.IPV4 : Protocol.IPV6;
            default -> Protocol.UDP;
        };
    }

    /** Builds a packet that connection tracking accepts, unless the TCP flags cannot begin a connection. */
    private static ByteBuffer probe(InetAddress source, InetAddress destination, int protocol, int port, int tcpFlags) {
        boolean isV4 = source instanceof Inet4Address;
        int start = isV4 ? 20 : 40;
        ByteBuffer packet = ByteBuffer.allocate(start + TRANSPORT_BYTES);
        if (isV4) {
            packet.putInt(0x4500_0000 | packet.capacity()).putInt(0);
            packet.put(PROBE_HOP_LIMIT).put((byte) protocol).putShort((short) 0);
        } else {
            packet.putInt(0x6000_0000).putShort((short) TRANSPORT_BYTES);
            packet.put((byte) protocol).put(PROBE_HOP_LIMIT);
        }
        int addresses = packet.position();
        packet.put(source.getAddress()).put(destination.getAddress());
        if (protocol != Protocol.GRE) {
            packet.putShort((short) PROBE_SOURCE_PORT).putShort((short) port);
        }
        if (protocol == Protocol.TCP) {
            packet.put(start + 12, (byte) 0x50).put(start + 13, (byte) tcpFlags);
        } else if (protocol == Protocol.UDP) {
            packet.putShort((short) TRANSPORT_BYTES);
        }
        long sum = Checksum.add(protocol + TRANSPORT_BYTES, packet, addresses, packet.capacity());
        packet.putShort(start + (protocol == Protocol.UDP ? 6 : 16), Checksum.of(sum));
        if (isV4) {
            Checksum.updateHeader(packet, 0);
        }
        return packet.clear();
    }
}
