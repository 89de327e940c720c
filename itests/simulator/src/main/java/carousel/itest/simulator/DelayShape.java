package carousel.itest.simulator;

import java.util.Random;

/** The distribution of the network delay between its lower and upper bounds. */
public enum DelayShape {
    /** All delays between the bounds are equally likely. */
    UNIFORM {
        @Override
        long nanos(Random random, long minNanos, long maxNanos) {
            return minNanos + (long) (random.nextDouble() * (maxNanos - minNanos));
        }
    },
    /**
     * Most delays are near the lower bound. The mean lies a third of the way to the upper bound, which can be exceeded.
     */
    EXPONENTIAL {
        @Override
        long nanos(Random random, long minNanos, long maxNanos) {
            return minNanos + (long) (-Math.log(1 - random.nextDouble()) * (maxNanos - minNanos) / 3);
        }
    },
    /**
     * Most delays are near the middle. Each bound is two standard deviations away. No delay is below the lower bound.
     */
    NORMAL {
        @Override
        long nanos(Random random, long minNanos, long maxNanos) {
            double middle = (minNanos + maxNanos) / 2.0;
            return Math.max(minNanos, (long) (middle + random.nextGaussian() * (maxNanos - minNanos) / 4));
        }
    };

    abstract long nanos(Random random, long minNanos, long maxNanos);
}
