package carousel.service.sam.internal.singleton;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cpg.Cpg;
import carousel.api.internal.NodeNames;
import carousel.api.internal.maintenance.Maintenance;
import carousel.api.internal.maintenance.MaintenanceRequest;
import carousel.api.internal.maintenance.MaintenanceState;
import carousel.api.loop.LoopTimer;
import carousel.api.process.ThreadPools;
import carousel.api.sam.SingletonStatus;
import carousel.common.log.Futures;
import carousel.service.sam.internal.io.SupervisorLoop;
import carousel.service.sam.internal.singleton.placement.MaintenanceFile;
import carousel.service.sam.internal.singleton.placement.MaintenanceModes;
import carousel.service.sam.internal.singleton.placement.PlacementService;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements {@link Maintenance}. Every node must keep a copy of the modes, but most clusters use neither modes nor
 * singletons. A node without singletons therefore joins the placement only when it has stored modes, gets a request, or
 * finds another supervisor in the group.
 */
public final class MaintenanceService implements Maintenance {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");

    /** A node cannot receive the changes of a group that it has not joined, so it polls its local member list. */
    private static final long GROUP_POLL_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final long START_TIMEOUT_SECONDS = 30;

    private final SupervisorLoop loop;
    private final Supplier<@Nullable Cpg> cpg;
    private final Supplier<Singletons> singletons;
    private final Supplier<CompletableFuture<?>> checkHosts;
    private final LoopTimer groupPoll;
    private final List<Consumer<MaintenanceState>> listeners = new CopyOnWriteArrayList<>();
    private final boolean hasStoredModes;
    private volatile MaintenanceState state;
    private volatile @Nullable Singletons attached;

    /**
     * Reads the stored modes, so that no client sees a node leave standby during an update of the bundle.
     *
     * @param singletons creates the supervision if necessary, and is called on the event loop
     * @param checkHosts has all members check their hosts, and report the results to the placement
     */
    public MaintenanceService(
            Path directory,
            SupervisorLoop loop,
            Supplier<@Nullable Cpg> cpg,
            Supplier<Singletons> singletons,
            Supplier<CompletableFuture<?>> checkHosts) {
        this.loop = loop;
        this.cpg = cpg;
        this.singletons = singletons;
        this.checkHosts = checkHosts;
        groupPoll = loop.newTimer(this::pollGroup);
        MaintenanceModes stored = read(directory);
        hasStoredModes = stored == null || !stored.equals(MaintenanceModes.NONE);
        state = stored == null ? MaintenanceState.NONE : stored.state();
    }

    private static @Nullable MaintenanceModes read(Path directory) {
        try {
            return new MaintenanceFile(directory).read();
        } catch (IOException e) {
            LOG.debug("Cannot read the maintenance modes. The placement reports this when it starts.", e);
            return null;
        }
    }

    /** Joins the placement, or begins to watch for a reason to. Call it on the event loop. */
    public void start() {
        if (hasStoredModes) {
            join();
        } else {
            groupPoll.start(GROUP_POLL_NANOS);
        }
    }

    /** Follows the modes of a new supervision. */
    public void attach(Singletons started) {
        attached = started;
        started.onMaintenanceChange(this::publish);
    }

    private void pollGroup() {
        Cpg current = cpg.get();
        if (current == null) {
            groupPoll.start(GROUP_POLL_NANOS);
            return;
        }
        Futures.whenDone(
                PlacementService.isInUse(current),
                LOG,
                "Looking for other supervisors",
                (isInUse, failure) -> loop.tryExecute(() -> {
                    if (Boolean.TRUE.equals(isInUse)) {
                        join();
                    } else {
                        groupPoll.start(GROUP_POLL_NANOS);
                    }
                }));
    }

    private void join() {
        try {
            singletons.get().join();
        } catch (CorosyncException e) {
            LOG.warn("This node does not follow the maintenance modes. {}", e.getMessage());
        }
    }

    private synchronized void publish(MaintenanceState next) {
        if (next.equals(state)) {
            return;
        }
        state = next;
        for (Consumer<MaintenanceState> listener : listeners) {
            try {
                listener.accept(next);
            } catch (RuntimeException e) {
                LOG.error("A listener for the maintenance modes has failed.", e);
            }
        }
    }

    @Override
    public MaintenanceState state() {
        return state;
    }

    @Override
    public Optional<MaintenanceState> confirmedState() {
        return Optional.ofNullable(attached).flatMap(Singletons::confirmedModes);
    }

    @Override
    public synchronized AutoCloseable track(Consumer<MaintenanceState> listener) {
        listener.accept(state);
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    @Override
    public CompletableFuture<SortedMap<String, SingletonStatus>> change(MaintenanceRequest request) {
        return submit(request, placement -> placement.change(request));
    }

    /** Checks a change. {@link carousel.api.internal.SupervisorDryRun#change} describes the result. */
    public CompletableFuture<String> dryRun(MaintenanceRequest request) {
        return submit(request, placement -> placement.dryRun(request));
    }

    private <T> CompletableFuture<T> submit(
            MaintenanceRequest request, Function<PlacementService, CompletableFuture<T>> call) {
        // Only this step needs a timeout: the supervisor may be waiting for a disk, but the placement never does.
        return loop.call(() -> singletons.get().placement())
                .orTimeout(START_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        failure instanceof TimeoutException
                                ? new CorosyncException(
                                        CorosyncStatus.LIBRARY,
                                        "The supervisor of this node does not respond, so nothing was changed. Check the node's disk, or run the command on another node.")
                                : failure))
                .thenCompose(placement -> checkDestination(request).thenCompose(checked -> call.apply(placement)))
                .whenCompleteAsync((result, failure) -> {}, ThreadPools.shared());
    }

    /** Refreshes what the placement knows about a move's destination. If that fails, the last report decides. */
    private CompletableFuture<?> checkDestination(MaintenanceRequest request) {
        boolean isMove = request.action() == MaintenanceRequest.Action.MOVE && request.nodeId() != 0;
        return isMove ? checkHosts.get().handle((result, failure) -> true) : CompletableFuture.completedFuture(true);
    }

    /** Lists the modes for the log. */
    static String describe(MaintenanceState state, NodeNames names) {
        List<String> modes = new ArrayList<>();
        state.standbyNodeIds().forEach(nodeId -> modes.add(names.describe(nodeId) + " is in standby"));
        state.disabled().forEach(name -> modes.add(name + " is disabled"));
        state.frozen().forEach(name -> modes.add(name + " is frozen"));
        state.preferredNodeIds().forEach((name, nodeId) -> modes.add(name + " prefers " + names.describe(nodeId)));
        return modes.isEmpty() ? "all modes are off" : String.join(", ", modes);
    }
}
