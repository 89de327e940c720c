package carousel.service.maglev.xdp.internal;

import carousel.api.internal.maglev.LookupTable;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Allocates space in the BPF map {@code slots}, which holds the lookup tables of all pools. A changed table is written
 * to a new location, because packets may still use the old one. Unchanged tables do not move.
 */
final class SlotSpace {
    /** Returned if a table does not fit. */
    static final int NO_SPACE = -1;

    private final ByteBuffer slots;
    private final int capacity;
    private Map<String, Placed> current = new HashMap<>();

    /** A lookup table stored from slot {@code first} on. {@code rows} are its backends' rows in the BPF map. */
    private record Placed(LookupTable table, List<Integer> rows, int first) {
        boolean holds(LookupTable other, List<Integer> otherRows) {
            return table == other && rows.equals(otherRows);
        }
    }

    SlotSpace(ByteBuffer slots, int capacity) {
        this.slots = slots;
        this.capacity = capacity;
    }

    private SortedMap<Integer, Integer> gaps() {
        SortedMap<Integer, Integer> gaps = new TreeMap<>();
        int first = 0;
        for (Placed placed : current.values().stream()
                .sorted(Comparator.comparingInt(Placed::first))
                .toList()) {
            if (placed.first > first) {
                gaps.put(first, placed.first - first);
            }
            first = placed.first + placed.table.size();
        }
        gaps.put(first, capacity - first);
        return gaps;
    }

    /**
     * The table allocations for a new forwarding state. The current state's space stays reserved until {@link #commit}.
     */
    final class Change {
        private final Map<String, Placed> next = new HashMap<>();

        /** The lengths of the free ranges, by their first slot. */
        private final SortedMap<Integer, Integer> gaps = gaps();

        /** Places a pool's table and returns its first slot, or {@link #NO_SPACE} if it does not fit. */
        int place(String pool, LookupTable table, List<Integer> rows) {
            if (table.size() == 0) {
                return 0;
            }
            Placed before = current.get(pool);
            if (before != null && before.holds(table, rows)) {
                next.put(pool, before);
                return before.first;
            }
            int first = takeSpace(table.size());
            if (first != NO_SPACE) {
                for (int slot = 0; slot < table.size(); slot++) {
                    slots.putShort(
                            (first + slot) * Short.BYTES,
                            rows.get(table.backend(slot)).shortValue());
                }
                next.put(pool, new Placed(table, rows, first));
            }
            return first;
        }

        private int takeSpace(int wanted) {
            int first = gaps.entrySet().stream()
                    .filter(gap -> gap.getValue() >= wanted)
                    .map(Map.Entry::getKey)
                    .findFirst()
                    .orElse(NO_SPACE);
            Integer length = gaps.remove(first);
            if (length != null && length > wanted) {
                gaps.put(first + wanted, length - wanted);
            }
            return first;
        }

        /** Frees the previous state's space. Call when no packet uses that state any more. */
        void commit() {
            current = next;
        }
    }
}
