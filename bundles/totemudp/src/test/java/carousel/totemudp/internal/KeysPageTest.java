package carousel.totemudp.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.itest.doubles.ManualPage;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Checks the defaults in docs/configuration-keys.md that this bundle supplies. */
class KeysPageTest {
    @Test
    void multicastUsesTheDocumentedTimeToLive() throws IOException {
        assertEquals(
                UdpLinksComponent.DEFAULT_TTL,
                ManualPage.defaults("configuration-keys.md", "## totem.interface")
                        .get("ttl"));
    }
}
