package carousel.itest.simulator.release;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The seeds of a release, and how many of them may have a miss. See {@code
 * itests/simulator/spec/simulated-properties.md}.
 */
public final class ReleaseCriterion {
    public static final int LINK_SEEDS = 3000;

    private static final int MISSES_PER_THOUSAND = 3;
    /** The seeds of tests and explorations lie below this one. */
    private static final long FIRST_SEED = 10_000_000_000L;

    private static final long SEEDS_PER_VERSION = 100_000;
    private static final Pattern VERSION = Pattern.compile("(\\d{1,3})\\.(\\d{1,3})\\.(\\d{1,3})(?:[-+].*)?");

    private ReleaseCriterion() {}

    /**
     * Returns the first link seed of a version. A suffix such as the commit is ignored, so that no change draws new seeds.
     *
     * @throws IllegalArgumentException if the version does not begin with three numbers
     */
    public static long firstSeed(String version) {
        Matcher parts = VERSION.matcher(version.strip());
        if (!parts.matches()) {
            throw new IllegalArgumentException(
                    "the version is \"" + version + "\", expected three numbers as in 1.2.0");
        }
        long number = 0;
        for (int part = 1; part <= parts.groupCount(); part++) {
            number = 1000 * number + Long.parseLong(parts.group(part));
        }
        return FIRST_SEED + number * SEEDS_PER_VERSION;
    }

    /** Returns how many of these seeds may have a miss. Fewer than 1,000 seeds get the allowance of 1,000. */
    public static long allowedMisses(int seeds) {
        return ((long) MISSES_PER_THOUSAND * Math.max(seeds, 1000) - 1) / 1000;
    }
}
