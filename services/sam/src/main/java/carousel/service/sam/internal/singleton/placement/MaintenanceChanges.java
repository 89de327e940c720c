package carousel.service.sam.internal.singleton.placement;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.internal.maintenance.MaintenanceRequest;
import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.api.sam.SingletonStatus;
import carousel.api.sam.SingletonStatus.Phase;
import carousel.service.sam.internal.singleton.placement.ChangeOutcome.Stage;
import carousel.service.sam.internal.singleton.placement.MaintenanceModes.Mode;
import carousel.service.sam.internal.singleton.placement.MaintenanceModes.Setting;
import carousel.service.sam.internal.singleton.placement.PlacementReport.Modes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Carries out the maintenance requests that are made on this node. A request waits for the supervisors of all ring
 * members, changes the mode, and then waits until they have stored it and the singletons have followed. Use only on the
 * placement's event loop.
 */
final class MaintenanceChanges {
    /** How long a request waits for supervisors to join the group. One without singletons joins only when others have. */
    static final long JOIN_TIMEOUT_MILLIS = 10_000;

    private static final long FORCED_JOIN_TIMEOUT_MILLIS = 4000;

    /** How long a request waits for the disks. The singletons get this time plus their stop and start timeouts. */
    static final long EFFECT_TIMEOUT_MILLIS = 60_000;

    /** How long a healthy singleton may lack its address. */
    static final long COMPLETION_TIMEOUT_MILLIS = 30_000;

    private static final String UNKNOWN_OUTCOME =
            " The change may still take effect. Check \"carousel cluster status\", and repeat the command.";

    private final EventLoop loop;
    private final Placement placement;
    private final List<Change> pending = new ArrayList<>();
    private final LoopTimer check;

    MaintenanceChanges(EventLoop loop, Placement placement) {
        this.loop = loop;
        this.placement = placement;
        check = loop.newTimer(() -> List.copyOf(pending).forEach(change -> change.advance(false)));
    }

    /** Starts a request. {@link carousel.api.internal.maintenance.Maintenance#change} describes the result. */
    CompletableFuture<SortedMap<String, SingletonStatus>> start(MaintenanceRequest request) {
        return start(new Change(request, false));
    }

    /** Checks a request. {@link carousel.api.internal.SupervisorDryRun#change} describes the result. */
    CompletableFuture<String> dryRun(MaintenanceRequest request) {
        return start(new Change(request, true))
                .thenApply(nothing -> MaintenanceRules.reasonToStayDown(request, placement.view()));
    }

    private CompletableFuture<SortedMap<String, SingletonStatus>> start(Change change) {
        pending.add(change);
        change.timeout.start(TimeUnit.MILLISECONDS.toNanos(
                change.request.isForced() ? FORCED_JOIN_TIMEOUT_MILLIS : JOIN_TIMEOUT_MILLIS));
        change.advance(false);
        return change.result;
    }

    /** Checks the pending requests after the current task, because they may call the placement. */
    void placementChanged() {
        if (!pending.isEmpty() && !check.isRunning()) {
            check.start(0);
        }
    }

    void close() {
        List.copyOf(pending)
                .forEach(change -> change.fail(new CorosyncException(
                        CorosyncStatus.LIBRARY, "The supervisor of this node has stopped." + UNKNOWN_OUTCOME)));
    }

    private final class Change {
        /** After a failed move, this is the move that returns the singleton. */
        private MaintenanceRequest request;

        private final boolean isDryRun;
        private final Mode mode;
        private final CompletableFuture<SortedMap<String, SingletonStatus>> result = new CompletableFuture<>();
        private final LoopTimer timeout = loop.newTimer(() -> advance(true));
        private final SortedSet<String> affected = new TreeSet<>();

        /** The change that was made; null while the request waits for the supervisors. */
        private @Nullable Setting setting;

        /** The owner before a move, or 0. */
        private int originId;

        /** Why the requested move has failed; empty until the singleton is being returned. */
        private String moveFailure = "";

        private long madeNanos;
        private long allowedMillis;

        /** The longest time that the nodes had reported for a restart when the change was made. */
        private long usualRestartMillis;

        private boolean isInLongStop;

        /** The stage of the slowest singleton; null until the change is stored. */
        private @Nullable Stage stage;

        Change(MaintenanceRequest request, boolean isDryRun) {
            this.request = request;
            this.isDryRun = isDryRun;
            mode = MaintenanceRules.modeOf(request);
        }

        void advance(boolean isOverdue) {
            placement.checkQuorum();
            PlacementView view = placement.view();
            try {
                if (setting == null) {
                    begin(view, isOverdue);
                } else {
                    finish(view, setting, isOverdue);
                }
            } catch (CorosyncException e) {
                fail(e);
            }
        }

