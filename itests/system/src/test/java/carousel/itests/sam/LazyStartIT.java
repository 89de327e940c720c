package carousel.itests.sam;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itests.fixture.Await;
import carousel.itests.fixture.NodeProcess;
import carousel.itests.fixture.SingleNodeCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a node does not start the features that its configuration does not use. */
class LazyStartIT {
    @Test
    void reloadStartsSupervision(@TempDir Path directory) throws Exception {
        NodeProcess node = SingleNodeCluster.start(directory, "");
        try {
            Await.until("the node is ready", () -> Files.exists(node.state().resolve("ready")));
            assertEquals(Map.of(), SamIT.applications(node));
            assertFalse(Files.exists(node.state().resolve("sam")), "supervision has not started");
            String links = node.shell("felix:inspect capability service carousel.totemudp");
            assertTrue(links.contains("DirectLinksFactory"), links);
            assertFalse(links.contains("Used by"), links);

            SingleNodeCluster.configure(directory, """
                    sam {
                        application {
                            name: late
                            command: sleep 1006
                        }
                    }
                    """);
            node.shell("carousel:reload");
            Await.until("the application runs", () -> {
                SamIT.Application late = SamIT.applications(node).get("late");
                return late != null && late.state().equals("running");
            });
        } finally {
            node.close();
        }
    }
}
