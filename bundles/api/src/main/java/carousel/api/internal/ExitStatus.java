package carousel.api.internal;

/** The exit statuses of a node that cannot run. The numbers are the same as Corosync's. */
public final class ExitStatus {
    /** A log file cannot be written. */
    public static final int LOGGING = 7;

    /** The configuration is invalid or cannot be read. */
    public static final int CONFIGURATION = 8;

    /** A fatal error occurred. */
    public static final int FATAL = 15;

    /** The state directory cannot be used. */
    public static final int STATE_DIRECTORY = 16;

    /** Another Carousel node or Corosync daemon already uses the local sockets. */
    public static final int ALREADY_RUNNING = 18;

    /** A service cannot start. */
    public static final int SERVICE = 20;

    /** The ring id cannot be stored. */
    public static final int RING_ID = 21;

    private ExitStatus() {}
}
