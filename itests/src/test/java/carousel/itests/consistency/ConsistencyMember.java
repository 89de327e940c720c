package carousel.itests.consistency;

import static java.util.concurrent.CompletableFuture.completedFuture;

import carousel.blocks.Codec;
import carousel.blocks.CoordinatorStatus;
import carousel.blocks.DistributedMap;
import carousel.blocks.LockHandle;
import carousel.blocks.LockHolder;
import carousel.blocks.NotAppliedException;
import carousel.blocks.OutcomeUnknownException;
import carousel.embedded.Carousel;
import carousel.embedded.ClusterNode;
import carousel.embedded.NodeBuilder;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;

/**
 * The application that {@code itests/consistency/run} starts for each member. It uses only the public API.
 *
 * <p>Each input line is a request, "NUMBER KIND ARGUMENTS". Requests run concurrently, and each is answered with a line
 * "NUMBER OUTCOME RESULT".
 */
public final class ConsistencyMember {
    private static final String ABSENT = "-";

    /** Large values fill the log, so that members compact it and a member that was away needs a snapshot. */
    private static final int BALLAST_CHARACTERS = 24_000;

    private final ClusterNode node;
    private final DistributedMap<String> map;
    private final DistributedMap<String> ballast;
    private final Map<Long, LockHandle> handles = new ConcurrentHashMap<>();

    private ConsistencyMember(ClusterNode node) {
        this.node = node;
        map = node.map("checked", Codec.STRING);
        ballast = node.map("ballast", Codec.STRING);
    }

    /** Arguments: the data directory, and each member as ID=ADDRESS. */
    public static void main(String[] arguments) throws IOException {
        NodeBuilder builder = Carousel.cluster("consistency")
                .dataDirectory(Path.of(arguments[0]))
                .failureTimeout(Duration.ofMillis(1500))
                // Repeated faults would otherwise keep a node in quarantine for minutes.
                .set("totem.quarantine_time", "200")
                .set("system.sched_rr", "no")
                .operationTimeout(Duration.ofSeconds(8))
                // A node may be paused while it starts.
                .timeout(Duration.ofMinutes(2))
                .awaitMajority(false);
        for (String member : List.of(arguments).subList(1, arguments.length)) {
            String[] parts = member.split("=", -1);
            builder.member(Integer.parseInt(parts[0]), parts[1]);
        }
        ExecutorService threads = Executors.newCachedThreadPool();
        try (ClusterNode node = builder.start()) {
            ConsistencyMember member = new ConsistencyMember(node);
            System.out.println("ready");
            BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII));
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                List<String> words = List.of(line.split(" ", -1));
                threads.execute(() -> System.out.println(
                        words.get(0) + " " + member.respond(words.get(1), words.subList(2, words.size()))));
            }
        } finally {
            threads.shutdown();
        }
    }

    private String respond(String kind, List<String> arguments) {
        try {
            return "ok " + invoke(kind, arguments).join();
        } catch (RuntimeException e) {
            Throwable failure = e instanceof CompletionException ? e.getCause() : e;
            if (failure instanceof NotAppliedException) {
                return "not-applied " + failure.getMessage();
            }
            if (failure instanceof OutcomeUnknownException) {
                return "unknown " + failure.getMessage();
            }
            e.printStackTrace();
            return "error " + failure.toString().replace('\n', ' ');
        }
    }

    private CompletableFuture<?> invoke(String kind, List<String> arguments) {
        String name = arguments.isEmpty() ? "" : arguments.get(0);
        return switch (kind) {
            case "put" -> map.putAsync(name, arguments.get(1)).thenApply(previous -> previous.orElse(ABSENT));
            case "cas" -> map.compareAndSetAsync(name, arguments.get(1), arguments.get(2));
            case "get" -> map.getAsync(name).thenApply(value -> value.orElse(ABSENT));
            case "scan" -> map.getByPrefixAsync("").thenApply(ConsistencyMember::describe);
            case "increment" -> node.counter(name).addAndGetAsync(1);
            case "count" -> node.counter(name).getAsync();
            case "acquire" ->
                node.lock(name)
                        .tryAcquireAsync(Duration.ofMillis(Long.parseLong(arguments.get(1))))
                        .thenApply(handle -> handle.map(this::keep).orElse(ABSENT));
            case "release" -> completedFuture(release(name, Long.parseLong(arguments.get(1))));
            case "ballast" ->
                ballast.putAsync(name, arguments.get(1) + "x".repeat(BALLAST_CHARACTERS))
                        .thenApply(previous -> "");
            case "digest" -> completedFuture(digest());
            case "status" -> completedFuture(status());
            case "add-member" -> {
                node.addMember(Integer.parseInt(name), arguments.get(1));
                yield completedFuture("");
            }
            case "remove-member" -> {
                node.removeMember(Integer.parseInt(name));
                yield completedFuture("");
            }
            default -> throw new IllegalArgumentException("Unknown request: " + kind);
        };
    }

    private static String describe(Map<String, String> entries) {
        return entries.entrySet().stream()
                .map(entry -> entry.getKey() + "=" + entry.getValue())
                .collect(Collectors.joining(" "));
    }

    private String keep(LockHandle handle) {
        handles.put(handle.fencingToken(), handle);
        return Long.toString(handle.fencingToken());
    }

    /** Reads the lock's holder and then releases the lock. Returns "held" or "lost". */
    private String release(String name, long token) {
        try (LockHandle handle = handles.remove(token)) {
            if (handle.isHeld()
                    && node.lock(name).holder().map(LockHolder::fencingToken).equals(Optional.of(token))) {
                return "held";
            }
            // If the library has passed the lock on without notifying its holder, this request never completes.
            handle.lost().join();
            return "lost";
        }
    }

    /** Summarizes this member's own copy of the state. */
    private String digest() {
        return map.getLocalByPrefix("").toString().hashCode() + " "
                + ballast.getLocalByPrefix("").hashCode() + " "
                + node.counter("orders").getLocal();
    }

    private String status() {
        CoordinatorStatus status = node.coordinator().status();
        return status.state() + " " + status.voters() + " " + status.reachableVoters() + " " + status.reason();
    }
}
