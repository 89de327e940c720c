package carousel.itest.growth;

import carousel.api.cpg.Cpg;
import carousel.blocks.Codec;
import carousel.blocks.Coordinator;
import carousel.blocks.DistributedMap;
import carousel.blocks.LockHandle;
import carousel.blocks.Subscription;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

/** The command {@code growth:objects}, which uses the locks, maps and counters of a coordinator with one voter. */
@Component(
        service = CoordinatorJobs.class,
        immediate = true,
        property = {"osgi.command.scope=growth", "osgi.command.function=objects"})
public final class CoordinatorJobs {
    private static final String NAME = "growth-";
    private static final String VALUE = "v".repeat(100);
    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration TIME_TO_LIVE = Duration.ofMillis(200);

    private final Cpg cpg;
    private final List<LockHandle> held = new ArrayList<>();
    private final List<Subscription> watches = new ArrayList<>();
    private final Semaphore removals = new Semaphore(0);
    private @Nullable Coordinator opened;

    @Activate
    public CoordinatorJobs(@Reference Cpg cpg) {
        this.cpg = cpg;
    }

    @Deactivate
    void close() {
        if (opened != null) {
            opened.close();
            opened = null;
        }
    }

    public long objects(String job, int size) throws InterruptedException {
        if (job.equals("restart")) {
            close();
        }
        Coordinator coordinator = coordinator();
        DistributedMap<String> map = coordinator.map(NAME, Codec.STRING);
        return switch (job) {
            case "put" -> Collections.frequency(Calls.all(size, i -> map.putAsync(key(i), VALUE)), Optional.empty());
            case "get" -> Collections.frequency(Calls.all(size, i -> map.getAsync(key(i))), Optional.of(VALUE));
            case "list" -> map.getByPrefix("").size();
            case "size", "restart" -> map.size();
            case "transact" ->
                Collections.frequency(
                        Calls.all(
                                size,
                                i -> coordinator
                                        .transaction()
                                        .ifEquals(map, key(i), VALUE)
                                        .put(map, key(i), VALUE)
                                        .add(coordinator.counter(NAME), 1)
                                        .commitAsync()),
                        true);
            case "remove" -> Collections.frequency(Calls.all(size, i -> map.removeAsync(key(i))), Optional.of(VALUE));
            case "watch" -> watch(map, size);
            case "expire" -> expire(map, size);
            case "acquire" -> {
                held.addAll(Calls.all(size, i -> coordinator.lock(NAME + i).acquireAsync()));
                yield held.stream().filter(LockHandle::isHeld).count();
            }
            case "locks" -> coordinator.administration().locks().size();
            case "release" -> {
                Calls.all(size, i -> held.get(i).releaseAsync());
                held.clear();
                yield size - coordinator.administration().locks().size();
            }
            case "queue" -> queue(coordinator, size);
            default -> throw new IllegalArgumentException("Unknown job: " + job);
        };
    }

    private Coordinator coordinator() throws InterruptedException {
        if (opened == null) {
            Path directory = cpg.dataDirectory().orElseThrow().resolve("growth");
            opened = Coordinator.builder(cpg).voters(1).dataDirectory(directory).open();
            opened.awaitAvailable(START_TIMEOUT);
        }
        return opened;
    }

    /** No key is a prefix of another, so that a watch covers one entry. */
    private static String key(int number) {
        return number + "/";
    }

    private int watch(DistributedMap<String> map, int size) throws InterruptedException {
        Semaphore entries = new Semaphore(0);
        for (int i = 0; i < size; i++) {
            watches.add(map.watch(key(i), event -> (event.value().isPresent() ? entries : removals).release()));
        }
        return Calls.events(entries, size);
    }

    private int expire(DistributedMap<String> map, int size) throws InterruptedException {
        Calls.all(size, i -> map.putAsync(key(i), VALUE, TIME_TO_LIVE));
        int removed = Calls.events(removals, size);
        watches.forEach(Subscription::close);
        watches.clear();
        return removed;
    }

    /** Queues all requests for one lock, which each holder releases immediately. */
    private static int queue(Coordinator coordinator, int size) throws InterruptedException {
        List<CompletableFuture<Void>> turns = new ArrayList<>();
        try (var _ = coordinator.lock(NAME).acquire()) {
            for (int i = 1; i < size; i++) {
                turns.add(coordinator.lock(NAME).acquireAsync().thenCompose(LockHandle::releaseAsync));
            }
        }
        return 1 + Calls.all(turns.size(), turns::get).size();
    }
}
