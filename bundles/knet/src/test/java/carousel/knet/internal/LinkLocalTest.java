package carousel.knet.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.config.AddressText;
import carousel.api.internal.knet.LinkSettings;
import carousel.api.knet.KnetSettings;
import carousel.api.loop.EventLoop;
import carousel.api.transport.TransportEndpoint;
import carousel.api.transport.TransportLink;
import carousel.api.transport.TransportListener;
import carousel.api.transport.TransportProvider;
import carousel.api.transport.TransportSettings;
import carousel.itest.doubles.VirtualClock;
import carousel.itest.doubles.VirtualNetwork;
import carousel.knet.internal.endpoint.SystemInterfaceNumbers;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests link-local addresses such as fe80::1%if0, whose interface can appear late or be recreated with another index.
 */
class LinkLocalTest {
    private final VirtualClock clock = new VirtualClock();
    private final VirtualNetwork network = new VirtualNetwork(clock, 1);

    /** Interfaces of node 1's machine. */
    private final Map<String, Integer> interfaces = new HashMap<>();

    private final List<String> opened = new ArrayList<>();
    private final TestNode a = new TestNode(
            clock,
            KnetSettings.defaults(1),
            TestNode.transports(new NotingProvider(network.provider("udp"))),
            address -> interfaces.getOrDefault(AddressText.interfaceOf(address), 0));
    private final TestNode b =
            new TestNode(clock, KnetSettings.defaults(2), TestNode.transports(network.provider("udp")), address -> 9);

    private static InetSocketAddress address(int node, String interfaceName) {
        byte[] bytes = new byte[16];
        bytes[0] = (byte) 0xfe;
        bytes[1] = (byte) 0x80;
        bytes[15] = (byte) node;
        try {
            return new InetSocketAddress(
                    Inet6Address.getByAddress("fe80::" + node + "%" + interfaceName, bytes, -1), TestNode.PORT);
        } catch (UnknownHostException e) {
            throw new AssertionError(e);
        }
    }

    private static LinkSettings link(int from, int to, String interfaceName) {
        return new LinkSettings(
                0, "udp", address(from, interfaceName), address(to, interfaceName), 1, 750, 1500, 2048, 2);
    }

    private void connect() {
        a.loop.run(() -> {
            a.handle.addHost(2, "two");
            a.handle.addLink(2, link(1, 2, "if0"));
        });
        b.loop.run(() -> {
            b.handle.addHost(1, "one");
            b.handle.addLink(1, link(2, 1, "eth0"));
        });
    }

    @Test
    void linkWaitsForItsInterface() {
        connect();
        clock.runMillis(5000);
        assertEquals(List.of(), opened);
        assertFalse(a.status(2, 0).connected());
        interfaces.put("if0", 3);
        clock.runMillis(5000);
        assertEquals(List.of("at 3", "to 3"), opened);
        assertTrue(a.status(2, 0).connected());
    }

    @Test
    void reopensLinksOnARecreatedInterface() {
        interfaces.put("if0", 3);
        connect();
        clock.runMillis(5000);
        interfaces.clear();
        clock.runMillis(60_000);
        assertEquals(List.of("at 3", "to 3"), opened);
        interfaces.put("if0", 4);
        clock.runMillis(1000);
        assertEquals(List.of("at 3", "to 3", "at 4", "to 4"), opened);
        clock.runMillis(5000);
        assertTrue(a.status(2, 0).connected());
        assertEquals(2, network.openEndpoints());
    }

    /** An open endpoint stays bound to its interface, and uses the new name after an update. */
    @Test
    void linkSurvivesARenamedInterface() {
        interfaces.put("if0", 3);
        connect();
        clock.runMillis(5000);
        interfaces.clear();
        interfaces.put("lan", 3);
        clock.runMillis(5000);
        a.loop.run(() -> {
            a.handle.updateLink(2, link(1, 2, "lan"));
            a.handle.addHost(3, "three");
            a.handle.addLink(3, link(1, 3, "lan"));
        });
        clock.runMillis(5000);
        assertEquals(1, a.status(2, 0).statistics().upCount());
        assertEquals(List.of("at 3", "to 3", "to 3"), opened);
        interfaces.put("lan", 5);
        clock.runMillis(1000);
        assertEquals("at 5", opened.get(3));
        a.loop.run(() -> {
            a.handle.removeHost(2);
            a.handle.removeHost(3);
        });
        assertEquals(1, network.openEndpoints());
    }

    /** The number of an interface is found by its name, its number or its address, in the file where Linux lists them. */
    @ParameterizedTest
    @CsvSource({
        "fe80::1%if0, 3",
        "fe80::1%lan, 26",
        "fe80::1%if1, 0",
        "fe80::1%77, 77",
        "fe80::5, 26",
        "fe80::6, 0",
    })
    void findsTheInterfaceIndex(String text, int number) throws UnknownHostException {
        List<String> lines = List.of(
                "00000000000000000000000000000001 01 80 10 80       lo",
                "fe800000000000000000000000000001 03 40 20 80      if0",
                "fe800000000000000000000000000005 1a 40 20 80      lan");
        String digits = text.replaceAll("%.*", "");
        byte[] bytes = InetAddress.getByName(digits).getAddress();
        String host = text.equals(digits) ? null : text;
        assertEquals(number, SystemInterfaceNumbers.of(Inet6Address.getByAddress(host, bytes, -1), lines));
    }

    /** Records the interface indexes that it is given. */
    private final class NotingProvider implements TransportProvider {
        private final TransportProvider real;

        NotingProvider(TransportProvider real) {
            this.real = real;
        }

        @Override
        public String name() {
            return real.name();
        }

        @Override
        public int overheadBytes() {
            return real.overheadBytes();
        }

        @Override
        public TransportEndpoint open(
                EventLoop loop, InetSocketAddress local, TransportSettings settings, TransportListener listener)
                throws IOException {
            opened.add("at " + scope(local));
            TransportEndpoint endpoint = real.open(loop, local, settings, listener);
            return new TransportEndpoint() {
                @Override
                public InetSocketAddress localAddress() {
                    return endpoint.localAddress();
                }

                @Override
                public TransportLink connect(InetSocketAddress remote) {
                    opened.add("to " + scope(remote));
                    return endpoint.connect(remote);
                }

                @Override
                public void close() {
                    endpoint.close();
                }
            };
        }

        private static int scope(InetSocketAddress address) {
            return ((Inet6Address) address.getAddress()).getScopeId();
        }
    }
}
