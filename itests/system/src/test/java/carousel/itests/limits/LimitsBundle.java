package carousel.itests.limits;

import carousel.api.CorosyncException;
import carousel.api.cmap.Cmap;
import carousel.api.cmap.CmapEvent;
import carousel.api.cmap.CmapMap;
import carousel.api.cmap.CmapTrack;
import carousel.api.cmap.CmapValue;
import carousel.api.cmap.Icmap;
import carousel.api.cpg.Cpg;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupChange.Reason;
import carousel.api.cpg.GroupListener;
import carousel.api.cpg.GroupMember;
import carousel.api.internal.cpg.CpgWireFormat;
import carousel.api.internal.cpg.GroupRelay;
import carousel.api.loop.EventLoop;
import carousel.api.service.RequestHeader;
import carousel.blocks.Codec;
import carousel.blocks.Coordinator;
import carousel.blocks.CoordinatorStatus;
import carousel.blocks.DistributedMap;
import carousel.blocks.Transaction;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;

/** A bundle whose shell commands exceed the limits of the Java API inside a node. Most return the error message. */
public final class LimitsBundle implements BundleActivator {
    private static final long TIMEOUT_SECONDS = 60;
    private static final int VALUE_BYTES = 250_000;
    private static final int SATELLITE_MEMBERSHIPS = 5000;
    private static final Set<CmapEvent.Kind> ALL_EVENTS = Set.of(CmapEvent.Kind.values());

    /** A member of a group, which counts its messages. */
    private static final class Member implements GroupListener {
        final Semaphore messages = new Semaphore(0);
        final CompletableFuture<Void> unblocked = new CompletableFuture<>();
        final CompletableFuture<String> ended = new CompletableFuture<>();
        final CpgSession session;

        Member(Cpg cpg, String group) {
            session = cpg.join(group, this);
        }

        @Override
        public void delivered(GroupMember sender, ByteBuffer message) {
            unblocked.join();
            messages.release();
        }

        @Override
        public void sessionEnded(String reason) {
            ended.complete(reason);
        }
    }

    private final Map<String, Member> members = new ConcurrentHashMap<>();
    private final Map<String, Coordinator> coordinators = new ConcurrentHashMap<>();
    private Optional<Cpg> cpg = Optional.empty();
    private Optional<BundleContext> bundle = Optional.empty();

    @Override
    public void start(BundleContext context) {
        bundle = Optional.of(context);
        cpg = Optional.of(service(Cpg.class));
        String[] functions =
                ("ready listen block send receive ended crowd relay queue track overwrite flood clear exceed pend fill follow"
                                + " failure")
                        .split(" ");
        context.registerService(
                Object.class,
                this,
                FrameworkUtil.asDictionary(Map.of("osgi.command.scope", "limits", "osgi.command.function", functions)));
    }

    @Override
    public void stop(BundleContext context) {}

    private <T> T service(Class<T> type) {
        BundleContext context = bundle.orElseThrow();
        return context.getService(Objects.requireNonNull(context.getServiceReference(type)));
    }

    public String ready() {
        return "ready";
    }

    // ---- process groups

    private Member member(String group) {
        return Objects.requireNonNull(members.get(group), group);
    }

    /** Joins a group with a listener that blocks at its first message. */
    public void block(String group) {
        members.put(group, new Member(cpg.orElseThrow(), group));
        member(group).session.joined().join();
    }

    public void listen(String group) {
        block(group);
        member(group).unblocked.complete(null);
    }

    public void send(String group, int count, int bytes) {
        for (int i = 0; i < count; i++) {
            member(group).session.multicast(ByteBuffer.allocate(bytes)).join();
        }
    }

    /** Waits for messages, and leaves the group. */
    public String receive(String group, int count) throws InterruptedException {
        try (CpgSession _ = member(group).session) {
            return member(group).messages.tryAcquire(count, TIMEOUT_SECONDS, TimeUnit.SECONDS) ? "received" : "missing";
        }
    }

    /** Unblocks a listener, and returns why its session has ended. */
    public String ended(String group) {
        member(group).unblocked.complete(null);
        return member(group).ended.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
    }

