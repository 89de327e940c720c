package carousel.service.maglev.internal.floating;

import carousel.api.cmap.Icmap;
import carousel.api.internal.NodeNames;
import carousel.api.process.DaemonThreads;
import carousel.api.totem.Lease;
import carousel.service.maglev.internal.common.config.FloatingSettings;
import carousel.service.maglev.internal.common.reconcile.AddressReadiness;
import carousel.service.maglev.internal.common.reconcile.AddressReadiness.Status;
import carousel.service.maglev.internal.common.reconcile.Problem;
import carousel.service.maglev.internal.common.reconcile.ReconcileStep;
import carousel.service.maglev.internal.floating.NotifyCommands.Standing;
import carousel.service.maglev.internal.floating.NotifyCommands.State;
import carousel.service.maglev.internal.floating.OwnerRequirements.Verdict;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves this node's floating addresses by running {@link FloatingPass}es. It has its own thread, which starts with the
 * first floating address, so that building a large lookup table delays neither a takeover nor the renewal of a lease.
 */
public final class AddressKeeper implements ReconcileStep, FloatingHost {
    private static final Logger LOG = LoggerFactory.getLogger("MAGLEV");

    /** The interval of the passes while a takeover waits for the response to a probe. */
    private static final long URGENT_INTERVAL_MILLIS = 50;

    /** The interval while the node probes or announces. */
    private static final long BUSY_INTERVAL_MILLIS = 250;

    /** The interval while the node only probes the other nodes. */
    private static final long PROBING_INTERVAL_MILLIS = 500;

    /** The interval while nothing is due, or while every address is with a singleton on another node. */
    private static final long IDLE_INTERVAL_MILLIS = 1000;

    /** Keeps the thread from spinning if a renewal is overdue again when a pass ends. */
    private static final long MIN_INTERVAL_MILLIS = 20;

    private static final long STOP_TIMEOUT_MILLIS = 5000;
    private static final Duration COMMAND_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration COMMAND_RETRY_DELAY = Duration.ofSeconds(2);

    /** An assignment is repeated only once a second, so it must last longer than the lifetime of a short token timeout. */
    private static final long MIN_ASSIGNMENT_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** For this long after the node has served a balanced address, neighbours may still send its packets here. */
    private static final long HANDOVER_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final OwnerRequirements requirements;
    private final BooleanSupplier isQuorate;
    private final Consumer<Ability> abilityChanged;
    private final Runnable problemsChanged;
    private final Semaphore wakeups = new Semaphore(0);
    private final RestGuard restGuard = new RestGuard(wakeups::release);
    private final FloatingPass.Memory memory = new FloatingPass.Memory(restGuard);
    private final NotifyCommands commands;
    private final SpareChecks spareChecks;
    private final AtomicLong passCount = new AtomicLong();
    private final ServedKeys servedKeys = new ServedKeys();
    private volatile NodeNames names = NodeNames.NONE;
    private volatile int nodeId;
    private volatile @Nullable AddressReadiness readiness;
    private volatile Assignment assignment = Assignment.NONE;
    private volatile long assignedNanos;
    private volatile Lease lease = Lease.NOT_REQUIRED;
    private volatile Ability ability = Ability.NONE;
    private volatile List<Problem> problems = List.of();
    private volatile long forwardsUntilNanos = System.nanoTime();
    private volatile boolean isStopped;

    /** Confined to the installer thread. */
    private @Nullable Thread thread;

    private volatile Runnable takeoverListener = () -> {};
    private volatile Runnable changeListener = () -> {};

    /** Null before the first pass, and after a failed one. Confined to the keeper's thread. */
    private @Nullable FloatingNetwork openNetwork;

    /** The sets of the last pass. Confined to the keeper's thread. */
    private Set<String> owned = Set.of();

    /** Whether an address of the last pass needs polls between the passes. Confined to the keeper's thread. */
    private boolean needsPolls;

    /** Null unless the last pass has found everything in order. Confined to the keeper's thread. */
    private @Nullable Rest rest;

    /** Whether an address of the last pass follows an application. Confined to the keeper's thread. */
    private boolean followsApplication;

    /** The quorum of the last pass. Confined to the keeper's thread. */
    private boolean hadQuorum;

