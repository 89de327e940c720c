package carousel.service.sam.internal.singleton.placement;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.loop.EventLoop;
import carousel.api.loop.LoopTimer;
import carousel.api.quorum.QuorumState;
import carousel.api.totem.Lease;
import carousel.api.totem.RingId;
import carousel.service.sam.internal.singleton.lease.InstanceLease;
import carousel.service.sam.internal.singleton.lease.TakeoverDelay;
import carousel.service.sam.internal.singleton.placement.MaintenanceModes.Kind;
import carousel.service.sam.internal.singleton.placement.MaintenanceModes.Mode;
import carousel.service.sam.internal.singleton.placement.MaintenanceModes.Setting;
import carousel.service.sam.internal.singleton.placement.PlacementReport.Claim;
import carousel.service.sam.internal.singleton.placement.PlacementReport.Entry;
import carousel.service.sam.internal.singleton.token.FencingTokens;
import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when this node starts and stops its singletons. It is deterministic, and is used on one event loop.
 *
 * <p>Three rules exclude a second instance:
 *
 * <ol>
 *   <li>A node starts an instance only when every group member has acknowledged its claim in a report that has no claim
 *       to the same application. It keeps the claim until the processes have exited.
 *   <li>A node that loses quorum or the group stops its instances within a fixed time. In a ring that uses leases, its
 *       guards also do so if the node is frozen.
 *   <li>A member acknowledges no claim while an absent node may still run an instance (see {@link TakeoverDelay}).
 * </ol>
 *
 * <p>A successor that reserves the disks needs neither the reset of an absent owner nor the unmount of an {@link
 * Resources.Fencing#ABANDONED abandoned} instance. If the disks cannot exclude them, it waits for {@link EarlierOwners}.
 *
 * <p>The order of messages alone would not be enough, because each side of a new partition may deliver its own claim.
 *
 * <p>The maintenance modes only choose among candidates, prevent starts and request stops. None is an exception to the
 * rules, so a frozen singleton is stopped too when its node loses quorum, and its last owner needs a claim to start it.
 */
final class Placement {
    /** The effects of the placement. An implementation must not call back before it returns. */
    interface Actions {
        /** Multicasts to all members, including this node. */
        void send(PlacementReport report);

        /**
         * Starts an instance. The token must come back through {@link #localChanged}, even if nothing starts.
         *
         * @param lease the node's lease at the time of the decision
         */
        void start(String name, long token, Lease lease);

        /** Stops the instance, and kills it after the timeout. A repeated call has a shorter timeout. */
        void stop(String name, long token, long timeoutMillis, String reason);

        /** Withdraws a planned stop, so that the instance's stopped parts start again. */
        default void stay(String name, long token) {}

        /** Writes a fencing token to disk, and then calls {@link #stored}. At most one write is pending. */
        void store(long token);

        /** Signals that {@link #status} or {@link #isHandedOver} may have changed. */
        void updated();

        /** Returns whether this host may be using a singleton's disk without an instance. It does not wait for a disk. */
        default boolean mayUseDiskOf(String name) {
            return false;
        }

        /** Starts a check of the host, whose result comes through {@link #localChanged}, and returns whether it did. */
        default boolean checkHost(String name) {
            return false;
        }
    }

    /** The timeout of a planned stop, which the application's own timeout shortens. */
    static final long PLANNED_STOP_MILLIS = Integer.MAX_VALUE;

    private static final Logger LOG = LoggerFactory.getLogger("SAM");
    private static final long DISK_RECHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final String UNCOORDINATED = " runs it without \"singleton: yes\", or has one of its mounts active.";
    private static final String ABANDONED = " cannot unmount its disks, so the next owner must reserve them.";

    private final Actions actions;
    private final FencingTokens tokens;
    private final MaintenanceReplica maintenance;
    private final ObservedCluster cluster;
    private final OwnDeparture departure;
    private final LoopTimer diskRecheck;
    private final SortedMap<String, Slot> slots = new TreeMap<>();

    private final Set<String> forcedMoves = new HashSet<>();
    private Map<String, Resources> resources = Map.of();
    private LocalFacts facts = LocalFacts.NONE;
    private @Nullable PlacementReport sent;
    private long hostId;
    private boolean isLeaving;
    private boolean isStoring;

    /** Why this placement has stopped permanently, or an empty string. */
    private String violation = "";

    /** Creates a placement that reads the quorum and the lease before each decision, because it may have been paused. */
    Placement(
            PlacementSettings settings,
            EventLoop loop,
            Supplier<QuorumState> currentQuorum,
            Supplier<Lease> currentLease,
            FencingTokens tokens,
            MaintenanceReplica maintenance,
            Actions actions) {
        this.tokens = tokens;
        this.maintenance = maintenance;
        this.actions = actions;
        maintenance.onChange(this::update);
        diskRecheck = loop.newTimer(this::update);
        cluster = new ObservedCluster(
                settings, loop, currentQuorum, currentLease, tokens, maintenance, this::viewChanged, this::update);
        departure = new OwnDeparture(cluster);
    }

    // ---- events

    void configure(PlacementSettings next) {
        if (!next.equals(cluster.settings())) {
            cluster.configure(next);
            update();
        }
    }

    /** Sets the {@link TakeoverDelay#reported host id}. Call it before this node joins the group. */
    void setHostId(long id) {
        hostId = id;
    }

    /** Sets the source of the ring members that cannot know any maintenance mode. */
    void setStatelessNodes(Function<RingId, Set<Integer>> source) {
        cluster.setStatelessNodes(source);
    }

    /** Applies a change of the quorum or of the lease, if there is one. */
    void checkQuorum() {
        if (cluster.readQuorum()) {
            update();
        }
    }

    /** Applies a change of the group. {@code now} lacks this node if it has left. */
    void groupChanged(Set<Integer> now, Set<Integer> joined) {
        cluster.groupChanged(now, joined);
        update();
    }

    private void viewChanged() {
        if (!isConnected()) {
            maintenance.mayHaveMissedChanges();
        }
        for (Slot slot : slots.values()) {
            if (!slot.isStarted) {
                slot.claimToken = 0; // its acknowledgements are out of date
            }
        }
        sent = null;
    }

    /** Stops an instance whose lease or watchdog has ended. The node may be quorate again by now. */
    void revoke(long token, String reason) {
        slots.forEach((name, slot) -> {
            if (slot.claimToken == token) {
                stop(name, slot, InstanceLease.STOP_MILLIS, reason);
            }
        });
    }

    /** Handles the end of the write that {@link Actions#store} began. */
    void stored(long token) {
        isStoring = false;
        tokens.stored(token);
        update();
    }

    /** Handles the end or the timeout of the check that {@link Actions#checkHost} began. */
    void hostChecked(String name) {
        slot(name).awaitsCheck = false;
        update();
    }

    /** Sends this node's report even if it is unchanged. */
    void resend() {
        sent = null;
        update();
    }

    void delivered(int nodeId, PlacementReport report) {
        if (cluster.delivered(nodeId, report)) {
            update();
        }
    }

    /** Handles a message that cannot be decoded. It may contain a claim, so nothing starts until the next report. */
    void unreadable(int nodeId) {
        cluster.forgetReport(nodeId);
        update();
    }

    /** Sets what this node's singletons occupy. It takes effect with the next {@link #localChanged}. */
    void setResources(Map<String, Resources> next) {
        resources = next;
    }

    /** Sets further facts about this node's applications. They take effect with the next {@link #localChanged}. */
    void setFacts(LocalFacts next) {
        facts = next;
    }

    /** Applies the state of this node's applications, and the tokens whose instances have exited or never started. */
    void localChanged(Map<String, LocalState> states, Set<Long> returnedTokens) {
        states.keySet().forEach(name -> slots.putIfAbsent(name, new Slot()));
        slots.forEach((name, slot) -> {
            slot.local = states.getOrDefault(name, LocalState.ABSENT);
            if (returnedTokens.contains(slot.claimToken)) {
                if (slot.local.isCrashLooping()) {
                    slot.crashLoopToken = slot.claimToken;
                    slot.isIncumbent = false;
                }
                slot.claimToken = 0;
                slot.isStarted = false;
                slot.stopTimeoutMillis = Long.MAX_VALUE;
            }
        });
        slots.entrySet().removeIf(slot -> !states.containsKey(slot.getKey()) && !slot.getValue().isStarted);
        update();
    }

    /** Stops all instances permanently, so that other nodes can take over before this one leaves the group. */
    void leave(boolean withNode) {
        isLeaving = true;
        if (withNode) {
            departure.begin();
        }
        String reason = withNode ? "this node is stopping" : "its supervisor is stopping";
        slots.forEach((name, slot) -> stop(name, slot, PLANNED_STOP_MILLIS, reason));
        update();
    }

    /** Sets which ring members would be quorate without the others. A stopping node waits for this call. */
    void setVotes(Predicate<Set<Integer>> isQuorate) {
        departure.setVotes(isQuorate);
        update();
    }

    /** Begins or ends the stage {@link Shutdown.Stage#STOPS_CLUSTER}. */
    void setStopsCluster(boolean isStopping) {
        departure.setStopsCluster(isStopping);
        update();
    }

    /** Accepts the operator's confirmation that the other node is down. Returns false if none is needed. */
    boolean takeOver(String name) {
        checkQuorum();
        Slot slot = slots.get(name);
        if (slot == null || !isConnected() || !needsConfirmation(slot)) {
            return false;
        }
        slot.mayStartAlone = true;
        update();
        return true;
    }

    /** Changes a maintenance mode, and reports it to the other members. */
    Setting setMode(Mode mode, int value) {
        if (tokens.isExhausted()) {
            throw new CorosyncException(CorosyncStatus.TOO_BIG, FencingTokens.EXHAUSTED);
        }
        Setting setting = maintenance.set(mode, value);
        update();
        return setting;
    }

    /** Lets a singleton start without the modes of the silent ring members. It takes effect with {@link #setMode}. */
    void overrideUnknownModes(String name) {
        maintenance.override(name);
    }

    /** Sets whether the destination of a singleton's move is to try although it seems to lack something. */
    void setMoveForced(String name, boolean isForced) {
        if (isForced ? forcedMoves.add(name) : forcedMoves.remove(name)) {
            update();
        }
    }

    // ---- decisions

    private void update() {
        cluster.readQuorum();
        if (isConnected()) {
            cluster.catchUpOnModes();
        }
        slots.forEach(this::cancelBlockedMove);
        Map<String, Entry> entries = new TreeMap<>();
        Map<String, Progress> progress = new TreeMap<>();
        slots.forEach((name, slot) -> {
            learn(name, slot);
            requestCheck(name, slot);
            decide(name, slot);
            entries.put(name, entry(name, slot));
            progress.put(name, slot.progress());
        });
        PlacementReport report = new PlacementReport(
                tokens.highest(),
                isLeaving,
                entries,
                acknowledgements(),
                maintenance.report(cluster.quorum().ring(), cluster.awaitsAnyNode()),
                progress,
                resources,
                hostId,
                new Shutdown(departure.stage(), stopMillis()),
                facts.proven(),
                Set.copyOf(forcedMoves));
        if (!cluster.members().isEmpty() && !report.equals(sent)) {
            sent = report;
            actions.send(report);
        }
        actions.updated();
    }

    /** Returns {@link Shutdown#stopMillis}. A pending claim counts, and an instance that cannot be released does not. */
    private long stopMillis() {
        boolean hasSingleton = slots.values().stream()
                .anyMatch(slot ->
                        slot.claimToken != 0 && slot.local.progress().blocker().isEmpty());
        return hasSingleton || facts.needsOtherNodes() ? Math.max(1, facts.stopMillis()) : 0;
    }

    /** Keeps a singleton here if no other node can get its disk. This node has held its claim throughout. */
    private void cancelBlockedMove(String name, Slot slot) {
        if (slot.local.cannotUnmount()
                && slot.stopTimeoutMillis == PLANNED_STOP_MILLIS
                && !isLeaving
                && reasonForEndOfQuorum().isEmpty()
                && !tokens.isExhausted()
                && !maintenance.modes().forbidsStart(name)
                && !maintenance.modes().isStandby(nodeId())) {
            slot.stopTimeoutMillis = Long.MAX_VALUE;
            actions.stay(name, slot.claimToken);
            if (view().move(name).value() != 0) {
                maintenance.set(new Mode(Kind.PREFERRED, name), nodeId());
            }
        }
    }

    private void learn(String name, Slot slot) {
        if (cluster.staysQuorateAlone() && cluster.members().size() == 2) {
            slot.mayStartAlone |= cluster.reports().values().stream().anyMatch(PlacementReport::isLeaving);
        }
        for (Entry other : others(name).values()) {
            if (other.newestToken() > slot.newestToken) {
                slot.newestToken = other.newestToken();
                slot.isIncumbent = false;
            }
            if (other.mayBeRunning() || other.claimToken() != 0) {
                slot.mayStartAlone = false;
            }
        }
        if (!isConnected()) {
            slot.mayStartAlone = false;
        }
    }

    /** Has the host checked as soon as a start is in sight, so that the check overlaps the owner's stop or the delay. */
    private void requestCheck(String name, Slot slot) {
        if (slot.isStarted || !isConnected() || maintenance.modes().forbidsStart(name) || view().runsElsewhere(name)) {
            slot.hasRequestedCheck = false;
        } else if (!slot.hasRequestedCheck) {
            slot.hasRequestedCheck = true;
            slot.awaitsCheck = actions.checkHost(name) && !slot.isIncumbent;
        }
    }

    private void decide(String name, Slot slot) {
        if (slot.isStarted) {
            if (!isConnected()) {
                stop(name, slot, InstanceLease.STOP_MILLIS, reasonForDisconnection());
            } else if (slot.newestToken > slot.claimToken) {
                stop(name, slot, 0, "another node has started a newer instance");
            } else if (others(name).values().stream()
                    .anyMatch(other -> other.isStarted() && other.claimToken() == slot.claimToken)) {
                // Both sides of a two_node partition can issue one token. No resource can tell such instances apart.
                stop(name, slot, 0, "another node runs an instance with the same fencing token");
            } else if (!reasonForEndOfQuorum().isEmpty()) {
                stop(name, slot, PLANNED_STOP_MILLIS, reasonForEndOfQuorum());
            } else if (view().isReadyForMoves() || maintenance.modes().isOn(Kind.DISABLED, name)) {
                String reason = view().reasonToStop(name, nodeId(), slot.claimToken);
                if (!reason.isEmpty()) {
                    stop(name, slot, PLANNED_STOP_MILLIS, reason);
                }
            }
        } else if (!obstacle(name, slot).isEmpty() || !isChosen(name, slot)) {
            slot.claimToken = 0;
        } else if (slot.claimToken <= slot.newestToken || !tokens.isOfNewestRing(slot.claimToken)) {
            claim(name, slot);
        } else if (isAcknowledged(name, slot) && !slot.awaitsCheck) {
            slot.isStarted = true;
            slot.isIncumbent = true;
            slot.mayStartAlone = true;
            slot.newestToken = slot.claimToken;
            slot.ownedToken = slot.claimToken;
            actions.start(name, slot.claimToken, cluster.lease());
        }
    }

    /** Claims a singleton, unless the token would let an earlier instance pass for the newer one. */
    private void claim(String name, Slot slot) {
        long token = tokens.next();
        if (token > slot.newestToken) {
            slot.claimToken = token;
            return;
        }
        slot.claimToken = 0;
        violation = "This node runs no singletons, because its next fencing token " + token
                + " does not exceed the token " + slot.newestToken + " of " + name
                + ". This is a bug. Keep the logs for a report, and restart the node.";
        LOG.error("{}", violation);
        slots.forEach((other, each) -> stop(other, each, InstanceLease.STOP_MILLIS, reasonForDisconnection()));
    }

    /** Returns a clause about the shutdown that is about to end the quorum, or an empty string. */
    String reasonForEndOfQuorum() {
        return cluster.departures()
                .nodeIn(Shutdown.Stage.TAKES_QUORUM)
                .map(nodeId -> view().describe(nodeId) + " is shutting down, and the others then lack quorum")
                .orElse("");
    }

    private String reasonForDisconnection() {
        if (!violation.isEmpty()) {
            return "this node cannot issue valid fencing tokens";
        }
        return cluster.members().isEmpty()
                ? "this node has left the supervisors' process group"
                : "this node has lost quorum";
    }

    private void stop(String name, Slot slot, long timeoutMillis, String reason) {
        if (slot.isStarted && timeoutMillis < slot.stopTimeoutMillis) {
            slot.stopTimeoutMillis = timeoutMillis;
            actions.stop(name, slot.claimToken, timeoutMillis, reason);
        }
    }

    /** Returns why no node may start the application now, or an empty string. */
    String obstacle(String name, Slot slot) {
        String reason = lastingObstacle(name, slot, startsFrozen(name, slot));
        return reason.isEmpty() ? cluster.passingObstacle(name) : reason;
    }

    String lastingObstacle(String name, Slot slot, boolean ignoresFreeze) {
        if (!violation.isEmpty()) {
            return violation;
        }
        if (!isConnected()) {
            return cluster.reasonNotToBeQuorate();
        }
        if (maintenance.modes().forbidsStart(name) && !ignoresFreeze) {
            return view().reasonNotToStart(name);
        }
        if (!reasonForEndOfQuorum().isEmpty()) {
            return reasonForEndOfQuorum() + ".";
        }
        if (needsConfirmation(slot)) {
            return "With two_node, the unreachable node may still run it. If that node is down, run \"carousel sam takeover "
                    + name + "\".";
        }
        if (isAbandoned(name)) {
            return view().describe(nodeId()) + ABANDONED;
        }
        if (slot.local.availability() == Availability.UNCOORDINATED) {
            return view().describe(nodeId()) + UNCOORDINATED;
        }
        for (Map.Entry<Integer, Entry> other : others(name).entrySet()) {
            if (view().hasAbandoned(name, other.getKey())) {
                if (!view().reserves(name, nodeId())) {
                    return view().describe(other.getKey()) + ABANDONED;
                }
            } else if (other.getValue().mayBeRunning()) {
                return view().describe(other.getKey()) + (other.getValue().isStarted() ? " runs it." : UNCOORDINATED);
            }
        }
        return tokens.isExhausted() ? FencingTokens.EXHAUSTED : "";
    }

    Optional<Integer> awaitedNode(String name) {
        return cluster.awaitedNode(name, nodeId());
    }

    EarlierOwners earlierOwners(String name) {
        return EarlierOwners.of(name, view(), cluster.awaitsAnyNode());
    }

    private boolean isAbandoned(String name) {
        Resources own = resources.get(name);
        return own != null && own.fencing() == Resources.Fencing.ABANDONED;
    }

    private boolean isConnected() {
        return cluster.reasonNotToBeQuorate().isEmpty() && violation.isEmpty();
    }

    private boolean needsConfirmation(Slot slot) {
        return cluster.staysQuorateAlone() && cluster.quorum().members().size() == 1 && !slot.mayStartAlone;
    }

    /** Returns whether this node is to start a frozen singleton at an administrator's request. */
    boolean startsFrozen(String name, Slot slot) {
        return slot.local.progress().isStartRequested()
                && maintenance.modes().isOn(Kind.FROZEN, name)
                && MaintenanceRules.reasonNotToStartFrozen(name, slot, view()).isEmpty();
    }

    private boolean isChosen(String name, Slot slot) {
        return slot.local.availability() == Availability.READY
                && bestCandidate(name, slot).equals(Optional.of(nodeId()));
    }

    Optional<Integer> bestCandidate(String name, Slot slot) {
        if (startsFrozen(name, slot)) {
            return view().bestCandidate(name, Map.of(nodeId(), entry(name, slot)));
        }
        return view().bestCandidate(name, all(name, slot));
    }

    private boolean isAcknowledged(String name, Slot slot) {
        Claim claim = new Claim(nodeId(), slot.claimToken);
        return cluster.reports().values().stream()
                        .allMatch(report -> report.acknowledged().contains(claim))
                && others(name).values().stream().allMatch(other -> other.claimToken() == 0);
    }

    private Set<Claim> acknowledgements() {
        Set<Claim> claims = new HashSet<>();
        boolean mayTakeQuorum = departure.mayTakeQuorum(); // a successor would be killed in the middle of its start
        // The missing acknowledgement also stops a node that has not received the newest modes yet.
        cluster.reports()
                .forEach((nodeId, report) -> report.entries().forEach((name, entry) -> {
                    if (entry.claimToken() != 0
                            && !entry.isStarted()
                            && view().allowsClaim(name, nodeId)
                            && cluster.awaitedNode(name, nodeId).isEmpty()
                            && !mayTakeQuorum
                            && isDiskFree(name)) {
                        claims.add(new Claim(nodeId, entry.claimToken()));
                    }
                }));
        if (claims.removeIf(claim -> !tokens.isDurable(claim.token())) && !isStoring) {
            isStoring = true;
            actions.store(tokens.highest());
        }
        return claims;
    }

    /** Looks at the host now, because an administrator may have mounted the disk just before "enable". */
    private boolean isDiskFree(String name) {
        boolean isFree = !actions.mayUseDiskOf(name);
        if (!isFree) {
            diskRecheck.start(DISK_RECHECK_NANOS);
        }
        return isFree;
    }

    private Entry entry(String name, Slot slot) {
        if (isAbandoned(name)) {
            // This keeps a node that does not reserve the disks from starting.
            return new Entry(Availability.UNCOORDINATED, 0, false, slot.newestToken, false, slot.crashLoopToken);
        }
        Availability availability = slot.local.availability();
        if (availability != Availability.UNCOORDINATED && candidacy(slot).withdraws(name, slot, view())) {
            availability = Availability.UNAVAILABLE;
        }
        return new Entry(
                availability, slot.claimToken, slot.isStarted, slot.newestToken, slot.isIncumbent, slot.crashLoopToken);
    }

    Candidacy candidacy(Slot slot) {
        return Candidacy.of(slot, view(), isConnected(), isLeaving);
    }

    /** Returns the other members' entries for an application, by node id. */
    private Map<Integer, Entry> others(String name) {
        Map<Integer, Entry> entries = view().entries(name);
        entries.remove(nodeId());
        return entries;
    }

    Map<Integer, Entry> all(String name, Slot slot) {
        Map<Integer, Entry> entries = others(name);
        entries.put(nodeId(), entry(name, slot));
        return entries;
    }

    private int nodeId() {
        return cluster.settings().nodeId();
    }

    // ---- queries

    PlacementView view() {
        return cluster.view();
    }

    /**
     * Returns whether the instances that {@link #leave} waits for have exited. A stopping node also waits for those of
     * other leaving nodes, and for all that need its vote.
     */
    boolean hasStoppedInstances() {
        boolean isAnotherStopping = departure.hasBegun()
                && isConnected()
                && cluster.reports().values().stream()
                        .filter(PlacementReport::isLeaving)
                        .anyMatch(report -> report.entries().values().stream().anyMatch(Entry::isStarted));
        return isLeaving
                && !isAnotherStopping
                && !departure.mustStay()
                && slots.values().stream().noneMatch(slot -> slot.isStarted);
    }

    /** Returns whether staying in the group after {@link #leave} would no longer speed up a takeover. */
    boolean isHandedOver() {
        if (!hasStoppedInstances()) {
            return false;
        }
        boolean isStartPending = !departure.mayTakeQuorum()
                && slots.entrySet().stream()
                        .anyMatch(slot -> obstacle(slot.getKey(), slot.getValue())
                                        .isEmpty()
                                && bestCandidate(slot.getKey(), slot.getValue()).isPresent());
        return !isConnected()
                || (!isStartPending && Objects.equals(sent, cluster.reports().get(nodeId())));
    }

    /** Returns the names of this node's singletons, and of removed ones that still run. */
    Set<String> names() {
        return Collections.unmodifiableSet(slots.keySet());
    }

    /** Returns an application's state for reading. It is empty if this node does not have the application. */
    Slot slot(String name) {
        return slots.getOrDefault(name, new Slot());
    }

    long awaitedStopMillis() {
        return departure.awaitedMillis();
    }

    /** Returns whether another node has requested that all nodes shut down. */
    boolean isShutdownRequested() {
        return cluster.departures()
                .nodeIn(Shutdown.Stage.STOPS_CLUSTER)
                .filter(id -> id != nodeId())
                .isPresent();
    }

    PlacementStatus status() {
        return new PlacementStatus(this);
    }
}
