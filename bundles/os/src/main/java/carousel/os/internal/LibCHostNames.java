package carousel.os.internal;

import carousel.api.internal.os.HostNames;
import com.sun.jna.Memory;
import com.sun.jna.Native;
import com.sun.jna.Pointer;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/**
 * Resolves names with {@code getaddrinfo} and {@code getnameinfo}. The calls can block for a long time, so they get
 * only native memory; a Java array would stay pinned.
 */
final class LibCHostNames extends LibCUser implements HostNames {
    private static final int AF_INET = 2;
    private static final int AF_INET6 = 10;
    private static final int SOCK_DGRAM = 2;
    private static final int IPPROTO_UDP = 17;
    private static final int NI_NAMEREQD = 8;
    private static final int EAI_AGAIN = -3;

    // struct addrinfo
    private static final int FAMILY_OFFSET = 4;
    private static final int SOCKET_TYPE_OFFSET = 8;
    private static final int PROTOCOL_OFFSET = 12;
    private static final int ADDRESS_OFFSET = 24;
    private static final int NEXT_OFFSET = 40;
    private static final int ADDRINFO_BYTES = 48;

    // struct sockaddr_in and sockaddr_in6
    private static final int IPV4_OFFSET = 4;
    private static final int IPV4_BYTES = 4;
    private static final int SOCKADDR_IN_BYTES = 16;
    private static final int IPV6_OFFSET = 8;
    private static final int IPV6_BYTES = 16;
    private static final int SCOPE_OFFSET = 24;
    private static final int SOCKADDR_IN6_BYTES = 28;

    /** The JDK's scope id for an IPv6 address without a scope. With 0, the address would print with "%0". */
    private static final int NO_SCOPE = -1;

    private static final int NAME_BYTES = 1025;

    /**
     * Loads the C library.
     *
     * @throws LinkageError if the C library cannot be called
     */
    LibCHostNames() {
        LibC.load();
    }

    @Override
    public List<InetAddress> addresses(String name) throws IOException {
        try (Memory hints = new Memory(ADDRINFO_BYTES);
                Memory result = new Memory(Native.POINTER_SIZE)) {
            hints.clear();
            hints.setInt(SOCKET_TYPE_OFFSET, SOCK_DGRAM);
            hints.setInt(PROTOCOL_OFFSET, IPPROTO_UDP);
            int failure = LibC.getaddrinfo(name, Pointer.NULL, hints, result);
            if (failure != 0) {
                throw toException(failure);
            }
            Pointer first = result.getPointer(0);
            try {
                return read(first);
            } finally {
                LibC.freeaddrinfo(first);
            }
        }
    }

    private static List<InetAddress> read(Pointer first) throws UnknownHostException {
        List<InetAddress> addresses = new ArrayList<>();
        for (Pointer entry = first; entry != null; entry = entry.getPointer(NEXT_OFFSET)) {
            Pointer address = entry.getPointer(ADDRESS_OFFSET);
            int family = entry.getInt(FAMILY_OFFSET);
            if (family == AF_INET) {
                addresses.add(InetAddress.getByAddress(address.getByteArray(IPV4_OFFSET, IPV4_BYTES)));
            } else if (family == AF_INET6) {
                int scope = address.getInt(SCOPE_OFFSET);
                addresses.add(Inet6Address.getByAddress(
                        null, address.getByteArray(IPV6_OFFSET, IPV6_BYTES), scope == 0 ? NO_SCOPE : scope));
            }
        }
        return addresses;
    }

    @Override
    public String name(InetAddress address) throws IOException {
        byte[] socketAddress = socketAddress(address);
        try (Memory request = new Memory(socketAddress.length);
                Memory name = new Memory(NAME_BYTES)) {
            request.write(0, socketAddress, 0, socketAddress.length);
            int failure =
                    LibC.getnameinfo(request, socketAddress.length, name, NAME_BYTES, Pointer.NULL, 0, NI_NAMEREQD);
            if (failure != 0) {
                throw toException(failure);
            }
            return name.getString(0);
        }
    }

    private static IOException toException(int failure) {
        String reason = LibC.gai_strerror(failure);
        return failure == EAI_AGAIN ? new IOException(reason) : new UnknownHostException(reason);
    }

    private static byte[] socketAddress(InetAddress address) {
        boolean ipv6 = address instanceof Inet6Address;
        ByteBuffer bytes = ByteBuffer.allocate(ipv6 ? SOCKADDR_IN6_BYTES : SOCKADDR_IN_BYTES)
                .order(ByteOrder.nativeOrder());
        bytes.putShort(0, (short) (ipv6 ? AF_INET6 : AF_INET))
                .put(ipv6 ? IPV6_OFFSET : IPV4_OFFSET, address.getAddress());
        if (address instanceof Inet6Address scoped) {
            bytes.putInt(SCOPE_OFFSET, scoped.getScopeId());
        }
        return bytes.array();
    }
}
