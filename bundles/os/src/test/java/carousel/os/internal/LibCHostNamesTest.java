package carousel.os.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Uses only loopback names, which every machine resolves without a name server. */
@EnabledOnOs(OS.LINUX)
class LibCHostNamesTest {
    private final LibCHostNames names = new LibCHostNames();

    @Test
    void resolvesName() throws Exception {
        List<InetAddress> found = names.addresses("localhost");
        assertTrue(found.stream().allMatch(InetAddress::isLoopbackAddress) && !found.isEmpty(), found.toString());
        assertEquals(found.size(), Set.copyOf(found).size(), "one of each, not one a protocol");
    }

    @Test
    void addressesOfBothFamiliesAreRead() throws Exception {
        assertEquals(List.of(InetAddress.getByAddress(new byte[] {10, 1, 2, 3})), names.addresses("10.1.2.3"));
        Inet6Address local = (Inet6Address) names.addresses("fe80::1:2%1").get(0);
        assertEquals(InetAddress.getByName("fe80::1:2"), local);
        assertEquals(1, local.getScopeId());
    }

    @Test
    void resolvesAddressToName() throws Exception {
        String name = names.name(InetAddress.getByAddress(new byte[] {127, 0, 0, 1}));
        assertTrue(name.startsWith("localhost"), name);
    }

    @Test
    void reportsInvalidNameAsUnknown() {
        assertThrows(UnknownHostException.class, () -> names.addresses(""));
    }
}
