package carousel.satellite.internal;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cmap.Cmap;
import carousel.api.cmap.CmapEvent;
import carousel.api.cmap.CmapListener;
import carousel.api.cmap.CmapMap;
import carousel.api.cmap.CmapTrack;
import carousel.api.cmap.CmapType;
import carousel.api.cmap.CmapValue;
import carousel.api.loop.EventLoop;
import carousel.api.process.ThreadPools;
import carousel.common.listeners.OrderedListeners;
import carousel.satellite.link.Call;
import carousel.satellite.link.ReadablePrefixes;
import carousel.satellite.link.Result;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A satellite's cmap: the parent's keys that it may read, combined with its {@link OwnKeys}. */
@Component(configurationPolicy = ConfigurationPolicy.IGNORE, service = Cmap.class, immediate = true)
public final class SatelliteCmap implements Cmap, ParentLink.Listener {
    private static final Logger LOG = LoggerFactory.getLogger("SATELLITE");

    /**
     * The satellite supplies this key itself while it has no parent. Otherwise {@code corosync-quorumtool} would report
     * that quorum is not configured.
     */
    private static final String QUORUM_PROVIDER = "quorum.provider";

    private static final CmapValue VOTEQUORUM = CmapValue.of("corosync_votequorum");

    private final EventLoop loop;
    private final SatelliteRingFactory satellite;
    private final ParentLink parent;
    private final CmapLink link;
    private final ParentRequests requests;
    private final AtomicInteger lastTrack = new AtomicInteger();

    /** The numbers of the open trackers. */
    private final Set<Integer> tracks = ConcurrentHashMap.newKeySet();

    /** The key prefixes that the parent lets this satellite read; pending while unknown. Set on the event loop. */
    private volatile CompletableFuture<ReadablePrefixes> readable = new CompletableFuture<>();

    @Activate
    public SatelliteCmap(@Reference EventLoop loop, @Reference SatelliteRingFactory satellite) {
        this.loop = loop;
        this.satellite = satellite;
        parent = satellite.parent();
        link = new CmapLink(loop, parent);
        requests = new ParentRequests(loop, parent, link::request);
        parent.addListener(this);
        parent.addListener(link);
    }

    @Deactivate
    void deactivate() {
        parent.removeListener(this);
        parent.removeListener(link);
    }

    private @Nullable ReadablePrefixes readable() {
        CompletableFuture<ReadablePrefixes> prefixes = readable;
        return prefixes.isDone() ? prefixes.join() : null;
    }

    private NavigableMap<String, CmapValue> own(CmapMap map, String prefix) {
        NavigableMap<String, CmapValue> keys =
                OwnKeys.of(parent.nodeId(), parent.parentId(), readable(), satellite.lastReload());
        keys.keySet().removeIf(key -> !isOwn(map, key) || !key.startsWith(prefix));
        return keys;
    }

    private static boolean isOwn(CmapMap map, String key) {
        return map == CmapMap.ICMAP && OwnKeys.isOwn(key);
    }

    @Override
    public CompletableFuture<CmapValue> get(CmapMap map, String key) {
        if (isOwn(map, key)) {
            CmapValue own = own(map, key).get(key);
            return own != null
                    ? CompletableFuture.completedFuture(own)
                    : CompletableFuture.failedFuture(
                            new CorosyncException(CorosyncStatus.NOT_EXIST, "There is no key " + key + "."));
        }
        CompletableFuture<CmapValue> value =
                requests.query(new Call.Get(map, key), Result.Value.class, Result.Value::value);
        return map == CmapMap.ICMAP && key.equals(QUORUM_PROVIDER)
                ? requests.orWithoutParent(value, VOTEQUORUM)
                : value;
    }

    @Override
    public CompletableFuture<CmapValue> get(CmapMap map, String key, CmapType type) {
        return get(map, key).thenApply(value -> {
            if (value.type() != type) {
                throw new CorosyncException(
                        CorosyncStatus.INVALID_PARAM,
                        "The key " + key + " is of type " + value.type().shortName() + ", not " + type.shortName()
                                + ".");
            }
            return value;
        });
    }

    private CompletableFuture<Void> change(String key, Call call) {
        return OwnKeys.isOwn(key)
                ? CompletableFuture.failedFuture(
                        new CorosyncException(CorosyncStatus.ACCESS, "The key " + key + " is read-only."))
                : requests.request(call);
    }

