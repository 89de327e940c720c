package carousel.shell.internal.view;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.Test;

class DeployedBundleTest {
    @Test
    void printsLocationAndTimeOfDeployedBundles() {
        assertEquals(
                "\n\nDeployed at run time:"
                        + "\n  savings 1.2.0 (bundle 48, active) since 2026-01-02 03:04:05 from file:/deploy/savings.jar"
                        + "\n    waiting: its component a waits for the configuration a",
                DeployedBundle.text(
                        List.of(new DeployedBundle(
                                "savings",
                                "1.2.0",
                                48,
                                "active",
                                Instant.parse("2026-01-02T03:04:05Z"),
                                "file:/deploy/savings.jar",
                                "its component a waits for the configuration a")),
                        ZoneOffset.UTC));
    }

    @Test
    void printsNothingWithoutDeployedBundles() {
        assertEquals("", DeployedBundle.text(List.of(), ZoneOffset.UTC));
    }
}
