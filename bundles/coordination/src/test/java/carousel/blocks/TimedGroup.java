package carousel.blocks;

import carousel.blocks.internal.replication.Environment;
import carousel.itest.doubles.SimulatedGroup;
import java.util.List;

/** A simulated group whose steps also run the threads of its processes, and in which time can pass. */
public final class TimedGroup extends SimulatedGroup {
    private final SimulatedThreads threads = new SimulatedThreads(random());

    private Runnable check = () -> {};

    public TimedGroup(long seed, int nodes) {
        super(seed, nodes);
    }

    @Override
    protected void addActions(List<Runnable> possible) {
        check.run();
        threads.addRunnable(possible);
    }

    /** Runs a check of invariants between any two steps. */
    public void checkAtEveryStep(Runnable invariants) {
        check = invariants;
    }

    /** Returns the simulated time. It passes only in {@link #advance}. */
    public long clockMillis() {
        return threads.clockMillis();
    }

    /** Returns the threads and timers of a process with a heap of 256 MiB. */
    public Environment environment() {
        return threads.newProcess(256 << 20);
    }

    /** Returns the threads and timers of all processes. */
    public SimulatedThreads threads() {
        return threads;
    }

    /** Lets time pass, and runs all actions that are pending or become due. */
    public void advance(long millis) {
        long endMillis = clockMillis() + millis;
        do {
            settle();
        } while (threads.runNextTimer(endMillis));
    }
}
