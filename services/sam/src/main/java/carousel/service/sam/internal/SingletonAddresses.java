package carousel.service.sam.internal;

import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.api.maglev.BalancerStatus;
import carousel.api.maglev.LoadBalancer;
import carousel.common.log.Futures;
import carousel.service.sam.internal.application.Fitness;
import carousel.service.sam.internal.application.RunningTime;
import carousel.service.sam.internal.application.Ticks;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks whether this node serves the floating addresses of its singletons, or could do so. Each node checks this and
 * reports it, because the node on which a command waits may have no load balancer. Use only on the supervisor's event
 * loop.
 */
final class SingletonAddresses {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");
    private static final Pattern APPLICATION_KEY = Pattern.compile("maglev\\.floating\\.([^.]+)\\.application");
    private static final long MISSING_POLL_MILLIS = 200;
    private static final long RESPONSE_MILLIS = 900;

    /** The load balancer reports its changes. While all addresses are in order, a poll only shows that it still responds. */
    private static final long QUIET_POLL_MILLIS = 5000;

    /** The status can lag behind such a report, because the nodes must first agree. */
    private static final long SETTLING_MILLIS = 10_000;

    private final EventLoop loop;
    private final Supplier<CompletableFuture<BalancerStatus>> balancer;
    private final Runnable changed;
    private final LoopTimer nextPoll;

    /** The application of each floating section that names one. */
    private final SortedMap<String, String> applications = new TreeMap<>();

    private final Map<String, AddressFitness> sections = new TreeMap<>();
    private final RunningTime time;
    private Map<String, AddressFitness.Role> roles = Map.of();
    private CompletableFuture<Void> applied = new CompletableFuture<>();
    private boolean isPolling;
    private long polledMillis;
    private long changedMillis;

    /** @param changed called when the result of {@link #fitness} may have changed */
    SingletonAddresses(EventLoop loop, Supplier<CompletableFuture<BalancerStatus>> balancer, Runnable changed) {
        this.loop = loop;
        this.balancer = balancer;
        this.changed = changed;
        time = new RunningTime(loop);
        nextPoll = loop.newTimer(this::tick);
    }

    /** Queries the load balancer, if one is running. A declared reference would form a cycle with its own to Sam. */
    static CompletableFuture<BalancerStatus> query(BundleContext bundle) {
        ServiceReference<LoadBalancer> reference = bundle.getServiceReference(LoadBalancer.class);
        LoadBalancer service = reference == null ? null : bundle.getService(reference);
        if (service == null) {
            return CompletableFuture.completedFuture(BalancerStatus.NONE);
        }
        try {
            return service.status();
        } finally {
            bundle.ungetService(reference);
        }
    }

    /** Applies the keys of corosync.conf. */
    void configure(Map<String, String> keys) {
        applications.clear();
        keys.forEach((key, value) -> {
            Matcher matcher = APPLICATION_KEY.matcher(key);
            if (matcher.matches()) {
                applications.put(matcher.group(1), value.strip());
            }
        });
    }

    /** Sets the state of each singleton on this node. */
    void setRoles(Map<String, AddressFitness.Role> next) {
        boolean isChanged = !next.equals(roles);
        roles = next;
        sections.keySet().removeIf(section -> !next.containsKey(applications.getOrDefault(section, "")));
        applications.forEach((section, name) -> {
            AddressFitness.Role role = next.get(name);
            if (role != null) {
                sections.computeIfAbsent(section, AddressFitness::new).setRole(role, time.millis());
            }
        });
        if (isChanged || !nextPoll.isRunning()) {
            changedMillis = time.millis();
            poll();
        }
    }

    /** Makes the following seconds each query the load balancer, because its floating addresses have changed. */
    void balancerChanged() {
        changedMillis = time.millis();
    }

    /** Queries the load balancer now. The future completes when its report, or the lack of one, has been applied. */
    CompletableFuture<Void> refresh() {
        CompletableFuture<Void> next = applied;
        poll();
        return next;
    }

    Fitness fitness(String name) {
        return sectionsOf(name).map(AddressFitness::fitness).reduce(Fitness.FIT, Fitness::worse);
    }

    /** Returns whether one of a singleton's addresses has the priority 0 on this node. */
    boolean isExcluded(String name) {
        return sectionsOf(name).anyMatch(AddressFitness::isExcluded);
    }

    private Stream<AddressFitness> sectionsOf(String name) {
        return sections.entrySet().stream()
                .filter(section -> name.equals(applications.get(section.getKey())))
                .map(Map.Entry::getValue);
    }

    private void tick() {
        long nowMillis = time.millis();
        boolean isQuiet = !sections.isEmpty()
                && !isPolling
                && nowMillis - changedMillis >= SETTLING_MILLIS
                && sections.values().stream()
                        .allMatch(section ->
                                section.isExcluded() || section.fitness().equals(Fitness.FIT));
        if (isQuiet && nowMillis - polledMillis < QUIET_POLL_MILLIS) {
            nextPoll.start(Ticks.nanosUntilNext(loop));
        } else {
            poll();
        }
    }

    private void poll() {
        if (sections.isEmpty()) {
            completeRefresh();
            return;
        }
        nextPoll.start(Ticks.nanosUntilNext(loop));
        if (isPolling) {
            if (time.millis() - polledMillis >= RESPONSE_MILLIS) {
                apply(BalancerStatus.NONE); // the last report is no longer recent
            }
            return;
        }
        isPolling = true;
        polledMillis = time.millis();
        Map<String, AddressFitness.Role> polledRoles = roles;
        Futures.whenDone(
                CompletableFuture.completedFuture(balancer).thenCompose(Supplier::get),
                LOG,
                "Checking the floating addresses",
                (status, failure) -> loop.tryExecute(() -> {
                    isPolling = false;
                    // A report from before a start or a stop says nothing about the time after it.
                    if (polledRoles.equals(roles)) {
                        apply(status == null ? BalancerStatus.NONE : status);
                    } else {
                        poll();
                    }
                }));
    }

    private void apply(BalancerStatus status) {
        for (AddressFitness section : sections.values()) {
            Fitness before = section.fitness();
            section.reported(status, time.millis());
            if (!before.equals(section.fitness())) {
                changed.run();
            }
        }
        if (roles.keySet().stream()
                .anyMatch(name -> roles.get(name) == AddressFitness.Role.SERVING
                        && fitness(name).level() == Fitness.Level.DOUBTFUL)) {
            nextPoll.start(TimeUnit.MILLISECONDS.toNanos(MISSING_POLL_MILLIS));
        }
        completeRefresh();
    }

    private void completeRefresh() {
        CompletableFuture<Void> awaited = applied;
        applied = new CompletableFuture<>();
        awaited.complete(null);
    }
}
