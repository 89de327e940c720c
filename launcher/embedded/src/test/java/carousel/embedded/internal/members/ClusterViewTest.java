package carousel.embedded.internal.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.blocks.internal.raft.log.ClusterId;
import carousel.blocks.internal.replication.ReplicaStatus.State;
import carousel.blocks.internal.replication.Restriction;
import carousel.embedded.internal.members.Announcement.Contact;
import carousel.embedded.internal.members.Announcement.Flag;
import carousel.embedded.internal.members.NodeIds.Assignment;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Covers what {@link MemberSimulationTest} lacks: older releases, and members with fixed addresses. */
class ClusterViewTest {
    private static final ClusterId OWN = new ClusterId(1, 200);
    private static final ClusterId OLDER = new ClusterId(2, 100);
    private static final MemberList STORED = list("a", "b", "c");

    private final AtomicLong clockMillis = new AtomicLong();

    private static MemberList list(String... names) {
        MemberList list = MemberList.empty("orders");
        for (String name : names) {
            list = list.add(list.ids().size() + 1, List.of(name));
        }
        return list;
    }

    private ClusterView view(ClusterId clusterId) {
        return new ClusterView(
                new ClusterView.Settings(false, null, "", Optional.empty()),
                new Assignment(STORED, STORED.members().get(0)),
                Optional.of(STORED),
                clusterId,
                clockMillis::get);
    }

    private static void makeAvailable(ClusterView view) {
        view.update(new ClusterView.Local(
                OWN, State.AVAILABLE, List.of(1, 2, 3), true, STORED.toAddresses(), List.of(1, 2)));
    }

    private static Contact fromOlderState(MemberList list, Flag... flags) {
        return new Contact(
                new Announcement(3, "c", list, OLDER.origin(), List.of(), list.names(), OLDER, Set.of(flags), ""),
                true,
                true);
    }

    @Test
    void listOfUnknownOriginOnlyAddsLinksUntilRaftHasAnswered() {
        for (ClusterId clusterId : List.of(OWN, ClusterId.NONE)) {
            ClusterView view = view(clusterId);
            MemberList list = list("a", "x", "c", "d");
            Announcement theirs = new Announcement(3, "c", list, 0, List.of(), List.of(), ClusterId.NONE, Set.of(), "");
            view.learn(new Contact(theirs, false, false));
            assertEquals(STORED, view.list());
            assertEquals(List.of("a", "b", "c", "d"), view.nodelist().names());
            makeAvailable(view);
            assertEquals(STORED, view.nodelist());
            assertEquals(Optional.empty(), view.proposal());
        }
    }

    @Test
    void clusterThatHasTakenOverOneAddressIsIgnored() {
        ClusterView view = view(OWN);
        makeAvailable(view);
        view.learn(fromOlderState(list("x", "y", "c", "z"), Flag.MAJORITY, Flag.SERVING));
        assertEquals(STORED, view.nodelist());
        assertEquals(Restriction.NONE, view.restriction());
    }

    @Test
    void olderStateStopsThisOneOnlyWithAMajorityAndThenLastingly() {
        ClusterView view = view(OWN);
        makeAvailable(view);
        view.learn(fromOlderState(STORED));
        assertFalse(view.restriction().mustYield());
        clockMillis.addAndGet(60_000);
        assertNull(view.restriction().conflict());

        view.learn(fromOlderState(STORED, Flag.MAJORITY));
        assertTrue(view.restriction().mustYield());
        view.learn(fromOlderState(STORED));
        clockMillis.addAndGet(60_000);
        assertTrue(view.restriction().mustYield());
    }

    @Test
    void podWithoutStateTakesNoListFromAnUnverifiedPodOfAnUnknownDomain() {
        MemberList initial = list("a");
        ClusterView view = new ClusterView(
                new ClusterView.Settings(false, new Discovery("orders", 1), "", Optional.empty()),
                new Assignment(initial, initial.members().get(0)),
                Optional.empty(),
                ClusterId.NONE,
                clockMillis::get);
        Contact verified = fromOlderState(STORED, Flag.MAJORITY, Flag.SERVING);

        view.learn(new Contact(verified.theirs(), true, false));
        assertEquals(initial, view.list());
        assertEquals(Set.of(), view.initialVoters());

        view.learn(verified);
        assertEquals(STORED, view.list());
    }
}
