package carousel.itests.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.SingleNodeCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a node of the distribution {@code full} starts its optional bundles only when they are needed. */
class OnDemandBundlesIT {
    private static Set<String> resolved(NodeProcess node) throws Exception {
        Set<String> names = new TreeSet<>();
        node.shell("lb -s")
                .lines()
                .filter(line -> line.matches(".*\\|Resolved *\\|.*\\|carousel\\..*"))
                .forEach(line -> names.add(line.replaceAll(".*\\|carousel\\.(\\S+).*", "$1")));
        return names;
    }

    private static NodeProcess start(Path file) throws Exception {
        return new NodeProcess(
                Path.of(System.getProperty("full.dir")),
                file.resolveSibling("home"),
                List.of(),
                "--node",
                "one",
                "-c",
                file.toString());
    }

    @Test
    void defaultCipherStartsCryptoProviders(@TempDir Path directory) throws Exception {
        SingleNodeCluster.configure(directory, "");
        Path file = directory.resolve("corosync.conf");
        Files.writeString(
                file, Files.readString(file).replace("totem {", "totem {\nsecauth: on\nkey: " + "k".repeat(128)));
        NodeProcess node = start(file);
        try {
            node.awaitMembers(1);
            Await.untilAsserted(
                    "the provider starts", () -> assertFalse(resolved(node).contains("crypto.jce")));
        } finally {
            node.close();
        }
    }

    @Test
    void reloadKeyAndCommandStartBundles(@TempDir Path directory) throws Exception {
        SingleNodeCluster.configure(directory, "");
        Path file = directory.resolve("corosync.conf");
        NodeProcess node = start(file);
        try {
            node.awaitMembers(1);
            Set<String> expected = new TreeSet<>(List.of(
                    "cluster",
                    "compression.bzip2",
                    "compression.lz4",
                    "compression.lzma",
                    "compression.lzo2",
                    "compression.zlib",
                    "compression.zstd",
                    "crypto.bouncycastle",
                    "crypto.jce",
                    "crypto.libcrypto",
                    "service.maglev",
                    "service.maglev.xdp",
                    "service.nozzle",
                    "service.satellite",
                    "transport.sctp",
                    "transport.tcp"));
            Await.untilAsserted("the other bundles start", () -> assertEquals(expected, resolved(node)));

            // The configuration reader starts the provider, and the new cmap keys start the load balancer.
            Files.writeString(
                    file,
                    Files.readString(file).replace("totem {", "totem {\nknet_compression_model: zlib")
                            + "maglev {\npool {\nweb {\nbackends: 10.77.0.1\n}\n}\n}\n");
            node.shell("carousel:reload");
            expected.removeAll(List.of("compression.zlib", "service.maglev", "service.maglev.xdp"));
            Await.untilAsserted("the reload starts its bundles", () -> assertEquals(expected, resolved(node)));
            assertFalse(node.log().contains("No provider for model"), node::log);

            String help = node.shell("help carousel:satellites");
            assertTrue(help.contains("drain"), help);
            assertEquals(Set.of(), resolved(node));
        } finally {
            node.close();
        }
    }
}
