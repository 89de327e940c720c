package carousel.cluster.internal.protocol;

import carousel.cluster.internal.store.Bytes;
import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.ConfigText;
import carousel.cluster.internal.store.Revision;
import java.util.ArrayList;
import java.util.List;

/**
 * The first revision of a rebuilt cluster. It does not know the TLS keys of its old machines, so they cannot fetch a new
 * cluster key.
 *
 * @param notices what the administrator must know or do because of the key
 */
public record Restoration(Revision revision, List<String> notices) {
    /** Gives the result of {@link Edits#restore} a new key, and makes the ring use it. */
    public static Restoration withNewKey(Revision restored, Bytes key) {
        ConfigText text = restored.text();
        List<String> notices = new ArrayList<>();
        if (!text.value("totem", "transport").orElse("knet").equals("knet")) {
            notices.add("Warning: only the transport knet uses the new cluster key, so an old machine can still join"
                    + " the ring. Make sure that none starts.");
        } else {
            notices.add("The cluster has a new key, so its old machines cannot join the ring. To reuse one, run its"
                    + " join command with --force.");
            if (!authenticatesPackets(text)) {
                text = text.with("totem", "crypto_hash", "sha256");
                notices.add("Set totem.crypto_hash to sha256, because the ring did not use its key.");
            }
        }
        if (Edits.hasSatellites(text)) {
            notices.add("The old machines can still connect to the satellites. Replace the satellites' join secret"
                    + " or certificates (docs/features/satellites.md).");
        }
        return new Restoration(restored.with(text).withKey(key), List.copyOf(notices));
    }

    /** Keeps the key in the result of {@link Edits#restore}. Only the backups of earlier releases have one. */
    public static Restoration withSavedKey(Revision restored) throws ClusterException {
        if (restored.key().length() == 0) {
            throw new ClusterException("The backup does not contain the cluster key. Restore it without --keep-key.");
        }
        return new Restoration(restored, List.of("The cluster keeps its key. Make sure that no old machine starts."));
    }

    private static boolean authenticatesPackets(ConfigText text) {
        return text.value("totem", "crypto_hash")
                .map(hash -> !hash.equals("none"))
                .orElseGet(() -> text.value("totem", "secauth").orElse("off").equals("on"));
    }
}
