package carousel.service.maglev.xdp.internal;

import carousel.api.internal.maglev.SharedFlows.Phase;
import java.nio.ByteBuffer;
import java.util.List;

/** The BPF map {@code connections}. An entry holds a tag, the last packet's time, the state and the backend's row. */
final class ConnectionTable extends BucketTable {
    static final int CONNECTIONS_PER_BUCKET = 8;

    private static final int STATE_SHIFT = 14;
    private static final int STATE_MASK = 3;
    private static final int SEEN_SHIFT = 16;
    private static final int SEEN_MASK = 0x1ff;
    private static final int TAG_SHIFT = 25;

    /** Indexed by the XDP program's connection state. */
    private static final List<Phase> PHASES = List.of(Phase.SYN, Phase.OPEN, Phase.CLOSING, Phase.DATAGRAM);

    /** The lifetime of an entry, indexed by its connection state, in units of 2^32 ns (about 4.3 s). */
    private static final int[] LIFETIMES = {14, 210, 3, 14};

    private static final int UNIT_SHIFT = 32;

    /**
     * How much newer than the start of a sweep an entry's timestamp may be, in units of 2^32 ns. The XDP program keeps
     * updating entries during the sweep.
     */
    private static final int MAX_CLOCK_LEAD = 8;

    ConnectionTable(ByteBuffer connections) {
        super(connections, TAG_SHIFT);
    }

    private static int state(long entry) {
        return (int) (entry >>> STATE_SHIFT) & STATE_MASK;
    }

    /** Returns the age in units of 2^32 ns. It is negative if the entry is newer than {@code nanoTime}. */
    private static int age(long entry, long nanoTime) {
        int now = (int) (nanoTime >>> UNIT_SHIFT);
        return ((now + MAX_CLOCK_LEAD - (int) (entry >>> SEEN_SHIFT)) & SEEN_MASK) - MAX_CLOCK_LEAD;
    }

    @Override
    boolean isLive(long entry, long nanoTime) {
        return age(entry, nanoTime) <= LIFETIMES[state(entry)];
    }

    @Override
    int remainingSeconds(long entry, long nanoTime) {
        long ageSeconds = ((long) Math.max(0, age(entry, nanoTime)) << UNIT_SHIFT) / NANOS_PER_SECOND;
        return (int) Math.max(0, phase(entry).lifetimeSeconds() - ageSeconds);
    }

    @Override
    Phase phase(long entry) {
        return PHASES.get(state(entry));
    }

    @Override
    long timeAndPhase(Phase phase, int remainingSeconds, long nanoTime) {
        long seen = (nanoTime - (phase.lifetimeSeconds() - remainingSeconds) * NANOS_PER_SECOND) >>> UNIT_SHIFT;
        return ((seen & SEEN_MASK) << SEEN_SHIFT) | ((long) PHASES.indexOf(phase) << STATE_SHIFT);
    }

    /**
     * Returns the number of live flows of each backend, indexed by the backend's row in the BPF map {@code backends}.
     */
    int[] count(long nanoTime) {
        int[] counts = new int[BackendRows.ROWS];
        forEach(nanoTime, (key, entry) -> counts[row(entry)]++);
        return counts;
    }
}
