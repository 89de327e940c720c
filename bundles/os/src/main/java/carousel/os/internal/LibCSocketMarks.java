package carousel.os.internal;

import carousel.api.internal.SocketMarks;
import com.sun.jna.Native;
import com.sun.jna.NativeLibrary;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** Sets the type of service and priority of sockets. It finds them by address, as the JDK hides their descriptors. */
public final class LibCSocketMarks extends LibCUser implements SocketMarks {
    private static final int EBADF = 9;
    private static final int AF_INET6 = 10;
    private static final int SOL_SOCKET = 1;
    private static final int SO_PRIORITY = 12;
    private static final int SO_PROTOCOL = 38;
    private static final int SO_DOMAIN = 39;
    private static final int IPPROTO_IP = 0;
    private static final int IP_TOS = 1;
    private static final int IPPROTO_IPV6 = 41;
    private static final int IPV6_TCLASS = 67;
    private static final int PRIORITY_INTERACTIVE = 6;

    private static final int SOCKADDR_IN_BYTES = 16;
    private static final int SOCKADDR_IN6_BYTES = 28;
    private static final int PORT_OFFSET = 2;

    /**
     * The search for a socket stops after this many consecutive unused file descriptors. Larger gaps are unlikely,
     * because the kernel always assigns the lowest free descriptor.
     */
    private static final int MAX_GAP = 256;

    /**
     * Binds the C functions.
     *
     * @throws LinkageError if the C library cannot be called
     */
    public LibCSocketMarks() {
        LibC.load();
        Native.register(LibCSocketMarks.class, NativeLibrary.getProcess());
    }

    private static native int getsockname(int fileDescriptor, byte[] address, int[] addressLength);

    @Override
    public void mark(int protocol, InetSocketAddress local, int typeOfService) throws IOException {
        boolean isFound = false;
        for (int descriptor = 0, gap = 0; gap < MAX_GAP; descriptor++) {
            int actualProtocol = option(descriptor, SO_PROTOCOL);
            gap = actualProtocol < 0 && Native.getLastError() == EBADF ? gap + 1 : 0;
            if (actualProtocol == protocol && isBoundTo(descriptor, local)) {
                mark(descriptor, typeOfService);
                isFound = true;
            }
        }
        if (!isFound) {
            throw new IOException("no socket is bound to " + local);
        }
    }

    private static void mark(int descriptor, int typeOfService) throws IOException {
        // An IPv6 socket may carry IPv4 as well. Set the priority last, because setting IP_TOS overwrites it.
        if (option(descriptor, SO_DOMAIN) == AF_INET6) {
            set(descriptor, IPPROTO_IPV6, IPV6_TCLASS, typeOfService);
        }
        set(descriptor, IPPROTO_IP, IP_TOS, typeOfService);
        set(descriptor, SOL_SOCKET, SO_PRIORITY, PRIORITY_INTERACTIVE);
    }

    private static boolean isBoundTo(int descriptor, InetSocketAddress local) throws UnknownHostException {
        byte[] name = new byte[SOCKADDR_IN6_BYTES];
        int[] length = {name.length};
        if (getsockname(descriptor, name, length) < 0
                || ByteBuffer.wrap(name).getChar(PORT_OFFSET) != local.getPort()) {
            return false;
        }
        byte[] address =
                length[0] == SOCKADDR_IN_BYTES ? Arrays.copyOfRange(name, 4, 8) : Arrays.copyOfRange(name, 8, 24);
        return InetAddress.getByAddress(address).equals(local.getAddress());
    }

    /** Returns the value of a socket-level option, or -1 if the descriptor is not a socket. */
    private static int option(int descriptor, int option) {
        int[] value = {0};
        return LibC.getsockopt(descriptor, SOL_SOCKET, option, value, new int[] {Integer.BYTES}) < 0 ? -1 : value[0];
    }

    private static void set(int descriptor, int level, int option, int value) throws IOException {
        if (LibC.setsockopt(descriptor, level, option, new int[] {value}, Integer.BYTES) < 0) {
            throw LibC.failure();
        }
    }
}
