package carousel.service.maglev.internal.common.reconcile;

/**
 * A summary of a pool's lookup table.
 *
 * @param size the number of slots
 * @param minSlots the smallest slot count among the backends that have slots
 * @param maxSlots the largest slot count of a backend
 * @param changed the number of slots whose backend changed in the last rebuild
 * @param rebuilds the number of times that the table was built
 * @param buildMicros the duration of the last rebuild
 * @param digest the SHA-256 of the slots; equal on all nodes at the same epoch
 */
public record PoolReport(
        int size, int minSlots, int maxSlots, int changed, long rebuilds, long buildMicros, String digest) {}
