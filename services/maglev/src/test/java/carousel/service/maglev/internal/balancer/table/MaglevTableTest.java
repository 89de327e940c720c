package carousel.service.maglev.internal.balancer.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.maglev.LookupTable;
import java.nio.IntBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests shares and slot movement. "carousel verify maglev" checks whole tables against test vectors. */
class MaglevTableTest {
    private static List<String> names(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> "10.1.%d.%d:80".formatted(i / 256, i % 256))
                .sorted()
                .toList();
    }

    private static int[] ones(int count) {
        int[] weights = new int[count];
        Arrays.fill(weights, 1);
        return weights;
    }

    private static int[] shares(LookupTable table, int count) {
        int[] shares = new int[count];
        for (int slot = 0; slot < table.size(); slot++) {
            shares[table.backend(slot)]++;
        }
        return shares;
    }

    @ParameterizedTest
    @ValueSource(ints = {251, 16381, 65537})
    void equalBackendsGetEqualShares(int size) {
        for (int count = 1; count <= Math.min(size, 1000); count += 1 + count / 7) {
            int[] shares = shares(MaglevTable.fill(names(count), ones(count), size), count);
            int max = Arrays.stream(shares).max().orElseThrow();
            int min = Arrays.stream(shares).min().orElseThrow();
            assertTrue(max - min <= 1, count + " backends: " + min + " to " + max);
        }
    }

    @Test
    void sharesFollowWeights() {
        Random random = new Random(20);
        for (int count = 2; count <= 200; count += 9) {
            int[] weights = random.ints(count, 0, 8).toArray();
            weights[0] = 7;
            double sum = Arrays.stream(weights).sum();
            int[] shares = shares(MaglevTable.fill(names(count), weights, 65537), count);
            for (int i = 0; i < count; i++) {
                double due = 65537 * weights[i] / sum;
                assertTrue(
                        Math.abs(shares[i] - due) <= 1 + due / 100, count + " backends: " + shares[i] + " for " + due);
            }
        }
    }

    @Test
    void equalRatiosGiveEqualTables() {
        List<String> names = names(3);
        assertEquals(
                MaglevTable.fill(names, new int[] {1, 2, 5}, 65537).slots(),
                MaglevTable.fill(names, new int[] {13_000, 26_000, 65_000}, 65537)
                        .slots());
    }

    /** Within 1.2 times what others measured for the same names, sizes and numbers of failures. */
    @ParameterizedTest
    @CsvSource({"1, 0.57", "10, 2.28", "100, 3.50", "200, 3.45"})
    void movesFewSlotsOfRemainingBackends(int failed, double percent) {
        List<String> names = names(1000);
        LookupTable before = MaglevTable.fill(names, ones(1000), 65537);
        Random random = new Random(failed);
        double moved = 0;
        int rounds = 10;
        for (int round = 0; round < rounds; round++) {
            int[] weights = ones(1000);
            for (int left = failed; left > 0; ) {
                int one = random.nextInt(1000);
                left -= weights[one];
                weights[one] = 0;
            }
            LookupTable after = MaglevTable.fill(names, weights, 65537);
            moved += IntStream.range(0, 65537)
                    .filter(slot -> weights[before.backend(slot)] == 1 && before.backend(slot) != after.backend(slot))
                    .count();
        }
        double measured = 100 * moved / rounds / 65537;
        assertTrue(measured <= 1.2 * percent && measured > 0, measured + " %");
    }

    @Test
    void tablesWithoutAndWithOneBackend() {
        assertEquals(0, MaglevTable.fill(List.of(), new int[0], 251).size());
        assertEquals(0, MaglevTable.fill(names(2), new int[2], 251).size());
        assertEquals(251, shares(MaglevTable.fill(names(1), ones(1), 251), 1)[0]);
    }

    /** Checks the largest table against a literal implementation of the algorithm with 64-bit numbers. */
    @Test
    void largestTableMatchesReferenceAlgorithm() {
        int size = MaglevTable.MAX_SIZE;
        List<String> names = names(5);
        long[] tried = new long[names.size()];
        int[] slots = new int[size];
        Arrays.fill(slots, -1);
        for (int filled = 0; filled < size; filled++) {
            int backend = filled % names.size();
            byte[] name = names.get(backend).getBytes(StandardCharsets.UTF_8);
            long offset = Long.remainderUnsigned(XxHash64.hash(name, 0), size);
            long skip = Long.remainderUnsigned(XxHash64.hash(name, 1), size - 1L) + 1;
            int slot;
            do {
                slot = (int) ((offset + tried[backend]++ * skip) % size);
            } while (slots[slot] >= 0);
            slots[slot] = backend;
        }
        assertEquals(
                IntBuffer.wrap(slots),
                MaglevTable.fill(names, ones(names.size()), size).slots());
    }

    @Test
    void veryUnequalWeightsGiveTheTableOfTheReferenceAlgorithm() {
        int size = 4093;
        List<String> names = names(1000);
        int[] weights = new Random(1).ints(names.size(), 0, 9).toArray();
        weights[700] = 1000;
        long[] tried = new long[names.size()];
        long[] due = new long[names.size()];
        int[] slots = new int[size];
        Arrays.fill(slots, -1);
        for (int turn = 0, filled = 0; filled < size; turn++) {
            int backend = turn % names.size();
            if (weights[backend] > 0 && (turn / names.size() + 1L) * weights[backend] >= due[backend]) {
                byte[] name = names.get(backend).getBytes(StandardCharsets.UTF_8);
                long offset = Long.remainderUnsigned(XxHash64.hash(name, 0), size);
                long skip = Long.remainderUnsigned(XxHash64.hash(name, 1), size - 1L) + 1;
                int slot;
                do {
                    slot = (int) ((offset + tried[backend]++ * skip) % size);
                } while (slots[slot] >= 0);
                slots[slot] = backend;
                due[backend] += weights[700];
                filled++;
            }
        }
        assertEquals(
                IntBuffer.wrap(slots), MaglevTable.fill(names, weights, size).slots());
    }

    @Test
    void sizesArePrimesWithinLimits() {
        for (int size : new int[] {251, 65537, 655373, 5000011}) {
            assertTrue(MaglevTable.isValidSize(size), "size " + size);
        }
        for (int size : new int[] {-251, 0, 241, 252, 65536, 65539 * 3, 5000077}) {
            assertFalse(MaglevTable.isValidSize(size), "size " + size);
        }
    }

    @ParameterizedTest
    @CsvSource({"'', ef46db3751d8e999", "a, d24ec4f1a98c6e5b", "abc, 44bc2cf5ad770999"})
    void hashIsXxHash64(String text, String hash) {
        assertEquals(hash, "%016x".formatted(XxHash64.hash(text.getBytes(StandardCharsets.UTF_8), 0)));
    }
}
