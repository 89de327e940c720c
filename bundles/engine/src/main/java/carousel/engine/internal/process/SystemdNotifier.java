package carousel.engine.internal.process;

import carousel.api.internal.SubsystemLog;
import carousel.api.internal.os.LocalDatagrams;
import carousel.api.internal.os.LocalDatagrams.LocalDatagramSocket;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Reports the node's state to systemd (sd_notify(3)) if the environment names a notification socket. Like Corosync, the
 * node reports that it is ready after every completed service synchronisation.
 */
public final class SystemdNotifier {
    /** The environment variable that holds the socket's address. */
    public static final String ADDRESS_VARIABLE = "NOTIFY_SOCKET";

    private static final Logger LOG = SubsystemLog.of("MAIN");

    /** The time in which a stopping node must report again or exit. It equals the unit's {@code TimeoutStopSec}. */
    private static final long EXTENSION_MICROS = 60_000_000;

    /** About ten seconds of extensions. Fewer failures are normal, because systemd reads nothing while it reloads. */
    private static final int REPORTED_FAILURES = 400;

    private final AtomicInteger failedExtensions = new AtomicInteger();
    private volatile boolean isStopping;
    private final @Nullable String address;
    private final Supplier<@Nullable LocalDatagrams> datagrams;

    /**
     * @param address the notification socket; null or empty if there is none
     * @param datagrams supplies the service that sends to the socket, or null while that service is unavailable
     */
    public SystemdNotifier(@Nullable String address, Supplier<@Nullable LocalDatagrams> datagrams) {
        this.address = address;
        this.datagrams = datagrams;
    }

    public void ready() {
        if (!isStopping) {
            send("READY=1");
        }
    }

    public void stopping() {
        isStopping = true;
        send("STOPPING=1");
    }

    /** Reports that the node waits for its applications, and extends the timeout of the stop. Call it repeatedly. */
    public void draining() {
        isStopping = true;
        String failure = trySend("STOPPING=1\nEXTEND_TIMEOUT_USEC=" + EXTENSION_MICROS);
        if (failure == null) {
            failedExtensions.set(0);
        } else if (failedExtensions.incrementAndGet() == REPORTED_FAILURES) {
            LOG.warn("Cannot extend the stop timeout of the service manager at {}: {}", address, failure);
        }
    }

    /** Sends a state without blocking. Logs a failure, because the service manager may be waiting for the state. */
    private void send(String state) {
        String failure = trySend(state);
        if (failure != null) {
            LOG.warn("Cannot notify the service manager at {} of {}: {}", address, state, failure);
        }
    }

    /** Returns why the state could not be sent, or null. */
    private @Nullable String trySend(String state) {
        if (address == null || address.isEmpty()) {
            return null;
        }
        LocalDatagrams service = datagrams.get();
        if (service == null) {
            return "the bundle carousel.native is not active";
        }
        try (LocalDatagramSocket socket = service.connect(address)) {
            socket.send(state.getBytes(StandardCharsets.US_ASCII));
            return null;
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        }
    }
}
