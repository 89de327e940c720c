package carousel.service.sam.internal.application;

import carousel.itest.doubles.ManualLoop;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;

public final class WakeUps {
    private WakeUps() {}

    /** Lets a minute pass, and returns at how many different times a timer has expired. */
    public static int inAMinute(ManualLoop loop) {
        long endNanos = loop.nanoTime() + TimeUnit.MINUTES.toNanos(1);
        Set<Long> times = new HashSet<>();
        while (loop.expireNext(endNanos - loop.nanoTime())) {
            times.add(loop.nanoTime());
        }
        loop.advanceNanos(endNanos - loop.nanoTime());
        return times.size();
    }
}
