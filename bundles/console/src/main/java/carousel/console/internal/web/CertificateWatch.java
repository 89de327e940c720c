package carousel.console.internal.web;

import carousel.api.process.ThreadPools;
import carousel.common.log.Futures;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs a daily warning when the web server's certificate is about to expire. It has no thread until it is started. */
public final class CertificateWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("CONSOLE");
    private static final Duration WARNING_PERIOD = Duration.ofDays(30);

    private final ScheduledExecutorService timer = ThreadPools.timer("carousel-console-certificate");

    public void start(Instant expiry, InstantSource clock) {
        Futures.ignore(timer.scheduleWithFixedDelay(() -> check(expiry, clock.instant()), 0, 1, TimeUnit.DAYS));
    }

    private static void check(Instant expiry, Instant now) {
        if (expiry.isBefore(now.plus(WARNING_PERIOD))) {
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