    /** When the last pass or step of a rest began. Confined to the keeper's thread. */
    private long passedNanos = System.nanoTime();

    /**
     * The quorum query and the listeners must not block. {@code claimed} gets the name of a set when its notify commands
     * for the state MASTER have finished.
     */
    public AddressKeeper(
            OwnerRequirements requirements,
            BooleanSupplier isQuorate,
            Consumer<Ability> abilityChanged,
            Consumer<String> claimed,
            Runnable problemsChanged) {
        commands = new NotifyCommands(COMMAND_TIMEOUT, COMMAND_RETRY_DELAY, wakeups::release, claimed);
        this.isQuorate = isQuorate;
        this.requirements = requirements;
        spareChecks = new SpareChecks(requirements, System::nanoTime);
        this.abilityChanged = abilityChanged;
        this.problemsChanged = problemsChanged;
        requirements.onChange(wakeups::release);
    }

    public void setNames(NodeNames next) {
        names = next;
    }

    /** Takes the notify commands from the keys of this node's corosync.conf. */
    public void setCommands(Map<String, String> fileKeys) {
        commands.configure(fileKeys);
        wakeups.release();
    }

    /** Sets an action that runs on the keeper's thread before the node serves a set that it has won. */
    public void beforeTakeover(Runnable listener) {
        takeoverListener = listener;
    }

    /** Sets an action for each change of what this node serves or could serve. It must not block. */
    public void onChange(Runnable listener) {
        changeListener = listener;
    }

    /** Sets the map in which the node publishes the addresses that it serves. */
    public void bindMap(Icmap map) {
        servedKeys.bind(map);
        wakeups.release();
    }

    @Override
    public NodeNames nodeNames() {
        return names;
    }

    @Override
    public long passCount() {
        return passCount.get();
    }

    public void setNodeId(int newNodeId) {
        nodeId = newNodeId;
    }

    /** Sets the node's quorum lease, whose times decide the lifetime of the addresses. It does not block. */
    public void setLease(Lease next) {
        boolean isRenewal = next.times().equals(lease.times()) && next.endNanos() - lease.endNanos() >= 0;
        lease = next;
        if (!isRenewal) {
            wakeups.release();
        }
    }

    public Ability ability() {
        return ability;
    }

    @Override
    public void assign(Assignment next) {
        assignedNanos = System.nanoTime();
        if (!next.equals(assignment)) {
            assignment = next;
            wakeups.release();
            changeListener.run();
        }
    }

    @Override
    public List<Problem> reconcile(AddressReadiness now) {
        readiness = now;
        if (thread != null) {
            wakeups.release();
        } else if (!now.configuration().floating().isEmpty()) {
            thread = DaemonThreads.startWhenPossible(DaemonThreads.create("maglev-floating", this::run));
        }
        return problems;
    }

    private void run() {
        PassTimer timer = new PassTimer(wakeups, System::nanoTime, isQuorate, requirements);
        try {
            boolean isWoken = true;
            while (!isStopped) {
                isWoken |= wakeups.drainPermits() > 0;
                boolean wasQuorate = isQuorate.getAsBoolean();
                Rest current = isWoken ? null : rest;
                long passMillis =
                        current != null && keep(current, wasQuorate) ? current.intervalMillis() : pass(wasQuorate);
                passCount.incrementAndGet();
                long intervalMillis =
                        Math.max(MIN_INTERVAL_MILLIS, memory.leases.millisUntilRenewal(System.nanoTime(), passMillis));
                if (!isStopped) {
                    long intervalNanos = TimeUnit.MILLISECONDS.toNanos(intervalMillis);
                    isWoken = !timer.await(
                            wasQuorate ? limitedToLease(intervalNanos) : intervalNanos, needsPolls, wasQuorate);
                }
            }
        } catch (InterruptedException e) {
            LOG.debug("The service is stopping", e);
        }
        pass(isQuorate.getAsBoolean());
        closeNetwork();
    }

    private FloatingNetwork currentNetwork() throws IOException {
        if (openNetwork == null) {
            openNetwork = FloatingNetwork.open();
        }
        openNetwork.refresh(System.nanoTime());
        return openNetwork;
    }

