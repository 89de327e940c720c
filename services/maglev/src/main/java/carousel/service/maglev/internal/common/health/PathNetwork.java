package carousel.service.maglev.internal.common.health;

import carousel.service.maglev.internal.common.health.PathPackets.Packet;
import carousel.service.maglev.internal.common.host.HostAddresses;
import carousel.service.maglev.internal.common.host.NativeSocket;
import carousel.service.maglev.internal.common.host.SocketFilter;
import carousel.service.maglev.internal.common.ip.Protocol;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends the packets of checks along the clients' path, and passes each response to its attempt. A packet has an address
 * of this host as its source and the virtual address as its destination. Use only on the prober's thread.
 */
final class PathNetwork implements AutoCloseable {
    /** IPPROTO_RAW: the packet has its own IP header, and is routed by the address given to sendto(2). */
    private static final int HEADER_INCLUDED = 255;

    /** How long a port stays reserved after its attempt, so that the kernel does not respond to late packets. */
    private static final long LINGER_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final int ECHO_REPLY_V4 = 0;
    private static final int ECHO_REPLY_V6 = 129;

    /** The type and code of "port unreachable". */
    private static final short PORT_UNREACHABLE_V4 = 0x0303;

    private static final short PORT_UNREACHABLE_V6 = 0x0104;

    /** Thrown if this host cannot send such checks to any backend. */
    static final class UnavailableException extends IOException {
        private static final long serialVersionUID = 1L;

        UnavailableException(String reason, @Nullable Throwable cause) {
            super(reason, cause);
        }
    }

    private record Endpoint(InetAddress local, InetAddress virtualAddress, int protocol, int port) {}

    private record Lingering(NativeSocket socket, long untilNanos) {}

    private final Executor thread;
    private final LongSupplier nanoTime;

    // By socket family.

    private final Map<Integer, NativeSocket> senders = new HashMap<>();
    private final Map<Integer, ResponseCapture> captures = new HashMap<>();

    /** Also read by the capturing threads. */
    private final Map<Endpoint, PathAttempt> attempts = new ConcurrentHashMap<>();

    private final Queue<Lingering> lingering = new ArrayDeque<>();
    private int lastPingId = ThreadLocalRandom.current().nextInt();

    /** {@code thread} runs tasks on the prober's thread. */
    PathNetwork(Executor thread, LongSupplier nanoTime) {
        this.thread = thread;
        this.nanoTime = nanoTime;
    }

    /** Creates an attempt that has not started yet. */
    PathAttempt open(Check check, InetAddress backend, ServicePath path, HostAddresses host) throws IOException {
        boolean isV6 = path.address() instanceof Inet6Address;
        InetAddress local = host.replyAddress(backend, path.address())
                .orElseThrow(() -> new UnavailableException(
                        "this node has no " + (isV6 ? "IPv6" : "IPv4") + " address for the response; add one", null));
        InetAddress tunnelSource = path.tunnelSource() == null ? host.sourceFor(backend) : path.tunnelSource();
        NativeSocket sender = prepare(backend, path.address(), local);
        Conversation conversation = Conversation.of(check, backend);
        int protocol = isV6 && check.type() == Check.Type.ICMP
                ? Protocol.ICMPV6
                : check.type().protocol();
        NativeSocket reservation = Protocol.isIcmp(protocol) ? null : openReservation(local, protocol);
        int port = reservation == null ? ++lastPingId & 0xffff : reservePort(reservation, local, protocol);
        Endpoint endpoint = new Endpoint(local, path.address(), protocol, port);
        PathLink link = new PathLink() {
            @Override
            public int port() {
                return port;
            }

            @Override
            public void send(byte[] message) throws IOException {
                byte[] inner = PathPackets.withChecksum(local, path.address(), protocol, message);
                sender.send(PathPackets.encapsulate(path, tunnelSource, backend, inner, port), backend);
            }

            @Override
            public void close() {
                attempts.remove(endpoint);
                if (reservation != null) {
                    lingering.add(new Lingering(reservation, nanoTime.getAsLong() + LINGER_NANOS));
                }
            }
        };
        long now = nanoTime.getAsLong();
        PathAttempt attempt = protocol == Protocol.TCP
                ? new TcpPathAttempt(
                        check, conversation, link, ThreadLocalRandom.current().nextInt(), now)
                : new DatagramPathAttempt(check, conversation, link, isV6, now);
        attempts.put(endpoint, attempt);
        return attempt;
    }

