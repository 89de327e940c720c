package carousel.itests.consistency;

import static java.util.concurrent.CompletableFuture.completedFuture;

import carousel.blocks.Candidacy;
import carousel.blocks.Codec;
import carousel.blocks.CoordinatorStatus;
import carousel.blocks.DistributedMap;
import carousel.blocks.LeaderListener;
import carousel.blocks.LockHandle;
import carousel.blocks.LockHolder;
import carousel.blocks.NotAppliedException;
import carousel.blocks.OutcomeUnknownException;
import carousel.blocks.Transaction;
import carousel.blocks.admin.Administration;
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
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * The application that {@code itests/consistency/run} starts for each member. It uses only the public API.
 *
 * <p>Each input line is a request, "NUMBER KIND ARGUMENTS". Requests run concurrently, and each is answered with a line
 * "NUMBER OUTCOME RESULT". The line "held NUMBER" may precede that of a plain write under a lock. The file {@code
 * transactions.py} describes the arguments of such writes and of transactions.
 */
public final class ConsistencyMember {
    private static final String ABSENT = "-";

    /** Large values fill the log, so that members compact it and a member that was away needs a snapshot. */
    private static final int BALLAST_CHARACTERS = 24_000;

    /** How long an addition of a node that does not exist may wait, before this member interrupts it. */
    private static final long HOPELESS_ADDITION_MILLIS = 2000;

    /** The time that a leader takes to stop its work. */
    private static final Duration REVOCATION = Duration.ofMillis(400);

    /** The library waits at least this long for {@link LeaderListener#revoked}. */
    private static final Duration REVOCATION_LIMIT = Duration.ofSeconds(5);

    private final ClusterNode node;
    private final JvmTrials trials;
    private final Phaser workers = new Phaser(1);
    private final Administration administration;
    private final DistributedMap<String> map;
    private final DistributedMap<String> ballast;

    // The keys have the form NAME=TOKEN. Ended grants stay, because clients also use those.
    private final Map<String, LockHandle> handles = new ConcurrentHashMap<>();
    private final Map<String, Candidate> leaders = new ConcurrentHashMap<>();

    private ConsistencyMember(ClusterNode node) {
        this.node = node;
        trials = new JvmTrials(node);
        administration = node.coordinator().administration();
        map = node.map("checked", Codec.STRING);
        ballast = node.map("ballast", Codec.STRING);
    }

