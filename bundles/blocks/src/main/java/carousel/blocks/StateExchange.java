package carousel.blocks;

import carousel.api.cpg.GroupMember;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A round in which members report their state versions (positions). Every group or ring change starts a new round.
 *
 * @param initiator the member that started the round, or null if it has not started yet
 * @param reports the reports received so far
 */
record StateExchange(@Nullable GroupMember initiator, long number, Map<GroupMember, StateMessage.Have> reports) {
    static StateExchange notStarted() {
        return new StateExchange(null, 0, Map.of());
    }

    static StateExchange started(GroupMember initiator, long number) {
        return new StateExchange(initiator, number, new HashMap<>());
    }

    /** Returns whether a message belongs to this exchange rather than an earlier one. */
    boolean matches(GroupMember messageInitiator, long messageNumber) {
        return messageInitiator.equals(initiator) && messageNumber == number;
    }

    boolean isComplete(Collection<GroupMember> members) {
        return reports.keySet().containsAll(members);
    }

    Position newest() {
        return reports.values().stream()
                .map(StateMessage.Have::position)
                .max(Position::compareTo)
                .orElse(Position.NONE);
    }

    boolean isUnanimous() {
        Position newest = newest();
        return reports.values().stream().allMatch(report -> report.position().equals(newest));
    }

    /** Returns whether this member must send the state: of the members with the newest version, the first does. */
    boolean isStateSender(GroupMember self, List<GroupMember> members) {
        Position newest = newest();
        return members.stream()
                .filter(member ->
                        Objects.requireNonNull(reports.get(member)).position().equals(newest))
                .findFirst()
                .filter(self::equals)
                .isPresent();
    }

    long latestClockMillis() {
        return reports.values().stream()
                .mapToLong(StateMessage.Have::clockMillis)
                .max()
                .orElse(0);
    }
}
