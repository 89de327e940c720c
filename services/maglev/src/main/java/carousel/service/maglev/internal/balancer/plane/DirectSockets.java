package carousel.service.maglev.internal.balancer.plane;

import carousel.service.maglev.internal.common.host.LibC;
import carousel.service.maglev.internal.common.host.Netlink;
import carousel.service.maglev.internal.common.ip.PackedAddress;
import com.sun.jna.Native;
import com.sun.jna.Pointer;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/**
 * Raw sockets for direct routing. Linux routes a packet that has its own IP header by the address given to {@code
 * sendto}, so the kernel resolves that neighbour's MAC address, or delivers the packet locally. One thread sends.
 */
final class DirectSockets {
    private static final int RAW = 3;
    private static final int CLOSE_ON_EXEC = 0x80000;
    private static final int PROTOCOL_RAW = 255;
    private static final int SOCKET_LEVEL = 1;
    private static final int FORCED_SEND_BUFFER = 32;
    private static final int DONT_ROUTE = 0x04;
    private static final int DONT_WAIT = 0x40;
    private static final int V4_ADDRESS_BYTES = 16;
    private static final int V6_ADDRESS_BYTES = 28;

    /**
     * Packets that wait for a neighbour's address count against the buffer. With the default size, one dead backend
     * would block the packets for all others.
     */
    private static final int SEND_BUFFER_BYTES = 16 << 20;

    /** A descriptor, or the reason why the socket could not be opened. */
    private record Socket(int descriptor, @Nullable String error) {}

    private final Socket v4 = open(Netlink.AF_INET);
    private final Socket v6 = open(Netlink.AF_INET6);

    /** A struct sockaddr_in or sockaddr_in6. */
    private final ByteBuffer destination = ByteBuffer.allocateDirect(V6_ADDRESS_BYTES);

    private final long destinationAddress = Pointer.nativeValue(Native.getDirectBufferPointer(destination));

    private static Socket open(int family) {
        int descriptor = LibC.socket(family, RAW | CLOSE_ON_EXEC, PROTOCOL_RAW);
        if (descriptor < 0) {
            return new Socket(descriptor, LibC.strerror(Native.getLastError()));
        }
        // This fails in an unprivileged container, where the socket still works with the default size.
        LibC.setsockopt(descriptor, SOCKET_LEVEL, FORCED_SEND_BUFFER, new int[] {SEND_BUFFER_BYTES}, Integer.BYTES);
        return new Socket(descriptor, null);
    }

    /** Returns why no packet of this family can be sent, or null if the socket is open. */
    @Nullable
    String error(boolean isV6) {
        return (isV6 ? v6 : v4).error();
    }

    /** Sends the packet at a memory address. Returns false if the kernel rejects it. */
    boolean send(PackedAddress nextHop, long address, int length) {
        boolean isV6 = nextHop.isV6();
        destination.order(ByteOrder.nativeOrder()).putShort(0, (short) (isV6 ? Netlink.AF_INET6 : Netlink.AF_INET));
        destination.order(ByteOrder.BIG_ENDIAN).putInt(4, isV6 ? 0 : (int) nextHop.low());
        destination.putLong(8, nextHop.high()).putLong(16, isV6 ? nextHop.low() : 0);
        long sentBytes = LibC.sendto(
                (isV6 ? v6 : v4).descriptor(),
                address,
                length,
                DONT_ROUTE | DONT_WAIT,
                destinationAddress,
                isV6 ? V6_ADDRESS_BYTES : V4_ADDRESS_BYTES);
        return sentBytes == length;
    }

    void close() {
        for (Socket socket : new Socket[] {v4, v6}) {
            if (socket.error() == null) {
                LibC.close(socket.descriptor());
            }
        }
    }
}
