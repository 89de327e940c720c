package carousel.service.sam.internal.singleton.placement;

import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * What an instance of a singleton occupies on a node, apart from its processes.
 *
 * @param units its systemd units, which no singleton of another name may use at the same time
 * @param resetMillis the time after the end of its lease in which the watchdog resets the node, unless the node has
 *     released everything. It is 0 if killing the processes is enough, or if the node has no watchdog
 * @param fencing whether a successor can do without that time
 */
public record Resources(List<String> units, long resetMillis, Fencing fencing) {
    private static final long MAX_RESET_MILLIS = TimeUnit.DAYS.toMillis(1);

    /** How a successor can exclude an instance that is not released. The ordinals are part of the wire format. */
    public enum Fencing {
        /** It has to wait for the release or for the reset. */
        NONE,
        /** The node's instances reserve their disks, and have no other part that needs the watchdog. */
        RESERVATION,
        /** Such an instance has failed and has been killed, but still has its mounts. A successor may take its disks. */
        ABANDONED
    }

    /** Creates the resources of a singleton without reservations. */
    public Resources(List<String> units, long resetMillis) {
        this(units, resetMillis, Fencing.NONE);
    }

    public Resources with(Fencing next) {
        return new Resources(units, resetMillis, next);
    }

    /** Writes the field {@code fencing}, which has its own place in a report. */
    @SuppressWarnings("EnumOrdinal")
    static void writeFencing(Map<String, Resources> all, Encoder out) {
        out.putShort(all.size());
        all.forEach((name, resources) -> out.putUtf(name).putByte(resources.fencing.ordinal()));
    }

    /** Adds that field to the result of {@link #read}. A value of a later release counts as none. */
    @SuppressWarnings("EnumOrdinal")
    static void readFencing(Map<String, Resources> all, Decoder in) {
        for (int left = in.getUnsignedShort(); left > 0; left--) {
            String name = in.getUtf();
            int value = in.getUnsignedByte();
            if (value < Fencing.values().length) {
                all.computeIfPresent(name, (same, resources) -> resources.with(Fencing.values()[value]));
            }
        }
    }

    static void write(Map<String, Resources> all, Encoder out) {
        out.putShort(all.size());
        all.forEach((name, resources) -> {
            out.putUtf(name).putLong(resources.resetMillis).putShort(resources.units.size());
            resources.units.forEach(out::putUtf);
        });
    }

    static Map<String, Resources> read(Decoder in) throws IOException {
        Map<String, Resources> all = new HashMap<>();
        for (int left = in.getUnsignedShort(); left > 0; left--) {
            String name = in.getUtf();
            long resetMillis = in.getLong();
            if (resetMillis < 0 || resetMillis > MAX_RESET_MILLIS) {
                throw new IOException(
                        "it has the watchdog time " + resetMillis + " ms, expected 0 to " + MAX_RESET_MILLIS);
            }
            List<String> units = new ArrayList<>();
            for (int count = in.getUnsignedShort(); count > 0; count--) {
                units.add(in.getUtf());
            }
            all.put(name, new Resources(units, resetMillis));
        }
        return all;
    }
}
