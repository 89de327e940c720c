package carousel.service.satellite.internal.roster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itest.doubles.ManualLoop;
import carousel.itest.doubles.Seeds;
import carousel.itest.doubles.SimulatedGroup;
import carousel.service.satellite.internal.config.Satellite;
import carousel.service.satellite.internal.roster.RosterMessage.Kind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Runs the rosters of several parents on a simulated group. {@code ./carousel explore parents} runs new seeds. */
class ParentGroupTest {
    private static final int PARENTS = 4;
    private static final SortedMap<Integer, Satellite> SATELLITES =
            TestRosters.of(1, 8).satellites();

    private final List<Parent> parents = new ArrayList<>();
    private SimulatedGroup group = new SimulatedGroup(1, PARENTS);

    /** Follows its roster as the real parent does. Every partition can reach every satellite. */
    private final class Parent implements ParentGroup.Owner {
        final int id;
        final ManualLoop loop = new ManualLoop();
        final Roster roster = new Roster(SATELLITES);
        final Set<Integer> held = new TreeSet<>();
        final ParentGroup membership;
        boolean isDraining;

        Parent(int id) {
            this.id = id;
            membership = new ParentGroup(id, loop, group.cpg(id), roster, this);
        }

        @Override
        public Collection<Integer> held() {
            return held;
        }

        @Override
        public boolean isDraining() {
            return isDraining;
        }

        @Override
        public void requestReceived(RosterMessage request) {
            if (request.kind() == Kind.MOVE && request.argument() != id) {
                request.satellites().forEach(satellite -> release(satellite, request.argument()));
            } else if ((request.kind() == Kind.DRAIN || request.kind() == Kind.RESUME) && request.argument() == id) {
                isDraining = request.kind() == Kind.DRAIN;
                if (isDraining) {
                    List.copyOf(held).forEach(satellite -> release(satellite, 0));
                }
            }
        }

        @Override
        public void changed() {
            Set<Integer> assigned = roster.of(id);
            if (isActive()) {
                List.copyOf(held).stream()
                        .filter(satellite -> !assigned.contains(satellite))
                        .forEach(satellite -> release(satellite, 0));
            }
        }

        boolean isActive() {
            return roster.isComplete() && roster.isParent(id);
        }

        void release(int satellite, int next) {
            if (held.remove(satellite)) {
                membership.send(Kind.RELEASED, next, satellite);
            }
        }

        void connect(int satellite) {
            if (isActive() && roster.of(id).contains(satellite) && held.add(satellite)) {
                membership.send(Kind.HELD, 0, satellite);
            }
        }
    }

    private void start(long seed) {
        group = new SimulatedGroup(seed, PARENTS);
        parents.clear();
        IntStream.rangeClosed(1, PARENTS).forEach(id -> parents.add(new Parent(id)));
    }

    private void deliverAll() {
        do {
            parents.forEach(parent -> parent.loop.run());
        } while (group.step());
    }

    /** Lets all parents rejoin and connect, and checks the rosters before and after they connect. */
    private void converge() {
        for (int round = 0; round < 3; round++) {
            deliverAll();
            parents.forEach(parent -> parent.loop.advanceMillis(1000));
            deliverAll();
            assertRostersAgree();
            parents.forEach(parent -> SATELLITES.keySet().forEach(parent::connect));
        }
        deliverAll();
        for (Parent parent : parents) {
            assertEquals(SATELLITES.keySet(), parent.roster.holders().keySet());
            assertEquals(parent.held, parent.roster.of(parent.id), "satellites of " + parent.id);
        }
    }

    private void assertRostersAgree() {
        for (Parent parent : parents) {
            assertTrue(parent.isActive());
            assertEquals(group.ring(parent.id), List.copyOf(parent.roster.parents()));
            for (int id : group.ring(parent.id)) {
                Parent other = parents.get(id - 1);
                assertEquals(other.roster.holders(), parent.roster.holders());
                assertEquals(other.roster.of(id), parent.roster.of(id), "assignment of " + id);
                assertEquals(other.isDraining, parent.roster.isDraining(id), "draining of " + id);
            }
        }
    }

    @Test
    void rejoinsAfterItsSessionEnds() {
        start(1);
        converge();
        Parent first = parents.get(0);
        Set<Integer> before = Set.copyOf(first.held);
        group.endSessions(1, "the backlog is too large");
        deliverAll();
        assertFalse(first.roster.isComplete());
        assertEquals(Set.of(2, 3, 4), parents.get(1).roster.parents());

        converge();
        assertEquals(Set.of(1, 2, 3, 4), parents.get(1).roster.parents());
        assertEquals(before, first.held, "no other parent has taken them in the meantime");
    }

    @Test
    void doesNotRejoinAfterItIsClosed() {
        start(1);
        converge();
        group.endSessions(1, "the backlog is too large");
        deliverAll();
        parents.get(0).membership.close();
        parents.get(0).loop.advanceMillis(1000);
        deliverAll();
        assertEquals(List.of(), group.sessions(1));
    }

    @Test
    void rostersOfAPartitionAgreeAfterRandomFailures() {
        for (int seed : Seeds.range(0, 200)) {
            start(seed);
            Random random = new Random(seed);
            try {
                for (int step = 1; step <= 120; step++) {
                    disturb(random);
                    for (int i = random.nextInt(30); i > 0; i--) {
                        group.step();
                        parents.get(random.nextInt(PARENTS)).loop.advanceMillis(random.nextInt(50));
                    }
                    if (step % 30 == 0) {
                        converge();
                    }
                }
            } catch (AssertionError e) {
                throw new AssertionError("Seed " + seed + ": " + e.getMessage(), e);
            }
        }
    }

    private void disturb(Random random) {
        Parent parent = parents.get(random.nextInt(PARENTS));
        int satellite = TestRosters.FIRST + random.nextInt(SATELLITES.size());
        int target = 1 + random.nextInt(PARENTS);
        switch (random.nextInt(20)) {
            case 0 -> group.partition(random.ints(2, 1, PARENTS + 1).boxed().collect(Collectors.toSet()));
            case 1 -> group.heal();
            case 2 -> group.endSessions(parent.id, "the backlog is too large");
            case 3 -> {
                group.crash(parent.id);
                group.restart(parent.id);
                parents.set(parent.id - 1, new Parent(parent.id));
            }
            case 4 -> parent.membership.send(RosterMessage.of(Kind.DRAIN, target, List.of()));
            case 5 -> parent.membership.send(RosterMessage.of(Kind.RESUME, target, List.of()));
            case 6 -> parent.membership.send(Kind.MOVE, target, satellite);
            case 7 -> parent.membership.send(Kind.UNABLE, 0, satellite);
            case 8 -> parent.membership.sendState(); // a reload
            case 9, 10 -> parent.release(satellite, 0);
            default -> SATELLITES.keySet().forEach(parent::connect);
        }
    }
}
