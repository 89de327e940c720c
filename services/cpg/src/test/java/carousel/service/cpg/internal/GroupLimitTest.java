package carousel.service.cpg.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupChange;
import carousel.api.cpg.GroupListener;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.GroupName;
import carousel.api.cpg.JoinRequest;
import carousel.api.internal.cpg.InternalGroup;
import carousel.api.internal.cpg.InternalGroupListener;
import carousel.itest.doubles.Seeds;
import carousel.service.cpg.internal.FakeRing.Node;
import carousel.service.cpg.internal.FakeRing.Software;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The limit of 128 members, in a ring of three nodes with satellites. */
class GroupLimitTest {
    private final FakeRing ring = new FakeRing();
    private final Node one = ring.attached(1);
    private final Node two = ring.attached(2);
    private final Node three = ring.attached(3);
    private final FakeSatellite.Carrier ofOne = new FakeSatellite.Carrier();
    private final FakeSatellite.Carrier ofTwo = new FakeSatellite.Carrier();

    private static class Client implements GroupListener {
        final CpgSession session;
        List<GroupMember> members = List.of();
        int mostMembers;
        int messages;
        boolean hasEnded;

        Client(CpgService service, String group) {
            session = service.join(JoinRequest.of(group), this, Runnable::run);
        }

        @Override
        public void delivered(GroupMember sender, ByteBuffer message) {
            messages++;
        }

        @Override
        public void membershipChanged(GroupChange change) {
            members = change.members();
            mostMembers = Math.max(mostMembers, members.size());
        }

        @Override
        public void sessionEnded(String reason) {
            hasEnded = true;
        }
    }

    GroupLimitTest() {
        one.service.relay().setListener(ofOne);
        two.service.relay().setListener(ofTwo);
    }

