package carousel.service.sam.internal.singleton;

import carousel.api.internal.maglev.BalancerStatus;
import carousel.api.internal.maglev.LoadBalancer;
import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.common.log.Futures;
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
public final class SingletonAddresses {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");
    private static final Pattern APPLICATION_KEY = Pattern.compile("maglev\\.floating\\.([^.]+)\\.application");
    private static final long MISSING_POLL_MILLIS = 200;
    private static final long RESPONSE_MILLIS = 900;

    /** The load balancer reports its changes. While all addresses are in order, a poll only shows that it still responds. */
    private static final int RESTING_POLL_SECONDS = 5;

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
    private boolean isResting;
    private long polledMillis;
    private long changedMillis;

    /** @param changed called when the result of {@link #fitness} may have changed */
    SingletonAddresses(EventLoop loop, Supplier<CompletableFuture<BalancerStatus>> balancer, Runnable changed) {
        this.loop = loop;
        this.balancer = balancer;
        this.changed = changed;
        time = new RunningTime(loop);
        nextPoll = loop.newTimer(this::poll);
    }

    /** Queries the load balancer, if one is running. A declared reference would form a cycle with its own to Sam. */
    public static CompletableFuture<BalancerStatus> query(BundleContext bundle) {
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
        if (isChanged || !nextPoll.isRunning() || (isResting && !areAllInOrder())) {
            changedMillis = time.millis();
            poll();
        }
    }

    /** Queries the load balancer in each of the following seconds, because its floating addresses have changed. */
    void balancerChanged() {
        changedMillis = time.millis();
        if (isResting) {
            poll();
        }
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

    private boolean areAllInOrder() {
        return sections.values().stream()
                .allMatch(section -> section.isExcluded() || section.fitness().equals(Fitness.FIT));
    }

    private void poll() {
        long nowMillis = time.millis();
        isResting = false;
        time.setInterval(0);
        if (sections.isEmpty()) {
            completeRefresh();
            return;
        }
        nextPoll.start(Ticks.nanosUntilNext(loop));
        if (isPolling) {
            if (nowMillis - polledMillis >= RESPONSE_MILLIS) {
                apply(BalancerStatus.NONE); // the last report is no longer recent
            }
            return;
        }
        isPolling = true;
        polledMillis = nowMillis;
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
        long nowMillis = time.millis();
        isResting = nowMillis - polledMillis < RESPONSE_MILLIS
                && nowMillis - changedMillis >= SETTLING_MILLIS
                && areAllInOrder();
        if (isResting) {
            long delayNanos = Ticks.nanosUntil(loop, RESTING_POLL_SECONDS);
            time.setInterval(delayNanos);
            nextPoll.start(delayNanos);
        } else if (roles.keySet().stream()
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
