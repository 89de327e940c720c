package carousel.service.maglev.internal.common.health;

import carousel.api.process.ThreadPools;
import carousel.service.maglev.internal.common.health.PathPackets.Packet;
import carousel.service.maglev.internal.common.host.NativeSocket;
import carousel.service.maglev.internal.common.host.SocketFilter;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Captures the packets of one IP version from virtual addresses to this host. A packet socket sees them before the
 * kernel's firewall and reverse path filter, which would discard them.
 */
final class ResponseCapture implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("MAGLEV");
    private static final short ETHERTYPE_IPV4 = 0x0800;
    private static final short ETHERTYPE_IPV6 = (short) 0x86dd;
    private static final int MAX_PACKET_BYTES = 65_575;
    private static final int BUFFER_BYTES = 4 << 20;

    private final boolean isV4;
    private final NativeSocket socket;
    private final Consumer<Packet> receiver;

    // The last four bytes of the addresses that the filter accepts.

    private final Set<Integer> sources = new HashSet<>();
    private final Set<Integer> destinations = new HashSet<>();

    private volatile boolean isClosed;

    /** Starts a thread that passes packets of the IP version of {@code example} to the receiver. */
    ResponseCapture(InetAddress example, Consumer<Packet> receiver) throws IOException {
        this.receiver = receiver;
        isV4 = example instanceof Inet4Address;
        short type = isV4 ? ETHERTYPE_IPV4 : ETHERTYPE_IPV6;
        short inNetworkOrder = ByteOrder.nativeOrder().equals(ByteOrder.BIG_ENDIAN) ? type : Short.reverseBytes(type);
        socket = NativeSocket.open(NativeSocket.PACKET, NativeSocket.DATAGRAM, Short.toUnsignedInt(inNetworkOrder));
        try {
            socket.setFilter(SocketFilter.rejectingAll());
        } catch (IOException e) {
            socket.close();
            throw e;
        }
        socket.enlargeReceiveBuffer(BUFFER_BYTES);
        ThreadPools.startWhenPossible("maglev-responses", this::run);
    }

    /** Adds a pair of addresses to the kernel's filter. Use on one thread only. */
    void include(InetAddress virtualAddress, InetAddress localAddress) throws IOException {
        boolean isNewSource = sources.add(lastWord(virtualAddress));
        boolean isNewDestination = destinations.add(lastWord(localAddress));
        if (isNewSource || isNewDestination) {
            try {
                socket.setFilter(new SocketFilter()
                        .require(isV4 ? 16 : 36, destinations)
                        .require(isV4 ? 12 : 20, sources)
                        .accept());
            } catch (IOException e) {
                sources.remove(lastWord(virtualAddress)); // so that the next call tries again
                throw e;
            }
        }
    }

    private static int lastWord(InetAddress address) {
        byte[] bytes = address.getAddress();
        return ByteBuffer.wrap(bytes).getInt(bytes.length - Integer.BYTES);
    }

    private void run() {
        byte[] buffer = new byte[MAX_PACKET_BYTES];
        try (socket) {
            while (!isClosed) {
                receive(buffer);
            }
        }
    }

    private void receive(byte[] buffer) {
        try {
            int length = socket.receive(buffer);
            if (length >= 0) {
                PathPackets.parse(ByteBuffer.wrap(Arrays.copyOf(buffer, length)))
                        .ifPresent(receiver);
                return;
            }
        } catch (IOException e) {
            LOG.debug("A response to a health check cannot be received", e);
        }
        socket.await();
    }

    /** Stops the capture. */
    @Override
    public void close() {
        isClosed = true;
        socket.stopWaiting();
    }
}