    /** Starts to capture the responses, and returns the socket that sends to the backend. */
    private NativeSocket prepare(InetAddress backend, InetAddress virtualAddress, InetAddress local)
            throws UnavailableException {
        try {
            ResponseCapture capture = captures.get(NativeSocket.familyOf(local));
            if (capture == null) {
                capture = new ResponseCapture(local, this::dispatch);
                captures.put(NativeSocket.familyOf(local), capture);
            }
            capture.include(virtualAddress, local);
            NativeSocket sender = senders.get(NativeSocket.familyOf(backend));
            if (sender == null) {
                sender = NativeSocket.open(NativeSocket.familyOf(backend), NativeSocket.RAW, HEADER_INCLUDED);
                senders.put(NativeSocket.familyOf(backend), sender);
            }
            return sender;
        } catch (IOException e) {
            throw new UnavailableException(
                    "raw sockets are not available (" + e.getMessage() + "); run the node as root or with CAP_NET_RAW",
                    e);
        }
    }

    private static NativeSocket openReservation(InetAddress local, int protocol) throws IOException {
        int type = protocol == Protocol.TCP ? NativeSocket.STREAM : NativeSocket.DATAGRAM;
        return NativeSocket.open(NativeSocket.familyOf(local), type, 0);
    }

    /**
     * Occupies a port with a socket that discards all packets. Without a socket, the kernel would answer the backend's
     * responses with a reset or an ICMP error.
     */
    private static int reservePort(NativeSocket socket, InetAddress local, int protocol) throws IOException {
        try {
            socket.setFilter(SocketFilter.rejectingAll());
            int port = socket.bindToFreePort(local);
            if (protocol == Protocol.TCP) {
                socket.listen();
            }
            return port;
        } catch (IOException e) {
            socket.close();
            throw new UnavailableException("no local port is available (" + e.getMessage() + ")", e);
        }
    }

    /** Passes a packet to its attempt, if there is one. Called on a capturing thread. */
    private void dispatch(Packet packet) {
        ByteBuffer message = packet.payload();
        if (message.limit() < PathPackets.ICMP_BYTES) {
            return;
        }
        boolean isIcmp = Protocol.isIcmp(packet.protocol());
        boolean isV6 = packet.protocol() == Protocol.ICMPV6;
        if (!isIcmp || (message.get(0) & 0xff) == (isV6 ? ECHO_REPLY_V6 : ECHO_REPLY_V4)) {
            int port = Short.toUnsignedInt(message.getShort(isIcmp ? 4 : 2));
            PathAttempt attempt =
                    attempts.get(new Endpoint(packet.destination(), packet.source(), packet.protocol(), port));
            if (attempt != null) {
                attempt.enqueue(thread, () -> attempt.receive(message));
            }
        } else if (message.getShort(0) == (isV6 ? PORT_UNREACHABLE_V6 : PORT_UNREACHABLE_V4)) {
            PathPackets.parse(ByteBuffer.wrap(PathAttempt.from(message, PathPackets.ICMP_BYTES)))
                    .filter(quoted -> quoted.payload().limit() >= Short.BYTES)
                    .ifPresent(this::refuse);
        }
    }

    private void refuse(Packet quoted) {
        int port = Short.toUnsignedInt(quoted.payload().getShort(0));
        PathAttempt attempt =
                attempts.get(new Endpoint(quoted.source(), quoted.destination(), quoted.protocol(), port));
        if (attempt != null) {
            attempt.enqueue(thread, () -> attempt.conversation.conclude(CheckResult.REFUSED));
        }
    }

    /** Releases the ports whose attempts ended long enough ago. */
    void releasePorts() {
        long now = nanoTime.getAsLong();
        while (!lingering.isEmpty() && lingering.element().untilNanos() - now <= 0) {
            lingering.remove().socket().close();
        }
    }

    /** Closes all sockets. Close the attempts first. */
    @Override
    public void close() {
        lingering.forEach(port -> port.socket().close());
        senders.values().forEach(NativeSocket::close);
        captures.values().forEach(ResponseCapture::close);
    }
}