    /** Arguments: the data directory, and each member as ID=ADDRESS. */
    public static void main(String[] arguments) throws IOException {
        NodeBuilder builder = Carousel.cluster("consistency")
                .dataDirectory(Path.of(arguments[0]))
                .sharedSecret(new byte[128])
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
            // Like an application that drains its pool, the JVM does not exit in the middle of its work.
            Runtime.getRuntime().addShutdownHook(new Thread(member.workers::arriveAndAwaitAdvance));
            print("ready");
            BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.US_ASCII));
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                List<String> words = List.of(line.split(" ", -1));
                member.accept(words.get(0), words.get(1), words.subList(2, words.size()), threads);
            }
        } finally {
            threads.shutdown();
        }
    }

    private void accept(String number, String kind, List<String> arguments, ExecutorService threads) {
        Runnable task = () -> print(number + " " + respond(number, kind, arguments));
        switch (kind) {
            case "fill-heap" -> task.run(); // The full heap would otherwise end the thread that reads the requests.
            case "work" -> {
                workers.register();
                threads.execute(() -> {
                    try {
                        task.run();
                    } finally {
                        workers.arriveAndDeregister();
                    }
                });
            }
            default -> threads.execute(task);
        }
    }

    /** Writes a whole line or nothing, even if the heap is full. */
    private static void print(String line) {
        System.out.writeBytes((line + "\n").getBytes(StandardCharsets.US_ASCII));
    }

    /** Releases a lock when it is revoked, so that a clean stop does not wait for the revocation timeout. */
    private static LockHandle closingAtLoss(LockHandle handle) {
        var _ = handle.lost().thenRun(handle::close);
        return handle;
    }

    private String respond(String number, String kind, List<String> arguments) {
        try {
            return "ok " + invoke(number, kind, arguments).join();
        } catch (IOException | InterruptedException | RuntimeException e) {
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

    private CompletableFuture<?> invoke(String number, String kind, List<String> arguments)
            throws IOException, InterruptedException {
        String name = arguments.isEmpty() ? "" : arguments.get(0);
        return switch (kind) {
            case "put" -> map.putAsync(name, arguments.get(1)).thenApply(previous -> previous.orElse(ABSENT));
            case "cas" -> map.compareAndSetAsync(name, arguments.get(1), arguments.get(2));
            case "get" -> map.getAsync(name).thenApply(value -> value.orElse(ABSENT));
            case "scan" -> map.getByPrefixAsync("").thenApply(entries -> describe("", entries));
            case "snapshot" -> map.getByPrefixAsync(name + "/").thenApply(entries -> describe(name + "/", entries));
            case "transact" -> completedFuture(transact(name, arguments));
            case "held-put" -> putUnderLock(number, name, arguments);
            case "increment" -> node.counter(name).addAndGetAsync(1);
            case "count" -> node.counter(name).getAsync();
            case "acquire" ->
                node.lock(name)
                        .tryAcquireAsync(Duration.ofMillis(Long.parseLong(arguments.get(1))))
                        .thenApply(handle -> handle.map(held -> keep(name, closingAtLoss(held)))
                                .orElse(ABSENT));
            case "release" -> completedFuture(release(name, Long.parseLong(arguments.get(1))));
            case "elect" ->
                completedFuture(node.lock(UUID.randomUUID().toString())
                        .tryAcquire()
                        .map(witness -> new Candidate(name, witness).awaitElection(Long.parseLong(arguments.get(1))))
                        .orElse(ABSENT));
            case "resign" ->
                leaders.get(name + "=" + arguments.get(1))
                        .resign(arguments.get(2).equals("term"));
            case "is-held" -> completedFuture(isActive(name + "=" + arguments.get(1)));
            case "ballast" ->
                ballast.putAsync(name, arguments.get(1) + "x".repeat(BALLAST_CHARACTERS))
                        .thenApply(previous -> "");
            case "work" ->
                completedFuture(trials.work(
                                name,
                                arguments.get(1).equals("reentrant"),
                                Duration.ofMillis(Long.parseLong(arguments.get(2))),
                                () -> print("held " + number))
                        .orElse(ABSENT));
            case "free-lock" -> completedFuture(trials.tryFreeLock());
            case "fill-heap" -> {
                JvmTrials.fillHeap(Long.parseLong(name));
                yield completedFuture("");
            }
            case "digest" -> completedFuture(digest(name));
            case "status" -> completedFuture(status());
            case "leader" ->
                completedFuture(administration.members().stream()
                        .filter(Administration.Member::leader)
                        .map(member -> Integer.toString(member.nodeId()))
                        .findAny()
                        .orElse(ABSENT));
            case "backup" ->
                completedFuture(administration.backup(Path.of(name)).entries());
            case "restore" ->
                completedFuture(administration.restore(Path.of(name)).entries());
            case "add-unreachable" -> addUnreachable(Integer.parseInt(name), arguments.get(1));
            case "add-member" -> {
                node.addMember(Integer.parseInt(name), arguments.get(1));
                yield completedFuture("");
            }
            case "change-address" -> {
                node.changeAddress(Integer.parseInt(name), arguments.get(1));
                yield completedFuture("");
            }
            case "remove-member" -> {
                node.removeMember(Integer.parseInt(name));
                yield completedFuture("");
            }
            default -> throw new IllegalArgumentException("Unknown request: " + kind);
        };
    }

    private static String describe(String prefix, Map<String, String> entries) {
        return entries.entrySet().stream()
                .map(entry -> entry.getKey().substring(prefix.length()) + "=" + entry.getValue())
                .collect(Collectors.joining(" "));
    }

    /** Returns the arguments that have the prefix, without it. */
    private static List<String> terms(List<String> arguments, String prefix) {
        return arguments.stream()
                .filter(argument -> argument.startsWith(prefix))
                .map(argument -> argument.substring(prefix.length()))
                .toList();
    }

    private boolean transact(String group, List<String> arguments) {
        Transaction transaction = node.coordinator().transaction();
        for (String grant : terms(arguments, "lock:")) {
            transaction = transaction.ifHeld(handles.get(grant));
        }
        for (String condition : terms(arguments, "if:")) {
            String[] entry = (group + "/" + condition).split("=", -1);
            transaction = entry[1].equals(ABSENT)
                    ? transaction.ifAbsent(map, entry[0])
                    : transaction.ifEquals(map, entry[0], entry[1]);
        }
        for (String change : terms(arguments, "set:")) {
            String[] entry = (group + "/" + change).split("=", -1);
            transaction = entry[1].equals(ABSENT)
                    ? transaction.remove(map, entry[0])
                    : transaction.put(map, entry[0], entry[1]);
        }
        return transaction.commit();
    }

    private CompletableFuture<String> putUnderLock(String number, String group, List<String> arguments) {
        String[] entry = (group + "/" + terms(arguments, "set:").get(0)).split("=", -1);
        CompletableFuture<?> write = map.putAsync(entry[0], entry[1]);
        // A check before the call would prove nothing, because the JVM can be paused between the two.
        if (handles.get(terms(arguments, "lock:").get(0)).isHeld()) {
            print("held " + number);
        }
        return write.thenApply(previous -> "");
    }

    private CompletableFuture<String> addUnreachable(int id, String address) {
        CompletableFuture<String> result = new CompletableFuture<>();
        Thread caller = new Thread(() -> {
            try {
                node.addMember(id, address);
                result.completeExceptionally(new AssertionError("A node that does not exist has become a voter."));
            } catch (RuntimeException e) {
                result.completeExceptionally(e);
            }
        });
        caller.start();
        CompletableFuture.delayedExecutor(HOPELESS_ADDITION_MILLIS, TimeUnit.MILLISECONDS)
                .execute(caller::interrupt);
        return result;
    }

    private boolean isActive(String grant) {
        Candidate leader = leaders.get(grant);
        return handles.get(grant).isHeld() || (leader != null && leader.mustBeAwaited());
    }

    private String keep(String name, LockHandle handle) {
        handles.put(name + "=" + handle.fencingToken(), handle);
        return Long.toString(handle.fencingToken());
    }

    /** Reads the lock's holder and then releases the lock. Returns "held" or "lost". */
    private String release(String name, long token) {
        try (LockHandle handle = handles.get(name + "=" + token)) {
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
    private String digest(String counter) {
        return map.getLocalByPrefix("").toString().hashCode() + " "
                + ballast.getLocalByPrefix("").hashCode() + " "
                + node.counter(counter).getLocal();
    }

    private String status() {
        CoordinatorStatus status = node.coordinator().status();
        String addresses = administration.members().stream()
                .map(member -> member.nodeId() + "=" + String.join("+", member.addresses()))
                .collect(Collectors.joining(","));
        return status.state() + " " + status.voters() + " " + status.reachableVoters() + " " + addresses + " "
                + status.reason();
    }

    /** A candidate for one term, which is slow to stop its work. */
    private final class Candidate implements LeaderListener {
        private final String name;
        private final CompletableFuture<Optional<LockHandle>> term = new CompletableFuture<>();
        private final CompletableFuture<String> stopped = new CompletableFuture<>();
        private final CompletableFuture<Long> resignedNanos = new CompletableFuture<>();

        /** A lock that is older than the term. While it is held, the term can only have ended voluntarily. */
        private final LockHandle witness;

        private final Candidacy candidacy;

        Candidate(String name, LockHandle witness) {
            this.name = name;
            this.witness = closingAtLoss(witness);
            candidacy = node.leaderElection(name).join(this);
        }

        /** Returns the term's token, or withdraws if no term has begun in time. */
        String awaitElection(long timeoutMillis) {
            Optional<LockHandle> leadership = term.completeOnTimeout(
                            Optional.empty(), timeoutMillis, TimeUnit.MILLISECONDS)
                    .join();
            if (leadership.isEmpty()) {
                candidacy.close();
                witness.close();
                return ABSENT;
            }
            leaders.put(name + "=" + leadership.get().fencingToken(), this);
            return keep(name, leadership.get());
        }

        @Override
        public void elected(LockHandle leadership) {
            term.complete(Optional.of(leadership));
        }

        @Override
        public void revoked(LockHandle leadership) {
            try {
                Thread.sleep(REVOCATION.toMillis());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            stopped.complete("");
        }

        CompletableFuture<String> resign(boolean closesHandleFirst) {
            resignedNanos.complete(System.nanoTime());
            if (closesHandleFirst) {
                term.join().orElseThrow().close();
            }
            candidacy.close();
            return stopped.whenComplete((result, failure) -> witness.close());
        }

        /** Returns whether an orderly hand-over is in progress, so that the library must not have chosen a successor. */
        boolean mustBeAwaited() {
            return resignedNanos.isDone()
                    && !stopped.isDone()
                    && System.nanoTime() - resignedNanos.join() < REVOCATION_LIMIT.toNanos()
                    && witness.isHeld();
        }
    }
}
