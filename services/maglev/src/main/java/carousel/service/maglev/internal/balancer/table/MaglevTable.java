package carousel.service.maglev.internal.balancer.table;

import carousel.api.internal.maglev.LookupTable;
import java.math.BigInteger;
import java.util.List;

/**
 * Builds Maglev lookup tables. Backends take turns in name order, and each claims the next free slot of its own
 * permutation. Backends with lower weights skip some turns. Shares therefore follow the weights, and few slots move
 * when a backend is added or removed.
 */
public final class MaglevTable {
    /** The default number of slots. */
    public static final int DEFAULT_SIZE = 65_537;

    /** The minimum number of slots. */
    public static final int MIN_SIZE = 251;

    /** The maximum number of slots. */
    public static final int MAX_SIZE = 5_000_011;

    /** The maximum weight of a backend. */
    public static final int MAX_WEIGHT = 65_535;

    /** The number of leading slots that NAT uses, because nft takes too long for more. */
    public static final int MAX_NAT_SLOTS = 16_384;

    /** The steps are wide, because another size moves most flows. */
    private static final List<Integer> NAT_SIZES = List.of(1021, 4093, 16_381);

    private static final int MIN_NAT_SLOTS_PER_BACKEND = 63;

    private static final int CERTAINTY = 30;

    private MaglevTable() {}

    /** Returns whether the size is in range and prime. Only a prime lets every permutation reach every slot. */
    public static boolean isValidSize(int size) {
        return size >= MIN_SIZE && size <= MAX_SIZE && BigInteger.valueOf(size).isProbablePrime(CERTAINTY);
    }

    /** Returns the default number of slots for a pool that uses NAT. Each slot costs nft and the kernel much more. */
    public static int natSize(int backends) {
        return NAT_SIZES.stream()
                .filter(size -> size / MIN_NAT_SLOTS_PER_BACKEND >= backends)
                .findFirst()
                .orElse(NAT_SIZES.getLast());
    }

    /**
     * Builds a table.
     *
     * @param names unique and sorted by their bytes; at most {@code size} names
     * @param weights one non-negative weight per name; a backend with weight 0 gets no slot
     * @param size a prime
     * @return each slot's index in {@code names}; an empty table if all weights are 0
     */
    public static LookupTable fill(List<String> names, int[] weights, int size) {
        int maxWeight = 0;
        for (int weight : weights) {
            maxWeight = Math.max(maxWeight, weight);
        }
        return maxWeight == 0
                ? LookupTable.EMPTY
                : new LookupTable(new TableBuilder(names, weights, maxWeight, size).finish());
    }
}
