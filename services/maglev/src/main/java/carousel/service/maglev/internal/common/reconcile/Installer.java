package carousel.service.maglev.internal.common.reconcile;

import carousel.api.internal.maglev.DataPlane;
import carousel.api.internal.maglev.ForwardingState;
import carousel.api.internal.maglev.PlaneStatus;
import carousel.api.internal.maglev.VirtualAddress;
import carousel.service.maglev.internal.balancer.firewall.Evidence;
import carousel.service.maglev.internal.balancer.firewall.ForwardWatch;
import carousel.service.maglev.internal.common.agreement.AgreedState;
import carousel.service.maglev.internal.common.config.MaglevSettings;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The reconcile loop, which runs off the event loop. A pass builds the forwarding state for the newest agreed state,
 * lets the data planes compare it with the kernel, decides which addresses this node can forward, and runs the {@link
 * ReconcileStep}s. Every event only requests another pass, so no repair depends on noticing a particular event.
 */
public final class Installer {
    private static final Logger LOG = LoggerFactory.getLogger("MAGLEV");

    /** The time that routers get to withdraw a route before packets for its address are dropped. */
    private static final long WITHDRAWAL_MILLIS = 2000;

    private static final Problem NOT_PERSISTENT = new Problem(
            "persistent",
            "No data plane would forward packets without the node. Set maglev.interfaces to use the plane xdp, or"
                    + " remove maglev.persistent.");

    private record Request(int nodeId, AgreedState agreed, MaglevSettings configuration) {}

    /** The inputs of a forwarding state; see {@link StateFactory#build}. */
    private record Inputs(Request request, Set<String> dead, Set<String> standby) {}

    private record Desired(Inputs inputs, ForwardingState state, MaglevSettings configuration) {}

    private final Executor thread;
    private final RouteAnnouncer announcer;
    private final Planes planes = new Planes();
    private final DrainingFlows drainingFlows = new DrainingFlows(planes::all, this::requestReconcile);
    private final List<ReconcileStep> steps = new CopyOnWriteArrayList<>();
    private final AtomicReference<@Nullable Request> next = new AtomicReference<>();
    private final AtomicBoolean isPassScheduled = new AtomicBoolean();
    private final AtomicLong passCount = new AtomicLong();
    private volatile Map<String, HealthFinding> findings = Map.of();
    private volatile Placement placement = Placement.NONE;
    private volatile @Nullable ForwardWatch firewall;

    // Written only by the installer thread.

    private @Nullable StateFactory factory;
    private int factoryNode;
    private @Nullable Desired desired;
    private boolean isStopped;
    private volatile @Nullable NodeCondition condition;
    private volatile Map<String, PoolReport> pools = Map.of();

    /** {@code thread} must run tasks one at a time. The tasks may block. */
    public Installer(Executor thread, RouteAnnouncer announcer) {
        this.thread = thread;
        this.announcer = announcer;
        steps.add(drainingFlows);
        steps.add(announcer);
    }

    public DrainingFlows drainingFlows() {
        return drainingFlows;
    }

    public RouteAnnouncer announcer() {
        return announcer;
    }

    /** Makes every later pass check the host's firewall. */
    public void setFirewall(ForwardWatch watch) {
        firewall = watch;
    }

    /** Adds a step to every later pass. */
    public void addStep(ReconcileStep step) {
        steps.add(step);
    }

    /** Schedules the installation of the agreed state. If several states queue up, only the newest is installed. */
    void install(int nodeId, AgreedState agreed, MaglevSettings configuration) {
        next.set(new Request(nodeId, agreed, configuration));
        requestReconcile();
    }

    /** Replaces this node's own health check results, by probe name. */
    public void setFindings(Map<String, HealthFinding> newFindings) {
        findings = newFindings;
        requestReconcile();
    }

    public void setPlacement(Placement newPlacement) {
        if (!newPlacement.equals(placement)) {
            placement = newPlacement;
            requestReconcile();
        }
    }

