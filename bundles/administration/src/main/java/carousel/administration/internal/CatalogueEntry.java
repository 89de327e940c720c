package carousel.administration.internal;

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

    Wire write(Wire wire);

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
        public Wire write(Wire wire) {
            return wire.put("bundle").put(name).put(version).put(digest);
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
        public Wire write(Wire wire) {
            wire.put(value == null ? "unset" : "set").put(group).put(pid).put(key);
            return value == null ? wire : wire.put(value);
        }
    }

    static ByteBuffer encode(Collection<? extends CatalogueEntry> entries) {
        Wire wire = new Wire();
        entries.forEach(entry -> entry.write(
                wire.putLong(entry.revision().millis()).put(entry.revision().nodeId())));
        return wire.buffer();
    }

    static CatalogueEntry read(ByteBuffer bytes) {
        EntryRevision revision = new EntryRevision(bytes.getLong(), bytes.getInt());
        String kind = Wire.text(bytes);
        return switch (kind) {
            case "bundle" -> new Deployed(revision, Wire.text(bytes), Wire.text(bytes), Wire.text(bytes));
            case "set" -> new Setting(revision, Wire.text(bytes), Wire.text(bytes), Wire.text(bytes), Wire.text(bytes));
            case "unset" -> new Setting(revision, Wire.text(bytes), Wire.text(bytes), Wire.text(bytes), null);
            default -> throw new IllegalArgumentException("unknown entry type \"" + kind + "\"");
        };
    }
}
