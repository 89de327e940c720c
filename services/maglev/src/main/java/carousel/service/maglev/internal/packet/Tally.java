package carousel.service.maglev.internal.packet;

import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLongArray;

/** A counter for each constant of an enumeration: one thread counts, any may read. */
@SuppressWarnings("EnumOrdinal") // a map would spread the counters of a packet over many cache lines
final class Tally<E extends Enum<E>> {
    private final Class<E> kind;
    private final AtomicLongArray counts;

    Tally(Class<E> kind) {
        this.kind = kind;
        counts = new AtomicLongArray(kind.getEnumConstants().length);
    }

    /** Needs no atomic addition, which is dear: nobody else writes. */
    void add(E what, long number) {
        int place = what.ordinal();
        counts.setOpaque(place, counts.getPlain(place) + number);
    }

    void increment(E what) {
        add(what, 1);
    }

    /** Writes the counters that are not 0 under their names in small letters. */
    void report(String prefix, Map<String, Long> to) {
        for (E constant : kind.getEnumConstants()) {
            long count = counts.get(constant.ordinal());
            if (count != 0) {
                to.merge(prefix + constant.name().toLowerCase(Locale.ROOT), count, Long::sum);
            }
        }
    }
}
