package carousel.service.satellite.internal.move;

import carousel.api.internal.NodeNames;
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
import java.util.TreeSet;

/**
 * Carries out planned moves on the satellites' current parent. It releases a satellite only when the next parent has
 * connected to it. Use it on the event loop only.
 */
public final class Departures {
    /** The local parent. */
    public interface Owner {
        void send(Notice notice);

        NodeNames names();

        /** Runs the release of one of many satellites later, unless its connection has ended by then. */
        void inTurn(int satellite, Runnable release);

        /** Returns false for a satellite of release 0.8.0. */
        boolean movesWithoutLoss(int satellite);

        /** Asks a satellite to move; {@link #commit} follows. Returns false if an earlier request is still open. */
        boolean askToMove(int satellite, int next);

        /** Disconnects a satellite, so that it connects to the next parent as in a failover. */
        void disconnect(int satellite, int next);
    }

    /** A parent that has responded about none of its satellites for this long is given up. */
    static final int TIMEOUT_SECONDS = 20;

    private enum Cause {
        COMMAND,
        DRAIN,
        BALANCE
    }

    /** Only the first step has a timeout. The later ones wait for queued messages, or for the connection to fail. */
    private enum Step {
        PREPARING,
        PREPARED,
        ASKED,

        /** The mark is on its way to the ring, so the move can no longer be abandoned. */
        COMMITTED
    }

    private record Move(int target, Cause cause, long startSeconds, Step step) {
        Move at(Step next) {
            return new Move(target, cause, startSeconds, next);
        }
    }

    private final Successors successors;
    private final Owner owner;
    private final Map<Integer, Move> pending = new TreeMap<>();
    private final Map<Integer, Long> lastResponseSeconds = new HashMap<>();

    /** The parents that have failed to connect to each satellite in this round of the drain, with the reasons. */
    private final Map<Integer, Map<Integer, String>> failures = new HashMap<>();

    /** The satellites that have been reported as left behind by the current drain, which keeps trying. */
    private final Set<Integer> reported = new HashSet<>();

    /** The satellites whose targets do not know yet that their moves were abandoned. */
    private final Set<Integer> abandoned = new TreeSet<>();

    private long nowSeconds;

    public Departures(Successors successors, Owner owner) {
        this.successors = successors;
        this.owner = owner;
    }

    /** Starts to move a satellite of this parent to another parent, for a command. */
    public void move(int satellite, int target) {
        Move earlier = pending.get(satellite);
        if (earlier != null && earlier.step() == Step.COMMITTED && earlier.target() != target) {
            giveUpMove(satellite, "it is already moving to " + owner.names().describe(earlier.target()));
        } else if (successors.allowsMove(satellite, target)) {
            start(Map.of(satellite, target), Cause.COMMAND);
        } else {
            cancel(satellite);
            giveUpMove(satellite, owner.names().describe(target) + " " + successors.obstacle(satellite, target));
        }
    }

    /** Starts moves that even out the load. It skips a satellite that is moving, or that its target cannot reach. */
    public void balance(Map<Integer, Integer> targets) {
        Map<Integer, Integer> allowed = new TreeMap<>(targets);
        allowed.entrySet()
                .removeIf(move -> isMoving(move.getKey()) || !successors.allowsMove(move.getKey(), move.getValue()));
        start(allowed, Cause.BALANCE);
    }

    /** Abandons the move of a satellite, unless that is too late. */
    public void cancel(int satellite) {
        Move move = pending.get(satellite);
        if (move != null && move.step() != Step.COMMITTED) {
            pending.remove(satellite);
            abandoned.add(satellite);
        }
    }

    /** Forgets a satellite that has disconnected. */
    public void forget(int satellite) {
        cancel(satellite);
        pending.remove(satellite);
        failures.remove(satellite);
        reported.remove(satellite);
    }

    /** Forgets the previous drain. */
    public void resetDrain() {
        new TreeMap<>(pending).forEach((id, move) -> {
            if (move.cause() == Cause.DRAIN) {
                cancel(id);
            }
        });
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
        start(plan, Cause.DRAIN);
    }

    /** Returns whether the drain has found no parent for a satellite, and no later attempt has found one. */
    public boolean isLeftBehind(int satellite) {
        Move retry = pending.get(satellite);
        return reported.contains(satellite) && (retry == null || retry.step() == Step.PREPARING);
    }

