package carousel.ipc.internal.cmap;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cmap.Cmap;
import carousel.api.cmap.CmapEvent;
import carousel.api.cmap.CmapListener;
import carousel.api.cmap.CmapMap;
import carousel.api.cmap.CmapTrack;
import carousel.api.cmap.CmapType;
import carousel.api.cmap.CmapValue;
import carousel.api.ipc.IpcClient;
import carousel.api.ipc.IpcSession;
import carousel.ipc.internal.message.ClientReplies;
import carousel.ipc.internal.message.IpcMessages;
import java.nio.ByteBuffer;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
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

    /** How long after the start of an iteration its counters may be returned instead of current ones. */
    static final long MAX_SNAPSHOT_AGE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private record Track(CmapTrack track, long clientHandle) {}

    private record Iteration(Iterator<Map.Entry<String, CmapValue>> entries, long startedNanos) {}

    /** A counter from an iteration's snapshot. */
    private record ListedCounter(String key, CmapValue value, long readNanos) {}

    private final Cmap cmap;
    private final IpcClient client;
    private final ClientReplies replies;
    private final Map<Long, Iteration> iterations = new HashMap<>();
    private final Map<Long, Track> tracks = new HashMap<>();
    private CmapMap map = CmapMap.ICMAP;
    private long lastHandle;

    /**
     * The counter that the previous request listed, or null. Tools request the value of each key that they list, and
     * reading one counter reads all counters of its source. Such a request is therefore served from the snapshot.
     */
    private @Nullable ListedCounter listed;

    CmapIpcSession(Cmap cmap, IpcClient client) {
        this.cmap = cmap;
        this.client = client;
        replies = new ClientReplies(client);
    }

    @Override
    public Progress request(int requestId, ByteBuffer request) {
        ListedCounter justListed = listed;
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
        CmapValue value = bytes == null ? null : ValueBytes.read(CmapRequests.valueType(request), bytes);
        if (value == null && map == CmapMap.STATS) {
            value = ANY_VALUE;
        }
        if (value == null) {
            return replies.now(IpcMessages.error(CmapResponses.SET, CorosyncStatus.INVALID_PARAM));
        }
        return replies.status(CmapResponses.SET, cmap.set(map, key, value));
    }

    private Progress delete(ByteBuffer request) {
        String key = CmapRequests.name(request);
        return key == null
                ? replies.now(IpcMessages.error(CmapResponses.DELETED, CorosyncStatus.NOT_EXIST))
                : status(CmapResponses.DELETED, cmap.delete(map, key));
    }

    private Progress get(ByteBuffer request, @Nullable ListedCounter justListed) {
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
                && justListed.key().equals(key)
                && client.loop().nanoTime() - justListed.readNanos() <= MAX_SNAPSHOT_AGE_NANOS) {
            return replies.now(CmapResponses.value(justListed.value(), capacityBytes));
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

    private Progress status(int responseId, CompletableFuture<Void> done) {
        return replies.when(
                done, _ -> IpcMessages.ok(responseId), status -> IpcMessages.error(responseId, forExistingKey(status)));
    }

    private Progress adjust(ByteBuffer request) {
        String key = CmapRequests.name(request);
        return key == null
                ? replies.now(IpcMessages.error(CmapResponses.ADJUSTED, CorosyncStatus.NOT_EXIST))
                : status(CmapResponses.ADJUSTED, cmap.adjust(map, key, CmapRequests.step(request)));
    }

    // ---- iteration

    private Progress iterate(ByteBuffer request) {
        String prefix = CmapRequests.name(request);
        if (prefix == null) {
            return replies.now(CmapResponses.handleError(CmapResponses.ITERATION, CorosyncStatus.NAME_TOO_LONG));
        }
        long startedNanos = client.loop().nanoTime();
        return replies.when(
                cmap.entries(map, prefix),
                entries -> {
                    iterations.put(
                            ++lastHandle, new Iteration(entries.entrySet().iterator(), startedNanos));
                    return CmapResponses.handle(CmapResponses.ITERATION, lastHandle);
                },
                status -> CmapResponses.handleError(CmapResponses.ITERATION, status));
    }

    private Progress next(ByteBuffer request) {
        Iteration iteration = iterations.get(CmapRequests.handle(request));
        if (iteration == null) {
            return replies.now(CmapResponses.nextError(CorosyncStatus.BAD_HANDLE.number()));
        }
        if (!iteration.entries().hasNext()) {
            return replies.now(CmapResponses.nextError(CmapResponses.NO_SECTIONS));
        }
        Map.Entry<String, CmapValue> entry = iteration.entries().next();
        CmapValue value = entry.getValue();
        if (map == CmapMap.STATS) {
            listed = new ListedCounter(entry.getKey(), value, iteration.startedNanos());
        }
        boolean counterText = map == CmapMap.STATS && value.type() == CmapType.STRING;
        return replies.now(CmapResponses.next(
                entry.getKey(),
                counterText ? 0 : ValueBytes.of(value).length,
                value.type().code()));
    }

    private Progress endIteration(ByteBuffer request) {
        return replies.now(
                iterations.remove(CmapRequests.handle(request)) == null
                        ? IpcMessages.error(CmapResponses.ITERATION_END, CorosyncStatus.BAD_HANDLE)
                        : IpcMessages.ok(CmapResponses.ITERATION_END));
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
        CmapListener listener = event -> client.loop().execute(() -> {
            if (client.isOpen()) {
                client.send(CmapResponses.changed(clientHandle, event));
            }
        });
        try {
            boolean prefix = (type & CmapRequests.PREFIX) != 0 || key.isEmpty();
            CmapTrack track = prefix ? cmap.trackAll(map, key, kinds, listener) : cmap.track(map, key, kinds, listener);
            tracks.put(++lastHandle, new Track(track, clientHandle));
            return replies.now(CmapResponses.handle(CmapResponses.TRACK, lastHandle));
        } catch (CorosyncException e) {
            return replies.now(CmapResponses.handleError(CmapResponses.TRACK, e.status()));
        }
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
        tracks.values().forEach(CmapIpcSession::close);
        tracks.clear();
        iterations.clear();
    }

    private static void close(Track track) {
        try {
            track.track().close();
        } catch (CorosyncException e) {
            LOG.debug("The cmap tracker was already closed: {}", e.getMessage());
        }
    }
}
