package carousel.administration.internal;

import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A deployed bundle or shared setting in the cluster-wide catalogue. Removing one leaves a tombstone entry; otherwise a
 * node that was offline during the removal would bring it back.
 */
sealed interface CatalogueEntry {
    /** Returns the entry's key. Among entries with the same subject, the latest revision wins. */
    String subject();

    EntryRevision revision();

    boolean isRemoved();

    Encoder write(Encoder out);

    /** A bundle for all nodes. The digest identifies the jar, and is empty if the bundle is undeployed. */
    record Deployed(EntryRevision revision, String name, String version, String digest) implements CatalogueEntry {
        @Override
        public String subject() {
            return name;
        }

        @Override
        public boolean isRemoved() {
            return digest.isEmpty();
        }

        @Override
        public Encoder write(Encoder out) {
            return out.putString("bundle").putString(name).putString(version).putString(digest);
        }
    }

    /** A configuration property for the nodes of a group. The value is null if the property is removed. */
    record Setting(
            EntryRevision revision,
            String group,
            String pid,
            String key,
            @Nullable String value) implements CatalogueEntry {
        /** Returns a subject that ignores the case of the property key, as Config Admin does. */
        @Override
        public String subject() {
            return group + " " + pid + " " + key.toLowerCase(Locale.ROOT);
        }

        @Override
        public boolean isRemoved() {
            return value == null;
        }

        @Override
        public Encoder write(Encoder out) {
            out.putString(value == null ? "unset" : "set")
                    .putString(group)
                    .putString(pid)
                    .putString(key);
            return value == null ? out : out.putString(value);
        }
    }

    static ByteBuffer encode(Collection<? extends CatalogueEntry> entries) {
        Encoder out = new Encoder();
        entries.forEach(entry -> entry.write(
                out.putLong(entry.revision().millis()).putInt(entry.revision().nodeId())));
        return out.toBuffer();
    }

    static CatalogueEntry read(Decoder bytes) {
        EntryRevision revision = new EntryRevision(bytes.getLong(), bytes.getInt());
        String kind = bytes.getString();
        return switch (kind) {
            case "bundle" -> new Deployed(revision, bytes.getString(), bytes.getString(), bytes.getString());
            case "set" ->
                new Setting(revision, bytes.getString(), bytes.getString(), bytes.getString(), bytes.getString());
            case "unset" -> new Setting(revision, bytes.getString(), bytes.getString(), bytes.getString(), null);
            default -> throw new IllegalArgumentException("unknown entry type \"" + kind + "\"");
        };
    }
}
