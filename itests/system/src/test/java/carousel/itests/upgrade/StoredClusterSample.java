package carousel.itests.upgrade;

import org.junit.jupiter.api.Test;

/**
 * Writes the sample of the previous release, before its archive is deleted. Only this command runs it: {@code ./carousel
 * test system 'StoredClusterSample#write' -Dcarousel.sample=DIRECTORY}.
 */
class StoredClusterSample extends ManagedUpgradeIT {
    @Test
    void write() throws Exception {
        writeSample(System.getProperty("carousel.sample"));
    }
}
