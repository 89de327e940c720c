package carousel.service.maglev.internal.floating;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.service.maglev.internal.common.ip.NumericAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NonlocalBindTest {
    private static final InetAddress V4 = NumericAddress.parse("192.0.2.1");
    private static final InetAddress V6 = NumericAddress.parse("2001:db8::1");

    @TempDir
    Path directory;

    @BeforeEach
    void boot() throws IOException {
        Files.writeString(directory.resolve("boot_id"), "first\n");
        set("ipv4", "0");
        set("ipv6", "0");
    }

    private void set(String family, String value) throws IOException {
        Files.writeString(Files.createDirectories(directory.resolve(family)).resolve("ip_nonlocal_bind"), value);
    }

    private String settings() throws IOException {
        return Files.readString(directory.resolve("ipv4/ip_nonlocal_bind"))
                + Files.readString(directory.resolve("ipv6/ip_nonlocal_bind"));
    }

    private NonlocalBind startNode() {
        NonlocalBind bind = new NonlocalBind(directory, directory.resolve("boot_id"), Runnable::run);
        bind.useStateDirectory(directory);
        return bind;
    }

    @Test
    void setsRepairsAndRestoresEachIpVersion() throws IOException {
        NonlocalBind bind = startNode();
        assertEquals(List.of(), bind.allow(List.of(V4)));
        assertEquals("10", settings());
        set("ipv4", "0");
        bind.allow(List.of(V4, V6));
        assertEquals("11", settings());
        bind.restoreExcept(List.of(V6));
        assertEquals("01", settings());
    }

    @Test
    void restoresAfterARestartOnlyWhatANodeHasChanged() throws IOException {
        set("ipv6", "1");
        startNode().allow(List.of(V4, V6));
        startNode().restoreExcept(List.of());
        assertEquals("01", settings());
    }

    @Test
    void forgetsItsChangesAtAReboot() throws IOException {
        startNode().allow(List.of(V4));
        Files.writeString(directory.resolve("boot_id"), "second\n");
        startNode().restoreExcept(List.of());
        assertEquals("10", settings());
    }
}
