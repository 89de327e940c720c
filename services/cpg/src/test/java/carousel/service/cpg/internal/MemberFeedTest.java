package carousel.service.cpg.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.CorosyncException;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupChange;
import carousel.api.cpg.GroupChange.Reason;
import carousel.api.cpg.GroupListener;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.GroupName;
import carousel.itest.doubles.Seeds;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Satellites that receive only the changes of their own groups, and query the others. */
class MemberFeedTest {
    /** Three ring members, of which the first two are the parents of six satellites. */
    private static final class Fleet {
        final FakeRing ring = new FakeRing();
        final List<FakeRing.Node> nodes = List.of(ring.attached(1), ring.attached(2), ring.attached(3));
        final List<FakeSatellite.Carrier> carriers = List.of(new FakeSatellite.Carrier(), new FakeSatellite.Carrier());
        final List<FakeRing.Node> loops = new ArrayList<>(nodes);
        final List<FakeSatellite> satellites = new ArrayList<>();
        final Map<FakeSatellite, FakeRing.Node> parents = new HashMap<>();

        Fleet() {
            nodes.get(0).service.relay().setListener(carriers.get(0));
            nodes.get(1).service.relay().setListener(carriers.get(1));
            merge();
            for (int i = 0; i < 6; i++) {
                // On a shared loop, the changes of foreign groups would affect the order in which the satellites send.
                FakeRing.Node loop = ring.node(1001 + i);
                loops.add(loop);
                FakeSatellite satellite = new FakeSatellite(1001 + i, loop);
                satellites.add(satellite);
                connect(satellite, i % 2);
            }
            ring.run();
        }

        void merge() {
            ring.form(nodes.toArray(FakeRing.Node[]::new));
        }

        void connect(FakeSatellite satellite, int parent) {
            parents.put(satellite, nodes.get(parent));
            satellite.connect(nodes.get(parent), carriers.get(parent));
        }

        <T> T await(CompletableFuture<T> result) {
            ring.run();
            assertTrue(result.isDone(), "the query is still waiting");
            return result.join();
        }
    }

    private final Fleet fleet = new Fleet();
    private final FakeRing ring = fleet.ring;
    private final FakeRing.Node parent = fleet.nodes.get(0);
    private final FakeRing.Node other = fleet.nodes.get(2);
    private final FakeSatellite satellite = fleet.satellites.get(0);

    /** Follows a group's members by its joins and leaves alone. */
    private static final class View implements GroupListener {
        final List<String> gaps = new ArrayList<>();
        final Set<GroupMember> members = new TreeSet<>();
        final GroupName group;
        final Supplier<FakeRing.Node> ringNode;

        View(String group, Supplier<FakeRing.Node> ringNode) {
            this.group = GroupName.of(group);
            this.ringNode = ringNode;
        }

        @Override
        public void delivered(GroupMember sender, ByteBuffer message) {
            if (!members.contains(sender)) {
                gaps.add("a message from " + sender + ", which is not among " + members);
            }
        }

        @Override
        public void membershipChanged(GroupChange change) {
            if (members.isEmpty()) { // The first change is the own join.
                members.addAll(change.members());
            }
            change.left().forEach(left -> members.remove(left.member()));
            change.joined().forEach(joined -> members.add(joined.member()));
            if (!members.equals(Set.copyOf(change.members()))) {
                gaps.add("the changes add up to " + members + " in " + change);
            }
        }
    }

