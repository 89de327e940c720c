package carousel.service.satellite.internal.move;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.service.satellite.internal.roster.Notice;
import carousel.service.satellite.internal.roster.Roster;
import carousel.service.satellite.internal.roster.RosterMessage;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Follows a request on the node that has sent it. A satellite has moved when the roster shows its new
 * parent. Use it on the event loop only.
 */
final class MoveOutcome {
    /** The wait ends when no satellite has moved or been given up for this long. */
    static final int TIMEOUT_SECONDS = Departures.TIMEOUT_SECONDS + 10;

    private static final int MAX_NAMED_SATELLITES = 20;

    final CompletableFuture<Void> result = new CompletableFuture<>();

    private final Roster roster;
    private final RosterMessage request;
    private final boolean isDrain;
    private final Set<Integer> waiting = new HashSet<>();
    private final SortedMap<Integer, String> failed = new TreeMap<>();
    private boolean isDelivered;
    private int idleSeconds;

    MoveOutcome(Roster roster, RosterMessage request) {
        this.roster = roster;
        this.request = request;
        isDrain = request.kind() == RosterMessage.Kind.DRAIN;
    }

    void received(RosterMessage message) {
        if (!isDelivered && message.equals(request)) {
            isDelivered = true;
            request.satellites().forEach(this::expectMove);
            if (request.kind() == RosterMessage.Kind.SPREAD) {
                followSpread();
            }
            expectDrain();
        } else if (isDelivered
                && isDrain
                && message.kind() == RosterMessage.Kind.RESUME
                && message.argument() == request.argument()) {
            waiting.forEach(id -> failed.put(id, "its parent was resumed"));
            finish();
        }
    }

    private void expectMove(int satellite) {
        if (roster.holder(satellite) == 0) {
            failed.put(satellite, "it has no parent now, and is only pinned");
        } else {
            waiting.add(satellite);
        }
    }

    private void expectDrain() {
        if (isDrain) {
            roster.holders().forEach((id, holder) -> {
                if (holder == request.argument() && !failed.containsKey(id)) {
                    waiting.add(id);
                }
            });
        }
    }

    void received(Notice.Stayed notice) {
        for (int id : notice.satellites()) {
            if (waiting.remove(id)) {
                failed.put(id, notice.reason());
                idleSeconds = 0;
            }
        }
    }

    /** Advances the time by one second. */
    void poll() {
        if (isDelivered) {
            expectDrain(); // a connection may have been in its setup
        }
        boolean isSpreading = isDelivered && request.kind() == RosterMessage.Kind.SPREAD;
        boolean hasProgress = isSpreading ? followSpread() : waiting.removeIf(this::hasMoved);
        idleSeconds = hasProgress ? 0 : idleSeconds + 1;
        if (isDelivered && waiting.isEmpty()) {
            finish();
        } else if (idleSeconds >= TIMEOUT_SECONDS && !isDelivered) {
            abort("The parents did not receive the request within " + TIMEOUT_SECONDS
                    + " s. It may still take effect.");
        } else if (idleSeconds >= TIMEOUT_SECONDS) {
            waiting.forEach(id -> failed.put(
                    id,
                    roster.holder(id) == 0
                            ? "it has left its parent, and has no new one"
                            : "it has not reached the new parent within " + TIMEOUT_SECONDS
                                    + " s. If it is waiting for queued messages, the move continues"));
            finish();
        }
    }

    /**
     * Waits for the moves that are still needed, and for the satellites that are between two parents. Each parent chooses
     * its moves itself, so only their number counts. Returns whether that has fallen.
     */
    private boolean followSpread() {
        int earlier = waiting.size();
        waiting.removeIf(satellite -> roster.holder(satellite) != 0);
        waiting.addAll(roster.spread().keySet());
        failed.clear();
        return waiting.size() < earlier;
    }

    private boolean hasMoved(int satellite) {
        int holder = roster.holder(satellite);
        return holder != 0 && (isDrain ? holder != request.argument() : holder == request.argument());
    }

    private void finish() {
        failed.keySet().removeIf(this::hasMoved);
        if (failed.isEmpty()) {
            result.complete(null);
            return;
        }
        String lines = failed.entrySet().stream()
                .limit(MAX_NAMED_SATELLITES)
                .map(this::describe)
                .collect(Collectors.joining());
        int unnamed = failed.size() - MAX_NAMED_SATELLITES;
        abort((failed.size() == 1 ? "1 satellite" : failed.size() + " satellites") + " could not move:" + lines
                + (unnamed > 0 ? "\n  and " + unnamed + " more; \"carousel satellites\" lists their parents" : "")
                + (isDrain && roster.isDraining(request.argument())
                        ? "\nThe parent stays drained, and hands each satellite over as soon as it can."
                        : ""));
    }

    private String describe(Map.Entry<Integer, String> failure) {
        int id = failure.getKey();
        return "\n  " + Objects.toString(roster.satellite(id), Integer.toUnsignedString(id)) + ": "
                + failure.getValue();
    }

    void abort(String message) {
        result.completeExceptionally(new CorosyncException(CorosyncStatus.FAILED_OPERATION, message));
    }
}
