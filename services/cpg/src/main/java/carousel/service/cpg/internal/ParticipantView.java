package carousel.service.cpg.internal;

import carousel.api.cpg.GroupChange;
import carousel.api.cpg.GroupChange.Changed;
import carousel.api.cpg.GroupChange.Reason;
import carousel.api.cpg.GroupMember;
import carousel.api.internal.SubsystemLog;
import carousel.api.internal.cpg.InternalGroup;
import carousel.api.internal.cpg.InternalGroupChange;
import java.util.List;
import org.slf4j.Logger;

/** Separates the nodes' own services (participants) in an internal group from other members. Event loop only. */
final class ParticipantView {
    private static final Logger LOG = SubsystemLog.of("CPG");

    private final InternalGroup group;
    private final Participants participants;
    private List<GroupMember> announced = List.of();
    private long changes;
    private boolean hasWarned;

    ParticipantView(InternalGroup group, Participants participants) {
        this.group = group;
        this.participants = participants;
    }

    boolean includes(GroupMember member) {
        return participants.includes(member);
    }

    /** Returns how often the participants have changed. */
    long changes() {
        return changes;
    }

    /**
     * Returns whether a sender's messages are delivered to this node's own service in the group. Logs a warning for the
     * first sender whose messages are not.
     */
    boolean reachesService(GroupMember sender) {
        if (includes(sender)) {
            return true;
        }
        if (!hasWarned && sender.processId() != 0) { // process id 0 marks a service's message to clients
            hasWarned = true;
            LOG.warn(
                    "Member {} sends to the internal group {} but is not a service of a Carousel node, so this node's"
                            + " service ignores its messages. Applications should use another group name."
                            + " Further such members are not logged.",
                    sender,
                    group.groupName());
        }
        return false;
    }

    /**
     * Converts a membership change of the whole group into one that also shows which participants (Carousel's own
     * services) joined or left. Call it exactly once for each change.
     */
    InternalGroupChange apply(GroupChange all) {
        List<GroupMember> before = announced;
        List<GroupMember> now = all.members().stream().filter(this::includes).toList();
        List<Changed> left = before.stream()
                .filter(member -> !now.contains(member))
                .map(member -> withReason(member, all.left(), Reason.NODEDOWN))
                .toList();
        List<Changed> joined = now.stream()
                .filter(member -> !before.contains(member)
                        || all.joined().stream().map(Changed::member).anyMatch(member::equals))
                .map(member -> withReason(member, all.joined(), Reason.NODEUP))
                .toList();
        announced = now;
        if (group == InternalGroup.SUPERVISORS) {
            for (GroupMember member : now) {
                participants.supervisorSeen(member.nodeId());
            }
        }
        InternalGroupChange change =
                new InternalGroupChange(new GroupChange(all.group(), now, left, joined), all, false);
        if (change.changesParticipants()) {
            changes++;
        }
        return change;
    }

    /**
     * Returns the member's entry in {@code reported}. It has none if it stayed in the group and only became, or ceased
     * to be, a participant; it then gets the reason {@code otherwise}.
     */
    private static Changed withReason(GroupMember member, List<Changed> reported, Reason otherwise) {
        return reported.stream()
                .filter(changed -> changed.member().equals(member))
                .findFirst()
                .orElseGet(() -> new Changed(member, otherwise));
    }
}
