package carousel.service.sam.internal.singleton.placement;

import carousel.api.internal.maintenance.MaintenanceState;
import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import carousel.service.sam.internal.config.ApplicationKeys;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The maintenance modes, with the revision of each. In a merge, the later revision of each mode wins, so nodes that
 * have merged the same changes agree, in whatever order they merged them. A mode that is turned off keeps its revision.
 * Immutable.
 */
public final class MaintenanceModes {
    public static final MaintenanceModes NONE = new MaintenanceModes(Map.of());

    /** A request cannot add a mode to this many. */
    static final int MAX_REQUESTED_MODES = 1000;

    /** Concurrent requests can exceed their limit, but only a faulty node reaches this one. */
    private static final int MAX_MERGED_MODES = 4096;

    private static final Pattern NODE_ID = Pattern.compile("[1-9][0-9]{0,9}");

    /** The names are part of the formats of the report and of the file. */
    enum Kind {
        STANDBY,
        DISABLED,
        FROZEN,
        PREFERRED
    }

    /** Identifies a mode. The subject is a node id for {@link Kind#STANDBY}, and otherwise a singleton's name. */
    record Mode(Kind kind, String subject) {
        static Mode standby(int nodeId) {
            return new Mode(Kind.STANDBY, Integer.toUnsignedString(nodeId));
        }

        private boolean isValid() {
            return kind == Kind.STANDBY
                    ? NODE_ID.matcher(subject).matches() && Long.parseLong(subject) < 1L << Integer.SIZE
                    : ApplicationKeys.isName(subject);
        }
    }

    /**
     * The last change of a mode.
     *
     * @param value 0 if the mode is off; otherwise the node for {@link Kind#PREFERRED}, and 1 for the other kinds
     * @param revision from the counter of the fencing tokens, so that changes are ordered across partitions, and
     *     against the starts of instances
     */
    record Setting(int value, long revision) {
        private static final Setting UNSET = new Setting(0, 0);

        /** Concurrent changes can have the same revision. */
        private static final Comparator<Setting> ORDER =
                Comparator.comparingLong(Setting::revision).thenComparingInt(Setting::value);

        boolean isOlderThan(Setting other) {
            return ORDER.compare(this, other) < 0;
        }
    }

    private final Map<Mode, Setting> settings;

    private MaintenanceModes(Map<Mode, Setting> settings) {
        this.settings = settings;
    }

    static MaintenanceModes of(Mode mode, Setting setting) {
        return new MaintenanceModes(Map.of(mode, setting));
    }

    Setting get(Mode mode) {
        return settings.getOrDefault(mode, Setting.UNSET);
    }

    boolean isOn(Kind kind, String singleton) {
        return get(new Mode(kind, singleton)).value() != 0;
    }

    boolean isStandby(int nodeId) {
        return get(Mode.standby(nodeId)).value() != 0;
    }

    /** Returns whether no node may start the singleton. */
    boolean forbidsStart(String singleton) {
        return isOn(Kind.DISABLED, singleton) || isOn(Kind.FROZEN, singleton);
    }

    boolean hasCapacityFor(Mode mode) {
        return settings.containsKey(mode) || settings.size() < MAX_REQUESTED_MODES;
    }

    long highestRevision() {
        return settings.values().stream().mapToLong(Setting::revision).max().orElse(0);
    }

    MaintenanceModes merge(MaintenanceModes other) {
        if (equals(other)) {
            return this;
        }
        Map<Mode, Setting> merged = new HashMap<>(settings);
        other.settings.forEach((mode, setting) -> {
            if (get(mode).isOlderThan(setting) && (merged.size() < MAX_MERGED_MODES || merged.containsKey(mode))) {
                merged.put(mode, setting);
            }
        });
        return new MaintenanceModes(merged);
    }

    /** Returns the modes that are on. */
    public MaintenanceState state() {
        Set<Integer> standby = new HashSet<>();
        Set<String> disabled = new HashSet<>();
        Set<String> frozen = new HashSet<>();
        Map<String, Integer> preferred = new HashMap<>();
        settings.forEach((mode, setting) -> {
            if (setting.value() != 0) {
                switch (mode.kind()) {
                    case STANDBY -> standby.add(Integer.parseUnsignedInt(mode.subject()));
                    case DISABLED -> disabled.add(mode.subject());
                    case FROZEN -> frozen.add(mode.subject());
                    case PREFERRED -> preferred.put(mode.subject(), setting.value());
                }
            }
        });
        return new MaintenanceState(standby, disabled, frozen, preferred);
    }

    void write(Encoder out) {
        out.putShort(settings.size());
        settings.forEach((mode, setting) -> out.putUtf(mode.kind().name())
                .putUtf(mode.subject())
                .putInt(setting.value())
                .putLong(setting.revision()));
    }

    /**
     * Decodes the modes.
     *
     * @throws java.nio.BufferUnderflowException if the input is truncated
     * @throws IllegalArgumentException if it has invalid text or an unknown kind
     */
    static MaintenanceModes read(Decoder in, long maxRevision) throws IOException {
        Map<Mode, Setting> settings = new HashMap<>();
        for (int left = in.getUnsignedShort(); left > 0; left--) {
            Mode mode = new Mode(Kind.valueOf(in.getUtf()), in.getUtf());
            Setting setting = new Setting(in.getInt(), in.getLong());
            if (!mode.isValid() || setting.revision() < 1 || setting.revision() > maxRevision) {
                throw new IOException("it has an invalid maintenance mode");
            }
            settings.put(mode, setting);
        }
        return new MaintenanceModes(settings);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof MaintenanceModes modes && settings.equals(modes.settings);
    }

    @Override
    public int hashCode() {
        return settings.hashCode();
    }

    @Override
    public String toString() {
        return settings.toString();
    }
}