    /** Joins many times, either one group or a new group each time. */
    public String crowd(int count, boolean isOneGroup) {
        List<CpgSession> sessions = new ArrayList<>();
        try {
            return firstFailure(count, number -> {
                sessions.add(cpg.orElseThrow().join("crowd" + (isOneGroup ? 0 : number), (sender, message) -> {}));
                return isOneGroup
                        ? CompletableFuture.completedFuture(
                                sessions.getLast().joined().join())
                        : sessions.getLast().joined();
            });
        } finally {
            sessions.forEach(CpgSession::close);
        }
    }

    /** Fills the cluster as a parent of many satellites would, and then joins a further group. */
    public String relay(int groups, int memberships) {
        GroupRelay relay = service(GroupRelay.class);
        EventLoop loop = service(EventLoop.class);
        List<Integer> satellites = new ArrayList<>();
        try {
            for (int first = 0; first < memberships; first += SATELLITE_MEMBERSHIPS) {
                int id = 1001 + satellites.size();
                List<ByteBuffer> joins = IntStream.range(first, first + SATELLITE_MEMBERSHIPS)
                        .mapToObj(number -> joinMessage(number % groups, number + 1))
                        .toList();
                satellites.add(id);
                CompletableFuture.runAsync(() -> relay.admit(id, joins), loop).join();
                awaitEarlierJoinsAndLeaves();
            }
            return firstFailure(
                    1,
                    _ -> cpg.orElseThrow()
                            .join("further", (sender, message) -> {})
                            .joined());
        } finally {
            CompletableFuture.runAsync(() -> satellites.forEach(id -> relay.dismiss(id, Reason.LEAVE)), loop)
                    .join();
            awaitEarlierJoinsAndLeaves();
        }
    }

    /** Returns a satellite's request to join a group whose name has the maximum length. */
    private static ByteBuffer joinMessage(int group, int processId) {
        byte[] name = "%0128d".formatted(group).getBytes(StandardCharsets.US_ASCII);
        return RequestHeader.message(CpgWireFormat.SERVICE_ID, CpgWireFormat.PROCJOIN, 168)
                .putInt(CpgWireFormat.NAME_OFFSET, name.length)
                .put(CpgWireFormat.NAME_OFFSET + 8, name)
                .putInt(CpgWireFormat.PROCESS_ID_OFFSET, processId);
    }

    /** Waits for a message that the ring delivers after them. The first call joins a group, which is never left. */
    private void awaitEarlierJoinsAndLeaves() {
        if (!members.containsKey("barrier")) {
            listen("barrier");
        }
        send("barrier", 1, 1);
        member("barrier").messages.acquireUninterruptibly();
    }

    /** Sends without waiting, while the group's own listener is blocked. */
    public String queue(int count) {
        block("queue");
        ByteBuffer message = ByteBuffer.allocate(100_000);
        try (CpgSession session = member("queue").session) {
            return firstFailure(count, _ -> session.multicast(message));
        } finally {
            member("queue").unblocked.complete(null);
        }
    }

    // ---- cmap

    public String track() {
        Cmap cmap = service(Cmap.class);
        List<CmapTrack> tracks = new ArrayList<>();
        try {
            return firstFailure(
                    100_000,
                    number -> CompletableFuture.completedFuture(
                            tracks.add(cmap.track(CmapMap.ICMAP, "limit." + number, ALL_EVENTS, _ -> {}))));
        } finally {
            tracks.forEach(CmapTrack::close);
        }
    }

    /** Changes one key by more than the heap's size, while its listener is blocked. */
    public String overwrite() {
        Cmap cmap = service(Cmap.class);
        CompletableFuture<Void> unblocked = new CompletableFuture<>();
        try (CmapTrack _ = cmap.track(CmapMap.ICMAP, "limit.hot", ALL_EVENTS, _ -> unblocked.join())) {
            return firstFailure(
                    30_000, number -> cmap.set(CmapMap.ICMAP, "limit.hot", CmapValue.of(number + "v".repeat(15_000))));
        } finally {
            unblocked.complete(null);
        }
    }

    /** Fills the map with values that are longer as text. */
    public String flood(String prefix) {
        Cmap cmap = service(Cmap.class);
        return firstFailure(
                30_000,
                number -> cmap.set(CmapMap.ICMAP, prefix + number, new CmapValue.BinaryValue(new byte[16_000])));
    }

    public void clear(String prefix) {
        service(Icmap.class).deleteAll(prefix);
    }

