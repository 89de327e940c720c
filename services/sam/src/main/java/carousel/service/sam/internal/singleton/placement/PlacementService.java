package carousel.service.sam.internal.singleton.placement;

import carousel.api.cpg.Cpg;
import carousel.api.internal.cpg.InternalGroup;
import carousel.api.internal.maintenance.MaintenanceRequest;
import carousel.api.internal.maintenance.MaintenanceState;
import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.api.quorum.QuorumState;
import carousel.api.sam.SingletonStatus;
import carousel.api.totem.Lease;
import carousel.common.log.Futures;
import carousel.service.sam.internal.singleton.lease.InstanceLease;
import carousel.service.sam.internal.singleton.lease.NodeLease;
import carousel.service.sam.internal.singleton.lease.Permit;
import carousel.service.sam.internal.singleton.placement.MaintenanceModes.Kind;
import carousel.service.sam.internal.singleton.token.FencingTokens;
import carousel.service.sam.internal.singleton.token.TokenStore;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link Placement} on an event loop that never uses the disk, so that an instance is killed in time even
 * while the supervisor is blocked. The public methods are thread-safe and do not block.
 */
public final class PlacementService {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");

    /**
     * An owner also polls the quorum, because quorum listeners run on a pool that other code can occupy. Without a
     * lease, each poll renews the guards' deadlines.
     */
    private static final long QUORUM_POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(InstanceLease.RENEWAL_MILLIS);

    private static final long STORE_RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** How long a leaving node waits for the successors after the instances have exited. */
    private static final long SUCCESSOR_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** Passes the decisions to the supervisor. The methods must not block. */
    public interface Listener {
        void granted(String name, Permit permit);

        void revoked(String name, long timeoutMillis);

        /** Withdraws the planned stop of the instance with this token. */
        default void stays(String name, long token) {}

        void statusChanged(Map<String, SingletonStatus> statuses);

        void maintenanceChanged(MaintenanceState state);

        /** Reports the singletons that another node would serve if this node released them. */
        default void successorsChanged(Set<String> names) {}

        /** Reports whether a shutdown is about to end the quorum. */
        default void quorumEndingChanged(boolean isEnding) {}

        /** Reports that an administrator stops the whole cluster from another node. */
        default void shutdownRequested() {}

        /** Reports a change for this node's instance with this token. */
        default void earlierOwnersChanged(String name, long token, EarlierOwners state) {}

        /** Returns whether this host may be using a singleton's disk without an instance. */
        default boolean mayUseDiskOf(String name) {
            return false;
        }

        /** Returns true if a check of the host has begun, after which {@link #hostChecked} must be called. */
        default boolean checkHost(String name) {
            return false;
        }
    }

    private final EventLoop loop;
    private final NodeLease lease;
    private final TokenStore store;
    private final MaintenanceReplica maintenance;
    private final Listener listener;
    private final Placement placement;
    private final PlacementGroup group;
    private final MaintenanceChanges changes;
    private final LoopTimer quorumPoll;
    private final LoopTimer successorTimeout;
    private final Map<Long, Permit> permits = new HashMap<>();
    private final Map<String, Permit> newestPermits = new HashMap<>();
    private final Map<Long, EarlierOwners> earlierOwners = new HashMap<>();
    private final CompletableFuture<Void> handedOver = new CompletableFuture<>();
    private Map<String, SingletonStatus> statuses = Map.of();
    private Set<String> successors = Set.of();
    private MaintenanceModes modes = MaintenanceModes.NONE;
    private boolean isQuorumEnding;
    private boolean isShutdownRequested;
    private volatile @Nullable MaintenanceModes confirmedModes;
    private volatile long awaitedStopMillis;

    public PlacementService(
            EventLoop loop,
            PlacementSettings settings,
            Supplier<QuorumState> quorum,
            NodeLease lease,
            FencingTokens tokens,
            TokenStore store,
            MaintenanceReplica maintenance,
            Listener listener) {
        this.loop = loop;
        this.lease = lease;
        this.store = store;
        this.maintenance = maintenance;
        this.listener = listener;
        placement = new Placement(settings, loop, quorum, lease::current, tokens, maintenance, new Effects());
        changes = new MaintenanceChanges(loop, placement);
        group = new PlacementGroup(loop, placement);
        quorumPoll = loop.newTimer(this::readQuorum);
        successorTimeout = loop.newTimer(() -> handedOver.complete(null));
    }

    public void configure(PlacementSettings settings) {
        loop.tryExecute(() -> placement.configure(settings));
    }

    /** Sets the id of this state directory and boot. Call it before {@link #refresh}. */
    public void setHostId(long id) {
        loop.tryExecute(() -> placement.setHostId(id));
    }

