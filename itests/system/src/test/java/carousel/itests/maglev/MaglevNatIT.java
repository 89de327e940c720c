package carousel.itests.maglev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.NodeProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the NAT example of {@code docs/features/load-balancer.md} on a node. */
class MaglevNatIT {
    private static final String ADDRESS = "192.0.2.10";

    @TempDir
    static Path directory;

    @AfterAll
    static void end() throws Exception {
        SingleBalancer.deleteNetwork();
    }

    @Test
    void servesFloatingAddressWithAndWithoutSnat() throws Exception {
        Optional<String> missing = MaglevLab.missing();
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        SingleBalancer balancer = new SingleBalancer(directory);
        // The router must find the address by ARP, and the backends must not have it.
        SingleBalancer.run("router", "ip route del " + ADDRESS + "; ip address add 192.0.2.254/24 dev br0");
        SingleBalancer.run("m1", "ip address add 192.0.2.1/24 dev eth0");
        for (String host : List.of("b1", "b2", "b3")) {
            SingleBalancer.run(host, "ip address del " + ADDRESS + "/32 dev lo");
        }
        MaglevLab.await(
                "listening",
                SingleBalancer.command(
                        "b1",
                        SingleBalancer.SERVER,
                        SingleBalancer.namespace("b1") + ":8080",
                        SingleBalancer.namespace("b2") + ":8080"),
                directory.resolve("server.log"));
        String page = Files.readString(Path.of(System.getProperty("docs.dir"), "features/load-balancer.md"));
        NodeProcess node = balancer.start(String.join("\n", BackendManual.block(page, "encap: nat")) + "\n");

        Await.untilAsserted("the node owns the address", () -> {
            String status = node.shell("carousel:maglev");
            assertTrue(status.contains(" ready") && status.contains(" owner"), status);
        });
        awaitUpload(balancer, "10.77.0.1");
        assertEquals("10.77.0.1", sourceOfOwnConnection());

        SingleBalancer.run("m1", "nft flush ruleset");
        Await.until("the node restores its table", () -> !tables().isEmpty());
        awaitUpload(balancer, "10.77.0.1");

        SingleBalancer.run("b1", "ip route replace default via 10.77.0.1");
        SingleBalancer.run("b2", "ip route replace default via 10.77.0.1");
        node.shell("carousel:cmapctl -s maglev.pool.web.snat str no");
        awaitUpload(balancer, "10.9.1.5");
        assertEquals("10.77.0.1", sourceOfOwnConnection(), "a response must not pass another balancer");

        assertEquals(0, node.stop(), node::log);
        assertEquals("", tables());
    }

    /** Connects from the balancer's own host, and returns the source address that the backend saw. */
    private static String sourceOfOwnConnection() throws Exception {
        return SingleBalancer.run("m1", "curl -sS --noproxy '*' -m 20 --data-binary x http://" + ADDRESS)
                .split(" ", 2)[1];
    }

    private static String tables() throws Exception {
        return SingleBalancer.run("m1", "nft list tables");
    }

    private static void awaitUpload(SingleBalancer balancer, String source) throws InterruptedException {
        Await.untilAsserted(
                "a backend receives an upload from " + source,
                () -> assertEquals(source, balancer.upload(ADDRESS, 80)));
    }
}