    // ---- locks and maps

    private Coordinator open(String group, Function<Coordinator.Builder, Coordinator.Builder> settings)
            throws InterruptedException {
        Coordinator coordinator = settings.apply(
                        Coordinator.builder(cpg.orElseThrow()).group(group).inMemory())
                .open();
        coordinator.awaitAvailable(Duration.ofSeconds(TIMEOUT_SECONDS));
        return coordinator;
    }

    /** Exceeds one limit of a new coordinator. */
    public String exceed(String limit) throws InterruptedException {
        try (Coordinator coordinator = open(limit, builder -> builder.voters(1))) {
            DistributedMap<byte[]> map = coordinator.map("map", Codec.BYTES);
            return switch (limit) {
                case "name" ->
                    firstFailure(1, _ -> coordinator.lock("n".repeat(256)).acquireAsync());
                case "key" -> firstFailure(1, _ -> map.putAsync("k".repeat(1025), new byte[1]));
                case "value" -> firstFailure(1, _ -> map.putAsync("key", new byte[20 << 20]));
                case "transaction" -> firstFailure(1, _ -> largeTransaction(coordinator, map));
                case "state" -> firstFailure(1, _ -> CompletableFuture.completedFuture(fill(map, 2000)));
                case "locks" -> lockRequests(coordinator);
                default -> throw new IllegalArgumentException(limit);
            };
        }
    }

    /** Starts operations in a group whose only voter is absent, so that none of them ends. */
    public String pend() {
        try (Coordinator coordinator = Coordinator.builder(cpg.orElseThrow())
                .group("pend")
                .inMemory()
                .voters(2)
                .open()) {
            DistributedMap<byte[]> map = coordinator.map("map", Codec.BYTES);
            return firstFailure(100_000, number -> map.putAsync("key" + number, new byte[1]));
        }
    }

    private static CompletableFuture<?> largeTransaction(Coordinator coordinator, DistributedMap<byte[]> map) {
        Transaction transaction = coordinator.transaction();
        for (int key = 0; key < 5; key++) {
            transaction.put(map, "key" + key, new byte[VALUE_BYTES]);
        }
        return transaction.commitAsync();
    }

    /** Holds all its locks, so that only one request is in flight at a time. */
    private static String lockRequests(Coordinator coordinator) {
        return firstFailure(
                10_001,
                number -> CompletableFuture.completedFuture(
                        coordinator.lock("lock" + number).acquireAsync().join()));
    }

    private static int fill(DistributedMap<byte[]> map, int count) {
        for (int key = 0; key < count; key++) {
            map.put("key" + key, new byte[VALUE_BYTES]);
        }
        return count;
    }

    /** Opens the only voter of a group, and gives it a state of about this size. */
    public void fill(String group, int mebibytes) throws InterruptedException {
        coordinators.put(group, open(group, builder -> builder.voters(1)));
        fill(Objects.requireNonNull(coordinators.get(group)).map("map", Codec.BYTES), (mebibytes << 20) / VALUE_BYTES);
    }

    /** Joins a group without a vote. */
    public void follow(String group) {
        coordinators.put(
                group,
                Coordinator.builder(cpg.orElseThrow()).group(group).inMemory().open());
    }

    /** Closes a member that has failed or is available, and returns its state. Returns "" for any other state. */
    public String failure(String group) {
        CoordinatorStatus status =
                Objects.requireNonNull(coordinators.get(group)).status();
        if (status.state() != CoordinatorStatus.State.FAILED && status.state() != CoordinatorStatus.State.AVAILABLE) {
            return "";
        }
        coordinators.remove(group).close();
        return status.state() + ": " + status.reason();
    }

    /** Makes calls until one throws or has failed immediately, and returns its error message. */
    private static String firstFailure(int count, IntFunction<CompletableFuture<?>> call) {
        try {
            for (int number = 0; number < count; number++) {
                CompletableFuture<?> result = call.apply(number);
                if (count == 1 || result.isCompletedExceptionally()) {
                    result.join();
                }
            }
            return "All " + count + " calls were accepted.";
        } catch (CorosyncException e) {
            return String.valueOf(e.getMessage());
        } catch (CompletionException e) {
            return String.valueOf(e.getCause());
        }
    }
}