    /** Returns for each singleton whether this node would take it over. */
    public CompletableFuture<Map<String, Candidacy>> candidacies() {
        return CompletableFuture.supplyAsync(() -> placement.status().candidacies(), loop);
    }

    /** Ends the wait for {@link Listener#checkHost}. Call it after {@link #localChanged} has passed on the result. */
    public void hostChecked(String name) {
        loop.tryExecute(() -> placement.hostChecked(name));
    }

    /** Rereads the quorum, the lease and the cpg service. */
    public void refresh(Supplier<@Nullable Cpg> cpg) {
        loop.tryExecute(() -> {
            readQuorum();
            group.use(cpg.get());
        });
    }

    private void readQuorum() {
        placement.checkQuorum();
        permits.forEach((token, permit) -> {
            if (permit.lease().hasEnded()) {
                placement.revoke(token, "its lease has ended");
            } else if (permit.isResetPending()) {
                placement.revoke(token, "the watchdog gets no more keepalives");
            }
        });
        if (!permits.isEmpty()) {
            lease.requestRenewal();
            quorumPoll.start(QUORUM_POLL_NANOS);
        }
    }

    /** Sets what this node's singletons occupy. Call it before {@link #localChanged}. */
    public void setResources(Map<String, Resources> resources) {
        loop.tryExecute(() -> placement.setResources(resources));
    }

    /** Sets further facts about this node's applications. Call it before {@link #localChanged}. */
    public void setFacts(LocalFacts facts) {
        loop.tryExecute(() -> placement.setFacts(facts));
    }

    /** Applies the state of this node's applications, and takes back the tokens that have no instance any more. */
    public void localChanged(Map<String, LocalState> states, Set<Long> returnedTokens) {
        loop.tryExecute(() -> {
            permits.keySet().removeAll(returnedTokens);
            earlierOwners.keySet().removeAll(returnedTokens);
            newestPermits.values().removeIf(permit -> returnedTokens.contains(permit.token()));
            returnedTokens.forEach(lease::release);
            placement.localChanged(states, returnedTokens);
        });
    }

    /** Confirms that the other of two nodes is down. The result is false if the singleton does not wait for that. */
    public CompletableFuture<Boolean> takeOver(String name) {
        return CompletableFuture.supplyAsync(() -> placement.takeOver(name), loop);
    }

    /** Returns why this node cannot start a frozen singleton, or an empty string. */
    public CompletableFuture<String> reasonNotToStartFrozen(String name) {
        return CompletableFuture.supplyAsync(() -> placement.status().reasonNotToStartFrozen(name), loop);
    }

    /** Changes a maintenance mode. {@link carousel.api.internal.maintenance.Maintenance#change} describes the result. */
    public CompletableFuture<SortedMap<String, SingletonStatus>> change(MaintenanceRequest request) {
        return CompletableFuture.completedFuture(request).thenComposeAsync(changes::start, loop);
    }

    /** Checks a change. {@link carousel.api.internal.SupervisorDryRun#change} describes the result. */
    public CompletableFuture<String> dryRun(MaintenanceRequest request) {
        return CompletableFuture.completedFuture(request).thenComposeAsync(changes::dryRun, loop);
    }

    /** Returns the modes, unless this node may have missed a change. */
    public Optional<MaintenanceState> confirmedModes() {
        return Optional.ofNullable(confirmedModes).map(MaintenanceModes::state);
    }

    /** Returns whether any node's supervisor is in the group. The future fails if the node is not running. */
    public static CompletableFuture<Boolean> isInUse(Cpg cpg) {
        return cpg.members(InternalGroup.SUPERVISORS.groupName())
                .thenApply(members -> members.stream().anyMatch(PlacementGroup::isService));
    }

    /**
     * Stops all instances, each with its own stop timeout. The future completes when other nodes have taken over, or
     * cannot do so now.
     *
     * @param isNodeStopping whether the node leaves the ring next. It then waits for {@link #setVotes}
     */
    public CompletableFuture<Void> handOver(boolean isNodeStopping) {
        loop.tryExecute(() -> placement.leave(isNodeStopping));
        return handedOver;
    }

    /** Sets which ring members would be quorate without the others. */
    public void setVotes(Predicate<Set<Integer>> isQuorate) {
        loop.tryExecute(() -> placement.setVotes(isQuorate));
    }

    /** Returns how long the applications of other nodes may still need the vote of this stopping node, or 0. */
    public long awaitedStopMillis() {
        return awaitedStopMillis;
    }

    /** Begins or ends the stage {@link Shutdown.Stage#STOPS_CLUSTER}. */
    public void setStopsCluster(boolean isStopping) {
        loop.tryExecute(() -> placement.setStopsCluster(isStopping));
    }

