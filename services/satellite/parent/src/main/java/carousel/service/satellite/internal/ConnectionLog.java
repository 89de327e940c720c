package carousel.service.satellite.internal;

import carousel.common.log.LogLimiter;
import carousel.satellite.link.CertificateExpiry;
import carousel.service.satellite.internal.config.Satellite;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the course of connections, and decides which failed attempts and expiring certificates deserve a warning. Use it
 * on the event loop only.
 */
final class ConnectionLog {
    private static final Logger LOG = LoggerFactory.getLogger("SATELLITE");

    /** Connection failures cause a warning only after this time, because a satellite may still be starting. */
    private static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** If two failed connection attempts are further apart than this, they count as separate outages. */
    private static final long MAX_FAILURE_GAP_NANOS = TimeUnit.MINUTES.toNanos(5);

    /** The failed attempts to connect to one satellite. */
    private static final class Outage {
        final long startNanos;
        final LogLimiter authenticationFailures = newLimiter();
        final LogLimiter otherFailures = newLimiter();
        long lastFailureNanos;
        String reportedReason = "";

        Outage(long startNanos) {
            this.startNanos = startNanos;
        }
    }

    private final LongSupplier nanoTime;
    private final EventLog events;
    private final Consumer<String> warnings;
    private final Map<Integer, Outage> outages = new HashMap<>();
    private @Nullable Instant lastExpiryWarning;

    /** @param warnings receives the warnings about certificates */
    ConnectionLog(LongSupplier nanoTime, EventLog events, Consumer<String> warnings) {
        this.nanoTime = nanoTime;
        this.events = events;
        this.warnings = warnings;
    }

    /** Returns the limiter for one recurring problem of a satellite. */
    static LogLimiter newLimiter() {
        return LogLimiter.withBackoff(Duration.ofMinutes(1), Duration.ofHours(1));
    }

    /** Reports a rejected key or certificate immediately, and then at growing intervals. */
    void authenticationFailed(Satellite satellite, String reason) {
        long now = nanoTime.getAsLong();
        LogLimiter backoff = outage(satellite, now).authenticationFailures;
        if (backoff.tryAcquire(now)) {
            warn(EventLog.Kind.AUTHENTICATION_FAILED, satellite, reason + backoff.takeSuffix());
        }
    }

    /** Warns of a failure other than authentication, once per reason, if the outage outlasts the grace period. */
    void connectFailed(Satellite satellite, String reason) {
        long now = nanoTime.getAsLong();
        Outage outage = outage(satellite, now);
        if (now - outage.startNanos >= GRACE_NANOS
                && !reason.equals(outage.reportedReason)
                && outage.otherFailures.tryAcquire(now)) {
            outage.reportedReason = reason;
            warn(EventLog.Kind.UNREACHABLE, satellite, reason);
        }
    }

    private Outage outage(Satellite satellite, long nowNanos) {
        Outage outage = outages.get(satellite.nodeId());
        if (outage == null || nowNanos - outage.lastFailureNanos > MAX_FAILURE_GAP_NANOS) {
            outage = new Outage(nowNanos);
            outages.put(satellite.nodeId(), outage);
        }
        outage.lastFailureNanos = nowNanos;
        return outage;
    }

    private void warn(EventLog.Kind kind, Satellite satellite, String reason) {
        events.log(kind, "Cannot connect to satellite " + satellite + ": " + reason);
    }

    /** Logs a failed attempt. Only the first of a series is above the debug level. */
    void attemptFailed(Satellite satellite, int attempts, String reason) {
        connectFailed(satellite, reason);
        if (attempts == 1) {
            events.log(EventLog.Kind.NOT_CONNECTED_YET, "Satellite " + satellite + " is not connected yet: " + reason);
        } else {
            LOG.debug("Satellite {} is not connected yet: {}", satellite, reason);
        }
    }

    void joined(Satellite satellite) {
        outages.remove(satellite.nodeId());
        events.log(EventLog.Kind.CONNECTED, "Satellite " + satellite + " is here: it has connected to this parent");
    }

    void disconnected(Satellite satellite, boolean isMoving, String reason) {
        events.log(
                isMoving ? EventLog.Kind.RELEASED : EventLog.Kind.DISCONNECTED,
                "Satellite " + satellite + " disconnected: " + reason);
    }

    /** Forgets which warnings were logged, so that problems that persist after a reload are logged again. */
    void reset() {
        outages.clear();
        lastExpiryWarning = null;
    }

    /** Logs one line a day if certificates of these connections expire soon. */
    void checkExpiry(Collection<SatelliteConnection> connections, Instant now) {
        Instant last = lastExpiryWarning;
        if (last != null && now.isBefore(last.plus(CertificateExpiry.WARNING_INTERVAL))) {
            return;
        }
        int count = 0;
        String first = "";
        Instant earliest = Instant.MAX;
        for (SatelliteConnection connection : connections) {
            CertificateExpiry expiry = connection.expiry();
            if (expiry != null && expiry.isNear(now)) {
                count++;
                if (expiry.notAfter().isBefore(earliest)) {
                    earliest = expiry.notAfter();
                    first = connection.satellite() + " will be disconnected: " + expiry.describe(now);
                }
            }
        }
        if (count > 0) {
            lastExpiryWarning = now;
            warnings.accept(
                    "Satellite " + first + (count == 1 ? "" : " (" + (count - 1) + " more satellites are affected)"));
        }
    }
}
