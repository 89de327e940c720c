package carousel.service.satellite.internal;

import static carousel.service.satellite.internal.ParentCluster.FIRST;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.ServiceId;
import carousel.api.internal.ServiceOffer;
import carousel.api.internal.ServiceReport;
import carousel.api.internal.diagnosis.Problem;
import carousel.satellite.link.LinkSecurity.Standing;
import carousel.service.satellite.internal.ParentCluster.Fault;
import carousel.service.satellite.internal.roster.RosterMessage.Kind;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Leads from the faults of the network to the parents' offers and problems, and compares them with a real failover. */
class ParentOfferTest {
    private static final List<Integer> PARENTS = List.of(1, 2, 3);

    /** Starts node 1, which takes all satellites and keeps them. */
    private static ParentCluster startFirst(int satellites) {
        ParentCluster cluster = new ParentCluster(3, satellites);
        cluster.set("satellites.rebalance", "no");
        cluster.start(1);
        cluster.runSeconds(5);
        assertEquals(satellites, cluster.parent(1).admitted.size());
        return cluster;
    }

    private static ParentCluster startAll(int satellites) {
        ParentCluster cluster = startFirst(satellites);
        cluster.start(2, 3);
        cluster.runSeconds(5);
        return cluster;
    }

    private static List<Integer> warningParents(ParentCluster cluster) {
        return PARENTS.stream()
                .filter(id -> !cluster.parent(id).report().own().isEmpty())
                .toList();
    }

    private static void assertHealthy(ParentCluster cluster) {
        assertEquals(List.of(), warningParents(cluster));
        PARENTS.forEach(id -> assertTrue(cluster.mayStop(id), "node " + id + " may stop"));
    }

    private static List<String> texts(List<Problem> problems) {
        return problems.stream()
                .map(problem -> problem.severity() + " " + problem.kind() + " " + problem.message())
                .toList();
    }

    static Stream<Arguments> brokenSpares() {
        return Stream.of(Fault.values())
                .filter(fault -> fault != Fault.NONE)
                .flatMap(fault -> Stream.of(List.of(2), List.of(3), List.of(2, 3))
                        .flatMap(broken -> Stream.of(1, 100).map(count -> Arguments.of(fault, broken, count))));
    }

    @ParameterizedTest
    @MethodSource("brokenSpares")
    void predictionComesTrue(Fault fault, List<Integer> broken, int count) {
        ParentCluster cluster = startFirst(count);
        cluster.faults = (parent, satellite) -> broken.contains(parent) ? fault : Fault.NONE;
        cluster.start(2, 3);
        boolean hasSuccessor = broken.size() == 1;
        cluster.runSeconds(20, () -> assertTrue(hasSuccessor || !cluster.mayStop(1)));
        cluster.runSeconds(30, () -> {
            assertEquals(hasSuccessor, cluster.mayStop(1));
            assertEquals(broken, warningParents(cluster));
        });

        int brokenId = broken.get(0);
        cluster.crash(1);
        cluster.runSeconds(1);
        assertEquals(0, cluster.parent(brokenId).admitted.size());
        assertEquals(
                hasSuccessor ? count : 0, cluster.parent(5 - brokenId).admitted.size());
    }

    @ParameterizedTest
    @MethodSource("brokenSpares")
    void warningEndsWithItsCause(Fault fault, List<Integer> broken, int count) {
        ParentCluster cluster = startFirst(count);
        cluster.faults = (parent, satellite) -> broken.contains(parent) ? fault : Fault.NONE;
        cluster.start(2, 3);
        cluster.runSeconds(30);
        assertEquals(broken, warningParents(cluster));
        cluster.faults = (parent, satellite) -> Fault.NONE;
        cluster.runSeconds(30);
        assertHealthy(cluster);
    }

    @Test
    void namesTheFirstSatellitesAndTheCause() {
        ParentCluster cluster = startFirst(7);
        cluster.faults = (parent, satellite) -> parent == 2 && satellite > FIRST ? Fault.REFUSED : Fault.NONE;
        cluster.start(2, 3);
        cluster.runSeconds(15);
        String text = " cannot connect to 6 satellites: s-2, s-3, s-4, s-5, s-6 and others. The last attempt for s-2"
                + " failed: Connection refused.";
        assertEquals(
                new ServiceOffer(
                        ServiceId.SATELLITES, 0, false, true, Set.of(1002, 1003, 1004, 1005, 1006, 1007), "It" + text),
                cluster.parent(2).offer());
        assertEquals(
                List.of("WARNING satellites_unreachable The node" + text),
                texts(cluster.parent(2).report().own()));
        assertEquals(
                ServiceOffer.usable(ServiceId.SATELLITES, 0, false),
                cluster.parent(1).offer());
    }

