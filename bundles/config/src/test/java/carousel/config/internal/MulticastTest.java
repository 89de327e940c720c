package carousel.config.internal;

import static carousel.config.internal.Verdicts.NODES;
import static carousel.config.internal.Verdicts.totem;
import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.cmap.CmapType;
import carousel.api.cmap.CmapValue;
import carousel.api.config.ClusterConfiguration;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The group that the configuration map shows for {@code transport: udp}. */
class MulticastTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({
        "127.0.0., ipv6-4, ttl: 1, 239.192.0.97",
        "::, ipv4-6, ttl: 1, ff15::61",
        "127.0.0., ipv4, broadcast: yes, 255.255.255.255",
        "127.0.0., ipv4, broadcast: yes;mcastaddr: 10.0.0.255, 10.0.0.255",
        "127.0.0., ipv4, linknumber: 1;mcastaddr: unused, 239.192.0.97",
    })
    void followsTheNodesAddressFamilyAndTheFile(String prefix, String ipVersion, String lines, String group)
            throws Exception {
        String section = "interface {\n" + lines.replace(';', '\n') + "\n}";
        ClusterConfiguration read = new ReaderFixture(directory)
                .read(totem("cluster_name: a", "transport: udp", "ip_version: " + ipVersion, section)
                        + NODES.replace("127.0.0.", prefix));
        assertEquals(CmapValue.of(group), read.map().get("totem.interface.0.mcastaddr"));
        assertEquals(
                new CmapValue.IntegerValue(CmapType.UINT16, 5405), read.map().get("totem.interface.0.mcastport"));
    }
}
