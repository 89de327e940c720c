package carousel.service.satellite.internal;

import carousel.api.internal.NodeNames;
import carousel.api.satellite.SatelliteOverview.Rebalancing;
import carousel.service.satellite.internal.config.RebalanceSettings;
import carousel.service.satellite.internal.config.Satellite;
import carousel.service.satellite.internal.move.Backoffs;
import carousel.service.satellite.internal.move.MovePlanner;
import carousel.service.satellite.internal.move.ParentReports;
import carousel.service.satellite.internal.roster.Notice;
import carousel.service.satellite.internal.roster.Roster;
import carousel.service.satellite.internal.roster.RosterMessage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Gradually takes satellites from other parents until the {@link MovePlanner} finds no improvement. Use it on the event
 * loop only.
 *
 * <p>The receiving parent drives a move. It opens a standby connection first and sends {@link Notice.Take} only when
 * that is authenticated, so a satellite never loses its parent for one that cannot reach it. The current parent checks
 * the request again and moves the satellite as it does for a command.
 *
 * <p>A run starts when the available parents change. Between runs a small imbalance is tolerated, so that neither a
 * manual move nor a satellite that comes and goes displaces other satellites.
 */
final class Rebalancer {
    /** The local parent. */
    interface Owner {
        void send(Notice notice);

        NodeNames names();

        /** Starts to move a satellite. Returns false if it is not connected to this parent, or must stay. */
        boolean release(int satellite, int next);

        /** Returns the next parent of each satellite that is leaving this one. */
        Map<Integer, Integer> departing();
    }

    /** The pause after a change, in which a failover or a manual move can finish and reports can arrive. */
    private static final int SETTLE_SECONDS = 3;

    /** The time limit for each of the two steps of a move. */
    private static final int STEP_TIMEOUT_SECONDS = 10;

    private final int nodeId;
    private final Roster roster;
    private final Standbys standbys;
    private final EventLog events;
    private final Owner owner;
    private final ParentReports reports;

    /** The deadline of each satellite to which a standby connection is being opened. */
    private final Map<Integer, Long> connecting = new TreeMap<>();
    /** The deadline of each satellite that has been requested from its parent. */
    private final Map<Integer, Long> requested = new TreeMap<>();
    /** Successful attempts count too, so that a satellite that this parent keeps losing is taken less and less often. */
    private final Backoffs attempts = new Backoffs();

    private RebalanceSettings settings;
    private Notice.@Nullable Report lastSent;
    private long nowSeconds;
    private long settledAtSeconds;
    private long lastTakeSeconds;
    private boolean isRunning;
    private boolean wasToleranceExceeded;
    private long moves;

    Rebalancer(int nodeId, Roster roster, Standbys standbys, RebalanceSettings settings, EventLog events, Owner owner) {
        this.nodeId = nodeId;
        this.roster = roster;
        this.standbys = standbys;
        this.settings = settings;
        this.events = events;
        this.owner = owner;
        reports = new ParentReports(nodeId, roster);
    }

    void configure(RebalanceSettings newSettings) {
        settings = newSettings;
        attempts.clear();
        restart();
    }

    void parentsChanged(Collection<Integer> left) {
        reports.parentsLeft(left);
        lastSent = null; // a new parent needs the report
        restart();
    }

    /** Abandons the planned moves, and allows none for a few seconds. */
    void pause() {
        connecting.clear();
        settledAtSeconds = nowSeconds + SETTLE_SECONDS;
    }

    /** Starts a new run after a pause. */
    private void restart() {
        pause();
        isRunning = true;
    }

    void received(RosterMessage message) {
        switch (message.kind()) {
            case MOVE -> {
                message.satellites().forEach(satellite -> reports.pin(satellite, message.argument()));
                pause();
            }
            case SPREAD -> {
                reports.unpinAll();
                restart();
            }
            case DRAIN, RESUME -> restart();
            case HELD -> message.satellites().forEach(requested::remove);
            case STATE, RELEASED, UNABLE -> {}
        }
    }

    void received(int sender, Notice notice) {
        if (notice instanceof Notice.Report report && reports.received(sender, report)) {
            restart();
        } else if (notice instanceof Notice.Unpin unpin) {
            reports.pin(unpin.satellite(), 0);
            restart();
        } else if (notice instanceof Notice.Take take && mayMove()) {
            lastTakeSeconds = nowSeconds;
            handOver(take.satellites(), sender);
        }
    }

    private void handOver(List<Integer> satellites, int target) {
        MovePlanner planner = planner();
        for (int id : satellites) {
            Satellite satellite = roster.satellite(id);
            if (satellite != null && planner.improves(satellite, target)) {
                planner.assumeMove(id, target);
                if (owner.release(id, target)) {
                    events.log(
                            EventLog.Kind.REBALANCED,
                            "Rebalancing moves satellite " + satellite + " to "
                                    + owner.names().describe(target));
                    moves++;
                }
            }
        }
    }

