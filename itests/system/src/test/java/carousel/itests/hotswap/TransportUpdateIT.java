package carousel.itests.hotswap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.itests.configuration.ReloadRing;
import carousel.itests.fixture.Alone;
import carousel.itests.fixture.BundleVariant;
import carousel.itests.fixture.NamespaceRing;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Updates the transport that carries a ring's only link. Node 1 is a Corosync daemon, which takes its link down when
 * the port closes, and needs up to 3 s to bring it up. That leaves little of the token timeout for the update itself.
 */
@Alone
class TransportUpdateIT {
    private static final String BUNDLE = "carousel.transport.udp";

    @Test
    void updateOfTheOnlyLinkKeepsTheRingAndAllMessages(@TempDir Path directory) throws Exception {
        Optional<String> missing = NamespaceRing.missing(1);
        assumeTrue(missing.isEmpty(), () -> "skipped: " + missing.orElse(""));
        Path newer = BundleVariant.of(NamespaceRing.jar(BUNDLE), BUNDLE, "99.0.0", directory.resolve("newer.jar"));
        ReloadRing reload = new ReloadRing(directory, 1, 2, "--links", "1");
        try {
            for (int id = 2; id <= 3; id++) {
                int updated = id;
                // This fails if the ring id changes, or if the members do not all receive the same messages.
                reload.underLoad(id, id, () -> reload.ring().node(updated).shell("update " + BUNDLE + " " + newer));
                assertEquals(
                        1,
                        reload.ring()
                                .logFile(id)
                                .lines()
                                .filter(line -> line.contains("Using udp from the bundle " + BUNDLE + " 99.0.0"))
                                .count());
            }
        } finally {
            reload.close();
        }
    }
}
