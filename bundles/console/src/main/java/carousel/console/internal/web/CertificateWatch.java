package carousel.console.internal.web;

import carousel.api.internal.CertificateValidity;
import carousel.api.process.ThreadPools;
import carousel.common.log.Futures;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs a daily warning when the web server's certificate is about to expire. It has no thread until it is started. */
public final class CertificateWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("CONSOLE");

    private final ScheduledExecutorService timer = ThreadPools.timer("carousel-console-certificate");

    public void start(CertificateValidity validity, InstantSource clock) {
        Futures.ignore(timer.scheduleWithFixedDelay(() -> check(validity, clock.instant()), 0, 1, TimeUnit.DAYS));
    }

    private static void check(CertificateValidity validity, Instant now) {
        Instant expiry = validity.expiry();
        if (validity.needsRenewal(now)) {
            LOG.warn(
                    "The console's certificate {} at {}. Replace tls.keystore and restart the bundle carousel.console.",
                    expiry.isBefore(now) ? "expired" : "expires",
                    expiry);
        }
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
