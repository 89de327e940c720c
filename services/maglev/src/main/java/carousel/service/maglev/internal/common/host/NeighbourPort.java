package carousel.service.maglev.internal.common.host;

import carousel.api.process.ThreadPools;
import carousel.service.maglev.internal.common.host.NeighbourFrames.Frame;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Speaks ARP or IPv6 neighbour discovery on one Ethernet interface, for addresses that the kernel does not answer for.
 * The responses come from this process, so they end when it is killed. Only one thread may call the methods.
 */
public final class NeighbourPort implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("MAGLEV");

    private static final int MAX_FRAME_BYTES = 1514;
    private static final int MAX_DRAINED_FRAMES = 2000;
    private static final int SOCKET_ADDRESS_BYTES = 20;

    // The offsets at which a socket filter reads the kernel's information about a frame.
    private static final int PACKET_TYPE = -0x1000 + 4;
    private static final int INTERFACE_INDEX = -0x1000 + 8;

    /** The packet types of frames to this host, to all hosts and to a multicast group. */
    private static final List<Integer> ADDRESSED_TO_HOST = List.of(0, 1, 2);

    private static final int INET6 = 10;
    private static final int IPV6_LEVEL = 41;
    private static final int JOIN_GROUP = 20;
    private static final int LEAVE_GROUP = 21;

    /** Receives, on the port's thread or during {@link #drain}, each address that another host states to have. */
    public interface Listener {
        /** {@code isResponse} is false for a request, which does not show that the host receives this one's frames. */
        void claimed(InetAddress address, long mac, boolean isResponse);

        /** Receives another node's probe for an address. */
        void probed(InetAddress address, long mac, ProbeTag tag);
    }

    private final int linkIndex;
    private final long mac;
    private final NativeSocket socket;

    /** Holds the IPv6 multicast memberships, without which switches and network cards drop the requests. */
    private final @Nullable NativeSocket groupSocket;

    private final Set<ByteBuffer> groups = new HashSet<>();
    private final Listener listener;

    /** Guarded by this. */
    private final byte[] buffer = new byte[MAX_FRAME_BYTES];

    private volatile Set<InetAddress> answered = Set.of();
    private volatile boolean isClosed;

    /** Opens the port and starts its thread. */
    public NeighbourPort(int linkIndex, long mac, boolean isV6, Listener listener) throws IOException {
        this.linkIndex = linkIndex;
        this.mac = mac;
        this.listener = listener;
        socket = NativeSocket.open(NativeSocket.PACKET, NativeSocket.RAW, 0);
        try {
            bind(isV6);
            groupSocket = isV6 ? NativeSocket.open(INET6, NativeSocket.DATAGRAM, 0) : null;
        } catch (IOException e) {
            socket.close();
            throw e;
        }
        ThreadPools.startWhenPossible(isV6 ? "maglev-ndp" : "maglev-arp", this::run);
    }

    private void bind(boolean isV6) throws IOException {
        // The socket would also get the frames of the interface's VLANs, and those for other hosts.
        SocketFilter filter =
                new SocketFilter().require(INTERFACE_INDEX, List.of(linkIndex)).require(PACKET_TYPE, ADDRESSED_TO_HOST);
        if (isV6) {
            filter.requireByte(NeighbourFrames.NEXT_HEADER, List.of(NeighbourFrames.ICMP_V6))
                    .requireByte(
                            NeighbourFrames.ICMP, List.of(NeighbourFrames.SOLICITATION, NeighbourFrames.ADVERTISEMENT));
        }
        socket.setFilter(filter.accept());
        int type = isV6 ? NeighbourFrames.ETHER_TYPE_IPV6 : NeighbourFrames.ETHER_TYPE_ARP;
        socket.bind(NativeSocket.structure(SOCKET_ADDRESS_BYTES)
                .putShort((short) NativeSocket.PACKET)
                .put((byte) (type >> Byte.SIZE))
                .put((byte) type)
                .putInt(linkIndex)
                .array());
    }

    private void run() {
        try {
            while (!isClosed) {
                if (!receive()) {
                    socket.await();
                }
            }
        } finally {
            closeSocket();
        }
    }

    private synchronized void closeSocket() {
        isClosed = true;
        socket.close();
    }

    /** Handles the frames that have arrived, so that a delay of the port's thread is not mistaken for silence. */
    public void drain() {
        int left = MAX_DRAINED_FRAMES;
        while (left > 0 && receive()) {
            left--;
        }
    }

    /** Handles one frame or error, and returns false if there was none. */
    private synchronized boolean receive() {
        try {
            int length = isClosed ? -1 : socket.receive(buffer);
            Frame frame = NeighbourFrames.parse(buffer, length).orElse(null);
            if (frame != null) {
                handle(frame);
            }
            return length >= 0;
        } catch (IOException e) {
            LOG.debug("The network interface {} is down or congested", linkIndex, e);
            return true;
        }
    }

    private void handle(Frame frame) throws IOException {
        listener.claimed(frame.claimed(), frame.senderMac(), frame.wanted().isEmpty());
        InetAddress wanted = frame.wanted().orElse(null);
        if (wanted == null) {
            return;
        }
        NeighbourFrames.tag(buffer).ifPresent(tag -> listener.probed(wanted, frame.senderMac(), tag));
        if (answered.contains(wanted)) {
            socket.send(NeighbourFrames.response(mac, wanted, frame));
        }
    }

    /** Responds to the requests for exactly these addresses. */
    public void answerFor(Set<InetAddress> addresses) throws IOException {
        answered = Set.copyOf(addresses);
        if (groupSocket == null) {
            return;
        }
        Set<ByteBuffer> wanted = addresses.stream()
                .map(address -> ByteBuffer.wrap(NeighbourFrames.solicitedNodeGroup(address)))
                .collect(Collectors.toSet());
        for (ByteBuffer group : List.copyOf(groups)) {
            if (!wanted.contains(group)) {
                groups.remove(group);
                groupSocket.setOption(IPV6_LEVEL, LEAVE_GROUP, membership(group));
            }
        }
        for (ByteBuffer group : wanted) {
            if (!groups.contains(group)) {
                groupSocket.setOption(IPV6_LEVEL, JOIN_GROUP, membership(group));
                groups.add(group);
            }
        }
    }

    private byte[] membership(ByteBuffer group) {
        return NativeSocket.structure(group.capacity() + Integer.BYTES)
                .put(group.duplicate())
                .putInt(linkIndex)
                .array();
    }

    /** Notifies all neighbours that this interface has the address. */
    public void announce(InetAddress address) throws IOException {
        socket.send(NeighbourFrames.announcement(mac, address));
    }

    /** Requests a response from every host that has the address. {@code source} may be the unspecified address. */
    public void probe(InetAddress address, InetAddress source, Optional<ProbeTag> tag) throws IOException {
        byte[] probe = NeighbourFrames.probe(mac, address, source);
        socket.send(tag.map(own -> NeighbourFrames.withTag(probe, own)).orElse(probe));
    }

    /** Requests a response from one neighbour. The request is broadcast unless its MAC address is known. */
    public void request(InetAddress address, InetAddress source, OptionalLong knownMac) throws IOException {
        socket.send(NeighbourFrames.request(mac, address, source, knownMac));
    }

    /** Stops responding. */
    @Override
    public void close() {
        answered = Set.of();
        isClosed = true;
        socket.stopWaiting();
        if (groupSocket != null) {
            groupSocket.close();
        }
    }
}
