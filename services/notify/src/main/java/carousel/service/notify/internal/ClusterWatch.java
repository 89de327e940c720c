package carousel.service.notify.internal;

import carousel.api.cmap.Cmap;
import carousel.api.cmap.CmapEvent;
import carousel.api.cmap.CmapEvent.Kind;
import carousel.api.cmap.CmapMap;
import carousel.api.cmap.CmapTrack;
import carousel.api.cmap.CmapValue;
import carousel.api.quorum.Quorum;
import carousel.api.quorum.QuorumState;
import carousel.api.quorum.QuorumTrack;
import carousel.common.log.Futures;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tracks the node's maps and quorum, and converts their changes to events. */
final class ClusterWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("NOTIFY");
    private static final String MEMBERS = "runtime.members.";
    private static final String SERVED = "runtime.maglev.served.";
    private static final String OWNER = "runtime.sam.owner.";
    private static final Pattern MEMBER_STATUS = Pattern.compile("runtime\\.members\\.(\\d+)\\.status");
    private static final Pattern LINK = Pattern.compile("stats\\.knet\\.node(\\d+)\\.link(\\d+)\\.connected");
    private static final Pattern CLIENT =
            Pattern.compile("stats\\.ipcs\\.service\\d+\\.(\\d+)\\.(0x[0-9a-f]+)\\.procname");

    /** Extracts the last address from a value such as {@code r(0) ip(10.77.0.2) r(1) ip(10.77.1.2)}. */
    private static final Pattern ADDRESS = Pattern.compile(".*ip\\(([^)]*)\\)\\s*");

    private final Cmap cmap;
    private final LocalNode local;
    private final Function<String, CompletableFuture<String>> hostNames;
    private final Executor executor;
    private final BiConsumer<ClusterEvent, Instant> listener;
    private final CmapTrack members;
    private final CmapTrack links;
    private final CmapTrack clients;
    private final CmapTrack floating;
    private final CmapTrack singletons;
    private final QuorumTrack quorumTrack;

    // Guarded by this.
    private final Map<String, CmapTrack> linkTracks = new HashMap<>();
    private final Map<String, String> names = new HashMap<>();

    /** By key, whether the last event of a floating address or singleton has said that this node has it. */
    private final Map<String, Boolean> isOwned = new HashMap<>();

    private boolean isQuorate;
    private boolean isClosed;

    /** Completes when all earlier events are published. Keeps events in order while one waits for a DNS lookup. */
    private CompletableFuture<Void> lastPublished = CompletableFuture.completedFuture(null);

    /**
     * Starts tracking.
     *
     * @param hostNames returns the name for a member's address
     * @param executor calls the listener, which must not run on the event loop
     * @param listener receives the events one at a time, with the time at which each happened; must not block
     */
    ClusterWatch(
            Cmap cmap,
            Quorum quorum,
            LocalNode local,
            Function<String, CompletableFuture<String>> hostNames,
            Executor executor,
            BiConsumer<ClusterEvent, Instant> listener) {
        this.cmap = cmap;
        this.local = local;
        this.hostNames = hostNames;
        this.executor = executor;
        this.listener = listener;
        members = cmap.trackAll(CmapMap.ICMAP, MEMBERS, Set.of(Kind.ADD, Kind.MODIFY), this::memberChanged);
        links = cmap.trackAll(
                CmapMap.STATS, "stats.knet.node", Set.of(Kind.ADD, Kind.DELETE), this::linkAddedOrRemoved);
        clients = cmap.trackAll(CmapMap.STATS, "stats.ipcs.", Set.of(Kind.ADD, Kind.DELETE), this::clientChanged);
        floating = cmap.trackAll(CmapMap.ICMAP, SERVED, Set.of(Kind.ADD, Kind.DELETE), this::serviceChanged);
        singletons =
                cmap.trackAll(CmapMap.ICMAP, OWNER, Set.of(Kind.ADD, Kind.MODIFY, Kind.DELETE), this::serviceChanged);
        Futures.logFailureAtDebug(
                cmap.entries(CmapMap.STATS, "stats.").thenAccept(entries -> entries.forEach(this::addExisting)),
                LOG,
                "Reading the existing links and clients");
        for (String prefix : List.of(SERVED, OWNER)) {
            Futures.logFailureAtDebug(
                    cmap.entries(CmapMap.ICMAP, prefix).thenAccept(entries -> entries.forEach(this::serviceFound)),
                    LOG,
                    "Reading the services that this node has");
        }
        quorumTrack = quorum.track(this::quorumChanged);
    }

    private synchronized void publish(ClusterEvent event) {
        publish(CompletableFuture.completedFuture(event));
    }

    private synchronized void publish(CompletableFuture<ClusterEvent> pending) {
        Instant time = Instant.now();
        lastPublished = lastPublished.thenCombineAsync(
                pending.handle((event, failure) -> event),
                (nothing, event) -> {
                    if (event != null) {
                        listener.accept(event, time);
                    }
                    return null;
                },
                executor);
    }

    // ---- quorum

    private synchronized void quorumChanged(QuorumState state) {
        if (state.quorate() != isQuorate) {
            isQuorate = state.quorate();
            publish(new ClusterEvent.Quorum(local, isQuorate));
        }
    }

    // ---- floating addresses and singletons

    /** Handles a key that may be older than the trackers. An event for that key is at least as recent. */
    private synchronized void serviceFound(String key, CmapValue value) {
        if (!isOwned.containsKey(key) && !isClosed) {
            updateService(key, null, value);
        }
    }

    private void serviceChanged(CmapEvent event) {
        updateService(
                event.key(),
                event.kind() == Kind.ADD ? null : event.oldValue(),
                event.kind() == Kind.DELETE ? null : event.newValue());
    }

    private synchronized void updateService(String key, @Nullable CmapValue before, @Nullable CmapValue now) {
        boolean isOwner = meansOwnership(key, now);
        boolean wasOwner = isOwned.getOrDefault(key, meansOwnership(key, before));
        isOwned.put(key, isOwner);
        if (isOwner == wasOwner) {
            return;
        }
        publish(
                key.startsWith(OWNER)
                        ? new ClusterEvent.Singleton(local, key.substring(OWNER.length()), isOwner)
                        : new ClusterEvent.Floating(
                                local,
                                key.substring(SERVED.length()),
                                Objects.toString(isOwner ? now : before, ""),
                                isOwner));
    }

    private boolean meansOwnership(String key, @Nullable CmapValue value) {
        return key.startsWith(OWNER) ? isLocalNode(value) : value != null;
    }

    private boolean isLocalNode(@Nullable CmapValue nodeId) {
        return CmapValue.unsigned32(Integer.toUnsignedLong(local.id())).equals(nodeId);
    }

    // ---- members

    private void memberChanged(CmapEvent event) {
        Matcher key = MEMBER_STATUS.matcher(event.key());
        CmapValue status = event.newValue();
        if (key.matches() && status != null && !status.equals(event.oldValue())) {
            int node = Integer.parseUnsignedInt(key.group(1));
            boolean isJoined = status.toString().equals("joined");
            publish(cmap.get(CmapMap.ICMAP, MEMBERS + key.group(1) + ".ip")
                    .thenComposeAsync(text -> member(node, address(text.toString()), isJoined), executor));
        }
    }

    private CompletableFuture<ClusterEvent> member(int node, String address, boolean isJoined) {
        return hostNames
                .apply(address)
                .thenApply(name -> new ClusterEvent.Member(local, node, name, address, isJoined));
    }

    static String address(String text) {
        Matcher addresses = ADDRESS.matcher(text);
        return addresses.matches() ? addresses.group(1) : text.strip();
    }

    // ---- links and clients

    /** Registers a link or client that existed before tracking started. */
    private void addExisting(String key, CmapValue value) {
        if (LINK.matcher(key).matches()) {
            trackLink(key);
        } else if (CLIENT.matcher(key).matches()) {
            synchronized (this) {
                names.put(key, value.toString());
            }
        }
    }

    private void linkAddedOrRemoved(CmapEvent event) {
        if (!LINK.matcher(event.key()).matches()) {
            return;
        }
        if (event.kind() == Kind.ADD) {
            trackLink(event.key());
        } else {
            CmapTrack removed;
            synchronized (this) {
                removed = linkTracks.remove(event.key());
            }
            if (removed != null) {
                removed.close();
            }
        }
    }

    /**
     * Tracks the key of one link. Each link needs its own tracker, because the statistics map does not report modified
     * values to prefix trackers.
     */
    private synchronized void trackLink(String key) {
        if (!isClosed) {
            linkTracks.computeIfAbsent(
                    key, name -> cmap.track(CmapMap.STATS, name, Set.of(Kind.MODIFY), this::linkChanged));
        }
    }

    private void linkChanged(CmapEvent event) {
        Matcher key = LINK.matcher(event.key());
        CmapValue value = event.newValue();
        if (key.matches() && value != null) {
            int node = Integer.parseUnsignedInt(key.group(1));
            int link = Integer.parseInt(key.group(2));
            publish(new ClusterEvent.Link(local, node, link, !value.toString().equals("0")));
        }
    }

    private synchronized void clientChanged(CmapEvent event) {
        Matcher key = CLIENT.matcher(event.key());
        if (!key.matches()) {
            return;
        }
        CmapValue value = event.newValue();
        boolean isConnected = event.kind() == Kind.ADD;
        String name = isConnected ? String.valueOf(value) : names.remove(event.key());
        if (isConnected) {
            names.put(event.key(), name);
        }
        publish(new ClusterEvent.Application(local, key.group(2) + "." + key.group(1) + "." + name, isConnected));
    }

    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
            linkTracks.values().forEach(CmapTrack::close);
            linkTracks.clear();
        }
        members.close();
        links.close();
        clients.close();
        floating.close();
        singletons.close();
        quorumTrack.close();
    }
}
