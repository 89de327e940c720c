package carousel.embedded.internal.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiscoveryTest {
    private final Discovery discovery = new Discovery("peers.shop.svc", 2);

    @Test
    void allPodsDeriveTheSameList() {
        MemberList list = discovery.initialMembers("test", "db-7-0");
        assertEquals("[1=db-7-0.peers.shop.svc, 2=db-7-1.peers.shop.svc]", list.toString());
        assertEquals(list, discovery.initialMembers("test", "db-7-12.peers.shop.svc.cluster.local"));
        assertEquals(13, discovery.self("db-7-12").id());
        assertFalse(list.contains(discovery.self("db-7-12")));
    }

    @Test
    void rejectsNamesWithoutAnOrdinalAndInvalidArguments() {
        assertThrows(IllegalStateException.class, () -> discovery.self("orders-5d8f7c9b6-x2k4p"));
        assertThrows(IllegalStateException.class, () -> discovery.self("orders-01"));
        assertThrows(IllegalArgumentException.class, () -> new Discovery("10.0.0.1", 3));
        assertThrows(IllegalArgumentException.class, () -> new Discovery("peers", 0));
    }

    @Test
    void shortServiceNameIsRelativeToTheNamespace(@TempDir Path directory) throws IOException {
        Discovery relative = new Discovery("peers", 3);
        Path file = directory.resolve("resolv.conf");
        assertEquals("", relative.domain(file));

        Files.writeString(file, "# search old.svc.cluster.local\nsearch rack1.example\n");
        assertEquals("", relative.domain(file));

        Files.writeString(file, "nameserver 10.96.0.10\r\nsearch\tShop.svc.cluster.local svc.cluster.local\r\n");
        assertEquals("shop.svc", relative.domain(file));
        assertEquals("", discovery.domain(file));
    }
}