    private void closeNetwork() {
        if (openNetwork != null) {
            openNetwork.close();
            openNetwork = null;
        }
    }

    /** The end of the lease ends the quorum and the singletons without an event, so a pass must follow it. */
    private long limitedToLease(long intervalNanos) {
        Lease current = lease;
        long leftNanos =
                Math.max(TimeUnit.MILLISECONDS.toNanos(MIN_INTERVAL_MILLIS), current.endNanos() - System.nanoTime());
        return current.isRequired() && !owned.isEmpty() ? Math.min(intervalNanos, leftNanos) : intervalNanos;
    }

    /** Continues a rest, and returns false if a pass is needed. A pass must judge a pause of this thread or the loop. */
    private boolean keep(Rest current, boolean hasQuorum) {
        long nowNanos = System.nanoTime();
        long silentNanos = Math.max(nowNanos - passedNanos, owned.isEmpty() ? 0 : nowNanos - assignedNanos);
        if (hasQuorum != hadQuorum
                || silentNanos >= MIN_ASSIGNMENT_NANOS
                || !current.assignment().equals(assignment)) {
            return false;
        }
        try {
            if (!current.keep(floating -> lifetime(floating, current.assignment()), nowNanos)) {
                return false;
            }
        } catch (IOException | RuntimeException e) {
            LOG.debug("A rest has failed, so a pass follows", e);
            return false;
        }
        passedNanos = nowNanos;
        updateApplications(false);
        return true;
    }

    private void updateApplications(boolean hasQuorumChanged) {
        if (needsPolls || (followsApplication && hasQuorumChanged)) {
            requirements.poll();
        } else if (followsApplication) {
            requirements.refresh(System.nanoTime());
        }
    }

    /** Runs a pass, and returns the milliseconds until the next one is needed. */
    private long pass(boolean hasQuorum) {
        rest = null;
        AddressReadiness now = readiness;
        if (now == null) {
            return IDLE_INTERVAL_MILLIS;
        }
        List<FloatingSettings> wanted = now.configuration().floating().stream()
                .filter(floating -> !isStopped && floating.priority(nodeId) > 0)
                .toList();
        // The other addresses cannot come here before their singletons get a new owner, which causes a pass.
        List<FloatingSettings> obtainable = wanted.stream()
                .filter(floating -> !requirements.runsElsewhere(floating.application()))
                .toList();
        needsPolls = hasApplication(wanted.stream()
                .filter(floating -> !requirements.isSingleton(floating.application()))
                .toList());
        followsApplication = hasApplication(wanted);
        updateApplications(hasQuorum != hadQuorum);
        hadQuorum = hasQuorum;
        Assignment valid = validAssignment(wanted, hasQuorum);
        try {
            FloatingNetwork network = currentNetwork();
            FloatingPass pass = new FloatingPass(nodeId, names, memory, network, now, valid);
            if (!owned.containsAll(valid.owned())) {
                takeoverListener.run();
            }
            owned = valid.owned();
            spareChecks.retain(wanted);
            for (FloatingSettings floating : wanted) {
                Verdict verdict = requirements.of(floating, nodeId, now.findings());
                Status onSpare = spareChecks.evaluate(
                        floating,
                        verdict.abstention(),
                        now.configuration().floating(),
                        now.findings(),
                        network::isPermanent);
                pass.visit(floating, verdict, onSpare, lifetime(floating, valid));
            }
            pass.finish();
            if (pass.servesBalancedAddress()) {
                forwardsUntilNanos = System.nanoTime() + HANDOVER_NANOS;
            }
            commands.update(pass.standings());
            servedKeys.update(pass.servedAddresses());
            List<Problem> all = new ArrayList<>(pass.problems());
            all.addAll(commands.problems(now.configuration().floating().stream()
                    .map(FloatingSettings::name)
                    .collect(Collectors.toSet())));
            publish(pass.ability(), all);
            boolean isResting = restGuard.endPass(pass.mayRest());
            if (pass.isUrgent()) {
                return URGENT_INTERVAL_MILLIS;
            }
            if (pass.isBusy()) {
                return BUSY_INTERVAL_MILLIS;
            }
            long regularMillis =
                    pass.isProbingNodes() && !obtainable.isEmpty() ? PROBING_INTERVAL_MILLIS : IDLE_INTERVAL_MILLIS;
            rest = isResting ? pass.rest(regularMillis) : null;
            return regularMillis;
        } catch (IOException | RuntimeException | LinkageError e) {
            LOG.debug("A pass over the floating addresses has failed", e);
            memory.reset();
            removeAddresses();
            Map<String, Fitness> unfit = wanted.stream()
                    .collect(Collectors.toMap(
                            FloatingSettings::name, floating -> new Fitness(0, floating.size(), false)));
            commands.update(wanted.stream()
                    .collect(Collectors.toMap(
                            FloatingSettings::name, floating -> new Standing(State.FAULT, floating.priority(nodeId)))));
            servedKeys.update(Map.of());
            publish(
                    new Ability(unfit, ability.presence()),
                    wanted.isEmpty()
                            ? List.of()
                            : List.of(new Problem("floating", "This node cannot serve floating addresses: " + e)));
            return IDLE_INTERVAL_MILLIS;
        }
    }

