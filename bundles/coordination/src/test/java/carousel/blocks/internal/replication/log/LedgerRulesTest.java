package carousel.blocks.internal.replication.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cpg.GroupMember;
import carousel.blocks.internal.replication.ReplicaMember;
import carousel.blocks.internal.replication.Voters;
import carousel.blocks.internal.replication.log.Payload.Command;
import carousel.blocks.internal.replication.log.Payload.CommandReference;
import carousel.blocks.internal.replication.log.Payload.Members;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests on their own the rules that depend only on the log's values: stamps, lineages, histories and sessions. */
class LedgerRulesTest {
    private static final long START_OF_2025_MILLIS = 1_735_689_600_000L;
    private static final Members MEMBER = new Members(new TreeMap<>(Map.of(new GroupMember(1, 1), 7L)));

    private static RaftEntry entry(long term, long process, long number, int content) {
        return new RaftEntry(
                term, new Command(new CommandReference(process, 0, number, false), new byte[] {(byte) content}));
    }

    private static RaftLedger after(RaftEntry... log) {
        RaftLedger ledger = new RaftLedger(LogPosition.NONE);
        Stream.of(log).forEach(ledger::advance);
        return ledger;
    }

    @Test
    void Z15_baseRisesWithTheClockOrElseWithTheRing() {
        assertEquals((1L << 62) + (5L << 20), Stamps.newBase(START_OF_2025_MILLIS + 5, 9, 0));
        assertEquals((1L << 62) + (9L << 32), Stamps.newBase(START_OF_2025_MILLIS, 9, 0));
        assertEquals((1L << 62) + (9L << 32), Stamps.newBase(Long.MAX_VALUE, 9, 0));
    }

    @Test
    void Z15_baseLeavesRoomAboveTheHighestKnownStamp() {
        long byClock = (1L << 62) + (5L << 20);
        assertEquals(byClock + (1 << 24), Stamps.newBase(START_OF_2025_MILLIS + 5, 0, byClock + 1));
        // The clock has gone back, so only the margin covers the entries of unreachable members.
        assertEquals(Stamps.MAX_REQUESTED - 1023 + (1L << 34), Stamps.newBase(0, 0, Stamps.MAX_REQUESTED));
    }

    @Test
    void Z15_stampsAreExactDoublesAboveThoseOfThePreviousRelease() {
        long stored = new Stamps((1L << 62) + (5L << 20), 0).at(77);
        for (long highest : List.of(0L, stored, Stamps.MAX_REQUESTED)) {
            Stamps stamps = new Stamps(Stamps.newBase(START_OF_2025_MILLIS + 5, 9, highest), 78);
            assertTrue((double) stamps.at(78) > (double) highest);
            for (long index = 78; index < 100; index++) {
                assertEquals(stamps.at(index), (long) (double) stamps.at(index));
                assertTrue(stamps.at(index + 1) > stamps.at(index));
            }
        }
    }

    @Test
    void Z12_ofTwoOriginsExactlyOneIsTheOlder() {
        for (Lineage younger : List.of(new Lineage(1, 6), new Lineage(3, 5))) {
            assertTrue(new Lineage(2, 5).isOlderThan(younger));
            assertFalse(younger.isOlderThan(new Lineage(2, 5)));
        }
    }

    @ParameterizedTest
    @CsvSource({"0, 0, true", "2, 5, true", "2, 4, true", "2, 6, false", "3, 4, false"})
    void Z11_onlyMembersThatWouldFollowALineageCountForIt(long origin, long generation, boolean isAdmitted) {
        assertEquals(isAdmitted, new Lineage(2, 5).admits(new Lineage(origin, generation)));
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
        RaftLedger ledger = after(entry(1, 1, 1, 1));
        ledger.setMembers(MEMBER);
        ledger.setMembers(new Members(new TreeMap<>(Map.of(new GroupMember(2, 1), 8L))));
        assertFalse(ledger.setConfiguration(VoterConfiguration.NONE.withChanging(true)));

        assertTrue(ledger.setConfiguration(
                new VoterConfiguration(new Lineage(1, 2), Stamps.NONE, Voters.NONE, new TreeMap<>(), false, 0)));

        assertNull(ledger.latestSession(7));
        assertNull(ledger.latestSession(8));
    }

    @Test
    void Z13_ledgerRemembersTheLast1024DepartedSessions() {
        RaftLedger ledger = after(entry(1, 1, 1, 1));

        for (long process = 1; process <= 1026; process++) {
            ledger.setMembers(new Members(new TreeMap<>(Map.of(new GroupMember(1, 1), process))));
        }

        assertNull(ledger.latestSession(1));
        assertNotNull(ledger.latestSession(2));
    }

    @Test
    void Z13_returningProcessGetsANewIncarnationButKeepsItsNumbersAlsoInASnapshot() {
        RaftLedger ledger = after(entry(1, 1, 1, 1));
        assertTrue(ledger.setMembers(MEMBER));
        assertFalse(ledger.setMembers(MEMBER));
        assertNotNull(ledger.admit(new CommandReference(7, 1, 1, true)));
        ledger.setMembers(new Members(new TreeMap<>()));
        ledger.advance(entry(1, 1, 1, 1));

        RaftLedger copy = RaftLedger.decode(ledger.encode());
        copy.setMembers(MEMBER);

        assertNull(copy.admit(new CommandReference(7, 2, 1, true)));
        assertNull(copy.admit(new CommandReference(7, 1, 2, true)));
        assertNotNull(copy.admit(new CommandReference(7, 2, 2, false)));
    }

    @Test
    void Z13_snapshotKeepsTheCurrentSessions() {
        RaftLedger ledger = after(entry(1, 1, 1, 1));
        ledger.setMembers(MEMBER);
        assertNotNull(ledger.admit(new CommandReference(7, 1, 1, true)));

        RaftLedger copy = RaftLedger.decode(ledger.encode());

        assertNull(copy.admit(new CommandReference(7, 1, 1, true)));
        assertNotNull(copy.admit(new CommandReference(7, 1, 2, false)));
        assertEquals(List.of(ledger.checksum(), ledger.history()), List.of(copy.checksum(), copy.history()));
    }

    @Test
    void Z13_processAtAnotherAddressHasAnotherSession() {
        RaftLedger ledger = after(entry(1, 1, 1, 1));
        ledger.setMembers(MEMBER);
        ledger.advance(entry(1, 1, 1, 1));

        ledger.setMembers(new Members(new TreeMap<>(Map.of(new GroupMember(1, 2), 7L))));

        assertEquals(List.of(new ReplicaMember(new GroupMember(1, 2), 2)), ledger.members());
    }
}
