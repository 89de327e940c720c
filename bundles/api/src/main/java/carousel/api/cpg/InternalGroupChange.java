package carousel.api.cpg;

import java.util.List;

/**
 * A membership change of an {@link InternalGroup}.
 *
 * @param participants the change without observers
 * @param all the change with observers
 * @param hasOldNodes whether a participant runs on a release before 0.3.0. Such a participant cannot recognise
 *     observers: it counts them as members and starts a state exchange when one joins.
 */
public record InternalGroupChange(GroupChange participants, GroupChange all, boolean hasOldNodes) {
    /** Returns whether a participant joined or left. */
    public boolean changesParticipants() {
        return !participants.joined().isEmpty() || !participants.left().isEmpty();
    }

    /** Returns whether any participant, old or new, reacts to this change. */
    public boolean concernsParticipants() {
        return hasOldNodes || changesParticipants();
    }

    /** Returns whether any participant, old or new, now waits for the state of the others. */
    public boolean startsStateExchange() {
        return !participants.joined().isEmpty() || (hasOldNodes && !all.joined().isEmpty());
    }

    /** Returns a member list that is the same for all participants. It contains observers only if there are old nodes. */
    public List<GroupMember> commonView() {
        return hasOldNodes ? all.members() : participants.members();
    }
}
