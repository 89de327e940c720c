package carousel.deployment.internal;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the jars that were replaced by a file with the same size and modification time, which FileInstall misses.
 * Reproducible builds and {@code cp -p} produce such files. No program can preserve a file's change time. Thread-safe.
 */
final class RewrittenJars {
    /** @param identity the inode and its change time */
    private record Stamp(long sizeBytes, long modifiedMillis, Map<String, Object> identity) {
        static Optional<Stamp> of(File jar) {
            try {
                return Optional.of(new Stamp(
                        jar.length(), jar.lastModified(), Files.readAttributes(jar.toPath(), "unix:ino,ctime")));
            } catch (IOException | UnsupportedOperationException e) {
                return Optional.empty(); // FileInstall reports a deleted file.
            }
        }

        boolean isRewriteOf(Stamp earlier) {
            return sizeBytes == earlier.sizeBytes
                    && modifiedMillis == earlier.modifiedMillis
                    && !identity.equals(earlier.identity);
        }
    }

    private final Map<File, Stamp> deployed = new HashMap<>();
    private Map<File, Stamp> previousScan = Map.of();

    /** Records the state of a jar. Call it before the jar is read, so that no change is missed. */
    synchronized void reading(File jar) {
        Stamp.of(jar).ifPresent(stamp -> deployed.put(jar, stamp));
    }

    synchronized void forget(File jar) {
        deployed.remove(jar);
    }

    /** Returns each rewritten jar once, when two consecutive scans have found it in the same state. */
    synchronized List<File> scan() {
        Map<File, Stamp> rewritten = new HashMap<>();
        deployed.forEach((jar, stamp) ->
                Stamp.of(jar).filter(now -> now.isRewriteOf(stamp)).ifPresent(now -> rewritten.put(jar, now)));
        List<File> complete = new ArrayList<>();
        rewritten.forEach((jar, stamp) -> {
            Stamp previous = previousScan.get(jar);
            if (previous != null && previous.identity.equals(stamp.identity)) {
                deployed.put(jar, stamp);
                complete.add(jar);
            }
        });
        previousScan = rewritten;
        return complete;
    }
}
