package carousel.knet.internal.compression;

import carousel.api.internal.SubsystemLog;
import carousel.api.loop.EventLoop;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;

/**
 * Detects that this node cannot decompress its peers' messages because the provider of the cluster's compression model
 * is missing.
 *
 * <p>Such a node receives only Totem join messages, which are short and uncompressed, and would keep breaking up the
 * ring. So it takes its links down until the provider returns, as a node without a crypto provider does. A grace period
 * keeps the links up while a provider is being replaced.
 */
final class MissingDecompressor {
    private static final long GRACE_NANOS = TimeUnit.MILLISECONDS.toNanos(600);
    private static final Logger LOG = SubsystemLog.of("KNET");

    private final EventLoop loop;
    private boolean isMissing;
    private long sinceNanos;
    private boolean isReported;

    MissingDecompressor(EventLoop loop) {
        this.loop = loop;
    }

    /** Records that a message could not be decompressed because there is no provider. */
    void missed() {
        if (!isMissing) {
            isMissing = true;
            sinceNanos = loop.nanoTime();
        }
    }

    /** Records that a provider is available again or that the model has changed. */
    void found() {
        if (isReported) {
            LOG.info("compress: Messages from peers can be decompressed again; bringing the links up");
        }
        isMissing = false;
        isReported = false;
    }

    /** Returns whether the grace period has expired, so that the links must be down. */
    boolean isOverdue() {
        return isMissing && loop.nanoTime() - sinceNanos >= GRACE_NANOS;
    }

    /** Logs once that the links are going down. */
    void report(String model) {
        if (!isReported) {
            LOG.error(
                    "compress: No provider for model {}, which the peers use. All links stay down until you"
                            + " install its bundle",
                    model);
            isReported = true;
        }
    }
}
