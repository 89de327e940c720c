package carousel.service.satellite.internal;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cfg.Cfg;
import carousel.api.cmap.Cmap;
import carousel.api.cmap.CmapEvent;
import carousel.api.cmap.CmapListener;
import carousel.api.cmap.CmapMap;
import carousel.api.cmap.CmapTrack;
import carousel.api.cmap.CmapValue;
import carousel.api.internal.totem.Totem;
import carousel.api.loop.EventLoop;
import carousel.api.quorum.Votequorum;
import carousel.common.log.Futures;
import carousel.common.log.LogLimiter;
import carousel.satellite.link.Call;
import carousel.satellite.link.Frame;
import carousel.satellite.link.ReadablePrefixes;
import carousel.satellite.link.Result;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves one satellite's requests from this node's services, within the satellite's rights. Use it on the event loop
 * only.
 */
final class SatelliteRequestHandler {
    private static final Logger LOG = LoggerFactory.getLogger("SATELLITE");

    /** The maximum number of cmap trackers of one satellite. */
    private static final int MAX_TRACKS = 1000;

    private static final int MAX_PENDING_REQUESTS = 1000;

    /** The node's services. Each is looked up for every request, because bundles come and go; null while absent. */
    interface Services {
        default @Nullable Cfg cfg() {
            return null;
        }

        default @Nullable Cmap cmap() {
            return null;
        }

        default @Nullable Votequorum votequorum() {
            return null;
        }
    }

    /** Receives each successful write below {@code satellite.NODEID.}, on the event loop. */
    interface OwnKeyListener {
        void written(int satelliteId, String key);
    }

    private final EventLoop loop;
    private final Services services;
    private final SatelliteRights rights;
    private final Consumer<Frame> satellite;
    private final OwnKeyListener ownKeys;
    private final Map<Integer, CmapTrack> tracks = new HashMap<>();
    private final LogLimiter deniedWrites = ConnectionLog.newLimiter();
    private CompletableFuture<Void> lastWrite = CompletableFuture.completedFuture(null);
    private int pendingRequests;

    /** @param satellite sends a frame to the satellite; called on the event loop */
    SatelliteRequestHandler(
            EventLoop loop,
            Services services,
            SatelliteRights rights,
            Consumer<Frame> satellite,
            OwnKeyListener ownKeys) {
        this.ownKeys = ownKeys;
        this.loop = loop;
        this.services = services;
        this.rights = rights;
        this.satellite = satellite;
    }

    /** Sends exactly one response, now or later. A failure is sent as an error result. */
    void handle(Frame.Request request) {
        CompletableFuture<? extends Result> outcome;
        try {
            outcome = perform(request.call());
        } catch (CorosyncException e) {
            outcome = CompletableFuture.failedFuture(e);
        }
        CompletableFuture<Frame> response = outcome.handle((result, failure) ->
                new Frame.Response(request.number(), failure == null ? result : errorResult(failure)));
        if (response.isDone()) {
            satellite.accept(response.join());
            return;
        }
        pendingRequests++;
        Futures.logFailure(
                response.thenAccept(frame -> loop.tryExecute(() -> {
                    pendingRequests--;
                    satellite.accept(frame);
                })),
                LOG,
                "Responding to a satellite");
    }

    private CompletableFuture<? extends Result> perform(Call call) {
        authorise(call);
        if (pendingRequests >= MAX_PENDING_REQUESTS) {
            throw new CorosyncException(
                    CorosyncStatus.TRY_AGAIN,
                    "The satellite already has " + MAX_PENDING_REQUESTS + " pending requests; try again.");
        }
        return call instanceof Call.Addresses query
                ? addresses(query.nodeId())
                : call instanceof Call.Votes || call instanceof Call.Nodes ? votes(call) : map(call);
    }

    private void authorise(Call call) {
        try {
            rights.check(call);
        } catch (CorosyncException e) {
            // Clients routinely probe for keys, so only denied writes deserve a warning.
            if ((call instanceof Call.Put || call instanceof Call.Adjust) && deniedWrites.tryAcquire(loop.nanoTime())) {
                LOG.warn("{}{}", e.getMessage(), deniedWrites.takeSuffix());
            } else {
                LOG.debug("{}", e.getMessage());
            }
            throw e;
        }
    }

    private static Result errorResult(Throwable failure) {
        Throwable cause = Futures.cause(failure);
        return new Result.Failed(
                cause instanceof CorosyncException error ? error.status() : CorosyncStatus.LIBRARY,
                cause.getMessage() == null ? cause.toString() : cause.getMessage());
    }

    private CompletableFuture<? extends Result> addresses(int nodeId) {
        return require(services.cfg(), CorosyncStatus.NOT_EXIST)
                .addresses(nodeId)
                .thenApply(Result.Addresses::new);
    }

