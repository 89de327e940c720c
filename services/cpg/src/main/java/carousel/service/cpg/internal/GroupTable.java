package carousel.service.cpg.internal;

import carousel.api.cpg.GroupMember;
import carousel.api.cpg.GroupName;
import carousel.service.cpg.internal.datagram.DatagramRouter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The groups that have members or local sessions. Use it on the event loop only. */
final class GroupTable implements DatagramRouter.Groups {
    private final TreeMap<GroupName, Group> groups = new TreeMap<>();
    private final Participants participants = new Participants();
    private @Nullable Group last;
    private int memberships;

    int size() {
        return groups.size();
    }

    /** Returns the sum of the members of all groups. */
    int memberships() {
        return memberships;
    }

    Participants participants() {
        return participants;
    }

    @Nullable
    Group find(GroupName name) {
        return groups.get(name);
    }

    /**
     * Returns the group that a message names. The last group is cached, because consecutive messages usually share it.
     */
    @Nullable
    Group find(ByteBuffer message) {
        Group previous = last;
        if (previous != null
                && previous.name()
                        .equalsBytes(message, CpgMessages.nameOffset(message), CpgMessages.nameLength(message))) {
            return previous;
        }
        Group group = groups.get(CpgMessages.group(message));
        last = group;
        return group;
    }

    @Override
    public boolean isMember(GroupName name, GroupMember member) {
        Group group = groups.get(name);
        return group != null && group.members().contains(member);
    }

    @Override
    public void deliverDatagram(GroupName name, GroupMember sender, GroupMember recipient, ByteBuffer payload) {
        Group group = groups.get(name);
        if (group == null) {
            return;
        }
        for (Session session : group.sessions()) {
            if (session.processId() == recipient.processId() && group.reaches(sender, session)) {
                session.datagramReceived(sender, payload);
                return;
            }
        }
    }

    Group getOrCreate(GroupName name) {
        return groups.computeIfAbsent(name, _ -> new Group(name, participants, growth -> memberships += growth));
    }

    void removeIfEmpty(Group group) {
        if (group.isEmpty()) {
            groups.remove(group.name());
            last = null;
        }
    }

    /** Returns the size of the incomplete messages of all groups. */
    long assembledBytes() {
        long sum = 0;
        for (Group group : groups.values()) {
            sum += group.assembledBytes();
        }
        return sum;
    }

    /** Returns the group with the most bytes of partly received messages. The table must not be empty. */
    Group withLargestReassembly() {
        return Collections.max(groups.values(), Comparator.comparingLong(Group::assembledBytes));
    }

    void forEach(Consumer<Group> action) {
        new ArrayList<>(groups.values()).forEach(action);
    }

    List<Group> removeAll() {
        List<Group> all = new ArrayList<>(groups.values());
        groups.clear();
        last = null;
        return all;
    }
}
