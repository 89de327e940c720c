package carousel.sam;

import carousel.sam.protocol.Frame;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Connects a supervised application to the node that started it. This class provides the calls that libsam offers to
 * its child process, and is thread-safe.
 *
 * <pre>{@code
 * Sam sam = Sam.current();
 * byte[] state = sam.data();
 * sam.onHealthCheck(() -> queue.isMoving());
 * sam.start();
 * }</pre>
 *
 * <p>{@link #start}, {@link #stop} and {@link #store} block until the supervisor responds, without a timeout. If the
 * connection is lost, the client reconnects and repeats pending requests.
 */
public final class Sam implements AutoCloseable {
    /** The maximum size of the data for {@link #store}: 1 MiB. */
    public static final int MAX_DATA_BYTES = Frame.MAX_DATA_BYTES;

    private static final String DIRECTORY_VARIABLE = "CAROUSEL_SAM";
    private static final String INSTANCE_VARIABLE = "CAROUSEL_SAM_INSTANCE";
    private static final String TOKEN_VARIABLE = "CAROUSEL_SAM_FENCING_TOKEN";

    private static @Nullable Sam current;

    /** The lifecycle state, which determines the calls that are allowed. */
    private enum Phase {
        REGISTERED,
        STARTING,
        STARTED,
        CLOSED
    }

    private final SupervisorLink supervisor;
    private Phase phase = Phase.REGISTERED;
    private @Nullable Heartbeat heartbeat;
    private @Nullable BooleanSupplier healthCheck;

    Sam(SupervisorLink supervisor) {
        this.supervisor = supervisor;
    }

    /** Returns whether this process was started by a node. */
    public static boolean isSupervised() {
        return System.getenv(DIRECTORY_VARIABLE) != null;
    }

    /** Preloads the classes that {@link #current} needs, by opening and closing a connection. */
    static void prepare() {
        String directory = System.getenv(DIRECTORY_VARIABLE);
        if (directory != null) {
            SupervisorLink.prepare(Path.of(directory));
        }
    }

    /**
     * Returns the connection to this process's supervisor. The first call connects and blocks for up to 30 seconds.
     * Later calls return the same object.
     *
     * @throws SamException LIBRARY if the process was not started by a node, the node does not respond in time, or the
     *     thread is interrupted
     */
    public static synchronized Sam current() {
        Sam known = current;
        if (known != null) {
            return known;
        }
        String directory = System.getenv(DIRECTORY_VARIABLE);
        String instance = System.getenv(INSTANCE_VARIABLE);
        if (directory == null || instance == null) {
            throw new SamException(
                    SamException.LIBRARY,
                    "This program was not started by a node: the environment has no " + DIRECTORY_VARIABLE + ".");
        }
        known = new Sam(SupervisorLink.open(Path.of(directory), Integer.parseInt(instance)));
        current = known;
        return known;
    }

    /** Returns the instance number: 1 for the application's first process, 2 for the next, and so on. */
    public int instance() {
        return supervisor.instance();
    }

    /**
     * Returns the fencing token of a singleton, or 0 for other applications. It is higher than the token of every
     * earlier instance on any node, so a shared resource can reject the requests of those instances.
     */
    public long fencingToken() {
        return Long.parseLong(System.getenv().getOrDefault(TOKEN_VARIABLE, "0"));
    }

    /** Returns the maximum time allowed between two heartbeats, or 0 if no heartbeats are required. */
    public long intervalMillis() {
        return supervisor.intervalMillis();
    }

    /**
     * Returns whether the node is quorate, as last reported by the supervisor. If the ring uses leases, each call also
     * checks the node's lease against the clock, so the result becomes false even while the node is frozen.
     */
    public boolean isQuorate() {
        return supervisor.isQuorate();
    }

    /** Returns a copy of the data that this or an earlier run of the application last stored; empty if none. */
    public byte[] data() {
        return supervisor.data();
    }

    /**
     * Stores data that survives restarts of the application, replacing the previous data. Blocks until the supervisor
     * has received it. The data is kept in the node's memory and is lost when the node stops.
     *
     * @throws SamException TOO_BIG for more than {@value #MAX_DATA_BYTES} bytes, or if the data of all applications
     *     would exceed 1/8 of the node's heap, in which case the earlier data stays; BAD_HANDLE after {@link #close}
     */
    public synchronized void store(byte[] data) throws InterruptedException {
        require(phase != Phase.CLOSED, "store", "the client is closed");
        if (data.length > MAX_DATA_BYTES) {
            throw new SamException(
                    SamException.TOO_BIG,
                    "The data has " + data.length + " bytes, expected at most " + MAX_DATA_BYTES + ".");
        }
        supervisor.store(data.clone());
    }

    /**
     * Sets a health check and enables automatic heartbeats. After {@link #start}, a background thread runs the check
     * once per interval and sends heartbeats. If the check returns false, throws or hangs, the heartbeats stop and the
     * supervisor terminates the process.
     *
     * @throws SamException BAD_HANDLE if monitoring is started or this object is closed; INVALID_PARAM if the
     *     application has no health check interval
     */
    public synchronized void onHealthCheck(BooleanSupplier isHealthy) {
        require(phase == Phase.REGISTERED, "onHealthCheck", "it must be called before start");
        if (intervalMillis() == 0) {
            throw new SamException(
                    SamException.INVALID_PARAM,
                    "The application has no health check interval. Set \"health: heartbeat\" in its settings.");
        }
        healthCheck = isHealthy;
    }

    /**
     * Reports that the application is ready, and starts health monitoring. If the application requires quorum, this
     * method blocks until the node is quorate. Other threads can call {@link #store} in the meantime.
     *
     * @throws SamException BAD_HANDLE if monitoring is already started or this object is closed
     */
    public void start() throws InterruptedException {
        synchronized (this) {
            require(phase == Phase.REGISTERED, "start", "monitoring is already started or the client is closed");
            phase = Phase.STARTING;
        }
        boolean isStarted = false;
        try {
            supervisor.start();
            isStarted = true;
        } finally {
            started(isStarted);
        }
    }

    private synchronized void started(boolean isStarted) {
        phase = isStarted ? Phase.STARTED : Phase.REGISTERED;
        BooleanSupplier isHealthy = healthCheck;
        if (isStarted && isHealthy != null) {
            heartbeat = new Heartbeat(isHealthy, intervalMillis(), supervisor);
            heartbeat.start();
        }
    }

    /**
     * Stops health monitoring, so that the process can exit cleanly. Blocks until the supervisor has confirmed.
     *
     * @throws SamException BAD_HANDLE if monitoring is not started
     */
    public synchronized void stop() throws InterruptedException {
        require(phase == Phase.STARTED, "stop", "monitoring is not started");
        Heartbeat beating = heartbeat;
        if (beating != null) {
            beating.stop();
            heartbeat = null;
        }
        phase = Phase.REGISTERED;
        supervisor.stop();
    }

    /**
     * Sends one heartbeat, without waiting for a response. An application that does not use {@link #onHealthCheck} must
     * call this at least once per interval.
     *
     * @throws SamException BAD_HANDLE if monitoring is not started
     */
    public synchronized void heartbeat() {
        require(phase == Phase.STARTED, "heartbeat", "monitoring is not started");
        supervisor.beat();
    }

    /**
     * Requests that the supervisor kill this process and not restart it. Does not wait for a response.
     *
     * @throws SamException INVALID_PARAM unless the application is configured with {@code cmap: yes}; BAD_HANDLE after
     *     {@link #close}
     */
    public synchronized void markFailed() {
        require(phase != Phase.CLOSED, "markFailed", "the client is closed");
        if (!supervisor.publishesKeys()) {
            throw new SamException(
                    SamException.INVALID_PARAM, "Only an application with \"cmap: yes\" can be marked as failed.");
        }
        supervisor.fail();
    }

    /**
     * Ends the use of this object. If monitoring is started, this method first calls {@link #stop}.
     *
     * @throws SamException BAD_HANDLE if this object is already closed, or a call of {@link #start} is in progress
     */
    @Override
    public synchronized void close() {
        require(
                phase != Phase.CLOSED && phase != Phase.STARTING,
                "close",
                "the client is closed or start() is still running");
        try {
            if (phase == Phase.STARTED) {
                stop();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        phase = Phase.CLOSED;
    }

    private static void require(boolean isAllowed, String call, String reason) {
        if (!isAllowed) {
            throw new SamException(SamException.BAD_HANDLE, "Cannot call " + call + ": " + reason + ".");
        }
    }
}
