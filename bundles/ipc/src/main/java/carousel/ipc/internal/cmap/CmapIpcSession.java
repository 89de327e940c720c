package carousel.ipc.internal.cmap;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cmap.Cmap;
import carousel.api.cmap.CmapEvent;
import carousel.api.cmap.CmapListener;
import carousel.api.cmap.CmapMap;
import carousel.api.cmap.CmapTrack;
import carousel.api.cmap.CmapValue;
import carousel.api.internal.DirectCmap;
import carousel.api.ipc.IpcClient;
import carousel.api.ipc.IpcSession;
import carousel.ipc.internal.cmap.Iterations.Iteration;
import carousel.ipc.internal.cmap.Iterations.Listed;
import carousel.ipc.internal.message.ClientQuota;
import carousel.ipc.internal.message.ClientReplies;
import carousel.ipc.internal.message.IpcMessages;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One client's cmap connection. It uses one map at a time and has its own iterators and key subscriptions. */
final class CmapIpcSession implements IpcSession {
    private static final Logger LOG = LoggerFactory.getLogger("CMAP");

    /**
     * Replaces an unparsable value in a write to the stats map. The value is irrelevant there: a write either clears
     * counters or is rejected.
     */
    private static final CmapValue ANY_VALUE = CmapValue.of("");

    /** How long after an iteration has read a page its counters may be returned instead of current ones. */
    static final long MAX_SNAPSHOT_AGE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private record Track(CmapTrack track, long clientHandle) {}

    private final Cmap cmap;
    private final SharedState shared;
    private final ClientQuota.Account iterationAccount;
    private final ClientQuota.Account trackerAccount;
    private final TrackerEvents.Recipient events;
    private final IpcClient client;
    private final ClientReplies replies;
    private final Map<Long, Iteration> iterations = new HashMap<>();
    private final Map<Long, Track> tracks = new HashMap<>();
    private CmapMap map = CmapMap.ICMAP;
    private long lastHandle;

    /**
     * The key that the previous request listed, or null. Tools request the value of each key that they list, and
     * reading one counter can read all counters of its source. Such a request is therefore served from the page.
     */
    private @Nullable Listed listed;

    CmapIpcSession(Cmap cmap, SharedState shared, IpcClient client) {
        this.cmap = cmap;
        this.shared = shared;
        iterationAccount = shared.iterationQuota().open(client);
        trackerAccount = shared.trackerQuota().open(client);
        events = shared.events().recipient(client);
        this.client = client;
        replies = new ClientReplies(client);
    }

    @Override
    public Progress request(int requestId, ByteBuffer request) {
        Listed justListed = listed;
        listed = null;
        return switch (requestId) {
            case CmapRequests.SET -> set(request);
            case CmapRequests.DELETE -> delete(request);
            case CmapRequests.GET -> get(request, justListed);
            case CmapRequests.ADJUST -> adjust(request);
            case CmapRequests.ITERATE -> iterate(request);
            case CmapRequests.NEXT -> next(request);
            case CmapRequests.ITERATION_END -> endIteration(request);
            case CmapRequests.TRACK -> track(request);
            case CmapRequests.TRACK_STOP -> trackStop(request);
            default -> selectMap(request);
        };
    }

    // ---- keys

    private Progress set(ByteBuffer request) {
        String key = CmapRequests.name(request);
        if (key == null) {
            return replies.now(IpcMessages.error(CmapResponses.SET, CorosyncStatus.NAME_TOO_LONG));
        }
        byte[] bytes = CmapRequests.value(request);
        CmapValue parsed = bytes == null ? null : ValueBytes.read(CmapRequests.valueType(request), bytes);
        CmapValue value = parsed == null && map == CmapMap.STATS ? ANY_VALUE : parsed;
        if (value == null) {
            return replies.now(IpcMessages.error(CmapResponses.SET, CorosyncStatus.INVALID_PARAM));
        }
        return replies.status(CmapResponses.SET, shared.events().write(() -> cmap.set(map, key, value)));
    }

    private Progress delete(ByteBuffer request) {
        String key = CmapRequests.name(request);
        return key == null
                ? replies.now(IpcMessages.error(CmapResponses.DELETED, CorosyncStatus.NOT_EXIST))
                : status(CmapResponses.DELETED, () -> cmap.delete(map, key));
    }

