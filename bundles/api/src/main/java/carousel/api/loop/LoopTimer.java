package carousel.api.loop;

import org.osgi.annotation.versioning.ProviderType;

/** A reusable one-shot timer of an {@link EventLoop}. Use it only on the event loop. */
@ProviderType
public interface LoopTimer {
    /**
     * Starts the timer. If it is already running, the new delay replaces the old one.
     *
     * @param delayNanos the delay from now, 0 or more
     */
    void start(long delayNanos);

    /** Stops the timer. Does nothing if it is not running. */
    void cancel();

    /** Returns whether the timer has been started and has neither fired nor been cancelled. */
    boolean isRunning();
}
