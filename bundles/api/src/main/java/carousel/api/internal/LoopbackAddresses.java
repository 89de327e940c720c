package carousel.api.internal;

import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/**
 * Lets several nodes run on a machine whose only IPv4 loopback address is 127.0.0.1, as on macOS. A port of that address
 * replaces each missing one. All processes compute the same port, and no other machine can be affected. Thread-safe.
 */
public final class LoopbackAddresses {
    @SuppressWarnings("AddressSelection") // A literal has one address.
    private static final InetAddress FIRST = new InetSocketAddress("127.0.0.1", 0).getAddress();

    /** Wine does not keep loopback addresses apart. Windows uses the same substitutes, because only those are tested. */
    private static final boolean IS_WINDOWS = System.getProperty("os.name", "").startsWith("Windows");

    /** The substitutes lie below the ephemeral ports of all systems. */
    private static final int FIRST_PORT = 10_000;

    /** This is a prime, which spreads the address blocks of concurrent clusters. */
    private static final int PORT_COUNT = 21_991;

    /** Keeps 8 links of 256 nodes apart from those of the next block or port. */
    private static final int BLOCK_STRIDE = 2048;

    private static final int PORT_STRIDE = 4099;

    private LoopbackAddresses() {}

    /** Returns the address itself, or its {@link #substitute} if it is a missing loopback address. Does not block. */
    public static InetSocketAddress usable(InetAddress address, int port) {
        boolean isMissing = address instanceof Inet4Address
                && address.isLoopbackAddress()
                && !address.equals(FIRST)
                && (IS_WINDOWS || (isMissing(address) && !isMissing(FIRST)));
        return isMissing ? substitute(address, port) : new InetSocketAddress(address, port);
    }

    /** Returns the port of 127.0.0.1, from 10000 to 31990, that replaces an IPv4 loopback address. */
    public static InetSocketAddress substitute(InetAddress address, int port) {
        byte[] bytes = address.getAddress();
        int number = port * PORT_STRIDE
                + (bytes[1] & 0xFF) * BLOCK_STRIDE
                + ((bytes[2] & 0xFF) << Byte.SIZE)
                + (bytes[3] & 0xFF);
        return new InetSocketAddress(FIRST, FIRST_PORT + number % PORT_COUNT);
    }

    private static boolean isMissing(InetAddress address) {
        try {
            new DatagramSocket(0, address).close();
            return false;
        } catch (IOException e) {
            return e instanceof BindException; // A lack of file descriptors shows nothing about the address.
        }
    }
}
