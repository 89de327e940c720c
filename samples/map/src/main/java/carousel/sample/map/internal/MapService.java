package carousel.sample.map.internal;

import carousel.api.service.ClusterService;
import carousel.api.service.ServiceContext;
import carousel.api.totem.RingId;
import carousel.sample.map.ReplicatedMap;
import carousel.sample.map.internal.MapMessages.ChangeRequest;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import org.osgi.annotation.bundle.Capability;
import org.osgi.service.component.annotations.Component;

/**
 * A sample cluster service (id 32) that replicates the map. A node multicasts each change request and applies it only
 * on delivery. All members therefore apply the same changes in the same order, and the requester learns the result.
 */
@Component(
        service = {ClusterService.class, ReplicatedMap.class},
        immediate = true)
@Capability(namespace = ClusterService.NAMESPACE, attribute = "name=map")
public final class MapService implements ClusterService, ReplicatedMap {
    private static final int FUNCTIONS = 2;
    private static final ByteBuffer NO_PAYLOAD = ByteBuffer.allocate(0);

    /** A request that was delivered during the state exchange and is applied after it. */
    private record DeferredRequest(int senderNodeId, ChangeRequest request) {}

    /** Changed on the event loop and read from any thread. Guarded by this. */
    private MapState state = new MapState();

    /** Null while the service is not attached to a node. */
    private volatile ServiceContext context;

    // The remaining fields are used only on the event loop.

    /** This node's pending requests, by request number. */
    private final Map<Long, CompletableFuture<Void>> waiting = new HashMap<>();

    private final Deque<ChangeRequest> unsent = new ArrayDeque<>();
    private final List<DeferredRequest> deferred = new ArrayList<>();

    /** Null unless a synchronisation is in progress. */
    private StateExchange exchange;

    /** The last request number. It starts at random, because requests from before a restart may still arrive. */
    private long lastRequest = ThreadLocalRandom.current().nextLong();

    @Override
    public int id() {
        return MapMessages.SERVICE_ID;
    }

    @Override
    public String name() {
        return "map";
    }

    @Override
    public String description() {
        return "sample: a replicated map";
    }

    @Override
    public int functions() {
        return FUNCTIONS;
    }

    @Override
    public void attach(ServiceContext node) {
        context = node;
    }

    /** Fails the pending requests. The map is kept in case the service is attached again. */
    @Override
    public void detach() {
        context = null;
        syncAbort();
        unsent.clear();
        waiting.values()
                .forEach(request -> fail(request, "The node is stopping. The change may or may not be applied."));
        waiting.clear();
    }

    @Override
    public CompletableFuture<Void> put(String key, String value) {
        checkKey(key);
        checkLength("value", value, MAX_VALUE_BYTES);
        return submit(key, Optional.of(value));
    }

    @Override
    public CompletableFuture<Void> remove(String key) {
        checkKey(key);
        return submit(key, Optional.empty());
    }

    private static void checkKey(String key) {
        if (key.isEmpty()) {
            throw new IllegalArgumentException("The key is empty, expected 1 to " + MAX_KEY_BYTES + " bytes.");
        }
        checkLength("key", key, MAX_KEY_BYTES);
    }

    private static void checkLength(String what, String text, int maxBytes) {
        int length = text.getBytes(StandardCharsets.UTF_8).length;
        if (length > maxBytes) {
            throw new IllegalArgumentException(
                    "The " + what + " has " + length + " bytes in UTF-8, expected at most " + maxBytes + ".");
        }
    }

    @Override
    public synchronized Optional<String> get(String key) {
        return state.get(key);
    }

    @Override
    public synchronized SortedMap<String, String> snapshot() {
        return state.values();
    }

    private CompletableFuture<Void> submit(String key, Optional<String> value) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        ServiceContext node = context;
        try {
            if (node == null) {
                throw new RejectedExecutionException();
            }
            node.loop().execute(() -> enqueue(key, value, done));
        } catch (RejectedExecutionException e) {
            fail(done, "The node is not running.");
        }
        return done;
    }

    private void enqueue(String key, Optional<String> value, CompletableFuture<Void> done) {
        if (context == null) {
            fail(done, "The node is not running.");
        } else if (waiting.size() >= MAX_WAITING) {
            fail(done, waiting.size() + " changes are already pending. Wait for some to complete.");
        } else {
            long number = ++lastRequest;
            waiting.put(number, done);
            unsent.add(new ChangeRequest(number, key, value));
            sendWaiting();
        }
    }

    private void sendWaiting() {
        ServiceContext node = context;
        while (node != null && !unsent.isEmpty() && node.multicast(MapMessages.encode(unsent.peek()), NO_PAYLOAD)) {
            unsent.remove();
        }
    }

    /** Fails a request asynchronously, because the future's callbacks could block the event loop. */
    private static void fail(CompletableFuture<Void> request, String reason) {
        request.completeAsync(() -> {
            throw new IllegalStateException(reason);
        });
    }

    @Override
    public void deliver(int function, int senderNodeId, ByteBuffer message) {
        if (function == MapMessages.CHANGE) {
            MapMessages.decodeRequest(message).ifPresent(request -> {
                if (exchange == null) {
                    apply(senderNodeId, request);
                } else {
                    deferred.add(new DeferredRequest(senderNodeId, request));
                }
            });
        } else if (function == MapMessages.STATE && exchange != null) {
            MapMessages.decodeState(message).ifPresent(part -> exchange.received(senderNodeId, part));
        }
    }

    private void apply(int senderNodeId, ChangeRequest request) {
        boolean applied;
        synchronized (this) {
            applied = state.change(request.key(), request.value(), senderNodeId);
        }
        ServiceContext node = context;
        CompletableFuture<Void> own =
                node != null && senderNodeId == node.nodeId() ? waiting.remove(request.number()) : null;
        if (own != null && applied) {
            own.completeAsync(() -> null);
        } else if (own != null) {
            fail(own, "The map is full: it has " + MAX_KEYS + " keys.");
        }
    }

    @Override
    public void syncInit(List<Integer> transitional, List<Integer> members, RingId ring) {
        exchange = new StateExchange(ring, state);
    }

    @Override
    public boolean syncProcess() {
        ServiceContext node = context;
        return exchange == null || node == null || exchange.send(part -> node.multicast(part, NO_PAYLOAD));
    }

    @Override
    public void syncActivate() {
        if (exchange != null) {
            MapState merged = exchange.merged();
            synchronized (this) {
                state = merged;
            }
            syncAbort();
        }
    }

    /**
     * Ends the state exchange and applies the requests deferred during it. All nodes from the same previous ring do the
     * same, so they enter the next exchange with equal states.
     */
    @Override
    public void syncAbort() {
        exchange = null;
        List<DeferredRequest> requests = List.copyOf(deferred);
        deferred.clear();
        requests.forEach(one -> apply(one.senderNodeId(), one.request()));
    }

    @Override
    public void synchronised() {
        sendWaiting();
    }

    @Override
    public void sendQueueAvailable() {
        sendWaiting();
    }
}
