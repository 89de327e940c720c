package carousel.totemudp.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import carousel.itest.doubles.ManualLoop;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Errors of real sockets name the address that failed. */
class UdpSocketsTest {
    private static @Nullable String failure(InetSocketAddress local, InetSocketAddress group) {
        LinkAddresses addresses = new LinkAddresses(local, group, 1, 0);
        return assertThrows(
                        IOException.class,
                        () -> new UdpSockets(addresses, null, new ManualLoop(), (source, datagram) -> {}).close())
                .getMessage();
    }

    @Test
    void namesTheLocalAddressWhenItIsTaken() throws IOException {
        try (DatagramChannel other = DatagramChannel.open().bind(new InetSocketAddress("127.0.0.2", 0))) {
            InetSocketAddress taken = (InetSocketAddress) other.getLocalAddress();
            assertEquals(
                    "127.0.0.2:" + taken.getPort() + ": Address already in use",
                    failure(taken, new InetSocketAddress("239.192.0.1", 0)));
        }
    }

    @Test
    void namesTheGroupWhenItIsTaken() throws IOException {
        try (DatagramChannel other = DatagramChannel.open().bind(new InetSocketAddress("239.192.0.1", 0))) {
            InetSocketAddress taken = (InetSocketAddress) other.getLocalAddress();
            assertEquals(
                    "239.192.0.1:" + taken.getPort() + ": Address already in use",
                    failure(new InetSocketAddress("127.0.0.2", 0), taken));
        }
    }

    @Test
    void explainsThatIpv6HasNoBroadcast() throws IOException {
        assertEquals(
                "255.255.255.255:5405: IPv6 has no broadcast; remove \"broadcast: yes\" to use multicast",
                failure(
                        new InetSocketAddress(InetAddress.getAllByName("::1")[0], 0),
                        new InetSocketAddress("255.255.255.255", 5405)));
    }
}
