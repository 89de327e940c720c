package carousel.blocks.internal.raft.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cpg.GroupMember;
import carousel.blocks.internal.raft.log.Payload.Command;
import carousel.blocks.internal.raft.log.Payload.CommandReference;
import carousel.blocks.internal.raft.log.Payload.Members;
import carousel.blocks.internal.replication.ReplicaMember;
import carousel.blocks.internal.replication.Voters;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests on their own the rules that depend only on the log's values: revisions, cluster ids, histories and sessions.
 */
class CommittedStateRulesTest {
    private static final long START_OF_2025_MILLIS = 1_735_689_600_000L;
    private static final Members MEMBER = new Members(new TreeMap<>(Map.of(new GroupMember(1, 1), 7L)));

    private static RaftEntry entry(long term, long process, long number, int content) {
        return new RaftEntry(
                term, new Command(new CommandReference(process, 0, number, false), new byte[] {(byte) content}));
    }

    private static CommittedState after(RaftEntry... log) {
        CommittedState committed = new CommittedState(LogPosition.NONE);
        Stream.of(log).forEach(committed::advance);
        return committed;
    }

    @Test
    void Z15_baseRisesWithTheClockOrElseWithTheRing() {
        assertEquals((1L << 62) + (5L << 20), Revisions.newBase(START_OF_2025_MILLIS + 5, 9, 0));
        assertEquals((1L << 62) + (9L << 32), Revisions.newBase(START_OF_2025_MILLIS, 9, 0));
        assertEquals((1L << 62) + (9L << 32), Revisions.newBase(Long.MAX_VALUE, 9, 0));
    }

    @Test
    void Z15_baseLeavesRoomAboveTheHighestKnownRevision() {
        long byClock = (1L << 62) + (5L << 20);
        assertEquals(byClock + (1 << 24), Revisions.newBase(START_OF_2025_MILLIS + 5, 0, byClock + 1));
        // The clock has gone back, so only the margin covers the entries of unreachable members.
        assertEquals(Revisions.MAX_REQUESTED - 1023 + (1L << 34), Revisions.newBase(0, 0, Revisions.MAX_REQUESTED));
    }

    @Test
    void Z15_revisionsAreExactDoublesAboveThoseOfThePreviousRelease() {
        long stored = new Revisions((1L << 62) + (5L << 20), 0).at(77);
        for (long highest : List.of(0L, stored, Revisions.MAX_REQUESTED)) {
            Revisions revisions = new Revisions(Revisions.newBase(START_OF_2025_MILLIS + 5, 9, highest), 78);
            assertTrue((double) revisions.at(78) > (double) highest);
            for (long index = 78; index < 100; index++) {
                assertEquals(revisions.at(index), (long) (double) revisions.at(index));
                assertTrue(revisions.at(index + 1) > revisions.at(index));
            }
        }
    }

    @Test
    void Z12_ofTwoOriginsExactlyOneIsTheOlder() {
        for (ClusterId younger : List.of(new ClusterId(1, 6), new ClusterId(3, 5))) {
            assertTrue(new ClusterId(2, 5).isOlderThan(younger));
            assertFalse(younger.isOlderThan(new ClusterId(2, 5)));
        }
    }

    @ParameterizedTest
    @CsvSource({"0, 0, true", "2, 5, true", "2, 4, true", "2, 6, false", "3, 4, false"})
    void Z11_onlyMembersThatWouldFollowAClusterIdCountForIt(long origin, long generation, boolean isAdmitted) {
        assertEquals(isAdmitted, new ClusterId(2, 5).admits(new ClusterId(origin, generation)));
    }

    @Test
    void Z20_checksumCoversEveryEntryOfTheTerm() {
        RaftEntry last = entry(1, 1, 1, 1);

        assertEquals(
                4,
                Stream.of(entry(1, 1, 1, 1), entry(1, 2, 1, 1), entry(1, 1, 2, 1), entry(1, 1, 1, 2))
                        .map(first -> after(first, last).checksum())
                        .distinct()
                        .count());
    }

