package carousel.satellite.link;

import carousel.api.config.ClusterConfiguration;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.api.process.ThreadPools;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a node's join secret or certificates in step with its configuration, and warns about certificates
 * that expire. To be used on the event loop only. Files are read on another thread, because a disk can stall.
 */
public final class LinkCredentials {
    /** Receives the result of {@link LinkCredentials#load} on the event loop, unless the credentials are unchanged. */
    public interface Listener {
        /**
         * Reports that credentials were loaded for the first time or have changed. Open connections must be checked with
         * {@link LinkSecurity#standing}.
         */
        void changed(LinkSecurity security);

        /** Reports that loading failed and that there are no earlier credentials. The reason has been logged. */
        default void missing() {}

        /** Returns whether it is a fault that this node has no credentials. */
        default boolean needsCredentials() {
            return true;
        }
    }

    private static final Logger LOG = LoggerFactory.getLogger("SATELLITE");

    private final EventLoop loop;
    private final LinkSecurity.Role role;
    private final Listener listener;
    private final Executor reader;
    private final LoopTimer expiryCheck;

    private @Nullable LinkSecurity current;

    /** The newest configuration that arrived while credential files were being read. It is loaded next. */
    private @Nullable ClusterConfiguration pending;

    private boolean isReading;
    private boolean isClosed;
    private volatile boolean isOutdated;

    /** Creates an instance that has no credentials until {@link #load} has finished. */
    public LinkCredentials(EventLoop loop, LinkSecurity.Role role, Listener listener) {
        this(loop, role, listener, task -> ThreadPools.startWhenPossible("carousel-satellite-keys", task));
    }

    LinkCredentials(EventLoop loop, LinkSecurity.Role role, Listener listener, Executor reader) {
        this.loop = loop;
        this.role = role;
        this.listener = listener;
        this.reader = reader;
        expiryCheck = loop.newTimer(this::checkExpiry);
    }

    /** Returns the credentials in use, or null if none have been loaded. */
    public @Nullable LinkSecurity current() {
        return current;
    }

    /** Returns a warning while a reload has failed to replace the credentials. Thread-safe. */
    public List<Problem> problems() {
        if (!isOutdated) {
            return List.of();
        }
        return List.of(new Problem(
                Problem.Severity.WARNING,
                "satellite_credentials",
                "",
                "The node could not load its join secret or certificates for satellite connections. It still uses"
                        + " the previous ones, and accepts the peers that they admit.",
                "The node's log names the file. Correct it, and reload the configuration."));
    }

    /** Starts to read the credentials that the configuration names. If that fails, the current ones stay in use. */
    public void load(ClusterConfiguration configuration) {
        if (isReading) {
            pending = configuration;
            return;
        }
        isReading = true;
        reader.execute(() -> {
            Runnable outcome = read(configuration);
            loop.tryExecute(() -> finish(outcome));
        });
    }

    private Runnable read(ClusterConfiguration configuration) {
        try {
            LinkSecurity security = LinkSecurity.of(configuration, role);
            return () -> loaded(security);
        } catch (IOException | GeneralSecurityException | RuntimeException e) {
            return () -> failed(e.getMessage() == null ? e.toString() : e.getMessage());
        }
    }

    private void finish(Runnable outcome) {
        isReading = false;
        ClusterConfiguration newer = pending;
        pending = null;
        if (isClosed) {
            return;
        }
        if (newer == null) {
            outcome.run();
        } else {
            load(newer);
        }
    }

    private void loaded(LinkSecurity security) {
        isOutdated = false;
        LinkSecurity before = current;
        if (before == null || !before.hasSameCredentials(security)) {
            if (before != null) {
                LOG.info("The key or certificates for satellite connections have changed");
            }
            current = security;
            listener.changed(security);
        }
        checkExpiry();
    }

    private void failed(String problem) {
        if (current == null && !listener.needsCredentials()) {
            LOG.info("This node is not a parent of satellites: {}", problem);
            listener.missing();
        } else if (current == null) {
            LOG.error(
                    "{}: {} Correct this and reload the configuration.",
                    role == LinkSecurity.Role.PARENT
                            ? "This node cannot be a parent of satellites"
                            : "No parent can connect to this satellite",
                    problem);
            listener.missing();
        } else {
            isOutdated = true;
            LOG.error(
                    "Satellite connections still use the previous key or certificates: {} Correct this and reload the"
                            + " configuration.",
                    problem);
        }
    }

    private void checkExpiry() {
        LinkSecurity security = current;
        if (security == null || isClosed) {
            return;
        }
        Instant now = Instant.now();
        Duration delay = CertificateExpiry.WARNING_INTERVAL;
        for (CertificateExpiry expiry : security.expiries()) {
            if (expiry.hasPassed(now)) {
                LOG.error("A certificate for satellite connections is not valid: {}", expiry.describe(now));
            } else if (expiry.isNear(now)) {
                LOG.warn("A certificate for satellite connections expires soon: {}", expiry.describe(now));
            } else if (expiry.isNear(now.plus(delay))) {
                // A short-lived certificate could expire before the next daily check.
                delay = Duration.between(now, expiry.validity().warningTime());
            }
        }
        expiryCheck.start(delay.toNanos());
    }

    /** Stops the certificate expiry warnings and discards the result of a load in progress. */
    public void close() {
        isClosed = true;
        expiryCheck.cancel();
    }
}
