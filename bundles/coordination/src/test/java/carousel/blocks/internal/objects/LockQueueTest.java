package carousel.blocks.internal.objects;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cpg.GroupMember;
import carousel.blocks.internal.objects.LockQueue.Ticket;
import carousel.blocks.internal.replication.ReplicaMember;
import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class LockQueueTest {
    private static Ticket ticket(long number, int node) {
        return new Ticket(number, new ReplicaMember(new GroupMember(node, 1), 1));
    }

    @Test
    void behavesLikeAList() {
        Random random = new Random(1);
        List<Ticket> expected = new ArrayList<>();
        LockQueue queue = LockQueue.FREE;
        long token = 0;
        for (long revision = 1; revision <= 5000; revision++) {
            Ticket ticket = ticket(random.nextInt(40), random.nextInt(3));
            Ticket holder = queue.holder();
            assertEquals(expected.contains(ticket), queue.contains(ticket));
            int choice = random.nextInt(100);
            if (choice < 60) {
                queue = queue.with(ticket, revision);
                if (!expected.contains(ticket)) {
                    expected.add(ticket);
                }
            } else if (choice < 85) {
                queue = queue.without(ticket, revision);
                expected.remove(ticket);
            } else if (choice < 99) {
                queue = queue.withoutHolder(revision);
                expected.remove(holder);
            } else {
                queue = queue.withoutAll(other -> other.member().equals(ticket.member()), revision);
                expected.removeIf(other -> other.member().equals(ticket.member()));
            }
            token = expected.isEmpty() ? 0 : expected.get(0).equals(holder) ? token : revision;
            assertEquals(expected, queue.tickets());
            assertEquals(token, queue.token());
        }
    }

    /** The allocated bytes stand for the work, because they do not depend on the machine's load. */
    @Test
    void workPerTicketHardlyGrowsWithTheQueue() {
        long few = allocatedBytes(1000);
        long many = allocatedBytes(10_000);
        assertTrue(many < 20 * few, few + " bytes for 1,000 tickets, and " + many + " for 10,000");
    }

    private static long allocatedBytes(int tickets) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        LockQueue queue = LockQueue.FREE;
        for (int i = 0; i < tickets; i++) {
            queue = queue.with(ticket(i, 1), 1);
        }
        for (int i = 0; i < tickets / 2; i++) {
            queue = queue.without(ticket(tickets - 1 - i, 1), 1).withoutHolder(1);
        }
        assertEquals(LockQueue.FREE, queue);
        return threads.getCurrentThreadAllocatedBytes() - before;
    }
}