    @Test
    void Z20_historiesContradictOnlyInTheRangeThatBothKnow() {
        TermHistory history = after(entry(1, 1, 1, 1), entry(2, 1, 1, 1)).history();
        TermHistory otherLeader = after(entry(1, 1, 1, 1), entry(2, 2, 1, 1)).history();

        assertTrue(history.contradicts(otherLeader, 2));
        assertFalse(history.contradicts(otherLeader, 1));
        assertFalse(history.contradicts(TermHistory.EMPTY.with(entry(2, 1, 1, 1), 2), 2));
        assertTrue(history.contradicts(TermHistory.EMPTY.with(entry(2, 2, 1, 1), 2), 2));
    }

    @Test
    void Z20_historyKnowsTheTermOfEachIndexInItsLast32Terms() {
        TermHistory history = after(LongStream.rangeClosed(1, 33)
                        .mapToObj(term -> entry(term, 1, 1, 1))
                        .toArray(RaftEntry[]::new))
                .history();

        assertFalse(history.contradicts(new LogPosition(9, 1)));
        assertTrue(history.contradicts(new LogPosition(9, 2)));
        assertFalse(history.contradicts(new LogPosition(9, 9)));
    }

    @Test
    void Z11_newGenerationEndsAndForgetsAllSessions() {
        CommittedState committed = after(entry(1, 1, 1, 1));
        committed.setMembers(MEMBER);
        committed.setMembers(new Members(new TreeMap<>(Map.of(new GroupMember(2, 1), 8L))));
        assertFalse(committed.setConfiguration(VoterConfiguration.NONE.withChanging(true)));

        assertTrue(committed.setConfiguration(
                new VoterConfiguration(new ClusterId(1, 2), Revisions.NONE, Voters.NONE, new TreeMap<>(), false, 0)));

        assertNull(committed.latestSession(7));
        assertNull(committed.latestSession(8));
    }

    @Test
    void Z13_remembersTheLast1024DepartedSessions() {
        CommittedState committed = after(entry(1, 1, 1, 1));

        for (long process = 1; process <= 1026; process++) {
            committed.setMembers(new Members(new TreeMap<>(Map.of(new GroupMember(1, 1), process))));
        }

        assertNull(committed.latestSession(1));
        assertNotNull(committed.latestSession(2));
    }

    @Test
    void Z13_returningProcessGetsANewIncarnationButKeepsItsNumbersAlsoInASnapshot() {
        CommittedState committed = after(entry(1, 1, 1, 1));
        assertTrue(committed.setMembers(MEMBER));
        assertFalse(committed.setMembers(MEMBER));
        assertNotNull(committed.admit(new CommandReference(7, 1, 1, true)));
        committed.setMembers(new Members(new TreeMap<>()));
        committed.advance(entry(1, 1, 1, 1));

        CommittedState copy = CommittedState.decode(committed.encode());
        copy.setMembers(MEMBER);

        assertNull(copy.admit(new CommandReference(7, 2, 1, true)));
        assertNull(copy.admit(new CommandReference(7, 1, 2, true)));
        assertNotNull(copy.admit(new CommandReference(7, 2, 2, false)));
    }

    @Test
    void Z13_snapshotKeepsTheCurrentSessions() {
        CommittedState committed = after(entry(1, 1, 1, 1));
        committed.setMembers(MEMBER);
        assertNotNull(committed.admit(new CommandReference(7, 1, 1, true)));

        CommittedState copy = CommittedState.decode(committed.encode());

        assertNull(copy.admit(new CommandReference(7, 1, 1, true)));
        assertNotNull(copy.admit(new CommandReference(7, 1, 2, false)));
        assertEquals(List.of(committed.checksum(), committed.history()), List.of(copy.checksum(), copy.history()));
    }

    @Test
    void Z13_processAtAnotherAddressHasAnotherSession() {
        CommittedState committed = after(entry(1, 1, 1, 1));
        committed.setMembers(MEMBER);
        committed.advance(entry(1, 1, 1, 1));

        committed.setMembers(new Members(new TreeMap<>(Map.of(new GroupMember(1, 2), 7L))));

        assertEquals(List.of(new ReplicaMember(new GroupMember(1, 2), 2)), committed.members());
    }
}