    @Test
    void sparesThatReachDifferentSatellitesAreEnoughTogether() {
        ParentCluster cluster = startFirst(100);
        cluster.faults = (parent, satellite) -> parent == 2 + satellite % 2 ? Fault.REFUSED : Fault.NONE;
        cluster.start(2, 3);
        cluster.runSeconds(20);
        assertTrue(cluster.mayStop(1));
        cluster.crash(1);
        cluster.runSeconds(10);
        assertEquals(50, cluster.parent(2).admitted.size());
        assertEquals(50, cluster.parent(3).admitted.size());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5, 10, 14})
    void noticesWithin20SecondsThatSpareConnectionsHaveFallenSilent(int delaySeconds) {
        ParentCluster cluster = startAll(1);
        cluster.runSeconds(delaySeconds);
        assertHealthy(cluster);
        cluster.faults = (parent, satellite) -> parent == 1 ? Fault.NONE : Fault.DROPPED;
        cluster.runSeconds(20);
        assertFalse(cluster.mayStop(1));
        cluster.runSeconds(12);
        assertEquals(List.of(2, 3), warningParents(cluster));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void otherParentStepsInForOneThatBreaksLater(int broken) {
        ParentCluster cluster = startAll(100);
        cluster.faults = (parent, satellite) -> parent == broken ? Fault.DROPPED : Fault.NONE;
        cluster.runSeconds(30);
        assertEquals(100, cluster.parent(broken).offer().missingParts().size());
        assertTrue(cluster.mayStop(1));
        assertEquals(
                new Connections.StandbyCount(100, 100),
                cluster.parent(5 - broken).connections().standbyCount());
    }

    @Test
    void silentSatellitesDoNotKeepOthersFromBeingTested() {
        ParentCluster cluster = startFirst(200);
        int last = FIRST + 199;
        cluster.faults = (parent, satellite) -> parent == 1 || satellite == last ? Fault.NONE : Fault.DROPPED;
        cluster.start(2);
        cluster.runSeconds(45);
        assertEquals(199, cluster.parent(2).offer().missingParts().size());
    }

    @Test
    void changedCredentialsEndTheEvidenceImmediately() {
        ParentCluster cluster = startAll(1);
        cluster.faults = (parent, satellite) -> parent == 1 ? Fault.NONE : Fault.WRONG_SECRET;
        Stream.of(2, 3).forEach(id -> cluster.parent(id).changeCredentials(Standing.WITHDRAWN));
        assertFalse(cluster.mayStop(1));
    }

    @Test
    void healthyClusterIsOkSoonAndKeepsOneSpareConnectionForMostSatellites() {
        ParentCluster cluster = new ParentCluster(3, 300);
        cluster.start(1, 2, 3);
        cluster.runSeconds(6);
        assertHealthy(cluster);
        cluster.runSeconds(5);
        int attempts =
                PARENTS.stream().mapToInt(id -> cluster.parent(id).attempts).sum();
        cluster.reload();
        cluster.runSeconds(60, () -> assertHealthy(cluster));
        assertEquals(2 * 300 + 16, cluster.openConnections());
        assertEquals(
                attempts,
                PARENTS.stream().mapToInt(id -> cluster.parent(id).attempts).sum());
    }

    @Test
    void staysOkDuringASpread() {
        ParentCluster cluster = new ParentCluster(3, 300);
        cluster.start(1);
        cluster.runSeconds(5);
        cluster.start(2);
        cluster.runSeconds(5);
        cluster.start(3);
        cluster.runSeconds(1);
        cluster.parent(1).submit(Kind.SPREAD, 0);
        cluster.runSeconds(60, () -> assertHealthy(cluster));
        PARENTS.forEach(id -> assertEquals(100, cluster.parent(id).admitted.size()));
        assertEquals(2 * 300 + 16, cluster.openConnections());
    }

    @ParameterizedTest
    @CsvSource({"REFUSED, true", "DROPPED, false"})
    void satelliteThatIsSwitchedOffForbidsNoStopAndBlamesNoParent(Fault fault, boolean hangsUp) {
        ParentCluster cluster = startAll(2);
        cluster.faults = (parent, satellite) -> satellite == FIRST ? fault : Fault.NONE;
        if (hangsUp) {
            cluster.hangUp(FIRST);
        }
        cluster.runSeconds(7, () -> assertEquals(List.of(), warningParents(cluster)));
        cluster.runSeconds(60, () -> assertHealthy(cluster));
        assertEquals(
                List.of("WARNING satellites_lost 1 of 2 satellites has no parent: s-1."),
                texts(cluster.parent(2).report().shared()));

        cluster.faults = (parent, satellite) -> Fault.NONE;
        cluster.runSeconds(20, () -> assertEquals(List.of(), warningParents(cluster)));
        assertEquals(List.of(), cluster.parent(2).report().shared());
        assertHealthy(cluster);
    }

    @ParameterizedTest
    @CsvSource({"999, WARNING", "1000, CRITICAL"})
    void manyLostSatellitesAreOneProblem(int lost, String severity) {
        ParentCluster cluster = new ParentCluster(1, 1000);
        cluster.faults = (parent, satellite) -> satellite < FIRST + lost ? Fault.REFUSED : Fault.NONE;
        cluster.start(1);
        cluster.runSeconds(20);
        assertEquals(
                List.of(severity + " satellites_lost " + lost
                        + " of 1000 satellites have no parent: s-1, s-2, s-3, s-4, s-5 and others."),
                texts(cluster.parent(1).report().shared()));
    }

    @Test
    void drainedParentIsASuccessorOnlyIfNoOtherParentIsLeft() {
        ParentCluster cluster = startAll(1);
        cluster.parent(1).submit(Kind.DRAIN, 2);
        cluster.runSeconds(5);
        assertEquals(
                ServiceOffer.unusable(ServiceId.SATELLITES, 0, false, "It is drained."),
                cluster.parent(2).offer());
        cluster.parent(1).submit(Kind.DRAIN, 3);
        cluster.runSeconds(5);
        assertHealthy(cluster);
        cluster.crash(1);
        cluster.runSeconds(2);
        assertEquals(
                1,
                cluster.parent(2).admitted.size() + cluster.parent(3).admitted.size());
    }

    @Test
    void drainedParentsAreNoSuccessorsWhileOneOfThemIsBroken() {
        ParentCluster cluster = startAll(1);
        cluster.parent(1).submit(Kind.DRAIN, 2);
        cluster.parent(1).submit(Kind.DRAIN, 3);
        cluster.faults = (parent, satellite) -> parent == 2 ? Fault.DROPPED : Fault.NONE;
        cluster.runSeconds(60);
        assertFalse(cluster.mayStop(1));
        assertTrue(cluster.mayStop(2));
        cluster.faults = (parent, satellite) -> Fault.NONE;
        cluster.runSeconds(30);
        assertTrue(cluster.mayStop(1));
    }

    @Test
    void startingNodeIsNoSuccessor() {
        ParentCluster cluster = startFirst(1);
        ServiceOffer starting = ServiceOffer.unusable(ServiceId.SATELLITES, 0, false, "It is not a parent yet.");
        cluster.start(2);
        assertEquals(starting, cluster.parent(2).offer());
        cluster.parent(2).hasCredentials = false;
        cluster.runSeconds(5);
        assertEquals(starting, cluster.parent(2).offer());
    }

    @Test
    void nodeWithoutCredentialsWarnsAndOffersNothing() {
        ParentCluster cluster = startFirst(1);
        cluster.start(2);
        cluster.parent(2).service.missing();
        ServiceReport report = cluster.parent(2).report();
        assertEquals(List.of(), report.offers());
        assertEquals(
                List.of("satellites_unreachable"),
                report.own().stream().map(Problem::kind).toList());
    }

    @Test
    void parentThatTheSatelliteDoesNotPreferCausesNoWarning() {
        ParentCluster cluster = new ParentCluster(3, 1);
        cluster.set("satellites.s.parents", "1 2");
        cluster.faults = (parent, satellite) -> parent == 3 ? Fault.REFUSED : Fault.NONE;
        cluster.start(1, 2, 3);
        cluster.runSeconds(30);
        assertHealthy(cluster);
        assertEquals(Set.of(FIRST), cluster.parent(3).offer().missingParts());
    }

    @Test
    void witnessCausesNoWarning() {
        ParentCluster cluster = new ParentCluster(3, 1);
        cluster.start(2, 3);
        cluster.runSeconds(5);
        cluster.set("nodelist.node.0.witness", "yes");
        cluster.faults = (parent, satellite) -> parent == 1 ? Fault.REFUSED : Fault.NONE;
        cluster.start(1);
        cluster.runSeconds(30);
        assertHealthy(cluster);
        assertEquals(Set.of(FIRST), cluster.parent(1).offer().missingParts());
        cluster.parent(1).service.missing();
        assertEquals(ServiceReport.NONE, cluster.parent(1).report());
    }

    @Test
    void reportIsEmptyWithoutSatellites() {
        ParentCluster cluster = new ParentCluster(1, 0);
        cluster.start(1);
        assertEquals(ServiceReport.NONE, cluster.parent(1).report());
    }

    @Test
    void reportIsEmptyAfterTheLastSatelliteIsRemoved() {
        ParentCluster cluster = startAll(1);
        cluster.removeSatellites();
        cluster.reload();
        cluster.runSeconds(1);
        IntStream.rangeClosed(1, 3)
                .forEach(id ->
                        assertEquals(ServiceReport.NONE, cluster.parent(id).report()));
    }
}
