package carousel.itest.doubles;

import java.io.PrintStream;
import java.util.Iterator;
import java.util.stream.IntStream;

/**
 * Chooses the seeds of a randomised test. A build always runs the same ones. {@code ./carousel explore} replaces them
 * through the system properties {@code carousel.firstSeed} and {@code carousel.seeds}.
 */
public final class Seeds {
    private static final String FIRST_SEED = "carousel.firstSeed";
    private static final String COUNT = "carousel.seeds";

    private Seeds() {}

    /** Returns consecutive seeds, followed by the seeds that have once found a fault. */
    public static Iterable<Integer> range(int first, int count, int... regressions) {
        if (isExploring()) {
            int firstNew = Integer.parseInt(System.getProperty(FIRST_SEED));
            return reported(firstNew, Integer.parseInt(System.getProperty(COUNT, "1")), System.out);
        }
        return IntStream.concat(IntStream.range(first, first + count), IntStream.of(regressions))
                .boxed()
                .toList();
    }

    /** Returns whether the seeds are replaced. A test cannot then expect that they cover particular events. */
    public static boolean isExploring() {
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