        private void begin(PlacementView view, boolean isOverdue) {
            if (!view.quorum().quorate()) {
                throw new CorosyncException(
                        CorosyncStatus.TRY_AGAIN,
                        "This node has no quorum, so nothing was changed. Run the command on a quorate node, or start more nodes.");
            }
            Set<Integer> silent = ringAndGroup(view);
            silent.removeAll(view.reports().keySet());
            if ((!silent.isEmpty() || MaintenanceRules.hasDoubtfulDestination(request, view)) && !isOverdue) {
                return;
            }
            if (silent.contains(view.settings().nodeId())) {
                throw new CorosyncException(
                        CorosyncStatus.TRY_AGAIN,
                        "This node has not joined the supervisors' process group, so nothing was changed. Check that the bundle carousel.service.cpg is active, and try again.");
            }
            if (!silent.isEmpty() && !request.isForced()) {
                throw unsupported(
                        "These nodes are in the ring, but their supervisors do not respond: "
                                + view.settings().names().list(silent)
                                + ". They may run an older release, Corosync, or no bundle carousel.service.sam. Upgrade or repair them");
            }
            MaintenanceRules.check(request, view);
            if (isDryRun) {
                end();
                result.complete(new TreeMap<>());
                return;
            }
            affected.addAll(MaintenanceRules.affectedSingletons(request, view));
            if (request.action() == MaintenanceRequest.Action.MOVE && request.nodeId() != 0) {
                originId = placement.status().reported(request.singleton()).ownerNodeId();
                placement.setMoveForced(request.singleton(), request.isForced());
            }
            make(view);
        }

        private void make(PlacementView view) {
            stage = null;
            isInLongStop = false;
            madeNanos = loop.nanoTime();
            usualRestartMillis = longestRestartMillis(view, progress -> true);
            allowedMillis = EFFECT_TIMEOUT_MILLIS + usualRestartMillis;
            timeout.start(TimeUnit.MILLISECONDS.toNanos(EFFECT_TIMEOUT_MILLIS));
            if (request.action() == MaintenanceRequest.Action.ENABLE && request.isForced()) {
                placement.overrideUnknownModes(request.singleton());
            }
            setting = placement.setMode(mode, MaintenanceRules.valueOf(request));
        }

        private void finish(PlacementView view, Setting made, boolean isOverdue) {
            if (!view.quorum().quorate() || view.members().isEmpty()) {
                throw incomplete("This node has lost quorum or the supervisors' process group." + UNKNOWN_OUTCOME);
            }
            Set<Integer> lagging = ringAndGroup(view);
            lagging.removeIf(nodeId -> hasStored(view, nodeId, made) || isIgnored(view, nodeId));
            if (!lagging.isEmpty()) {
                if (isOverdue) {
                    throw incomplete("These nodes have not stored the change: "
                            + view.settings().names().list(lagging) + ". See their logs." + UNKNOWN_OUTCOME);
                }
                return;
            }
            Setting current = view.modes().get(mode);
            int value = current.value();
            if (value != made.value() && value != 0 && request.action() == MaintenanceRequest.Action.MOVE) {
                // An owner that cannot unmount makes itself the preferred node, and its next report has the reason.
                if (!isOverdue && view.members().contains(value) && !hasStored(view, value, current)) {
                    return;
                }
                throw incomplete("The move has been replaced, and the singleton " + request.singleton()
                        + " now prefers " + view.describe(value) + "."
                        + view.lastFailures(request.singleton(), Set.of(value)));
            }
            if (value != made.value()) {
                throw incomplete("A concurrent command has replaced the change. Check \"carousel cluster status\".");
            }
            awaitSingletons(made, isOverdue);
        }