    private static boolean hasApplication(List<FloatingSettings> sets) {
        return sets.stream().anyMatch(floating -> !floating.application().isEmpty());
    }

    /**
     * Returns the assignment without the sets that another node may have taken, because this node's event loop hangs or
     * its process was paused. After a pause, the event loop can repeat an assignment before it learns of the eviction.
     */
    private Assignment validAssignment(List<FloatingSettings> wanted, boolean hasQuorum) {
        long nowNanos = System.nanoTime();
        long silentNanos = Math.max(nowNanos - assignedNanos, nowNanos - passedNanos);
        passedNanos = nowNanos;
        Assignment last = assignment;
        if (!last.owned().isEmpty() && !hasQuorum) {
            // The address of a singleton needs quorum even if its key was set without "carousel check".
            last = last.only(name -> wanted.stream()
                    .anyMatch(floating -> floating.name().equals(name)
                            && !floating.needsQuorum()
                            && !requirements.isSingleton(floating.application())));
        }
        long validNanos = Math.max(
                MIN_ASSIGNMENT_NANOS, Lifetime.untilEviction(lease.times()).nanos());
        return silentNanos < validNanos ? last : last.only(name -> !isContested(name, assignment));
    }

    private boolean isContested(String name, Assignment current) {
        return !current.uncontested().contains(name) || memory.hasContender(name, System.nanoTime());
    }

    private Lifetime lifetime(FloatingSettings floating, Assignment valid) {
        return Lifetime.of(
                floating,
                requirements.isSingleton(floating.application()),
                isContested(floating.name(), valid),
                lease,
                System.nanoTime());
    }

    /** Removes the addresses after a failed pass, because the next owner waits until they have gone. */
    private void removeAddresses() {
        memory.leases.retain(Set.of());
        closeNetwork();
        try (FloatingNetwork network = FloatingNetwork.open()) {
            network.refresh(System.nanoTime());
            for (FloatingNetwork.Lease address : network.leases()) {
                network.end(address);
            }
        } catch (IOException | RuntimeException | LinkageError e) {
            LOG.debug("Cannot remove the floating addresses. The next pass tries again.", e);
        }
    }

    private void publish(Ability newAbility, List<Problem> newProblems) {
        if (!newAbility.equals(ability)) {
            ability = newAbility;
            abilityChanged.accept(newAbility);
            changeListener.run();
        }
        if (!newProblems.equals(problems)) {
            problems = newProblems;
            problemsChanged.run();
            changeListener.run();
        }
    }

    /** Releases the addresses even if a plane keeps forwarding, because only a running node can answer for them. */
    @Override
    public boolean release(boolean keepsForwarding) {
        isStopped = true;
        Thread running = thread;
        if (running != null) {
            wakeups.release();
            try {
                running.join(STOP_TIMEOUT_MILLIS);
                if (!commands.awaitIdle(Duration.ofMillis(STOP_TIMEOUT_MILLIS))) {
                    LOG.warn("A notify command of a floating address is still running. The node stops without it.");
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        return System.nanoTime() - forwardsUntilNanos < 0;
    }
}