    private static List<Client> startJoins(CpgService service, String group, int count) {
        List<Client> clients = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            clients.add(new Client(service, group));
        }
        return clients;
    }

    private List<Client> join(CpgService service, int count) {
        List<Client> clients = startJoins(service, "g", count);
        ring.run();
        return clients;
    }

    private static long ended(List<Client> clients) {
        return clients.stream().filter(client -> client.hasEnded).count();
    }

    private void form(Node... nodes) {
        ring.form(nodes);
        ring.run();
    }

    private List<GroupMember> members(CpgService service, String group) {
        CompletableFuture<List<GroupMember>> members = service.members(GroupName.of(group));
        ring.run();
        return members.resultNow();
    }

    private void assertAllNodesSee(int count) {
        List<GroupMember> members = members(one.service, "g");
        assertEquals(count, members.size());
        assertEquals(members, members(two.service, "g"));
        assertEquals(members, members(three.service, "g"));
    }

    private static void assertRejected(Client client) {
        CorosyncException error = assertInstanceOf(
                CorosyncException.class, client.session.joined().exceptionNow());
        assertEquals(CorosyncStatus.TOO_BIG, error.status());
        assertTrue(String.valueOf(error.getMessage()).contains("totem.large_groups"), error.getMessage());
        assertTrue(client.hasEnded);
        assertEquals(0, client.mostMembers);
    }

    private FakeSatellite satellite(int id, Node parent) {
        FakeSatellite satellite = new FakeSatellite(id, parent);
        satellite.connect(parent, parent.id == 1 ? ofOne : ofTwo);
        ring.run();
        return satellite;
    }

    @ParameterizedTest
    @EnumSource(Software.class)
    void rejectsThe129thJoinUntilAMemberLeaves(Software third) {
        three.software = third;
        form(one, two, three);
        List<Client> members = join(one.service, 128);

        assertRejected(join(two.service, 1).getFirst());
        assertRejected(join(one.service, 1).getFirst());
        assertAllNodesSee(128);

        members.getLast().session.close();
        assertEquals(0, ended(join(one.service, 1)));
        assertAllNodesSee(128);
        assertEquals(128, members.getFirst().mostMembers);
    }

    @ParameterizedTest
    @EnumSource(Software.class)
    void simultaneousJoinsFillTheGroupExactly(Software third) {
        three.software = third;
        form(one, two, three);
        Client onThird = join(three.service, 1).getFirst();
        List<Client> clients = startJoins(satellite(1001, one).service, "g", 60);
        clients.addAll(startJoins(one.service, "g", 60));
        clients.addAll(join(two.service, 100));

        assertAllNodesSee(128);
        assertEquals(221 - 128, ended(clients));
        for (Client client : clients) {
            if (client.hasEnded) {
                assertRejected(client);
            } else {
                assertEquals(onThird.members, client.members);
                assertEquals(128, client.mostMembers);
            }
        }
        // Only a Carousel node truncates the lists of its C clients.
        assertEquals(third == Software.WITHOUT_LIMIT, onThird.mostMembers > 128);
    }

    @Test
    void theConfigurationOfTheJoiningNodeDecidesForAll() {
        one.largeGroups = Set.of("g");
        form(one, two, three);
        assertEquals(0, ended(join(one.service, 150)));
        assertEquals(0, ended(join(satellite(1001, one).service, 1)));
        assertRejected(join(two.service, 1).getFirst());
        assertRejected(join(satellite(1002, two).service, 1).getFirst());
        assertAllNodesSee(151);
    }

    @Test
    void aNamedGroupKeepsAllMembersInAMerge() {
        one.largeGroups = Set.of("g");
        two.largeGroups = Set.of("g");
        form(one);
        form(two);
        join(one.service, 150);
        join(two.service, 150);
        form(one, two, three);
        assertAllNodesSee(300);
    }

    @ParameterizedTest
    @EnumSource(Software.class)
    void aMergeKeepsTheLargerSideAndNeverExceedsTheLimit(Software third) {
        three.software = third;
        form(one);
        form(two);
        form(three);
        List<Client> smaller = join(one.service, 20);
        smaller.addAll(join(satellite(1001, one).service, 30));
        List<Client> larger = join(two.service, 100);
        Client onThird = join(three.service, 1).getFirst();

        form(one, two, three);

        assertAllNodesSee(128);
        assertEquals(151 - 128, ended(smaller) + (onThird.hasEnded ? 1 : 0));
        assertEquals(0, ended(larger));
        smaller.addAll(larger);
        smaller.add(onThird);
        for (Client client : smaller) {
            assertTrue(client.mostMembers <= 128);
            assertTrue(client.hasEnded || client.members.equals(larger.getFirst().members));
        }
    }

    @Test
    void aGroupThatIsNoLongerNamedShrinksBeforeADaemonJoins() {
        one.largeGroups = Set.of("g");
        three.software = Software.DAEMON;
        form(one, two);
        List<Client> clients = join(one.service, 200);
        one.largeGroups = Set.of();
        form(one);
        assertEquals(0, ended(clients));

        ring.form(one, two, three);

        assertEquals(72, ended(clients));
        assertAllNodesSee(128);
    }

    @Test
    void aSatelliteThatTwoParentsListCountsOnce() {
        form(one, two, three);
        FakeSatellite satellite = satellite(1001, one);
        List<Client> clients = join(satellite.service, 100);
        form(two, three);
        satellite.loseParent();
        satellite.connect(two, ofTwo);
        ring.run();
        ofOne.satellites.put(1001, new FakeSatellite(1001, one)); // The former parent writes to a dead connection.

        form(one, two, three);

        assertEquals(0, ended(clients));
        assertAllNodesSee(100);
    }

    @ParameterizedTest
    @EnumSource(Software.class)
    void aReturningSatelliteKeepsOnlyTheFreePlaces(Software third) {
        three.software = third;
        form(one, two, three);
        FakeSatellite satellite = satellite(1001, one);
        List<Client> returning = join(satellite.service, 10);
        Client elsewhere = new Client(satellite.service, "other");
        ring.run();
        satellite.cut();
        ring.run();
        List<Client> established = join(two.service, 124);

        satellite.connect(two, ofTwo);
        ring.run();

        assertAllNodesSee(128);
        assertEquals(6, ended(returning));
        assertEquals(established.getFirst().members, returning.getFirst().members);
        assertEquals(128, returning.getFirst().mostMembers);
        assertTrue(elsewhere.session.offer(ByteBuffer.allocate(1)));
        ring.run();
        assertEquals(1, elsewhere.messages);

        established.forEach(client -> client.session.close());
        satellite.cut();
        satellite.connect(one, ofOne);
        ring.run();
        assertAllNodesSee(4);
    }

    @Test
    void aSatelliteMovesWithinAFullGroup() {
        form(one, two, three);
        FakeSatellite satellite = satellite(1001, one);
        List<Client> clients = join(satellite.service, 128);
        one.service.relay().handOver(1001);
        satellite.loseParent();
        satellite.connect(two, ofTwo);
        ring.run();
        assertEquals(0, ended(clients));
        assertAllNodesSee(128);
    }

    @Test
    void observersCannotKeepAServiceOutOfItsGroup() {
        form(one, two, three);
        String group = InternalGroup.HEALTH.groupName();
        List<Client> observers = startJoins(one.service, group, 128);
        ring.run();
        assertEquals(64, ended(observers));

        CpgSession service = two.join(group, (InternalGroupListener) (sender, message) -> {});
        form(one, two, three);
        form(two);
        form(one, two, three);

        assertFalse(service.joined().isCompletedExceptionally());
        assertEquals(64, ended(observers));
        assertEquals(65, members(three.service, group).size());
    }

    @Test
    void nodesAgreeAfterRandomJoinsLeavesAndPartitions() {
        for (int seed : Seeds.range(4, 20, 3)) {
            new GroupLimitTest().runRandomly(seed);
        }
    }

    private void runRandomly(int seed) {
        Random random = new Random(seed);
        three.software = List.of(Software.values()).get(Math.floorMod(seed, 3));
        form(one, two, three);
        List<CpgService> services =
                List.of(one.service, two.service, satellite(1001, one).service, satellite(1002, two).service);
        List<Node> nodes = new ArrayList<>(List.of(one, two, three));
        List<Client> all = new ArrayList<>();
        List<Client> open = new ArrayList<>();
        for (int step = 0; step < 80; step++) {
            Collections.shuffle(nodes, random);
            switch (random.nextInt(8)) {
                case 0, 1 -> {
                    List<Client> added = startJoins(services.get(random.nextInt(4)), "g", random.nextInt(40));
                    all.addAll(added);
                    open.addAll(added);
                }
                case 2 -> {
                    for (int i = 0; i < 10 && !open.isEmpty(); i++) {
                        open.remove(random.nextInt(open.size())).session.close();
                    }
                }
                case 3 -> {
                    int cut = 1 + random.nextInt(3);
                    ring.form(nodes.subList(0, cut).toArray(Node[]::new));
                    if (cut < 3) {
                        ring.form(nodes.subList(cut, 3).toArray(Node[]::new));
                    }
                }
                case 4 -> ring.run();
                case 5 -> ring.deliver(nodes.getFirst(), random.nextInt(50));
                default -> nodes.forEach(ring::runTasks);
            }
        }
        form(one, two, three);

        open.removeIf(client -> client.hasEnded);
        List<GroupMember> expected =
                open.stream().map(client -> client.session.self()).sorted().toList();
        assertEquals(expected, members(three.service, "g"), "seed " + seed);
        assertAllNodesSee(expected.size());
        open.forEach(client -> assertEquals(expected, client.members, "seed " + seed));
        all.forEach(client -> assertTrue(client.mostMembers <= 128, "seed " + seed));
    }
}
