package carousel.service.maglev.xdp.internal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Assigns each virtual address, by its name, a row of the BPF map {@code service_counters}. The assignments survive a
 * restart of the node, so the counters do not start again at 0.
 */
final class CounterRows {
    static final int ROWS = 4096;

    /** Sets a row's counters to 0. */
    interface Reset {
        void row(int row) throws IOException;
    }

    private final ByteBuffer owners;
    private final Reset reset;
    private final Map<Long, Integer> byOwner = new HashMap<>();

    /** Reads the row assignments that an earlier process left in {@code owners}, the BPF map {@code counter_owners}. */
    CounterRows(ByteBuffer owners, Reset reset) {
        this.owners = owners;
        this.reset = reset;
        for (int row = 0; row < ROWS; row++) {
            long owner = owners.getLong(row * Long.BYTES);
            if (owner != 0) {
                byOwner.put(owner, row);
            }
        }
    }

    /**
     * Returns the counter row of each virtual address. The row of a removed address is reassigned only when no
     * unassigned row is left.
     */
    Map<String, Integer> of(Set<String> names) throws IOException {
        if (names.size() > ROWS) {
            throw new PlaneFullException(names.size(), "virtual addresses", ROWS);
        }
        Map<String, Integer> found = new HashMap<>();
        Set<Long> wanted = new HashSet<>();
        names.forEach(name -> wanted.add(Digest.number(name)));
        Set<Integer> taken = new HashSet<>(byOwner.values());
        for (String name : names) {
            long owner = Digest.number(name);
            Integer row = byOwner.get(owner);
            if (row == null) {
                row = free(taken, wanted);
                taken.add(row);
                reset.row(row);
                owners.putLong(row * Long.BYTES, owner);
                byOwner.put(owner, row);
            }
            found.put(name, row);
        }
        return found;
    }

    private int free(Set<Integer> taken, Set<Long> wanted) {
        for (int row = 0; row < ROWS; row++) {
            if (!taken.contains(row)) {
                return row;
            }
        }
        Map.Entry<Long, Integer> old = byOwner.entrySet().stream()
                .filter(entry -> !wanted.contains(entry.getKey()))
                .findAny()
                .orElseThrow();
        byOwner.remove(old.getKey());
        return old.getValue();
    }
}
