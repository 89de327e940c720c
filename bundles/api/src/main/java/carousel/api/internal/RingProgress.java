package carousel.api.internal;

/** A ring member that knows when its ring last worked. Use it on the event loop. */
public interface RingProgress {
    /** Returns the time since the token last visited a synchronised ring in which no member was stuck on a message. */
    long sinceProgressNanos();
}