    /** Plays a random history, and checks the sessions' views and the satellites' queries on the way. */
    private static void checkHistory(int seed) {
        Random random = new Random(seed);
        Fleet fleet = new Fleet();
        Map<CpgSession, View> views = new HashMap<>();
        List<CpgSession> sessions = new ArrayList<>();
        for (int step = 0; step < 300; step++) {
            FakeSatellite chosen = fleet.satellites.get(random.nextInt(6));
            FakeRing.Node node = fleet.nodes.get(random.nextInt(3));
            String group = "g" + random.nextInt(4);
            switch (random.nextInt(16)) {
                case 0, 1, 2 -> {
                    boolean isOnRing = random.nextInt(4) == 0;
                    View view = new View(group, () -> isOnRing ? node : fleet.parents.getOrDefault(chosen, node));
                    sessions.add(isOnRing ? node.join(group, view) : chosen.join(group, view));
                    views.put(sessions.getLast(), view);
                }
                case 3, 4, 5, 6 -> {
                    if (!sessions.isEmpty()) {
                        sessions.remove(random.nextInt(sessions.size())).close();
                    }
                }
                case 7 -> {
                    if (!sessions.isEmpty()) {
                        var _ = sessions.get(random.nextInt(sessions.size()))
                                .multicast(StandardCharsets.UTF_8.encode("m" + step));
                    }
                }
                case 8, 9, 10 -> fleet.loops.forEach(fleet.ring::runTasks);
                case 11, 12 -> fleet.ring.deliver(node, 1 + random.nextInt(3));
                case 13 -> {
                    if (random.nextBoolean()) {
                        fleet.ring.form(node);
                        fleet.ring.form(fleet.nodes.stream()
                                .filter(remaining -> !remaining.equals(node))
                                .toArray(FakeRing.Node[]::new));
                    } else {
                        fleet.merge();
                    }
                }
                case 14 -> {
                    fleet.merge();
                    fleet.ring.run();
                    chosen.cut();
                    fleet.ring.run();
                    fleet.connect(chosen, random.nextInt(2));
                }
                default -> {
                    fleet.ring.run();
                    CpgService expected = fleet.parents.getOrDefault(chosen, node).service;
                    GroupName name = GroupName.of(group);
                    assertEquals(fleet.await(expected.groups()), fleet.await(chosen.service.groups()), "seed " + seed);
                    assertEquals(fleet.await(expected.members(name)), fleet.await(chosen.service.members(name)));
                    for (CpgSession session : sessions) {
                        View view = Objects.requireNonNull(views.get(session));
                        assertEquals(
                                fleet.await(view.ringNode.get().service.members(view.group)),
                                List.copyOf(view.members),
                                "seed " + seed);
                    }
                }
            }
        }
        fleet.ring.run();
        views.values().forEach(view -> assertEquals(List.of(), view.gaps, "seed " + seed));
    }

    @Test
    void membersMissNoChangeOfTheirGroups() {
        for (int seed : Seeds.range(1, 300)) {
            checkHistory(seed);
        }
    }

    private int receivedForAJoin(String group) {
        ring.run();
        int before = satellite.received;
        CpgSession session = other.join(group, new RecordingListener());
        ring.run();
        int received = satellite.received - before;
        session.close();
        ring.run();
        return received;
    }

    @Test
    void satelliteReceivesOnlyTheChangesOfItsGroups() {
        CpgSession session = satellite.join("own", new RecordingListener());
        assertEquals(1, receivedForAJoin("own"));
        assertEquals(0, receivedForAJoin("foreign"));
        session.close();
        assertEquals(0, receivedForAJoin("own"));
    }

    @Test
    void satelliteReceivesItsLeaveAfterALateOneFromAPreviousParent() {
        CpgSession session = satellite.join("g", new RecordingListener());
        ring.run();
        other.multicastAs(
                1001,
                CpgMessages.process(
                        CpgMessages.PROCLEAVE, GroupName.of("g"), session.self().processId(), Reason.NODEDOWN),
                ByteBuffer.allocate(0));
        session.close();
        fleet.loops.forEach(ring::runTasks);
        int before = satellite.received;
        ring.run();
        assertEquals(2, satellite.received - before);
    }

    @Test
    void queryWaitsForTheParentButNotForALostOne() {
        CpgSession foreign = other.join("g", new RecordingListener());
        ring.run();
        parent.service.relay().setCongested(true);
        CompletableFuture<List<GroupMember>> delayed = satellite.service.members(GroupName.of("g"));
        ring.run();
        assertFalse(delayed.isDone());
        parent.service.relay().setCongested(false);
        assertEquals(List.of(foreign.self()), fleet.await(delayed));

        parent.service.relay().setCongested(true);
        CompletableFuture<List<GroupMember>> lost = satellite.service.members(GroupName.of("g"));
        ring.run();
        satellite.cut();
        assertEquals(List.of(), fleet.await(lost));
    }

    @Test
    void rejectsAMalformedQuery() {
        ByteBuffer query = MemberLists.query(GroupName.of("g")).putInt(16, 129);
        assertThrows(CorosyncException.class, () -> parent.service.relay().multicast(1001, query));
    }
}