    private CompletableFuture<? extends Result> votes(Call call) {
        // Use NOT_SUPPORTED, because NOT_EXIST would make corosync-quorumtool print uninitialised numbers.
        Votequorum present = require(services.votequorum(), CorosyncStatus.NOT_SUPPORTED);
        return call instanceof Call.Votes query
                ? present.info(query.nodeId()).thenApply(Result.Votes::new)
                : present.nodes().thenApply(Result.Nodes::new);
    }

    private CompletableFuture<? extends Result> map(Call call) {
        if (call.equals(new Call.Get(CmapMap.ICMAP, ReadablePrefixes.KEY))) {
            return CompletableFuture.completedFuture(
                    new Result.Value(CmapValue.of(rights.readable().format())));
        }
        Cmap present = require(services.cmap(), CorosyncStatus.NOT_EXIST);
        if (call instanceof Call.Get get) {
            return present.get(get.map(), get.key()).thenApply(Result.Value::new);
        }
        if (call instanceof Call.Entries entries) {
            return present.entries(entries.map(), entries.prefix()).thenApply(this::readableKeys);
        }
        if (call instanceof Call.Put put) {
            return write(put.key(), () -> put(present, put));
        }
        if (call instanceof Call.Adjust adjust) {
            return write(adjust.key(), () -> present.adjust(adjust.map(), adjust.key(), adjust.step()));
        }
        if (call instanceof Call.Track track) {
            addTrack(present, track);
        } else if (call instanceof Call.Untrack untrack) {
            close(tracks.remove(untrack.track()));
        }
        return CompletableFuture.completedFuture(new Result.Done());
    }

    private static <T> T require(@Nullable T service, CorosyncStatus statusIfAbsent) {
        if (service == null) {
            throw new CorosyncException(statusIfAbsent, "The requested service is not running on the parent.");
        }
        return service;
    }

    /** Stops at the size of a frame, so that the event loop never encodes a whole map only to discard it. */
    private Result readableKeys(NavigableMap<String, CmapValue> entries) {
        NavigableMap<String, CmapValue> readable = new TreeMap<>();
        long bytes = 0;
        for (Map.Entry<String, CmapValue> entry : entries.entrySet()) {
            if (rights.mayRead(entry.getKey())) {
                readable.put(entry.getKey(), entry.getValue());
                bytes += entry.getKey().length() + SatelliteRights.sizeBytes(entry.getValue());
            }
            if (bytes > Totem.MAX_MESSAGE_BYTES) {
                throw new CorosyncException(
                        CorosyncStatus.TOO_BIG,
                        "The keys have more than " + Totem.MAX_MESSAGE_BYTES
                                + " bytes, which is too long for a satellite. Use a longer prefix.");
            }
        }
        return new Result.Keys(readable);
    }

    /** Applies a cmap write. Writes run one at a time, so that each check of the quota sees the previous write. */
    private CompletableFuture<Result> write(String key, Supplier<CompletableFuture<Void>> change) {
        lastWrite = lastWrite.exceptionally(failure -> null).thenCompose(previous -> change.get());
        return lastWrite.thenApply(nothing -> {
            loop.tryExecute(() -> ownKeys.written(rights.satellite().nodeId(), key));
            return new Result.Done();
        });
    }

    private CompletableFuture<Void> put(Cmap cmap, Call.Put put) {
        CmapValue value = put.value();
        if (value == null) {
            return cmap.delete(put.map(), put.key());
        }
        return cmap.entries(CmapMap.ICMAP, rights.ownPrefix()).thenCompose(present -> {
            rights.checkQuota(present, put.key(), value);
            return cmap.set(put.map(), put.key(), value);
        });
    }

    private void addTrack(Cmap map, Call.Track track) {
        if (tracks.size() >= MAX_TRACKS) {
            throw new CorosyncException(
                    CorosyncStatus.TRY_AGAIN,
                    "A satellite can have at most " + MAX_TRACKS + " cmap trackers. Close one and try again.");
        }
        Set<CmapEvent.Kind> kinds = EnumSet.noneOf(CmapEvent.Kind.class);
        for (CmapEvent.Kind kind : CmapEvent.Kind.values()) {
            if ((track.kinds() & kind.number()) != 0) {
                kinds.add(kind);
            }
        }
        CmapListener listener = event -> {
            if (rights.mayRead(event.key())) {
                loop.tryExecute(() -> satellite.accept(new Frame.MapChange(track.track(), event)));
            }
        };
        close(tracks.put(
                track.track(),
                track.isPrefix()
                        ? map.trackAll(track.map(), track.key(), kinds, listener)
                        : map.track(track.map(), track.key(), kinds, listener)));
    }

    private static void close(@Nullable CmapTrack track) {
        if (track != null) {
            track.close();
        }
    }

    /** Closes the satellite's trackers when it disconnects. */
    void close() {
        tracks.values().forEach(CmapTrack::close);
        tracks.clear();
    }
}
