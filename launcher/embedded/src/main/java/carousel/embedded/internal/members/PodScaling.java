package carousel.embedded.internal.members;

import carousel.embedded.internal.members.Announcement.Contact;
import carousel.embedded.internal.members.Announcement.Flag;
import carousel.framework.ConfigurationText.Member;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Chooses the changes by which the pods beyond the initial size join and leave. They never concern a voter. Every voter
 * proposes them, and Raft commits the first proposal for each version (Z-17). Not thread-safe.
 */
final class PodScaling {
    /** How long a pod that has not said farewell stays listed. It can join again at any time. */
    static final long ABSENCE_MILLIS = 15_000;

    /** How long further pods wait for the previous ones. A ring forms badly while its nodes have different lists. */
    private static final long SETTLE_MILLIS = 10_000;

    /** Each added pod opens links to all members and fetches the state, which must not delay the members' heartbeats. */
    private static final int MAX_ADDED_PODS = 4;

    private final Discovery discovery;
    private final String ownName;
    private final Map<Integer, Long> absentSinceMillis = new HashMap<>();
    private long version = -1;
    private long versionSinceMillis;

    PodScaling(Discovery discovery, String ownName) {
        this.discovery = discovery;
        this.ownName = ownName;
    }

    /** Returns whether a node is a pod of this StatefulSet beyond the initial size. */
    boolean isFurtherPod(int id, String name) {
        return id > discovery.initialSize()
                && discovery.sibling(ownName, id).name().equals(name);
    }

    /** Forgets the absences, which mean nothing while this node has no majority. */
    void reset() {
        absentSinceMillis.clear();
    }

    /**
     * Returns the next version of the list, or the same list if nothing is to be changed.
     *
     * @param own the announcement of this node, which has the committed list
     * @param present the nodes whose members are in the process group
     * @param contacts the recent contacts with nodes of this cluster
     */
    MemberList next(Announcement own, Collection<Integer> present, Collection<Contact> contacts, long nowMillis) {
        MemberList list = own.list();
        if (list.version() != version) {
            version = list.version();
            versionSinceMillis = nowMillis;
        }
        absentSinceMillis.keySet().retainAll(list.ids());
        List<Integer> gone = new ArrayList<>();
        boolean isSettled = true;
        for (Member pod : list.members()) {
            if (!isFurtherPod(pod.id(), pod.name()) || own.voters().contains(pod.id())) {
                absentSinceMillis.remove(pod.id());
                continue;
            }
            Announcement theirs = contacts.stream()
                    .map(Contact::theirs)
                    .filter(other -> other.name().equals(pod.name()))
                    .findFirst()
                    .orElse(null);
            if (theirs != null && theirs.has(Flag.LEAVING) && theirs.listOrigin() == own.listOrigin()) {
                gone.add(pod.id());
            } else if (present.contains(pod.id())) {
                absentSinceMillis.remove(pod.id());
            } else if (nowMillis - absentSinceMillis.computeIfAbsent(pod.id(), id -> nowMillis) >= ABSENCE_MILLIS
                    && theirs == null) {
                gone.add(pod.id());
            } else {
                isSettled &= theirs == null;
            }
        }
        MemberList next = list.without(gone);
        int maxSize = Math.min(Discovery.MAX_PODS, next.ids().size() + MAX_ADDED_PODS);
        if (isSettled || nowMillis - versionSinceMillis >= SETTLE_MILLIS) {
            for (Contact contact : contacts) {
                Announcement theirs = contact.theirs();
                if (mayJoin(contact, list) && next.ids().size() < maxSize) {
                    next = next.with(theirs.id(), List.of(theirs.name()));
                }
            }
        }
        return next.equals(list) ? list : next.nextVersion();
    }

    /** A request counts only for the version that the pod has seen, so an old one cannot undo a removal. */
    private boolean mayJoin(Contact contact, MemberList list) {
        Announcement theirs = contact.theirs();
        return theirs.has(Flag.JOINING)
                && contact.isMutual()
                && theirs.list().version() == list.version()
                && isFurtherPod(theirs.id(), theirs.name())
                && list.hasPlaceFor(theirs.id(), List.of(theirs.name()));
    }
}
