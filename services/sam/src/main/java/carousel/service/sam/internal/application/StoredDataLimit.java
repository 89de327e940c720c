package carousel.service.sam.internal.application;

import carousel.api.loop.EventLoop;
import carousel.common.log.LogLimiter;
import carousel.sam.protocol.Frame;
import carousel.service.sam.internal.io.ChildListener;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the stored data of all applications within an eighth of the heap. Use only on the supervisor's event loop. */
final class StoredDataLimit {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");

    private final EventLoop loop;
    private final Collection<SupervisedApplication> applications;
    private final long maxBytes;
    private final LogLimiter warnings = LogLimiter.every(Duration.ofSeconds(10));

    /** @param applications a live view of the supervisor's applications */
    StoredDataLimit(EventLoop loop, Collection<SupervisedApplication> applications, long heapBytes) {
        this.loop = loop;
        this.applications = applications;
        maxBytes = heapBytes / 8;
    }

    /** Returns a listener that rejects data beyond the limit, and passes all other frames to the session. */
    ChildListener guard(SupervisedApplication application, ChildListener session) {
        return (child, frame) -> {
            if (frame.kind() != Frame.Kind.STORE
                    || fits(application, frame.content().remaining())) {
                session.received(child, frame);
                return;
            }
            String reason = "The stored data of all applications would exceed " + maxBytes
                    + " bytes, which is 1/8 of the node's heap. Store less, or raise the node's -Xmx.";
            if (warnings.tryAcquire(loop.nanoTime())) {
                LOG.warn(
                        "Rejected the data of application {}. {}{}",
                        application.settings().name(),
                        reason,
                        warnings.takeSuffix());
            }
            child.send(Frame.of(Frame.Kind.NOT_STORED, reason.getBytes(StandardCharsets.UTF_8)));
        };
    }

    private boolean fits(SupervisedApplication application, int bytes) {
        long growthBytes = (long) bytes - application.data().remaining();
        return growthBytes <= 0 || storedBytes() + growthBytes <= maxBytes;
    }

    private long storedBytes() {
        return applications.stream().mapToLong(each -> each.data().remaining()).sum();
    }
}
