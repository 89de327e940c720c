package carousel.api.internal.cpg;

import carousel.api.cpg.GroupChange;
import carousel.api.cpg.GroupMember;
import java.util.List;

/**
 * A membership change of an {@link InternalGroup}. Participants are Carousel's own services; all other members are
 * observers.
 *
 * @param participants the change without observers
 * @param all the change with observers
 * @param hasOldNodes whether a participant counts observers as members. It is always false, because no supported
 *     release does that
 */
public record InternalGroupChange(GroupChange participants, GroupChange all, boolean hasOldNodes) {
    /** Returns whether a participant (one of Carousel's own services, not an observer) joined or left. */
    public boolean changesParticipants() {
        return !participants.joined().isEmpty() || !participants.left().isEmpty();
    }

    /**
     * Returns whether any participant (one of Carousel's own services) must handle this change. A change that affects
     * only observers matters only if {@link #hasOldNodes} is true.
     */
    public boolean concernsParticipants() {
        return hasOldNodes || changesParticipants();
    }

    /**
     * Returns whether the participants must exchange their state. They must if a participant joined, or if an observer
     * joined while {@link #hasOldNodes} is true.
     */
    public boolean startsStateExchange() {
        return !participants.joined().isEmpty() || (hasOldNodes && !all.joined().isEmpty());
    }

    /** Returns the member list that all participants share. It has observers only if {@link #hasOldNodes} is true. */
    public List<GroupMember> commonView() {
        return hasOldNodes ? all.members() : participants.members();
    }
}