        private void awaitSingletons(Setting made, boolean isOverdue) {
            List<ChangeOutcome> outcomes = affected.stream()
                    .map(name -> ChangeOutcome.of(request, made.revision(), name, placement))
                    .toList();
            ChangeOutcome slowest = outcomes.stream()
                    .min(Comparator.comparing(ChangeOutcome::stage))
                    .orElse(ChangeOutcome.DONE);
            long waitedMillis = TimeUnit.NANOSECONDS.toMillis(loop.nanoTime() - madeNanos);
            boolean hasNewLimit = followLongStop(waitedMillis);
            boolean hasTimedOut = isOverdue && !hasNewLimit;
            // A caller may reboot after any result, so one singleton's failure does not end the wait for the others.
            boolean isAnyMoving = outcomes.stream().anyMatch(outcome -> outcome.stage() == Stage.MOVING);
            if (slowest.stage() == Stage.DONE && !moveFailure.isEmpty()) {
                throw incomplete("The singleton runs on " + placement.view().describe(request.nodeId())
                        + " instead, which is now its preferred node.");
            } else if (slowest.stage() == Stage.DONE) {
                SortedMap<String, SingletonStatus> statuses = new TreeMap<>();
                affected.forEach(name -> statuses.put(name, placement.status().reported(name)));
                end();
                result.complete(statuses);
            } else if (slowest.stage() == Stage.FAILED && (!isAnyMoving || hasTimedOut)) {
                returnOrFail(slowest.explanation(), " The change stays in effect.");
            } else if (hasTimedOut) {
                returnOrFail(
                        slowest.explanation(),
                        " The command has waited " + waitedMillis / 1000
                                + " s, and the change stays in effect. Watch it with \"carousel cluster status\".");
            } else if (slowest.stage() != stage || hasNewLimit) {
                stage = slowest.stage();
                long leftMillis = Math.max(0, allowedMillis - waitedMillis);
                timeout.start(TimeUnit.MILLISECONDS.toNanos(
                        stage == Stage.INCOMPLETE ? Math.min(leftMillis, COMPLETION_TIMEOUT_MILLIS) : leftMillis));
            }
        }

        /**
         * Moves the singleton back after a failed move, unless it has gone on to a third node. Otherwise fails. If the
         * stop has failed, the move stays in effect, because a return would keep the singleton on a host with a fault.
         */
        private void returnOrFail(String explanation, String consequence) {
            PlacementView view = placement.view();
            if (originId == 0
                    || originId == request.nodeId()
                    || !moveFailure.isEmpty()
                    || view.progress(request.singleton(), originId).phase() == SingletonStatus.Phase.STOPPING) {
                throw incomplete(explanation + consequence);
            }
            int ownerId = placement.status().reported(request.singleton()).ownerNodeId();
            int nodeId = ownerId == 0 || ownerId == request.nodeId() ? originId : ownerId;
            moveFailure = "The move has failed. " + explanation + " ";
            request = new MaintenanceRequest(request.action(), request.singleton(), nodeId, request.isForced());
            make(view);
        }

        /**
         * Allows for the planned stop of a unit, whose time the owner reports only while it lasts. The start then gets
         * the usual time, so that a start which hangs does not block the command for the rest of that long time.
         *
         * @return whether the limit has changed
         */
        private boolean followLongStop(long waitedMillis) {
            long restartMillis = longestRestartMillis(placement.view(), progress -> progress.phase() == Phase.STOPPING);
            if (isInLongStop == (restartMillis > usualRestartMillis)) {
                return false;
            }
            isInLongStop = !isInLongStop;
            allowedMillis = waitedMillis + EFFECT_TIMEOUT_MILLIS + Math.max(restartMillis, usualRestartMillis);
            return true;
        }

        private long longestRestartMillis(PlacementView view, Predicate<Progress> counts) {
            return affected.stream()
                    .flatMap(name -> view.reports().keySet().stream().map(nodeId -> view.progress(name, nodeId)))
                    .filter(counts)
                    .mapToLong(Progress::restartMillis)
                    .max()
                    .orElse(0);
        }

        private boolean hasStored(PlacementView view, int nodeId, Setting made) {
            PlacementReport report = view.reports().get(nodeId);
            Modes reported = report == null ? null : report.maintenance();
            return reported != null
                    && reported.isStored()
                    && !reported.modes().get(mode).isOlderThan(made);
        }

        private boolean isIgnored(PlacementView view, int nodeId) {
            return request.isForced() && !view.members().contains(nodeId);
        }

        void fail(CorosyncException failure) {
            end();
            result.completeExceptionally(
                    moveFailure.isEmpty() ? failure : incomplete(moveFailure + failure.getMessage()));
        }

        private void end() {
            timeout.cancel();
            pending.remove(this);
            if (!isDryRun && request.action() == MaintenanceRequest.Action.MOVE && request.isForced()) {
                placement.setMoveForced(request.singleton(), false);
            }
        }
    }

    private static Set<Integer> ringAndGroup(PlacementView view) {
        Set<Integer> nodeIds = new TreeSet<>(view.quorum().members());
        nodeIds.addAll(view.members());
        nodeIds.add(view.settings().nodeId());
        return nodeIds;
    }

    private static CorosyncException unsupported(String problemAndRemedy) {
        return new CorosyncException(
                CorosyncStatus.NOT_SUPPORTED,
                problemAndRemedy + ", or use --force if they need not follow the change. Nothing was changed.");
    }

    private static CorosyncException incomplete(String message) {
        return new CorosyncException(CorosyncStatus.BUSY, message);
    }
}
