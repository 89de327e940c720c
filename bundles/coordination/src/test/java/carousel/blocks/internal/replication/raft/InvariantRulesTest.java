package carousel.blocks.internal.replication.raft;

import static carousel.blocks.internal.replication.raft.ScriptedMember.STAMP_BASE;
import static carousel.blocks.internal.replication.raft.ScriptedMember.entry;
import static carousel.blocks.internal.replication.raft.ScriptedMember.first;
import static carousel.blocks.internal.replication.raft.ScriptedMember.seats;
import static carousel.blocks.internal.replication.raft.ScriptedMember.stored;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.blocks.SimulatedThreads;
import carousel.blocks.internal.replication.Environment;
import carousel.blocks.internal.replication.ReplicaHost;
import carousel.blocks.internal.replication.ReplicaSettings;
import carousel.blocks.internal.replication.ReplicaStatus.State;
import carousel.blocks.internal.replication.Voters;
import carousel.blocks.internal.replication.log.Invariants;
import carousel.blocks.internal.replication.log.Stamps;
import java.lang.reflect.Proxy;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a member stops before it stores something that violates an invariant. */
class InvariantRulesTest {
    private final ScriptedMember member = stored(2, 1, first(3), entry(2)).start(2, 3);

    private void assertStopped(String fact, String terms) {
        assertEquals(State.FAILED, member.status().state());
        String reason = member.status().reason();
        assertTrue(reason.contains("an invariant of Raft is violated: " + fact + "."), reason);
        assertEquals(terms, member.terms());
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 4})
    void termsNeitherFallAlongTheLogNorExceedTheCurrentOne(long term) {
        member.peer(2).lead(3).append(2, 2, 3, entry(term));

        assertStopped("entry 3 has the term " + term + ", expected 2 to 3", "1 2");
    }

    @Test
    void fencingTokensNeverFall() {
        member.peer(2).lead(3).appendAndCommit(seats(3).withStamps(new Stamps(7, 0)));

        assertStopped("entry 3 would lower the base of the fencing tokens from " + STAMP_BASE + " to 7", "1 2");
    }

    @Test
    void termHasOneLeader() {
        member.elect();

        member.peer(2).append(2, 2, 0, entry(3));

        assertStopped("node 2 also leads the term 3", "1 2 3");
    }

    /** No message can cause the remaining violations, so this test calls the methods as a bug would. */
    private static void assertRejected(String fact, Consumer<Consensus> bug) {
        Environment environment = new SimulatedThreads(new Random(1)).newProcess(1 << 20);
        ReplicaSettings settings = ReplicaSettings.of("rules", Voters.NONE, Runnable::run);
        Consensus consensus = new Consensus(
                settings,
                new Journal(rule -> {}),
                environment,
                idle(ReplicaHost.class),
                idle(Consensus.Listener.class));
        consensus.enterTerm(2, () -> {});
        consensus.append(entry(1));
        consensus.append(entry(2));

        String message = String.valueOf(assertThrows(Invariants.Violation.class, () -> bug.accept(consensus))
                .getMessage());
        assertTrue(message.contains(fact), message);
    }

    private static <T> T idle(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (self, method, arguments) -> null));
    }

    @Test
    void termNeverGoesBack() {
        assertRejected("the term would go back from 2 to 1", consensus -> consensus.enterTerm(1, () -> {}));
    }

    @Test
    void matchedEntriesAreNeverRemoved() {
        assertRejected("the matched index 2 is after the last kept index 1", consensus -> consensus.truncate(2));
    }

    @Test
    void onlyMatchedEntriesAreCommitted() {
        assertRejected("the commit index 3 is after the matched index 2", consensus -> consensus.commit(3));
    }

    @Test
    void onlyEntriesInTheLogAreAcknowledged() {
        assertRejected("the matched index 3 is after the last index 2", consensus -> {
            consensus.matched(3);
            consensus.syncAndAcknowledge();
        });
    }
}