    private Progress get(ByteBuffer request, @Nullable Listed justListed) {
        String key = CmapRequests.name(request);
        long wanted = CmapRequests.valueLength(request);
        if (key == null) {
            return replies.now(CmapResponses.getError(CorosyncStatus.NOT_EXIST));
        }
        if (Long.compareUnsigned(wanted, client.maxMessageBytes() - CmapResponses.GET_BYTES) > 0) {
            return replies.now(CmapResponses.getError(CorosyncStatus.INVALID_PARAM));
        }
        int capacityBytes = (int) wanted;
        if (justListed != null
                && justListed.counter() != null
                && justListed.key().equals(key)
                && client.loop().nanoTime() - justListed.readNanos() <= MAX_SNAPSHOT_AGE_NANOS) {
            return replies.now(CmapResponses.value(justListed.counter(), capacityBytes));
        }
        return replies.when(
                cmap.get(map, key), value -> CmapResponses.value(value, capacityBytes), CmapIpcSession::getError);
    }

    private static ByteBuffer getError(CorosyncStatus status) {
        return CmapResponses.getError(forExistingKey(status));
    }

    /**
     * Reports an invalid key name as "does not exist", because no such key can exist. Only a request that creates a key
     * gets the naming error.
     */
    private static CorosyncStatus forExistingKey(CorosyncStatus status) {
        return status == CorosyncStatus.NAME_TOO_LONG ? CorosyncStatus.NOT_EXIST : status;
    }

    private Progress status(int responseId, Supplier<CompletableFuture<Void>> write) {
        return replies.when(
                shared.events().write(write),
                _ -> IpcMessages.ok(responseId),
                status -> IpcMessages.error(responseId, forExistingKey(status)));
    }

    private Progress adjust(ByteBuffer request) {
        int step = CmapRequests.step(request);
        String key = CmapRequests.name(request);
        return key == null
                ? replies.now(IpcMessages.error(CmapResponses.ADJUSTED, CorosyncStatus.NOT_EXIST))
                : status(CmapResponses.ADJUSTED, () -> cmap.adjust(map, key, step));
    }

    // ---- iteration

    private Progress iterate(ByteBuffer request) {
        String prefix = CmapRequests.name(request);
        if (prefix == null) {
            return replies.now(CmapResponses.handleError(CmapResponses.ITERATION, CorosyncStatus.NAME_TOO_LONG));
        }
        Iteration iteration = shared.iterations().begin(map, prefix);
        return replies.when(
                iteration.read(client.loop().nanoTime()),
                page -> {
                    if (!iterationAccount.tryTake(1)) {
                        return CmapResponses.handleError(CmapResponses.ITERATION, CorosyncStatus.TOO_BIG);
                    }
                    iteration.accept(page);
                    iterations.put(++lastHandle, iteration);
                    return CmapResponses.handle(CmapResponses.ITERATION, lastHandle);
                },
                status -> CmapResponses.handleError(CmapResponses.ITERATION, status));
    }

    private Progress next(ByteBuffer request) {
        Iteration iteration = iterations.get(CmapRequests.handle(request));
        if (iteration == null) {
            return replies.now(CmapResponses.nextError(CorosyncStatus.BAD_HANDLE.number()));
        }
        if (!iteration.needsPage()) {
            return replies.now(next(iteration));
        }
        return replies.when(
                iteration.read(client.loop().nanoTime()),
                page -> {
                    iteration.accept(page);
                    return next(iteration);
                },
                status -> CmapResponses.nextError(status.number()));
    }

    private ByteBuffer next(Iteration iteration) {
        Listed next = iteration.next();
        listed = next;
        return next == null
                ? CmapResponses.nextError(CmapResponses.NO_SECTIONS)
                : CmapResponses.next(next.key(), next.lengthBytes(), next.type());
    }

    private Progress endIteration(ByteBuffer request) {
        Iteration iteration = iterations.remove(CmapRequests.handle(request));
        if (iteration == null) {
            return replies.now(IpcMessages.error(CmapResponses.ITERATION_END, CorosyncStatus.BAD_HANDLE));
        }
        close(iteration);
        return replies.now(IpcMessages.ok(CmapResponses.ITERATION_END));
    }