    public CompletableFuture<ShutdownView> shutdowns() {
        return CompletableFuture.supplyAsync(() -> placement.status().shutdowns(), loop);
    }

    /** Kills the remaining instances and leaves the group. */
    public void close() {
        loop.tryExecute(() -> {
            for (Permit permit : permits.values()) {
                permit.lease().stopRenewing(); // without a lease, only this stops the watchdog's keepalives
                permit.expire();
            }
            changes.close();
            group.use(null);
        });
    }

    private final class Effects implements Placement.Actions {
        @Override
        public void send(PlacementReport report) {
            group.send(report);
        }

        @Override
        public void start(String name, long token, Lease decided) {
            Permit permit = lease.grant(token, decided);
            permit.setFrozen(placement.view().modes().isOn(Kind.FROZEN, name));
            permits.put(token, permit);
            newestPermits.put(name, permit);
            if (!quorumPoll.isRunning()) {
                quorumPoll.start(QUORUM_POLL_NANOS);
            }
            listener.granted(name, permit);
        }

        @Override
        public void stop(String name, long token, long timeoutMillis, String reason) {
            Permit permit = Objects.requireNonNull(permits.get(token));
            if (timeoutMillis <= InstanceLease.STOP_MILLIS) {
                // The node may have left the group but not the ring. The other nodes then wait for only one lease.
                permit.lease().stopRenewing();
            }
            if (timeoutMillis < Placement.PLANNED_STOP_MILLIS) {
                loop.newTimer(permit::expire).start(TimeUnit.MILLISECONDS.toNanos(timeoutMillis));
            }
            listener.revoked(name, timeoutMillis);
            LOG.info("Stopping singleton {}, because {}.", name, reason);
        }

        @Override
        public void stay(String name, long token) {
            listener.stays(name, token);
        }

        @Override
        public void store(long token) {
            Futures.whenDone(
                    store.write(token),
                    LOG,
                    "Storing the fencing token",
                    (nothing, failure) -> loop.tryExecute(() -> stored(token, failure)));
        }

        private void stored(long token, @Nullable Throwable failure) {
            if (failure == null) {
                placement.stored(token);
            } else {
                LOG.error(
                        "No singleton can start, because this node cannot store the fencing token: {}. Repair its state directory.",
                        failure.toString());
                loop.newTimer(() -> store(token)).start(STORE_RETRY_NANOS);
            }
        }

        @Override
        public boolean mayUseDiskOf(String name) {
            return listener.mayUseDiskOf(name);
        }

        @Override
        public boolean checkHost(String name) {
            return listener.checkHost(name);
        }

        private void reportEarlierOwners(String name, long token) {
            EarlierOwners state = placement.earlierOwners(name);
            if (state != earlierOwners.put(token, state)) {
                listener.earlierOwnersChanged(name, token, state);
            }
        }

        private void reportShutdowns() {
            awaitedStopMillis = placement.awaitedStopMillis();
            if (isQuorumEnding == placement.reasonForEndOfQuorum().isEmpty()) {
                isQuorumEnding = !isQuorumEnding;
                listener.quorumEndingChanged(isQuorumEnding);
            }
            if (placement.isShutdownRequested() && !isShutdownRequested) {
                listener.shutdownRequested();
            }
            isShutdownRequested = placement.isShutdownRequested();
        }

        @Override
        public void updated() {
            MaintenanceModes nowModes = placement.view().modes();
            confirmedModes = maintenance.isCurrent() ? nowModes : null;
            if (!nowModes.equals(modes)) {
                modes = nowModes;
                newestPermits.forEach((name, permit) -> permit.setFrozen(nowModes.isOn(Kind.FROZEN, name)));
                listener.maintenanceChanged(nowModes.state());
            }
            changes.placementChanged();
            reportShutdowns();
            newestPermits.forEach((name, permit) -> reportEarlierOwners(name, permit.token()));
            Set<String> nowSuccessors = placement.names().stream()
                    .filter(placement.view()::hasSuccessor)
                    .collect(Collectors.toSet());
            if (!nowSuccessors.equals(successors)) {
                successors = nowSuccessors;
                listener.successorsChanged(nowSuccessors);
            }
            Map<String, SingletonStatus> now = placement.status().all();
            if (!now.equals(statuses)) {
                statuses = now;
                listener.statusChanged(now);
            }
            if (placement.isHandedOver()) {
                handedOver.complete(null);
            } else if (!placement.hasStoppedInstances()) {
                successorTimeout.cancel();
            } else if (!successorTimeout.isRunning()) {
                successorTimeout.start(SUCCESSOR_TIMEOUT_NANOS);
            }
        }
    }
}
