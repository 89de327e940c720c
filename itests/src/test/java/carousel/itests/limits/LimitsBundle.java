package carousel.itests.limits;

import carousel.api.CorosyncException;
import carousel.api.cpg.Cpg;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupListener;
import carousel.api.cpg.GroupMember;
import carousel.blocks.Codec;
import carousel.blocks.Coordinator;
import carousel.blocks.CoordinatorStatus;
import carousel.blocks.DistributedMap;
import carousel.blocks.Transaction;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;

/** A bundle whose shell commands exceed the limits of the Java API inside a node. Most return the error message. */
public final class LimitsBundle implements BundleActivator {
    private static final long TIMEOUT_SECONDS = 60;
    private static final int VALUE_BYTES = 250_000;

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

    @Override
    public void start(BundleContext context) {
        cpg = Optional.of(context.getService(Objects.requireNonNull(context.getServiceReference(Cpg.class))));
        String[] functions = "ready listen block send receive ended crowd queue exceed fill follow failure".split(" ");
        context.registerService(
                Object.class,
                this,
                FrameworkUtil.asDictionary(Map.of("osgi.command.scope", "limits", "osgi.command.function", functions)));
    }

    @Override
    public void stop(BundleContext context) {}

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
