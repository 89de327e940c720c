package carousel.service.cmap.internal;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cmap.CmapEvent;
import carousel.api.cmap.CmapListener;
import carousel.api.cmap.CmapTrack;
import carousel.api.internal.SubsystemLog;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;

/**
 * The registry of key trackers. A change goes first to trackers of the exact key, then to prefix trackers from the
 * longest prefix to the shortest (services reference 5.3).
 */
final class Trackers {
    private static final Logger LOG = SubsystemLog.of("CMAP");

    /** The trackers, in the order in which they are notified. Guarded by this. */
    private final List<Tracker> trackers = new ArrayList<>();

    private final class Tracker implements CmapTrack {
        private static final Comparator<Tracker> ORDER =
                Comparator.<Tracker, Boolean>comparing(t -> t.isPrefix).thenComparingInt(t -> -t.key.length());

        private final String key;
        private final boolean isPrefix;
        private final Set<CmapEvent.Kind> kinds;
        private final Executor executor;
        private final CmapListener listener;
        private volatile boolean open = true;

        Tracker(String key, boolean isPrefix, Set<CmapEvent.Kind> kinds, Executor executor, CmapListener listener) {
            this.key = key;
            this.isPrefix = isPrefix;
            this.kinds = kinds;
            this.executor = executor;
            this.listener = listener;
        }

        boolean matches(CmapEvent event) {
            return kinds.contains(event.kind())
                    && (isPrefix ? event.key().startsWith(key) : event.key().equals(key));
        }

        void dispatch(CmapEvent event) {
            try {
                executor.execute(() -> call(event));
            } catch (RejectedExecutionException e) {
                LOG.debug("The executor of a cmap listener for {} rejected an event", key, e);
            }
        }

        private void call(CmapEvent event) {
            try {
                if (open) {
                    listener.changed(event);
                }
            } catch (RuntimeException | LinkageError e) {
                LOG.error("A cmap listener for {} failed", key, e);
            }
        }

        @Override
        public void close() {
            synchronized (Trackers.this) {
                if (!open) {
                    throw new CorosyncException(
                            CorosyncStatus.BAD_HANDLE, "The tracker of " + key + " is already closed.");
                }
                open = false;
                trackers.remove(this);
            }
        }
    }

    synchronized CmapTrack add(
            String key, boolean isPrefix, Set<CmapEvent.Kind> kinds, Executor executor, CmapListener listener) {
        EnumSet<CmapEvent.Kind> copy = EnumSet.noneOf(CmapEvent.Kind.class);
        copy.addAll(kinds);
        Tracker tracker = new Tracker(key, isPrefix, copy, executor, listener);
        trackers.add(tracker);
        trackers.sort(Tracker.ORDER); // the sort is stable, so equal trackers keep their order
        return tracker;
    }

    synchronized void dispatch(CmapEvent event) {
        for (Tracker tracker : trackers) {
            if (tracker.matches(event)) {
                tracker.dispatch(event);
            }
        }
    }
}
