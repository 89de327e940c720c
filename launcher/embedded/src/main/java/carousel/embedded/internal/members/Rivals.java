package carousel.embedded.internal.members;

import carousel.blocks.internal.raft.log.ClusterId;
import carousel.blocks.internal.replication.Restriction;
import carousel.embedded.internal.members.Announcement.Contact;
import carousel.embedded.internal.members.Announcement.Flag;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Decides which of two states of one cluster serves when their members are not in one ring. The rule is that of Z-12, so
 * both sides reach the same result, and keep it if they later share a ring. Not thread-safe.
 */
final class Rivals {
    private record Heard(Announcement theirs, long atMillis) {}

    /** The latest announcement of each node of this cluster that has a state, by name. */
    private final Map<String, Heard> nodes = new TreeMap<>();

    /**
     * The older cluster ids that have had a majority. Their silence proves nothing, and this state must not serve in
     * the gaps of their restarts. They count until each of their nodes has announced something else.
     */
    private final Set<ClusterId> winners = new HashSet<>();

    void heard(Contact contact, Announcement own, long nowMillis) {
        Announcement theirs = contact.theirs();
        if (!contact.isMutual()) {
            return;
        }
        if (theirs.clusterId().isNone() || !theirs.isSameClusterAs(own)) {
            nodes.remove(theirs.name());
        } else {
            nodes.put(theirs.name(), new Heard(theirs, nowMillis));
        }
    }

    private List<Announcement> current(Announcement own, long nowMillis) {
        for (Heard heard : nodes.values()) {
            ClusterId clusterId = heard.theirs().clusterId();
            if (clusterId.isUnrelatedTo(own.clusterId())
                    && clusterId.isOlderThan(own.clusterId())
                    && heard.theirs().has(Flag.MAJORITY)) {
                winners.add(clusterId);
            }
        }
        nodes.values()
                .removeIf(heard -> nowMillis - heard.atMillis() > ClusterView.CONTACT_MILLIS
                        && !winners.contains(heard.theirs().clusterId()));
        return nodes.values().stream()
                .map(Heard::theirs)
                .filter(theirs -> theirs.clusterId().isUnrelatedTo(own.clusterId()))
                .toList();
    }

    /** Returns all members of the other states. Each must be called, because it may not list any node of this state. */
    Set<String> hosts(Announcement own, long nowMillis) {
        Set<String> hosts = new TreeSet<>();
        for (Announcement theirs : current(own, nowMillis)) {
            hosts.add(theirs.name());
            hosts.addAll(theirs.list().names());
        }
        hosts.remove(own.name());
        return hosts;
    }

    Restriction restriction(Announcement own, long nowMillis) {
        List<Announcement> rivals = current(own, nowMillis);
        if (rivals.isEmpty()) {
            return Restriction.NONE;
        }
        String conflict = "The nodes " + rivals.stream().map(Announcement::name).toList()
                + " have a state that was founded separately from this node's. The two states cannot be merged. Decide"
                + " which one to keep, and restart the nodes of the other one without their data. If those nodes are gone"
                + " permanently, restart this one.";
        if (rivals.stream()
                .anyMatch(theirs -> winners.contains(theirs.clusterId())
                        || (theirs.has(Flag.MAJORITY) && !own.has(Flag.MAJORITY)))) {
            return Restriction.yielding(conflict);
        }
        boolean isOtherServing = rivals.stream().anyMatch(theirs -> theirs.has(Flag.SERVING));
        return new Restriction(
                conflict, false, isOtherServing ? "This node waits until the other state has stopped serving." : null);
    }
}
