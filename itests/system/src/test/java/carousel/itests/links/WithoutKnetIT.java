package carousel.itests.links;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.configuration.ReloadRing;
import carousel.itests.fixture.NamespaceRing;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests rings of two daemons, nodes 1 and 2, and a Carousel node over UDP without knet. */
class WithoutKnetIT {
    @TempDir
    Path directory;

    private ReloadRing loaded;

    @AfterEach
    void close() throws IOException, InterruptedException {
        if (loaded != null) {
            loaded.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"udpu", "udp"})
    void nodeJoinsLeavesAndRejoins(String transport) throws Exception {
        Optional<String> missing = NamespaceRing.missing(2);
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        loaded = new ReloadRing(directory, 2, 1, "--transport", transport, "--set", "totem.ip_dscp=46");
        loaded.underLoad(1, 3, () -> {});
        NamespaceRing ring = loaded.ring();
        assertEquals(
                ring.cluster()
                        .run("exec", "1", "corosync-cfgtool", "-n")
                        .lines()
                        .filter(line -> line.contains("(10.77.0.2)"))
                        .toList(),
                ring.node(3)
                        .shell("carousel:cfgtool -n")
                        .lines()
                        .filter(line -> line.contains("(10.77.0.2)"))
                        .toList());
        String sockets = ring.cluster().run("exec", "3", "ss", "-uanH", "--tos", "src", "10.77.0.3:5405");
        assertTrue(sockets.contains("tos:0xb8") && sockets.contains("class_id:0x6"), sockets);
        ring.kill(3);
        ring.awaitRing(1, 2);
        loaded.removeLastPeer();
        ring.start(3);
        ring.awaitRing(1, 2, 3);
        loaded.join(3, "again");
        loaded.underLoad(2, 3, () -> {});
    }

    @Test
    void joinsByBroadcastAndReportsAStoppedNodeAsDisconnected() throws Exception {
        Optional<String> missing = NamespaceRing.missing(2);
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        loaded = new ReloadRing(directory, 2, 1, "--transport", "udp", "--set", "interface.0.broadcast=yes");
        NamespaceRing ring = loaded.ring();
        ring.cluster().run("stop", "2");
        ring.awaitRing(1, 3);
        String status = ring.cluster().run("exec", "3", "corosync-cfgtool", "-sb");
        assertTrue(status.contains("status\t= 31n"), status);
        String nodes = ring.node(3).shell("carousel:cfgtool -n");
        assertEquals(
                nodes.strip(),
                ring.cluster().run("exec", "3", "corosync-cfgtool", "-n").strip());
        assertEquals(
                "Local node ID 3, transport udp\nnodeid: 1 reachable\n   LINK: 0  (10.77.0.1) enabled connected mtu: 1410",
                nodes.strip());
    }
}
