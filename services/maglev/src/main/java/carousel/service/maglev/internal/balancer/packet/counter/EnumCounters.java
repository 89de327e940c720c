package carousel.service.maglev.internal.balancer.packet.counter;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.Locale;
import java.util.Map;

/** One counter for each constant of an enum. One thread writes, and any thread may read. */
@SuppressWarnings("EnumOrdinal") // An array indexed by ordinal touches fewer cache lines than a map.
public final class EnumCounters<E extends Enum<E>> {
    private static final VarHandle COUNT = MethodHandles.arrayElementVarHandle(long[].class);

    private final Class<E> kind;
    private final long[] counts;

    EnumCounters(Class<E> kind) {
        this.kind = kind;
        counts = new long[kind.getEnumConstants().length];
    }

    /**
     * Adds to a counter non-atomically. This is safe because only one thread writes; other threads see the new value
     * once that thread releases the packet forwarder's lock.
     */
    public void add(E what, long number) {
        counts[what.ordinal()] += number;
    }

    public void increment(E what) {
        add(what, 1);
    }

    /** Adds the nonzero counters to the map under their lower-case names. */
    void report(String prefix, Map<String, Long> to) {
        for (E constant : kind.getEnumConstants()) {
            long count = (long) COUNT.getVolatile(counts, constant.ordinal());
            if (count != 0) {
                to.merge(prefix + constant.name().toLowerCase(Locale.ROOT), count, Long::sum);
            }
        }
    }
}
