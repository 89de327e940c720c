package carousel.service.maglev.internal.common.reconcile;

import carousel.api.internal.config.AddressText;
import carousel.common.log.Futures;
import carousel.service.maglev.internal.balancer.firewall.Evidence;
import carousel.service.maglev.internal.common.host.Programs;
import carousel.service.maglev.internal.common.reconcile.AddressReadiness.Level;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the administrator's hook, {@code PROGRAM announce|withdraw ADDRESS}, so that routers send this node only the
 * addresses that it can forward. The hook may hang, so it runs on its own thread.
 *
 * <p>The node cannot read a router's state. It knows that state only after a successful run. Before the first run and
 * after a failed one the state is unknown, so the hook runs for whichever state is wanted.
 */
public final class RouteAnnouncer implements ReconcileStep {
    /** What routers know about an address. */
    public enum Announcement {
        ANNOUNCED,
        WITHDRAWN,
        UNKNOWN
    }

    private static final Logger LOG = LoggerFactory.getLogger("MAGLEV");
    private static final long RETRY_DELAY_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** The last run of the hook for an address. {@code failure} is empty if it succeeded. */
    private record Run(boolean isAnnounce, String failure, long endNanos) {
        Announcement effect() {
            if (!failure.isEmpty()) {
                return Announcement.UNKNOWN;
            }
            return isAnnounce ? Announcement.ANNOUNCED : Announcement.WITHDRAWN;
        }
    }

    private final Executor thread;
    private final LongSupplier nanoTime;
    private final Duration timeout;
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private volatile String requestedProgram = "";
    private volatile Map<InetAddress, Level> wanted = Map.of();
    private volatile long repeatNanos;

    // Written only by the hook thread.

    private String program = "";
    private final Map<InetAddress, Run> runs = new ConcurrentHashMap<>();

    /**
     * Creates an announcer without a hook.
     *
     * @param thread runs tasks one at a time; the tasks may block
     * @param nanoTime the clock for retries and repetitions
     * @param timeout the maximum duration of one run of the hook
     */
    public RouteAnnouncer(Executor thread, LongSupplier nanoTime, Duration timeout) {
        this.thread = thread;
        this.nanoTime = nanoTime;
        this.timeout = timeout;
    }

    /** Replaces the hook program. An empty string disables it. */
    public void setHook(String newProgram) {
        if (!newProgram.equals(requestedProgram)) {
            requestedProgram = newProgram;
            schedule();
        }
    }

    @Override
    public List<Problem> reconcile(AddressReadiness readiness) {
        Map<InetAddress, Level> levels = new LinkedHashMap<>();
        readiness
                .addresses()
                .forEach((address, status) -> levels.put(
                        address, readiness.firewall(address) == Evidence.FILTERED ? Level.BLOCKED : status.level()));
        repeatNanos = TimeUnit.MILLISECONDS.toNanos(readiness.configuration().hookIntervalMillis());
        setAddresses(levels);
        return problems();
    }

    /** Announces the ready addresses, leaves the pending ones as they are, and withdraws all others. */
    void setAddresses(Map<InetAddress, Level> levels) {
        wanted = levels;
        if (!requestedProgram.isEmpty()) {
            schedule();
        }
    }

    List<Problem> problems() {
        return runs.values().stream()
                .map(Run::failure)
                .filter(failure -> !failure.isEmpty())
                .sorted()
                .map(failure -> new Problem("hook", failure))
                .toList();
    }

    /** Returns the state of each address, or an empty map if there is no hook. */
    Map<InetAddress, Announcement> announcements() {
        Map<InetAddress, Announcement> states = new HashMap<>();
        if (!requestedProgram.isEmpty()) {
            wanted.keySet().forEach(address -> states.put(address, Announcement.UNKNOWN));
            runs.forEach((address, run) -> states.put(address, run.effect()));
        }
        return states;
    }

