package carousel.itest.doubles;

import java.io.PrintStream;
import java.util.Iterator;
import java.util.stream.IntStream;

/**
 * Chooses the seeds of a randomised test. A build always runs the same ones. {@code ./carousel explore} replaces them
 * through the system properties {@code carousel.firstSeed} and {@code carousel.seeds}. Plain {@code ./carousel test}
 * sets {@code carousel.quick}, which leaves the first tenth of them.
 */
public final class Seeds {
    private static final String FIRST_SEED = "carousel.firstSeed";
    private static final String COUNT = "carousel.seeds";
    private static final String QUICK = "carousel.quick";

    private Seeds() {}

    /** Returns consecutive seeds, followed by the seeds that have once found a fault. */
    public static Iterable<Integer> range(int first, int count, int... regressions) {
        if (isExploring()) {
            int firstNew = Integer.parseInt(System.getProperty(FIRST_SEED));
            return reported(firstNew, Integer.parseInt(System.getProperty(COUNT, "1")), System.out);
        }
        return IntStream.concat(IntStream.range(first, first + count(count)), IntStream.of(regressions))
                .boxed()
                .toList();
    }

    /** Returns how many of a test's seeds or random rounds to run: all, or in a quick run a tenth, rounded up. */
    public static int count(int all) {
        return Boolean.getBoolean(QUICK) ? (all + 9) / 10 : all;
    }

    /** Returns whether all of a test's own seeds run. Only then can it expect that they cover particular events. */
    public static boolean areComplete() {
        return !isExploring() && !Boolean.getBoolean(QUICK);
    }

    private static boolean isExploring() {
        return System.getProperty(FIRST_SEED) != null;
    }

    /** Prints when a loop begins and finishes each seed, which shows the seed that has thrown or hangs. */
    static Iterable<Integer> reported(int first, int count, PrintStream out) {
        return () -> new Iterator<>() {
            private int begun;
            private int passed;

            @Override
            public boolean hasNext() {
                if (passed < begun) {
                    out.println("passed seed " + (first + passed++));
                }
                return begun < count;
            }

            @Override
            public Integer next() {
                out.println("running seed " + (first + begun));
                return first + begun++;
            }
        };
    }
}
