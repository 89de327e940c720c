package carousel.blocks.internal.objects;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;

import carousel.api.cpg.GroupMember;
import carousel.blocks.internal.objects.LockQueue.Ticket;
import carousel.blocks.internal.replication.ReplicaMember;
import carousel.common.wire.Decoder;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests on its own each rule by which a lock has one holder, and its fencing token identifies one grant. */
class LockRulesTest {
    private static final Ticket FIRST = ticket(1, 10);
    private static final Ticket SECOND = ticket(2, 10);
    private static final Ticket THIRD = ticket(3, 10);

    /** The first ticket holds this lock with the token 100. */
    private final LockQueue queue =
            LockQueue.FREE.with(FIRST, 100).with(SECOND, 101).with(THIRD, 102);

    private static Ticket ticket(int node, long incarnation) {
        return new Ticket(5, new ReplicaMember(new GroupMember(node, 1), incarnation));
    }

    private static boolean isWrittenIfHeld(LockQueue lock, long token) {
        TransactionCommand command = new TransactionCommand(Long.MAX_VALUE);
        command.set("table", "key", new byte[1]);
        command.ifHeld("lock", token);
        Decoder steps = new Decoder(command.toBuffer().position(1 + Long.BYTES));
        TransactionCommand.Context context = new TransactionCommand.Context(FIRST.member(), 200, true);
        return TransactionCommand.evaluate(SharedState.EMPTY.withLock("lock", lock), context, steps, (table, key) -> {})
                != null;
    }

    @Test
    void requestsWaitInTheirOrderAndOnlyOnce() {
        assertEquals(
                List.of(FIRST, SECOND, THIRD),
                queue.with(SECOND, 103).with(FIRST, 104).tickets());
        assertEquals(100, queue.token());
    }

    @Test
    void nextHolderGetsTheRevisionOfTheReleaseAsItsToken() {
        LockQueue next = queue.without(FIRST, 103);

        assertEquals(List.of(SECOND, THIRD), next.tickets());
        assertEquals(103, next.token());
    }

    @Test
    void releaseOfAWaiterOrOfAnotherSessionLeavesTheGrant() {
        LockQueue next = queue.without(SECOND, 103).without(ticket(1, 9), 104).without(ticket(3, 9), 105);

        assertEquals(List.of(FIRST, THIRD), next.tickets());
        assertEquals(100, next.token());
    }

    @Test
    void departureRemovesHoldersAndWaitersAlike() {
        assertEquals(
                List.of(THIRD),
                queue.withoutAll(ticket -> !ticket.equals(THIRD), 103).tickets());
        assertNull(queue.withoutAll(ticket -> true, 103).holder());
    }

    @ParameterizedTest
    @CsvSource({"99, false", "100, true", "101, false"})
    void ifHeldAcceptsOnlyTheTokenOfTheCurrentGrant(long token, boolean isWritten) {
        assertEquals(isWritten, isWrittenIfHeld(queue, token));
    }

    @Test
    void ifHeldFailsForAFreeLock() {
        assertFalse(isWrittenIfHeld(LockQueue.FREE, 0));
    }
}
