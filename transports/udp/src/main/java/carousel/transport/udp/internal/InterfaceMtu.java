package carousel.transport.udp.internal;

import carousel.api.loop.EventLoop;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.nio.channels.DatagramChannel;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Looks up the MTU of the interface that an endpoint sends on. The result is cached briefly, because the lookup is slow
 * and all fragments of a frame may be rejected as too long together.
 */
final class InterfaceMtu {
    private static final long VALID_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final EventLoop loop;
    private final Supplier<InetSocketAddress> local;
    private @Nullable InetSocketAddress cachedAddress;
    private int cachedMtuBytes;
    private long cachedNanos;

    InterfaceMtu(EventLoop loop, Supplier<InetSocketAddress> local) {
        this.loop = loop;
        this.local = local;
    }

    /** Returns the MTU in bytes of the interface that leads to this address, or 0 if it is unknown. */
    int towards(InetSocketAddress remote) {
        long now = loop.nanoTime();
        if (!remote.equals(cachedAddress) || now - cachedNanos >= VALID_NANOS) {
            cachedAddress = remote;
            cachedNanos = now;
            cachedMtuBytes = lookUp(local.get().getAddress(), remote);
        }
        return cachedMtuBytes;
    }

    private static int lookUp(InetAddress local, InetSocketAddress remote) {
        try {
            NetworkInterface sending = interfaceOf(local.isAnyLocalAddress() ? sourceTowards(remote) : local);
            return sending == null ? 0 : sending.getMTU();
        } catch (IOException e) {
            return 0;
        }
    }

    private static @Nullable NetworkInterface interfaceOf(InetAddress local) throws IOException {
        NetworkInterface owner = NetworkInterface.getByInetAddress(local);
        if (owner != null || !local.isLoopbackAddress()) {
            return owner;
        }
        // All of 127.0.0.0/8 is local, but the loopback interface lists only 127.0.0.1.
        return NetworkInterface.networkInterfaces()
                .filter(InterfaceMtu::isLoopback)
                .findFirst()
                .orElse(null);
    }

    private static boolean isLoopback(NetworkInterface candidate) {
        try {
            return candidate.isLoopback();
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns the source address that the routing table selects. No packet is sent. */
    private static InetAddress sourceTowards(InetSocketAddress remote) throws IOException {
        try (DatagramChannel unsent = DatagramChannel.open()) {
            unsent.connect(remote);
            return ((InetSocketAddress) unsent.getLocalAddress()).getAddress();
        }
    }
}
