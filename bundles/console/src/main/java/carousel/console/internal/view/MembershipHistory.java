package carousel.console.internal.view;

import carousel.api.quorum.MembershipChange;
import carousel.api.totem.Departure;
import carousel.api.totem.FailoverStatus;
import carousel.api.totem.RingId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Adds new rings to the timeline, and explains why each node left. Not thread-safe. */
final class MembershipHistory {
    private record Recorded(int nodeId, RingId ring) {}

    private final Timeline timeline;

    /** Includes the nodes that a reload has removed from the nodelist. */
    private final Map<Integer, String> names = new HashMap<>();

    private Set<Recorded> recorded = Set.of();

    MembershipHistory(Timeline timeline) {
        this.timeline = timeline;
    }

    /** Records a ring. The text must begin with "Ring ID", by which the page merges the reports of all nodes. */
    void ringFormed(long epochMillis, MembershipChange change, Map<Integer, String> nodelist) {
        names.putAll(nodelist);
        String text = "Ring " + change.ring() + " formed" + list("joined", change.joined())
                + list("left", change.left()) + list("members", change.members());
        timeline.add(new Timeline.Event(epochMillis, Timeline.Kind.MEMBERSHIP, false, text));
    }

    private String list(String label, List<Integer> ids) {
        return ids.isEmpty()
                ? ""
                : ids.stream().map(this::name).collect(Collectors.joining(", ", "; " + label + ": ", ""));
    }

    private String name(int nodeId) {
        return names.getOrDefault(nodeId, "node " + Integer.toUnsignedString(nodeId));
    }

    /** Records the departures that an earlier call has not recorded. */
    void recordDepartures(long nowMillis, FailoverStatus status, Map<Integer, String> nodelist) {
        names.putAll(nodelist);
        Set<Recorded> current = new HashSet<>();
        for (Departure departure : status.recentDepartures()) {
            int nodeId = departure.nodeId();
            Recorded key = new Recorded(nodeId, departure.ring());
            current.add(key);
            if (!recorded.contains(key)) {
                Cause cause = names.containsKey(nodeId) && !nodelist.containsKey(nodeId)
                        ? Cause.REMOVED
                        : causeOf(departure, status);
                timeline.add(new Timeline.Event(
                        nowMillis - departure.ageMillis(),
                        Timeline.Kind.MEMBERSHIP,
                        cause.isTrouble,
                        name(nodeId) + " " + cause.text,
                        nodeId));
            }
        }
        recorded = current;
    }

    private static Cause causeOf(Departure departure, FailoverStatus status) {
        if (!departure.announced()) {
            return Cause.FAILED;
        }
        return status.quarantined().stream().anyMatch(node -> node.nodeId() == departure.nodeId())
                ? Cause.QUARANTINED
                : Cause.STOPPED;
    }

    private enum Cause {
        STOPPED(false, "stopped cleanly"),
        REMOVED(false, "was removed from the nodelist"),
        QUARANTINED(true, "left the ring and is quarantined"),
        FAILED(true, "crashed or became unreachable");

        final boolean isTrouble;
        final String text;

        Cause(boolean isTrouble, String text) {
            this.isTrouble = isTrouble;
            this.text = text;
        }
    }
}
