package carousel.launcher;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.LoggerFactory;

/**
 * Detects that the node last ran a release before 0.7.0, which made the promises of the quorum lease with every file and
 * stored none (protocol rule O-19). Every release recreates the bundle cache at its start, so a rollback removes the mark.
 */
final class EarlierProcess {
    /** The framework property that passes the result to the engine. */
    static final String PROPERTY = "carousel.unstored.promises";

    private static final String MARK = "stores-promises";

    private EarlierProcess() {}

    /** Call it before the cache is recreated. */
    static boolean hasUnstoredPromises(Path cache) {
        return Files.isDirectory(cache) && !Files.exists(cache.resolve(MARK));
    }

    /** Call it after the cache has been recreated. */
    static void mark(Path cache) {
        try {
            Files.write(cache.resolve(MARK), new byte[0]);
        } catch (IOException e) {
            LoggerFactory.getLogger("MAIN")
                    .debug("Cannot mark {}, so the next start may wait as after an upgrade", cache, e);
        }
    }
}