    // ---- tracks

    private Progress track(ByteBuffer request) {
        String key = CmapRequests.name(request);
        if (key == null) {
            return replies.now(CmapResponses.handleError(CmapResponses.TRACK, CorosyncStatus.NAME_TOO_LONG));
        }
        int type = CmapRequests.trackType(request);
        Set<CmapEvent.Kind> kinds = kinds(map == CmapMap.STATS ? type & CmapRequests.TRACK_BITS : type);
        if (kinds == null) {
            return replies.now(CmapResponses.handleError(CmapResponses.TRACK, CorosyncStatus.INVALID_PARAM));
        }
        long clientHandle = CmapRequests.trackHandle(request);
        if (!trackerAccount.tryTake(1)) {
            return replies.now(CmapResponses.handleError(CmapResponses.TRACK, CorosyncStatus.TOO_BIG));
        }
        try {
            boolean isPrefix = (type & CmapRequests.PREFIX) != 0 || key.isEmpty();
            CmapTrack track = track(key, isPrefix, kinds, event -> events.add(clientHandle, event));
            tracks.put(++lastHandle, new Track(track, clientHandle));
            return replies.now(CmapResponses.handle(CmapResponses.TRACK, lastHandle));
        } catch (CorosyncException e) {
            trackerAccount.release(1);
            return replies.now(CmapResponses.handleError(CmapResponses.TRACK, e.status()));
        }
    }

    private CmapTrack track(String key, boolean isPrefix, Set<CmapEvent.Kind> kinds, CmapListener listener) {
        if (cmap instanceof DirectCmap direct) {
            return direct.trackDirectly(map, key, isPrefix, kinds, listener);
        }
        return isPrefix ? cmap.trackAll(map, key, kinds, listener) : cmap.track(map, key, kinds, listener);
    }

    /** Returns the event kinds that a track request's bits select, or null if an unknown bit is set. */
    private static @Nullable Set<CmapEvent.Kind> kinds(int type) {
        int left = type & ~CmapRequests.PREFIX;
        Set<CmapEvent.Kind> kinds = EnumSet.noneOf(CmapEvent.Kind.class);
        for (CmapEvent.Kind kind : CmapEvent.Kind.values()) {
            if ((type & kind.number()) != 0) {
                kinds.add(kind);
                left &= ~kind.number();
            }
        }
        return left == 0 ? kinds : null;
    }

    private Progress trackStop(ByteBuffer request) {
        Track track = tracks.remove(CmapRequests.handle(request));
        if (track == null) {
            return replies.now(CmapResponses.handleError(CmapResponses.TRACK_STOP, CorosyncStatus.BAD_HANDLE));
        }
        close(track);
        return replies.now(CmapResponses.handle(CmapResponses.TRACK_STOP, track.clientHandle()));
    }

    private Progress selectMap(ByteBuffer request) {
        int number = CmapRequests.map(request);
        CmapMap chosen = null;
        for (CmapMap one : CmapMap.values()) {
            if (one.number() == number) {
                chosen = one;
            }
        }
        if (chosen == null) {
            return replies.now(IpcMessages.error(CmapResponses.MAP_SELECTED, CorosyncStatus.NOT_EXIST));
        }
        if (!iterations.isEmpty() || !tracks.isEmpty()) {
            return replies.now(IpcMessages.error(CmapResponses.MAP_SELECTED, CorosyncStatus.BUSY));
        }
        map = chosen;
        return replies.now(IpcMessages.ok(CmapResponses.MAP_SELECTED));
    }

    @Override
    public void closed() {
        tracks.values().forEach(this::close);
        tracks.clear();
        iterations.values().forEach(this::close);
        iterations.clear();
    }

    private void close(Iteration iteration) {
        iteration.dropPage();
        iterationAccount.release(1);
    }

    private void close(Track track) {
        trackerAccount.release(1);
        try {
            track.track().close();
        } catch (CorosyncException e) {
            LOG.debug("The cmap tracker was already closed: {}", e.getMessage());
        }
    }
}
