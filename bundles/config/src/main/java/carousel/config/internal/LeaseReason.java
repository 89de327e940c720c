package carousel.config.internal;

import carousel.api.internal.Adoption;
import carousel.config.internal.grammar.ConfigurationKeys;
import carousel.text.value.Booleans;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Decides whether a node has the quorum lease without {@code totem.failure_detection}. */
final class LeaseReason {
    private LeaseReason() {}

    /**
     * Returns why the node needs the lease, or null if it only replaces a Corosync daemon. This reads the disk.
     *
     * @param keys all keys of the file, because a witness needs the lease for services that it ignores
     */
    static @Nullable String find(Path file, ConfigurationKeys keys, boolean isEmbedded) {
        if (isEmbedded) {
            return "the node is embedded";
        }
        // Only root can look into the directory, but other users run "carousel check" too.
        Path management = file.resolveSibling("carousel-cluster");
        if (Files.isDirectory(management)
                && !Files.notExists(management.resolve("state"))
                && !Files.exists(Adoption.marker(file))) {
            return Adoption.MANAGED_REASON;
        }
        for (Map.Entry<String, String> key : keys.withPrefix("sam.application.").entrySet()) {
            // A mistyped value counts, so that the mistake does not take the lease from an instance on another node.
            if (key.getKey().matches("sam\\.application\\.\\d+\\.singleton")
                    && Booleans.parse(key.getValue().strip()).orElse(true)) {
                return "the file has a singleton";
            }
        }
        return keys.withPrefix("maglev.floating.").isEmpty() ? null : "the file has a floating address";
    }
}
