package carousel.service.cmap.internal;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cmap.CmapEvent;
import carousel.api.cmap.CmapListener;
import carousel.api.cmap.CmapTrack;
import carousel.api.cmap.CmapValue;
import carousel.api.internal.SubsystemLog;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Polls counters and reports the differences, because their sources do not announce changes. As in Corosync, a
 * modification event carries the new value as its old value too.
 */
final class SourcePoller implements CmapTrack {
    private static final Logger LOG = SubsystemLog.of("CMAP");

    private final String keyOrPrefix;
    private final Set<CmapEvent.Kind> kinds;
    private final Supplier<? extends CompletionStage<NavigableMap<String, CmapValue>>> reading;
    private final CmapListener listener;
    private final Executor pollScheduler;
    private final AtomicBoolean closed = new AtomicBoolean();

    /** The result of the previous poll. Only one poll runs at a time. */
    private NavigableMap<String, CmapValue> last = new TreeMap<>();

    /**
     * @param keyOrPrefix the polled key or prefix, for messages
     * @param pollScheduler runs a task after the polling interval
     */
    SourcePoller(
            String keyOrPrefix,
            Set<CmapEvent.Kind> kinds,
            Supplier<? extends CompletionStage<NavigableMap<String, CmapValue>>> reading,
            CmapListener listener,
            Executor pollScheduler) {
        this.keyOrPrefix = keyOrPrefix;
        this.kinds = Set.copyOf(kinds);
        this.reading = reading;
        this.listener = listener;
        this.pollScheduler = pollScheduler;
    }

    /** Starts polling. The first poll sets the baseline and reports nothing. */
    SourcePoller start() {
        poll(true);
        return this;
    }

    private void poll(boolean first) {
        reading.get().whenComplete((now, failure) -> {
            if (closed.get()) {
                return;
            }
            if (failure == null) {
                if (!first) {
                    compare(now);
                }
                last = now;
            } else {
                LOG.debug("Cannot poll {}", keyOrPrefix, failure);
            }
            pollScheduler.execute(() -> {
                if (!closed.get()) {
                    poll(false);
                }
            });
        });
    }

    private void compare(NavigableMap<String, CmapValue> now) {
        last.forEach((key, before) -> {
            CmapValue value = now.get(key);
            if (value == null) {
                notifyListener(new CmapEvent(CmapEvent.Kind.DELETE, key, null, before));
            } else if (!value.equals(before)) {
                notifyListener(new CmapEvent(CmapEvent.Kind.MODIFY, key, value, value));
            }
        });
        now.forEach((key, value) -> {
            if (!last.containsKey(key)) {
                notifyListener(new CmapEvent(CmapEvent.Kind.ADD, key, value, null));
            }
        });
    }

    private void notifyListener(CmapEvent event) {
        if (!kinds.contains(event.kind()) || closed.get()) {
            return;
        }
        try {
            listener.changed(event);
        } catch (RuntimeException | LinkageError e) {
            LOG.error("A cmap listener for {} failed", keyOrPrefix, e);
        }
    }

    @Override
    public void close() {
        if (!closed.compareAndSet(false, true)) {
            throw new CorosyncException(
                    CorosyncStatus.BAD_HANDLE, "The tracker of " + keyOrPrefix + " is already closed.");
        }
    }
}