    @Override
    public boolean release(boolean keepsForwarding) {
        if (keepsForwarding) {
            return false;
        }
        try {
            Optional<Boolean> wasAnnounced = Futures.tryAwait(withdrawAll(), timeout);
            if (wasAnnounced.isPresent()) {
                return wasAnnounced.get();
            }
            LOG.error(
                    "maglev.hook did not withdraw the routes within {} s, so routers may still send packets to this node.",
                    timeout.toSeconds());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return false;
    }

    /** Withdraws all addresses without a retry delay. The result is whether any of them may have been announced. */
    CompletableFuture<Boolean> withdrawAll() {
        Set<InetAddress> configured = wanted.keySet();
        wanted = Map.of();
        CompletableFuture<Boolean> end = new CompletableFuture<>();
        execute(() -> {
            boolean hadAny = withdraw(configured);
            problems().forEach(problem -> LOG.error("{}", problem));
            end.complete(hadAny);
        });
        return end;
    }

    /** Withdraws these addresses and all that the hook has run for, unless they are known to be withdrawn. */
    private boolean withdraw(Set<InetAddress> configured) {
        List<InetAddress> remaining = withRuns(configured).stream()
                .filter(address -> !program.isEmpty() && effect(address) != Announcement.WITHDRAWN)
                .toList();
        remaining.forEach(address -> runHook(false, address));
        return !remaining.isEmpty();
    }

    private Set<InetAddress> withRuns(Set<InetAddress> addresses) {
        Set<InetAddress> all = new LinkedHashSet<>(addresses);
        all.addAll(runs.keySet());
        return all;
    }

    private Announcement effect(InetAddress address) {
        Run last = runs.get(address);
        return last == null ? Announcement.UNKNOWN : last.effect();
    }

    private void schedule() {
        if (isScheduled.compareAndSet(false, true)) {
            execute(this::update);
        }
    }

    private void execute(Runnable task) {
        try {
            thread.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("The service has stopped", e);
        }
    }

    private void update() {
        isScheduled.set(false);
        String requested = requestedProgram;
        if (!requested.equals(program)) {
            withdraw(Set.of()); // uses the previous hook program
            problems().forEach(problem -> LOG.error("{}", problem));
            runs.clear();
            program = requested;
        }
        if (program.isEmpty()) {
            return;
        }
        // Withdrawals come first, because packets are lost until they are done.
        Map<InetAddress, Level> levels = wanted;
        withRuns(levels.keySet()).stream()
                .sorted(Comparator.comparing(address -> levels.getOrDefault(address, Level.BLOCKED)))
                .toList()
                .forEach(this::update);
    }

    private void update(InetAddress address) {
        // Read the level again, because the runs for other addresses may have taken seconds.
        Map<InetAddress, Level> levels = wanted;
        Level level = levels.getOrDefault(address, Level.BLOCKED);
        if (level != Level.PENDING && isDue(level == Level.READY, address)) {
            runHook(level == Level.READY, address);
        }
        if (!levels.containsKey(address) && effect(address) == Announcement.WITHDRAWN) {
            runs.remove(address);
        }
    }

    private boolean isDue(boolean isAnnounce, InetAddress address) {
        Run last = runs.get(address);
        if (last == null || last.isAnnounce() != isAnnounce) {
            return true;
        }
        long ageNanos = nanoTime.getAsLong() - last.endNanos();
        if (last.effect() == Announcement.UNKNOWN) {
            return ageNanos >= RETRY_DELAY_NANOS;
        }
        return isAnnounce && repeatNanos > 0 && ageNanos >= repeatNanos;
    }

    private void runHook(boolean isAnnounce, InetAddress address) {
        List<String> command = List.of(program, isAnnounce ? "announce" : "withdraw", AddressText.of(address));
        String failure = Programs.run(command, Map.of(), timeout);
        String message = failure.isEmpty()
                ? ""
                : "\"" + String.join(" ", command) + "\" " + failure
                        + ", so the state of the route is unknown. Run the command manually to see its output.";
        runs.put(address, new Run(isAnnounce, message, nanoTime.getAsLong()));
    }
}