    /** Advances the time by one second, and continues the moves. */
    void poll(boolean isQuorate) {
        nowSeconds++;
        attempts.poll(settings);
        Notice.Report report = reports.poll(settings, isQuorate);
        if (roster.isParent(nodeId) && !report.equals(lastSent)) {
            lastSent = report;
            owner.send(report);
        }
        if (!report.isReady()) {
            attempts.clear();
        }
        requested.values().removeIf(deadline -> deadline <= nowSeconds);
        if (!report.isReady() || !mayMove()) {
            connecting.clear();
            return;
        }
        boolean isCheckDue = nowSeconds % settings.delaySeconds() == 0;
        if (!isRunning && !isCheckDue && !hasMovesInProgress()) {
            return;
        }
        MovePlanner planner = planner();
        requested.keySet().forEach(id -> planner.assumeMove(id, nodeId));
        if (isCheckDue) {
            // Two checks must agree, because the load is briefly uneven while many satellites restart.
            boolean isExceeded = planner.exceedsTolerance(nodeId);
            isRunning |= isExceeded && wasToleranceExceeded;
            wasToleranceExceeded = isExceeded;
        }
        requestConnected(planner);
        chooseMore(planner);
        // The moves of other parents can still leave this one with too few satellites.
        isRunning &= hasMovesInProgress() || nowSeconds - lastTakeSeconds <= SETTLE_SECONDS || awaitsOthers(planner);
    }

    /** Returns whether another parent is probably in one of the two steps of a move. */
    private boolean awaitsOthers(MovePlanner planner) {
        if (nowSeconds - Math.max(lastTakeSeconds, settledAtSeconds) > 2 * STEP_TIMEOUT_SECONDS) {
            return false;
        }
        return roster.satellites().keySet().stream().anyMatch(id -> roster.requestedParent(id) != 0)
                || reports.receivers().stream()
                        .anyMatch(other -> other != nodeId && planner.next(other, satellite -> true) != null);
    }

    private boolean hasMovesInProgress() {
        return !connecting.isEmpty() || !requested.isEmpty();
    }

    private void requestConnected(MovePlanner planner) {
        List<Integer> ready = new ArrayList<>();
        new TreeMap<>(connecting).forEach((id, deadline) -> {
            Satellite satellite = roster.satellite(id);
            if (satellite == null || !planner.improves(satellite, nodeId)) {
                connecting.remove(id);
            } else if (!standbys.isReady(id) && (standbys.isBackingOff(id) || deadline <= nowSeconds)) {
                connecting.remove(id);
                attempts.record(id);
                events.log(
                        EventLog.Kind.NOT_REBALANCED,
                        "Rebalancing leaves satellite " + satellite
                                + " with its parent: this node could not connect to it");
            } else {
                planner.assumeMove(id, nodeId);
                if (standbys.isReady(id) && requested.size() < settings.movesPerSecond()) {
                    connecting.remove(id);
                    attempts.record(id);
                    requested.put(id, nowSeconds + STEP_TIMEOUT_SECONDS);
                    ready.add(id);
                }
            }
        });
        if (!ready.isEmpty()) {
            owner.send(new Notice.Take(ready));
        }
    }

    private void chooseMore(MovePlanner planner) {
        while (connecting.size() < settings.movesPerSecond()) {
            Satellite next = planner.next(
                    nodeId,
                    satellite -> (isRunning || planner.prefers(satellite, nodeId))
                            && attempts.hasElapsed(satellite.nodeId(), settings));
            if (next == null) {
                return;
            }
            planner.assumeMove(next.nodeId(), nodeId);
            connecting.put(next.nodeId(), nowSeconds + STEP_TIMEOUT_SECONDS);
        }
    }

    private boolean mayMove() {
        Rebalancing.State state = status().state();
        return nowSeconds >= settledAtSeconds && (state == Rebalancing.State.ON || state == Rebalancing.State.WAITING);
    }

    private MovePlanner planner() {
        MovePlanner planner = new MovePlanner(roster, reports.receivers(), reports.pins());
        owner.departing().forEach(planner::assumeMove);
        return planner;
    }

    /** Returns the satellites that need a standby connection because this parent is about to take them. */
    List<Satellite> incoming() {
        return Stream.concat(requested.keySet().stream(), connecting.keySet().stream())
                .filter(id -> roster.holder(id) != 0 && roster.holder(id) != nodeId)
                .flatMap(id -> Stream.ofNullable(roster.satellite(id)))
                .toList();
    }

    /** Returns the parent of each pinned satellite. */
    Map<Integer, Integer> pins() {
        return reports.pins();
    }

    List<Integer> parentsWithLossyMoves() {
        return reports.withLossyMoves();
    }

    Rebalancing status() {
        return reports.status(moves, owner.names());
    }
}
