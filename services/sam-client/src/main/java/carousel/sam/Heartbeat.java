package carousel.sam;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Sends four heartbeats per interval, and runs the application's health check before every fourth. Both happen on one
 * thread, so a health check that hangs stops the heartbeats.
 *
 * <p>The client library uses no lambdas, because the first one adds several milliseconds to an application's startup.
 */
final class Heartbeat implements Runnable {
    private static final int BEATS_PER_INTERVAL = 4;

    private final BooleanSupplier isHealthy;
    private final long periodNanos;
    private final SupervisorLink supervisor;

    /** Guarded by this. */
    private boolean stopped;

    Heartbeat(BooleanSupplier isHealthy, long intervalMillis, SupervisorLink supervisor) {
        this.isHealthy = isHealthy;
        this.periodNanos = TimeUnit.MILLISECONDS.toNanos(intervalMillis) / BEATS_PER_INTERVAL;
        this.supervisor = supervisor;
    }

    void start() {
        Thread thread = new Thread(this, "carousel-sam-health");
        thread.setDaemon(true);
        thread.start();
    }

    /** Stops the thread. An interrupt is not used, because it would close the channel if the thread is writing. */
    synchronized void stop() {
        stopped = true;
        notifyAll();
    }

    @Override
    public void run() {
        while (isHealthy.getAsBoolean()) {
            for (int i = 0; i < BEATS_PER_INTERVAL; i++) {
                supervisor.beat();
                if (awaitNextBeat()) {
                    return;
                }
            }
        }
        System.err.println("carousel-sam: the health check returned false; heartbeats have stopped");
    }

    private synchronized boolean awaitNextBeat() {
        long end = System.nanoTime() + periodNanos;
        try {
            for (long left = periodNanos; left > 0 && !stopped; left = end - System.nanoTime()) {
                TimeUnit.NANOSECONDS.timedWait(this, left);
            }
        } catch (InterruptedException e) {
            return true;
        }
        return stopped;
    }
}
