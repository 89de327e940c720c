package carousel.itest.doubles;

import carousel.api.loop.EventLoop;
import carousel.api.transport.TransportEndpoint;
import carousel.api.transport.TransportLink;
import carousel.api.transport.TransportListener;
import carousel.api.transport.TransportProvider;
import carousel.api.transport.TransportSettings;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A datagram network on virtual time with an MTU, loss, duplicates and cables to pull. */
public final class VirtualNetwork {
    /** A packet as it was sent, whether or not it arrived. */
    @SuppressWarnings("ArrayRecordComponent") // compared by content nowhere
    public record Sent(long nanos, InetSocketAddress from, InetSocketAddress to, byte[] bytes) {}

    /** Told of each packet that an interface let through. */
    @FunctionalInterface
    public interface Observer {
        /** A packet was sent, whether or not it will arrive. */
        void sent(InetSocketAddress from, InetSocketAddress to, byte[] packet);
    }

    /** Told of packets from now on; null for nobody. */
    @Nullable
    public Observer observer;

    public long delayNanos = 50_000;
    public final List<Sent> sent = new ArrayList<>();

    /** Nothing comes from or reaches these addresses. */
    public final Set<InetAddress> disconnected = new HashSet<>();

    public int interfaceMtuBytes = 1500;
    /** Longer IP packets vanish without a word. */
    public int pathMtuBytes = Integer.MAX_VALUE;
    /** Whether a router says what it allows: then the shortest length that it refuses is told. */
    public boolean isPathMtuReported;
    /** Whether the interface says what it allows, or only that it refuses. */
    public boolean isMtuReported = true;

    /** Whether a host tells that nobody listens where a packet went, as most do by ICMP. */
    public boolean isClosedPortReported;

    /** How often a refusal is told: a kernel may report it by the call and by its error queue. */
    public int tooLongReports = 1;

    /** How often links were told to reconnect. */
    public int reconnections;

    public boolean isRecording;
    public double lossProbability;
    public double duplicateProbability;
    public double delaySpreadNanos;

    /** How likely one bit of a packet arrives turned. */
    public double flipProbability;

    private static final int PORT = 5405;
    private static final int MAX_PACKET_BYTES = 65_535;
    private static final int UDP_BYTES = 8;
    private static final int IPV4_BYTES = 20;
    private static final int IPV6_BYTES = 40;

    private final ByteBuffer injected = ByteBuffer.allocateDirect(MAX_PACKET_BYTES);
    private final VirtualClock clock;
    private final Random random;
    private final Map<InetSocketAddress, Endpoint> endpoints = new HashMap<>();

    /** A network without nodes, with interfaces of 1500 bytes; the seed decides what is lost. */
    public VirtualNetwork(VirtualClock clock, long seed) {
        this.clock = clock;
        this.random = new Random(seed);
    }

    /** The address of a node on a link: each link is a network of its own. */
    public static InetSocketAddress address(int hostId, int linkNumber, boolean isIpv6) {
        String host = isIpv6
                ? "fd00::" + linkNumber + ":" + Integer.toHexString(hostId)
                : "10." + linkNumber + "." + (hostId >> 8) + "." + (hostId & 0xff);
        return new InetSocketAddress(host, PORT);
    }

    /** IP and UDP header of a packet on the way to this address. */
    public static int headersBytes(boolean isIpv6) {
        return UDP_BYTES + (isIpv6 ? IPV6_BYTES : IPV4_BYTES);
    }

    /** Hands over a packet at once, as if it had come from there. */
    public void inject(InetSocketAddress from, InetSocketAddress to, byte[] packet) {
        Endpoint target = endpoints.get(to);
        if (target != null) {
            // nobody may look at it when the call is over: the next packet takes its place
            injected.clear();
            injected.put(packet).flip();
            target.loop.run(() -> target.listener.received(injected, from));
        }
    }

    /** How many addresses are taken. */
    public int openEndpoints() {
        return endpoints.size();
    }

    /** A provider of this network; each node gets its own. */
    public Provider provider(String name) {
        return new Provider(name);
    }

    /** The transport of one node. */
    public final class Provider implements TransportProvider {
        private final String name;

        /** How many endpoints it has opened. */
        public int opened;

        /** Why it opens none from now on. */
        @Nullable
        public IOException failure;