    /** Returns whether this node has virtual addresses, and its data planes can forward none of them. */
    public boolean forwardsNothing() {
        NodeCondition last = condition;
        return last != null
                && !last.readiness().addresses().isEmpty()
                && PlaneStatus.forwardable(last.planes().values()).isEmpty();
    }

    /** Returns whether the last pass has found no pool, no announcement and no problem. */
    public boolean isIdle() {
        NodeCondition last = condition;
        return last != null
                && last.readiness().configuration().pools().isEmpty()
                && last.announcements().isEmpty()
                && last.problems().isEmpty();
    }

    /** Schedules a pass. It may be called on any thread and does not block. */
    public void requestReconcile() {
        if (isPassScheduled.compareAndSet(false, true)) {
            execute(() -> {
                reconcile();
                passCount.incrementAndGet();
            });
        }
    }

    /** Returns how many passes have ended. */
    public long passCount() {
        return passCount.get();
    }

    /** Makes the next pass repeat the failed installations. They can be expensive, so not every pass does that. */
    public void retry() {
        execute(planes::retryFailed);
    }

    private void execute(Runnable task) {
        try {
            thread.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("The service has stopped", e);
        }
    }

    private void reconcile() {
        isPassScheduled.set(false);
        Desired now = isStopped ? null : newestDesired();
        if (now == null) {
            return;
        }
        Map<String, PlaneStatus> statuses = planes.reconcile(now.state());
        List<Problem> problems = new ArrayList<>();
        Map<InetAddress, Evidence> filtered = checkFirewall(now.state(), statuses, problems);
        AddressReadiness readiness = new AddressReadiness(
                now.state(),
                now.configuration(),
                findings,
                statuses.values(),
                filtered,
                withoutTun(now.state(), statuses));
        statuses.forEach((name, status) -> status.problems().forEach(text -> problems.add(new Problem(name, text))));
        problems.addAll(readiness.problems());
        if (now.state().settings().persistent() && !now.state().addresses().isEmpty() && !planes.outliveNode()) {
            problems.add(NOT_PERSISTENT);
        }
        steps.forEach(step -> problems.addAll(run(step, readiness)));
        NodeCondition before = condition;
        pools = factory == null ? Map.of() : factory.reports();
        condition = new NodeCondition(
                readiness,
                statuses,
                List.copyOf(problems),
                announcer.announcements(),
                now.inputs().standby());
        logChanges(before == null ? List.of() : before.problems(), problems);
    }

    private static Set<InetAddress> withoutTun(ForwardingState state, Map<String, PlaneStatus> statuses) {
        PlaneStatus tun = statuses.get("tun");
        return state.addresses().stream()
                .filter(service -> !state.poolOf(service).isTranslated())
                .map(VirtualAddress::address)
                .filter(address -> tun != null && !tun.forwarded().contains(address))
                .collect(Collectors.toSet());
    }

    /** Reports the firewall's problems, and returns the evidence for the addresses that depend on the forward hook. */
    private Map<InetAddress, Evidence> checkFirewall(
            ForwardingState state, Map<String, PlaneStatus> statuses, List<Problem> problems) {
        ForwardWatch watch = firewall;
        ForwardWatch.Findings found = watch == null ? ForwardWatch.Findings.NONE : watch.check(state);
        found.problems().forEach(text -> problems.add(new Problem("firewall", text)));
        Map<InetAddress, Evidence> evidence = new HashMap<>(found.addresses());
        // The XDP program sends almost all packets before the hook sees them.
        evidence.keySet()
                .removeAll(statuses.getOrDefault("xdp", PlaneStatus.IDLE).forwarded());
        return evidence;
    }

    private @Nullable Desired newestDesired() {
        Request request = next.get();
        if (request == null) {
            return null;
        }
        Placement hosts = placement;
        Set<String> dead = StateFactory.deadFor(request.agreed(), request.configuration(), hosts, findings);
        Inputs inputs = new Inputs(request, dead, hosts.standby());
        if (desired == null || !desired.inputs().equals(inputs)) {
            if (factory == null || factoryNode != request.nodeId()) {
                factory = new StateFactory(request.nodeId());
                factoryNode = request.nodeId();
            }
            desired = new Desired(
                    inputs,
                    factory.build(request.agreed(), request.configuration(), dead, hosts.standby()),
                    request.configuration());
        }
        return desired;
    }

