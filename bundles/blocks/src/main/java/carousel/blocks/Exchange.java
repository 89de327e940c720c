package carousel.blocks;

import carousel.api.cpg.GroupMember;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A round in which members report their positions. Every change of the group or the ring starts a new round.
 *
 * @param beginner the member that started the round, or null if it has not started yet
 * @param told the reports received so far
 */
record Exchange(@Nullable GroupMember beginner, long number, Map<GroupMember, StateMessage.Have> told) {
    static Exchange awaited() {
        return new Exchange(null, 0, Map.of());
    }

    static Exchange begun(GroupMember beginner, long number) {
        return new Exchange(beginner, number, new HashMap<>());
    }

    /** Returns whether a message belongs to this exchange rather than an earlier one. */
    boolean isMeant(GroupMember itsBeginner, long itsNumber) {
        return itsBeginner.equals(beginner) && itsNumber == number;
    }

    boolean isWhole(Collection<GroupMember> members) {
        return told.keySet().containsAll(members);
    }

    Position newest() {
        return told.values().stream()
                .map(StateMessage.Have::position)
                .max(Position::compareTo)
                .orElse(Position.NOTHING);
    }

    boolean isUnanimous() {
        Position newest = newest();
        return told.values().stream().allMatch(have -> have.position().equals(newest));
    }

    /** Returns whether this member must send the state: it is the lowest member that has the newest position. */
    boolean isTeller(GroupMember self, List<GroupMember> members) {
        Position newest = newest();
        return members.stream()
                .filter(member ->
                        Objects.requireNonNull(told.get(member)).position().equals(newest))
                .findFirst()
                .filter(self::equals)
                .isPresent();
    }

    long latestClockMillis() {
        return told.values().stream()
                .mapToLong(StateMessage.Have::clockMillis)
                .max()
                .orElse(0);
    }
}
