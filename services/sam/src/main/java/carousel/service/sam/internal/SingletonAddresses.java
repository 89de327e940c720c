package carousel.service.sam.internal;

import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.api.maglev.BalancerStatus;
import carousel.api.maglev.LoadBalancer;
import carousel.common.log.Futures;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks whether this node serves the floating addresses of the singletons that it runs. The owner checks this and
 * reports it, because the node on which a command waits may have no load balancer. Use only on the supervisor's event
 * loop.
 */
final class SingletonAddresses {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");
    private static final Pattern APPLICATION_KEY = Pattern.compile("maglev\\.floating\\.([^.]+)\\.application");
    private static final long MISSING_POLL_MILLIS = 200;
    private static final long SERVED_POLL_MILLIS = 1000;

    private final EventLoop loop;
    private final Supplier<CompletableFuture<BalancerStatus>> balancer;
    private final Runnable changed;
    private final LoopTimer nextPoll;

    /** The application of each floating section that names one. */
    private final SortedMap<String, String> applications = new TreeMap<>();

    private Set<String> running = Set.of();

    /** The floating sections that this node serves for a running singleton. */
    private Set<String> served = Set.of();

    private boolean isPolling;

    /** @param changed called when the result of {@link #pending} may have changed */
    SingletonAddresses(EventLoop loop, Supplier<CompletableFuture<BalancerStatus>> balancer, Runnable changed) {
        this.loop = loop;
        this.balancer = balancer;
        this.changed = changed;
        nextPoll = loop.newTimer(this::poll);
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

    /** Sets the singletons that have an instance on this node. */
    void setRunning(Set<String> names) {
        running = names;
        served = served.stream().filter(this::isNeeded).collect(Collectors.toSet());
        if (!isPolling && !nextPoll.isRunning()) {
            poll();
        }
    }

    /** Returns a sentence about the addresses that a running singleton lacks, or an empty string. */
    String pending(String name) {
        List<String> missing = applications.keySet().stream()
                .filter(section ->
                        name.equals(applications.get(section)) && isNeeded(section) && !served.contains(section))
                .toList();
        return missing.isEmpty()
                ? ""
                : "That node does not serve its floating address " + String.join(", ", missing)
                        + ". \"carousel maglev\" there shows why.";
    }

    private boolean isNeeded(String section) {
        return running.contains(applications.getOrDefault(section, ""));
    }

    private void poll() {
        if (applications.keySet().stream().anyMatch(this::isNeeded)) {
            isPolling = true;
            Futures.whenDone(
                    CompletableFuture.completedFuture(balancer).thenCompose(Supplier::get),
                    LOG,
                    "Checking the floating addresses",
                    (status, failure) -> loop.tryExecute(() -> polled(status)));
        }
    }

    private void polled(@Nullable BalancerStatus status) {
        isPolling = false;
        Set<String> now = (status == null ? BalancerStatus.NONE : status)
                .floating().stream()
                        .filter(floating -> floating.role().equals("owner")
                                && floating.blockedAddresses().isEmpty())
                        .map(BalancerStatus.Floating::name)
                        .filter(this::isNeeded)
                        .collect(Collectors.toSet());
        if (!now.equals(served)) {
            served = now;
            changed.run();
        }
        boolean isComplete = running.stream().allMatch(name -> pending(name).isEmpty());
        nextPoll.start(TimeUnit.MILLISECONDS.toNanos(isComplete ? SERVED_POLL_MILLIS : MISSING_POLL_MILLIS));
    }
}