    private static List<Problem> run(ReconcileStep step, AddressReadiness readiness) {
        try {
            return step.reconcile(readiness);
        } catch (RuntimeException | LinkageError e) {
            LOG.debug("A step of the reconcile loop has failed", e);
            return List.of(new Problem(step.getClass().getSimpleName(), "Failed unexpectedly: " + e));
        }
    }

    private static boolean release(ReconcileStep step, boolean keepsForwarding) {
        try {
            return step.release(keepsForwarding);
        } catch (RuntimeException | LinkageError e) {
            LOG.error("{} has failed while the node stops", step.getClass().getSimpleName(), e);
            return false;
        }
    }

    private static void logChanges(List<Problem> before, List<Problem> now) {
        Set<Problem> known = Set.copyOf(before);
        Set<String> subjects = now.stream().map(Problem::subject).collect(Collectors.toSet());
        now.stream().filter(problem -> !known.contains(problem)).forEach(problem -> LOG.warn("{}", problem));
        before.stream()
                .map(Problem::subject)
                .distinct()
                .filter(subject -> !subjects.contains(subject))
                .forEach(subject -> LOG.info("{}: The problem no longer exists.", subject));
    }

    /** Returns whether a pool has the key {@code snat}. Only a data plane may call this, while it gets a state. */
    public boolean usesSnat(String pool) {
        MaglevSettings.PoolSettings settings =
                desired == null ? null : desired.configuration().pools().get(pool);
        return settings != null && settings.snat();
    }

    /** Returns the planes, lowest ranking first. */
    public List<DataPlane> planes() {
        return planes.all();
    }

    /** Adds a data plane and installs the current state in it. */
    public void add(DataPlane plane, int ranking, long serviceId) {
        planes.add(plane, ranking, serviceId);
        requestReconcile();
    }

    /** Removes a data plane. The others continue. */
    public void remove(DataPlane plane) {
        planes.remove(plane);
        requestReconcile();
    }

    /** Returns the result of the last pass, or null before the first state. */
    public @Nullable NodeCondition condition() {
        return condition;
    }

    /** Returns the installed state, or null before the first one. */
    public @Nullable ForwardingState current() {
        NodeCondition last = condition;
        return last == null ? null : last.readiness().state();
    }

    /** Returns a summary of each lookup table of the current state, by pool name. */
    public Map<String, PoolReport> pools() {
        return pools;
    }

    /** Reads the counters of all planes on the installer thread and passes them to {@code reader}. */
    public void readCounters(Consumer<Map<String, Long>> reader) {
        execute(() -> reader.accept(counters()));
    }

    /** Returns the counters, summed over all planes. */
    public Map<String, Long> counters() {
        Map<String, Long> sums = new TreeMap<>();
        planes().forEach(plane -> plane.counters().forEach((name, count) -> sums.merge(name, count, Long::sum)));
        return sums;
    }

    /**
     * Schedules the end of the loop. Unless a plane keeps forwarding without the node, the addresses are withdrawn and
     * routers get time to react. Then the planes stop, unless {@code maglev.persistent} is set.
     */
    public void stop() {
        execute(() -> {
            isStopped = true;
            ForwardingState state = current();
            if (state == null) {
                return;
            }
            boolean keepsForwarding = state.settings().persistent() && planes.outliveNode();
            boolean needsTime = false;
            for (ReconcileStep step : steps) {
                needsTime |= release(step, keepsForwarding);
            }
            try {
                TimeUnit.MILLISECONDS.sleep(needsTime ? WITHDRAWAL_MILLIS : 0);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            if (!state.settings().persistent()) {
                planes.stop(state);
            }
            ForwardWatch watch = firewall;
            if (watch != null) {
                watch.stop();
            }
        });
    }
}