    @Override
    public CompletableFuture<Void> set(CmapMap map, String key, CmapValue value) {
        return change(key, new Call.Put(map, key, value));
    }

    @Override
    public CompletableFuture<Void> delete(CmapMap map, String key) {
        return change(key, new Call.Put(map, key, null));
    }

    @Override
    public CompletableFuture<Void> adjust(CmapMap map, String key, int step) {
        return change(key, new Call.Adjust(map, key, step));
    }

    @Override
    public CompletableFuture<NavigableMap<String, CmapValue>> entries(CmapMap map, String prefix) {
        NavigableMap<String, CmapValue> own = own(map, prefix);
        if (map == CmapMap.ICMAP && prefix.startsWith(OwnKeys.PREFIX)) {
            return CompletableFuture.completedFuture(own);
        }
        return requests.query(new Call.Entries(map, prefix), Result.Keys.class, keys -> {
                    NavigableMap<String, CmapValue> all = new TreeMap<>(keys.entries());
                    all.keySet().removeIf(key -> isOwn(map, key));
                    all.putAll(own);
                    return all;
                })
                .exceptionallyCompose(
                        failure -> ParentRequests.hasStatus(failure, CorosyncStatus.ACCESS) && !own.isEmpty()
                                ? CompletableFuture.completedFuture(own)
                                : CompletableFuture.failedFuture(failure));
    }

    @Override
    public CmapTrack track(CmapMap map, String key, Set<CmapEvent.Kind> kinds, CmapListener listener) {
        return track(map, key, false, kinds, listener);
    }

    @Override
    public CmapTrack trackAll(CmapMap map, String prefix, Set<CmapEvent.Kind> kinds, CmapListener listener) {
        return track(map, prefix, true, kinds, listener);
    }

    private CmapTrack track(
            CmapMap map, String key, boolean isPrefix, Set<CmapEvent.Kind> kinds, CmapListener listener) {
        // Check access here too, because the parent's rejection would arrive after this method has returned.
        ReadablePrefixes allowed = readable();
        if (allowed != null && !(isPrefix ? allowed.includesPartOf(map, key) : allowed.includes(key))) {
            throw new CorosyncException(
                    CorosyncStatus.ACCESS,
                    "This satellite may not read \"" + key + "\": add a prefix to cmap_read in the satellite's section"
                            + " of the parent's corosync.conf.");
        }
        if (map == CmapMap.STATS && isPrefix && !kinds.containsAll(Set.of(CmapEvent.Kind.ADD, CmapEvent.Kind.DELETE))) {
            throw new CorosyncException(
                    CorosyncStatus.NOT_SUPPORTED,
                    "Tracking statistics by prefix requires both the ADD and the DELETE event.");
        }
        int number = reserveTrackNumber();
        int bits = kinds.stream().mapToInt(CmapEvent.Kind::number).sum();
        OrderedListeners<CmapListener> listeners = new OrderedListeners<>(ThreadPools.shared(), LOG);
        listeners.add(listener, first -> {});
        loop.tryExecute(() -> link.track(
                new Call.Track(number, map, key, isPrefix, bits),
                event -> listeners.notifyEach(each -> each.changed(event))));
        return () -> {
            if (!tracks.remove(number)) {
                throw new CorosyncException(CorosyncStatus.BAD_HANDLE, "The tracker is already closed.");
            }
            listeners.remove(listener);
            loop.tryExecute(() -> link.untrack(number));
        };
    }

    /** After the numbers have wrapped around, a tracker from the start of the node may still have one. */
    private int reserveTrackNumber() {
        int number;
        do {
            number = lastTrack.incrementAndGet();
        } while (!tracks.add(number));
        return number;
    }

    @Override
    public void parentConnected(int parentId) {
        readable = new ParentRequests(loop, parent)
                .query(
                        new Call.Get(CmapMap.ICMAP, ReadablePrefixes.KEY),
                        Result.Value.class,
                        response -> response.value() instanceof CmapValue.StringValue text
                                ? ReadablePrefixes.parse(text.text())
                                : ReadablePrefixes.ALL)
                .exceptionally(failure -> ReadablePrefixes.ALL);
    }

    @Override
    public void parentDisconnected() {
        readable = new CompletableFuture<>();
    }
}
