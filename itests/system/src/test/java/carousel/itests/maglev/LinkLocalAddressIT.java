package carousel.itests.maglev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two routers offer {@code fe80::1} as the gateway of two networks. */
class LinkLocalAddressIT {
    private static final String SECTIONS = """
            maglev {
                floating.first.addr: fe80::1/64
                floating.first.interface: eth0
                floating.first.priority.1: 200
                floating.first.preempt: yes
                floating.second.addr: fe80::1/64
                floating.second.interface: eth1
                floating.second.priority.2: 200
                floating.second.preempt: yes
            }
            """;

    @Test
    void eachInterfaceHasItsOwnOwner(@TempDir Path directory) throws Exception {
        Optional<String> missing = MaglevLab.missing();
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        assumeTrue(Files.exists(Path.of("/usr/sbin/nginx")), "skipped: the package nginx is not installed");
        TwoServerLab lab = new TwoServerLab(directory);
        try {
            lab.start(SECTIONS);
            String peer = "peer name eth1 netns " + MaglevLab.NAME + "-server2";
            MaglevLab.run("server1", "sh", "-ec", "ip link add eth1 up type veth " + peer);
            MaglevLab.run("server2", "ip", "link", "set", "eth1", "up");
            awaitHolders(lab, "server1 eth0", "server2 eth1");

            lab.node(1).shell("carousel:cmapctl -s maglev.floating.second.priority.1 str 250");
            awaitHolders(lab, "server1 eth0", "server1 eth1");
            String status = lab.node(1).shell("carousel:maglev");
            assertTrue(status.matches("(?s).*second +fe80::1 +server1 .*"), status);

            lab.node(1).shell("carousel:cmapctl -s maglev.floating.first.priority.2 str 250");
            awaitHolders(lab, "server1 eth1", "server2 eth0");
            assertEquals(
                    "server2\n",
                    MaglevLab.run("client", "curl", "-sS", "--noproxy", "*", "-m", "10", "http://[fe80::1%25eth0]"));
        } finally {
            lab.close();
        }
    }

    private static void awaitHolders(TwoServerLab lab, String... expected) throws InterruptedException {
        Await.untilAsserted(
                "the address is on " + List.of(expected), () -> assertEquals(List.of(expected), holders(), lab::logs));
    }

    private static List<String> holders() throws IOException, InterruptedException {
        List<String> holders = new ArrayList<>();
        for (String server : List.of("server1", "server2")) {
            for (String device : List.of("eth0", "eth1")) {
                if (MaglevLab.run(server, "ip", "address", "show", device).contains("fe80::1/")) {
                    holders.add(server + " " + device);
                }
            }
        }
        return holders;
    }
}
