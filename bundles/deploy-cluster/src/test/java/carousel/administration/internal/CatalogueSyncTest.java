package carousel.administration.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.itest.doubles.Syncs;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a confirmed deployment survives a power loss. */
class CatalogueSyncTest {
    @TempDir
    Path directory;

    @Test
    void catalogueAndJarsAreSynced() throws Exception {
        CatalogueStore store = new CatalogueStore(directory);
        byte[] jar = {1};
        String digest = BundleFile.digest(jar);

        assertEquals(List.of(".catalogue.tmp", "."), Syncs.during(directory, () -> store.save(List.of())));
        assertEquals(
                List.of("." + digest + ".jar.tmp", "."), Syncs.during(directory, () -> store.saveJar(digest, jar)));
    }
}