        Provider(String name) {
            this.name = name;
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public int overheadBytes() {
            return UDP_BYTES;
        }

        @Override
        public TransportEndpoint open(
                EventLoop loop, InetSocketAddress local, TransportSettings settings, TransportListener listener)
                throws IOException {
            if (failure != null) {
                throw failure;
            }
            opened++;
            Endpoint endpoint = new Endpoint((VirtualLoop) loop, local, listener);
            if (endpoints.putIfAbsent(local, endpoint) != null) {
                throw new IOException("Address " + local + " is in use.");
            }
            return endpoint;
        }
    }

    private final class Endpoint implements TransportEndpoint {
        private final VirtualLoop loop;
        private final InetSocketAddress local;
        private final TransportListener listener;
        private boolean closed;

        Endpoint(VirtualLoop loop, InetSocketAddress local, TransportListener listener) {
            this.loop = loop;
            this.local = local;
            this.listener = listener;
        }

        @Override
        public InetSocketAddress localAddress() {
            return local;
        }

        @Override
        public TransportLink connect(InetSocketAddress remote) {
            return new VirtualLink(this, remote);
        }

        @Override
        public void close() {
            closed = true;
            endpoints.remove(local, this);
        }
    }

    private final class VirtualLink implements TransportLink {
        private final Endpoint endpoint;
        private final InetSocketAddress remote;
        private boolean closed;

        VirtualLink(Endpoint endpoint, InetSocketAddress remote) {
            this.endpoint = endpoint;
            this.remote = remote;
        }

        @Override
        public InetSocketAddress remoteAddress() {
            return remote;
        }

        @Override
        public boolean isConnected() {
            return true;
        }

        @Override
        public void send(ByteBuffer packets, int packetSizeBytes) {
            if (closed || endpoint.closed) {
                return;
            }
            for (int at = packets.position(); at < packets.limit(); at += packetSizeBytes) {
                byte[] bytes = new byte[Math.min(packetSizeBytes, packets.limit() - at)];
                packets.get(at, bytes);
                send(bytes);
            }
        }

        private void send(byte[] bytes) {
            int onWire = bytes.length + headersBytes(remote.getAddress() instanceof Inet6Address);
            if (onWire > interfaceMtuBytes) {
                for (int i = 0; i < tooLongReports; i++) {
                    endpoint.listener.packetTooLong(this, bytes.length, isMtuReported ? interfaceMtuBytes : 0);
                }
                return;
            }
            if (observer != null) {
                observer.sent(endpoint.local, remote, bytes);
            }
            if (isRecording) {
                sent.add(new Sent(clock.nanoTime(), endpoint.local, remote, bytes));
            }
            if (onWire > pathMtuBytes && isPathMtuReported) {
                int refused = pathMtuBytes + 1 - (onWire - bytes.length);
                clock.at(
                        delayNanos,
                        () -> endpoint.loop.run(() -> endpoint.listener.packetTooLong(this, refused, pathMtuBytes)));
            }
            if (onWire > pathMtuBytes
                    || disconnected.contains(endpoint.local.getAddress())
                    || disconnected.contains(remote.getAddress())
                    || random.nextDouble() < lossProbability) {
                return;
            }
            arrive(bytes);
            if (random.nextDouble() < duplicateProbability) {
                arrive(bytes);
            }
        }

        private void arrive(byte[] whole) {
            byte[] bytes = whole;
            if (random.nextDouble() < flipProbability) {
                bytes = whole.clone();
                bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
            }
            deliver(bytes);
        }

        private void deliver(byte[] bytes) {
            long delay = delayNanos + (long) (random.nextDouble() * delaySpreadNanos);
            clock.at(delay, () -> {
                Endpoint target = endpoints.get(remote);
                if (target == null && isClosedPortReported && !endpoint.closed) {
                    endpoint.loop.run(() -> endpoint.listener.portClosed(this, "Connection refused"));
                } else if (target != null) {
                    ByteBuffer packet =
                            ByteBuffer.allocateDirect(bytes.length).put(bytes).flip();
                    target.loop.run(() -> target.listener.received(packet, endpoint.local));
                }
            });
        }

        @Override
        public void reconnect() {
            reconnections++;
        }

        @Override
        public void close() {
            closed = true;
        }
    }
}