    private String lackOfParents() {
        return successors.otherAcceptingParents().isEmpty()
                ? "no other parent accepts satellites"
                : "no other parent can connect to it; \"carousel cluster status\" shows the cause";
    }

    private void start(Map<Integer, Integer> targets, Cause cause) {
        Map<Integer, List<Integer>> byTarget = new TreeMap<>();
        targets.forEach((id, target) -> {
            // A repeated request keeps its progress. Otherwise a script that polls would postpone the move forever.
            Move earlier = pending.get(id);
            Move move = earlier != null && earlier.target() == target
                    ? new Move(target, cause, earlier.startSeconds(), earlier.step())
                    : new Move(target, cause, nowSeconds, Step.PREPARING);
            pending.put(id, move);
            abandoned.remove(id);
            if (move.step() == Step.PREPARING) {
                byTarget.computeIfAbsent(target, _ -> new ArrayList<>()).add(id);
            }
        });
        byTarget.forEach((target, satellites) -> owner.send(new Notice.Prepare(target, satellites)));
    }

    public void received(int sender, Notice notice) {
        if (notice instanceof Notice.Prepared prepared) {
            lastResponseSeconds.put(sender, nowSeconds);
            prepared.satellites().forEach(id -> releaseInTurn(id, sender, prepared.isLossless()));
        } else if (notice instanceof Notice.Unprepared failure) {
            lastResponseSeconds.put(sender, nowSeconds);
            fail(failure.satellite(), sender, "cannot connect to it: " + failure.reason());
        }
    }

    public boolean isMoving(int satellite) {
        return pending.containsKey(satellite);
    }

    /** Returns the next parent of each satellite that is moving. */
    public Map<Integer, Integer> targets() {
        Map<Integer, Integer> targets = new TreeMap<>();
        pending.forEach((id, move) -> targets.put(id, move.target()));
        return targets;
    }

    private void releaseInTurn(int satellite, int target, boolean isTargetLossless) {
        owner.inTurn(satellite, () -> {
            Move move = pending.get(satellite);
            if (move == null
                    || move.target() != target
                    || move.step().compareTo(Step.ASKED) >= 0
                    || !successors.accepts(target)) {
                return;
            }
            if (isTargetLossless && owner.movesWithoutLoss(satellite)) {
                pending.put(satellite, move.at(owner.askToMove(satellite, target) ? Step.ASKED : Step.PREPARED));
            } else {
                pending.put(satellite, move.at(Step.COMMITTED));
                owner.disconnect(satellite, target);
            }
        });
    }

    /** Decides whether a satellite that is ready to move does so. If it returns true, the caller must send the mark. */
    public boolean commit(int satellite, int target) {
        Move move = pending.get(satellite);
        if (move == null || move.target() != target || move.step() != Step.ASKED) {
            return false;
        }
        boolean isAccepted = successors.accepts(target);
        pending.put(satellite, move.at(isAccepted ? Step.COMMITTED : Step.PREPARED));
        return isAccepted;
    }

    /** Handles a satellite's response that it has no connection to the target. */
    public void declined(int satellite, int target) {
        fail(satellite, target, "has lost its connection to it");
    }

    private void fail(int satellite, int target, String predicate) {
        Move move = pending.get(satellite);
        if (move != null && move.target() == target && move.step() != Step.COMMITTED) {
            cancel(satellite);
            String reason = owner.names().describe(target) + " " + predicate;
            switch (move.cause()) {
                case COMMAND -> giveUpMove(satellite, reason);
                case DRAIN ->
                    failures.computeIfAbsent(satellite, _ -> new TreeMap<>()).put(target, reason);
                case BALANCE -> {}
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
            } else if (move.step() == Step.PREPARING && waitedSeconds > TIMEOUT_SECONDS) {
                fail(id, target, "did not connect to it within " + TIMEOUT_SECONDS + " s");
            } else if (move.step() == Step.PREPARED) {
                releaseInTurn(id, target, true);
            }
        });
        if (!abandoned.isEmpty()) {
            owner.send(new Notice.Prepare(0, List.copyOf(abandoned)));
            abandoned.clear();
        }
    }
}
