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

/**
 * Decides which failed connection attempts and expiring certificates are logged as warnings. Use it on the event loop
 * only.
 */
final class ConnectionLog {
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
    private final Consumer<String> warnings;
    private final Map<Integer, Outage> outages = new HashMap<>();
    private @Nullable Instant lastExpiryWarning;

    ConnectionLog(LongSupplier nanoTime, Consumer<String> warnings) {
        this.nanoTime = nanoTime;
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
            warn(satellite, reason + backoff.takeSuffix());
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
            warn(satellite, reason);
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

    private void warn(Satellite satellite, String reason) {
        warnings.accept("Cannot connect to satellite " + satellite + ": " + reason);
    }

    void joined(Satellite satellite) {
        outages.remove(satellite.nodeId());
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
