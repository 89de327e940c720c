package carousel.console.internal.web;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

class ServerNamesTest {
    private final ServerNames tls =
            new ServerNames(true, List.of("*.nodes.example", "gone.example", "one.example"), null);

    private static InetAddress address(String text) {
        return ServerNames.resolve(text).get(0);
    }

    private String hostForUrl(String listenAddress) {
        return tls.hostForUrl(
                address(listenAddress),
                name -> name.equals("gone.example") ? List.of() : List.of(address("192.0.2.1")));
    }

    @Test
    void urlUsesACertificateNameThatResolvesToTheServer() {
        assertEquals("one.example", hostForUrl("0.0.0.0"));
        assertEquals("one.example", hostForUrl("192.0.2.1"));
        assertEquals("127.0.0.1", hostForUrl("127.0.0.1"));
        assertEquals("localhost", tls.hostForUrl(address("0.0.0.0"), name -> List.of()));
    }

    @Test
    void tlsAllowsCertifiedNamesAndAddresses() {
        for (String host :
                List.of("One.example:9665", "a.nodes.example", "localhost:1", "192.0.2.1", "[fd00::1]:9665")) {
            assertTrue(tls.allows(host), host);
        }
        for (String host : List.of("other.example", "a.b.nodes.example", "192.0.2.1.other.example")) {
            assertFalse(tls.allows(host), host);
        }
    }

    @Test
    void plainHttpAllowsOnlyLoopback() {
        ServerNames plain = new ServerNames(false, List.of(), null);
        assertTrue(plain.allows("[::1]:9665"));
        assertFalse(plain.allows("192.0.2.1"));
    }
}
