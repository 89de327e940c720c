package carousel.service.satellite.internal.move;

import carousel.api.node.NodeNames;
import carousel.service.satellite.internal.reach.Successors;
import carousel.service.satellite.internal.roster.Notice;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Carries out a move or a drain on the satellite's current parent. It releases a satellite only when the next parent
 * has connected to it. Use it on the event loop only.
 */
public final class Departures {
    /** The local parent. */
    public interface Owner {
        void send(Notice notice);

        NodeNames names();

        /** Runs the release of one of many satellites later, unless its connection has ended by then. */
        void inTurn(int satellite, Runnable release);

        /** Hands a satellite to another parent. Returns false if it is not connected to this one, or has a backlog. */
        boolean handOver(int satellite, int next);
    }

    /** A parent that has responded about none of its satellites for this long is given up. */
    static final int TIMEOUT_SECONDS = 20;

    /** Within this time, a parent that has just started shows whether it can respond at all. */
    private static final int REPORT_SECONDS = 2;

    /** @param isPrepared whether the target is ready, so that the move only waits for the satellite's backlog */
    private record Move(int target, boolean isDrain, long startSeconds, boolean isPrepared) {}

    private final Successors successors;
    private final Owner owner;
    private final Map<Integer, Move> pending = new TreeMap<>();
    private final Map<Integer, Long> lastResponseSeconds = new HashMap<>();

    /** The parents that have failed to connect to each satellite in this round of the drain, with the reasons. */
    private final Map<Integer, Map<Integer, String>> failures = new HashMap<>();

    /** The satellites that have been reported as left behind by the current drain, which keeps trying. */
    private final Set<Integer> reported = new HashSet<>();

    private long nowSeconds;

    public Departures(Successors successors, Owner owner) {
        this.successors = successors;
        this.owner = owner;
    }

    /** Starts to move a satellite of this parent to another parent. */
    public void move(int satellite, int target) {
        if (successors.allowsMove(satellite, target)) {
            start(Map.of(satellite, target), false);
        } else {
            pending.remove(satellite);
            giveUpMove(satellite, owner.names().describe(target) + " " + successors.obstacle(satellite, target));
        }
    }

    /** Forgets a satellite that has disconnected or is to stay. */
    public void cancel(int satellite) {
        pending.remove(satellite);
        failures.remove(satellite);
        reported.remove(satellite);
    }

    /** Forgets the previous drain. */
    public void resetDrain() {
        pending.values().removeIf(Move::isDrain);
        failures.clear();
        reported.clear();
    }

    /** Finds a next parent for each satellite that has none yet, and reports those for which there is none. */
    public void drain(Collection<Integer> held) {
        List<Integer> unplanned =
                held.stream().filter(id -> !pending.containsKey(id)).sorted().toList();
        Map<Integer, Integer> planned = new HashMap<>();
        pending.values().forEach(move -> planned.merge(move.target(), 1, Integer::sum));
        Map<Integer, Integer> plan = successors.planDrain(
                unplanned,
                planned,
                (id, parent) -> failures.getOrDefault(id, Map.of()).containsKey(parent));
        Map<String, List<Integer>> stayed = new TreeMap<>();
        for (int id : unplanned) {
            if (!plan.containsKey(id)) {
                Map<Integer, String> reasons = failures.remove(id);
                if (reported.add(id)) {
                    String reason = reasons == null ? lackOfParents() : String.join("; ", reasons.values());
                    stayed.computeIfAbsent(reason, _ -> new ArrayList<>()).add(id);
                }
            }
        }
        stayed.forEach((reason, satellites) -> owner.send(new Notice.Stayed(satellites, reason)));
        start(plan, true);
    }

    private String lackOfParents() {
        return successors.otherAcceptingParents().isEmpty()
                ? "no other parent accepts satellites"
                : "no other parent can connect to it; \"carousel cluster status\" shows the cause";
    }

    private void start(Map<Integer, Integer> targets, boolean isDrain) {
        Map<Integer, List<Integer>> byTarget = new TreeMap<>();
        targets.forEach((id, target) -> {
            // A repeated request keeps the start time. Otherwise a script that polls would postpone the move forever.
            Move earlier = pending.get(id);
            long startSeconds = earlier != null && earlier.target() == target ? earlier.startSeconds() : nowSeconds;
            pending.put(id, new Move(target, isDrain, startSeconds, false));
            byTarget.computeIfAbsent(target, _ -> new ArrayList<>()).add(id);
        });
        byTarget.forEach((target, satellites) -> owner.send(new Notice.Prepare(target, satellites)));
    }

    public void received(int sender, Notice notice) {
        if (notice instanceof Notice.Prepared prepared) {
            lastResponseSeconds.put(sender, nowSeconds);
            prepared.satellites().forEach(id -> releaseInTurn(id, sender));
        } else if (notice instanceof Notice.Unprepared failure) {
            lastResponseSeconds.put(sender, nowSeconds);
            fail(failure.satellite(), sender, "cannot connect to it: " + failure.reason());
        }
    }

    public boolean isMoving(int satellite) {
        return pending.containsKey(satellite);
    }

    private boolean isMoving(int satellite, int target) {
        Move move = pending.get(satellite);
        return move != null && move.target() == target;
    }

    private void releaseInTurn(int satellite, int target) {
        owner.inTurn(satellite, () -> {
            if (isMoving(satellite, target) && successors.accepts(target) && !owner.handOver(satellite, target)) {
                pending.computeIfPresent(
                        satellite, (id, move) -> new Move(target, move.isDrain(), move.startSeconds(), true));
            }
        });
    }

    private void fail(int satellite, int target, String predicate) {
        Move move = pending.get(satellite);
        if (move != null && move.target() == target) {
            pending.remove(satellite);
            String reason = owner.names().describe(target) + " " + predicate;
            if (move.isDrain()) {
                failures.computeIfAbsent(satellite, _ -> new TreeMap<>()).put(target, reason);
            } else {
                giveUpMove(satellite, reason);
            }
        }
    }

    /** Also removes the pin, because rebalancing would otherwise make the move later, and unexpectedly. */
    private void giveUpMove(int satellite, String reason) {
        owner.send(new Notice.Unpin(satellite));
        owner.send(new Notice.Stayed(List.of(satellite), reason));
    }

    /** Advances the time by one second. */
    public void poll() {
        nowSeconds++;
        new TreeMap<>(pending).forEach((id, move) -> {
            int target = move.target();
            long waitedSeconds =
                    nowSeconds - Math.max(move.startSeconds(), lastResponseSeconds.getOrDefault(target, 0L));
            if (!successors.accepts(target)) {
                fail(id, target, "no longer accepts satellites");
            } else if (waitedSeconds > TIMEOUT_SECONDS) {
                String predicate = move.isPrepared()
                        ? "is ready, but the satellite did not receive and send its queued messages"
                        : "did not connect to it";
                fail(id, target, predicate + " within " + TIMEOUT_SECONDS + " s");
            } else if (move.isPrepared() || (!successors.testsConnections(target) && waitedSeconds >= REPORT_SECONDS)) {
                releaseInTurn(id, target);
            }
        });
    }
}
