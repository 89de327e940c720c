package carousel.service.cmap.internal;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cmap.CmapEvent;
import carousel.api.cmap.CmapListener;
import carousel.api.cmap.CmapTrack;
import carousel.api.internal.SubsystemLog;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;

/**
 * The trackers of one map, indexed by key. A change goes first to trackers of the exact key, then to prefix trackers
 * from the longest prefix to the shortest (services reference 5.3). Thread-safe.
 */
final class Trackers {
    private static final Logger LOG = SubsystemLog.of("CMAP");

    // Guarded by this. Equal trackers are in the order of their registration.
    private final Map<String, Set<Tracker>> byKey = new HashMap<>();
    private final NavigableMap<String, Set<Tracker>> byPrefix = new TreeMap<>();

    /** The size of the events that listeners have not begun to handle. Guarded by this. */
    private long queuedBytes;

    private final class Tracker implements CmapTrack {
        private final String key;
        private final Map<String, Set<Tracker>> index;
        private final Set<CmapEvent.Kind> kinds = EnumSet.noneOf(CmapEvent.Kind.class);
        private final Executor executor;
        private final CmapListener listener;

        // Guarded by the enclosing instance.
        private boolean open = true;
        private long ownQueuedBytes;

        Tracker(String key, boolean isPrefix, Set<CmapEvent.Kind> kinds, Executor executor, CmapListener listener) {
            this.key = key;
            index = index(isPrefix);
            this.kinds.addAll(kinds);
            this.executor = executor;
            this.listener = listener;
        }

        void dispatch(CmapEvent event, long bytes) {
            if (!kinds.contains(event.kind()) || !account(bytes)) {
                return;
            }
            try {
                executor.execute(() -> call(event, bytes));
            } catch (RejectedExecutionException e) {
                account(-bytes);
                LOG.debug("The executor of a cmap listener for {} rejected an event", key, e);
            }
        }

        /** Changes the size of this tracker's queue. Returns false if the tracker is closed. */
        private boolean account(long bytes) {
            synchronized (Trackers.this) {
                if (open) {
                    ownQueuedBytes += bytes;
                    queuedBytes += bytes;
                }
                return open;
            }
        }

        private void call(CmapEvent event, long bytes) {
            try {
                if (account(-bytes)) {
                    listener.changed(event);
                }
            } catch (RuntimeException | LinkageError e) {
                LOG.error("A cmap listener for {} failed", key, e);
            }
        }

        @Override
        public void close() {
            synchronized (Trackers.this) {
                if (!account(-ownQueuedBytes)) {
                    throw new CorosyncException(
                            CorosyncStatus.BAD_HANDLE, "The tracker of " + key + " is already closed.");
                }
                open = false;
                index.computeIfPresent(key, (_, equal) -> equal.remove(this) && equal.isEmpty() ? null : equal);
            }
        }
    }

    private Map<String, Set<Tracker>> index(boolean isPrefix) {
        return isPrefix ? byPrefix : byKey;
    }

    synchronized CmapTrack add(
            String key, boolean isPrefix, Set<CmapEvent.Kind> kinds, Executor executor, CmapListener listener) {
        Tracker tracker = new Tracker(key, isPrefix, kinds, executor, listener);
        index(isPrefix)
                .computeIfAbsent(key, _ -> LinkedHashSet.newLinkedHashSet(1))
                .add(tracker);
        return tracker;
    }

    /** Passes an event to all trackers that match its key. */
    synchronized void dispatch(CmapEvent event) {
        dispatch(matching(event.key(), true), event);
    }

    /** Passes an event to the prefix trackers that match its key. */
    synchronized void dispatchToPrefixes(CmapEvent event) {
        dispatch(matching(event.key(), false), event);
    }

    /** Passes an event to the trackers of exactly this key or prefix. */
    synchronized void dispatchTo(String key, boolean isPrefix, CmapEvent event) {
        dispatch(List.copyOf(index(isPrefix).getOrDefault(key, Set.of())), event);
    }

    private static void dispatch(List<Tracker> recipients, CmapEvent event) {
        if (!recipients.isEmpty()) {
            long bytes = CmapLimits.sizeBytes(event);
            recipients.forEach(tracker -> tracker.dispatch(event, bytes));
        }
    }

    /** Returns the trackers of a key in the order of their notification. The cost is independent of other trackers. */
    private List<Tracker> matching(String key, boolean includesExact) {
        List<Tracker> found = new ArrayList<>(includesExact ? byKey.getOrDefault(key, Set.of()) : Set.of());
        Map.Entry<String, Set<Tracker>> nearest = byPrefix.floorEntry(key);
        while (nearest != null) {
            String prefix = nearest.getKey();
            if (key.startsWith(prefix)) {
                found.addAll(nearest.getValue());
                nearest = byPrefix.lowerEntry(prefix);
            } else {
                nearest = byPrefix.floorEntry(commonPrefix(key, prefix));
            }
        }
        return found;
    }

    private static String commonPrefix(String one, String other) {
        int length = 0;
        while (length < Math.min(one.length(), other.length()) && one.charAt(length) == other.charAt(length)) {
            length++;
        }
        return one.substring(0, length);
    }

    /**
     * Rejects the change of a key if it would lengthen the queue of a listener while all queues are full. A blocked
     * listener thereby stops only the writers of its own keys.
     */
    synchronized void requireCapacity(String key, long maxQueuedBytes) {
        if (queuedBytes <= maxQueuedBytes) {
            return;
        }
        for (Tracker tracker : matching(key, true)) {
            if (tracker.ownQueuedBytes > 0) {
                throw new CorosyncException(
                        CorosyncStatus.TRY_AGAIN,
                        "The unhandled cmap events exceed " + (maxQueuedBytes >> 20) + " MiB, and the listener for \""
                                + tracker.key + "\" is behind. Try again, or make that listener return sooner.");
            }
        }
    }
}
