package carousel.benchmarks.group;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.locks.LockSupport;

/**
 * One of three members. Its arguments are {@code carousel} or a stack of JGroups, and its number from 0. It reads commands, {@code BYTES BEGIN END
 * INTERVAL} with times in nanoseconds, and answers each with a line that begins with "=". An interval of 0 means as fast as the group takes them.
 */
public final class Member {
    /** A sender has at most so much on its way. */
    private static final int WINDOW_MESSAGES = 1000;

    private static final int WINDOW_BYTES = 2_000_000;

    private final Group group;
    private final Inbox inbox;

    private Member(Group group, Inbox inbox) {
        this.group = group;
        this.inbox = inbox;
    }

    public static void main(String[] arguments) throws Exception {
        long mainNanos = System.nanoTime();
        int self = Integer.parseInt(arguments[1]);
        String address = Group.ADDRESSES.get(self);
        Inbox inbox = new Inbox(self);
        try (Group group = arguments[0].equals("carousel")
                ? new CarouselGroup(address, inbox)
                : new JGroupsGroup(arguments[0], address, inbox)) {
            inbox.allJoined.await();
            group.send(inbox.message(Inbox.HELLO, Inbox.HEADER_BYTES));
            System.out.println("= " + mainNanos + " " + inbox.helloNanos.take());
            Member member = new Member(group, inbox);
            BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            for (String line = commands.readLine(); line != null; line = commands.readLine()) {
                System.out.println("= " + member.run(line.split(" ")));
            }
        }
    }

    private String run(String[] arguments) throws Exception {
        int bytes = Integer.parseInt(arguments[0]);
        long beginNanos = Long.parseLong(arguments[1]);
        long endNanos = Long.parseLong(arguments[2]);
        long intervalNanos = Long.parseLong(arguments[3]);
        parkUntil(beginNanos);
        long sent = intervalNanos == 0 ? flood(bytes, endNanos) : pace(bytes, beginNanos, endNanos, intervalNanos);
        group.send(inbox.message(Inbox.LAST, Inbox.HEADER_BYTES));
        Inbox.Run run = inbox.runs.take();
        StringBuilder response =
                new StringBuilder(sent + " " + run.messages() + " " + run.order() + " " + run.endNanos());
        for (long nanos : run.latencyNanos()) {
            response.append(' ').append(nanos);
        }
        return response.toString();
    }

    private long flood(int bytes, long endNanos) throws Exception {
        inbox.returned.drainPermits();
        inbox.returned.release(Math.min(WINDOW_MESSAGES, WINDOW_BYTES / bytes));
        long sent = 0;
        for (; System.nanoTime() < endNanos; sent++) {
            inbox.returned.acquire();
            group.send(inbox.message(Inbox.COUNTED, bytes));
        }
        return sent;
    }

    private long pace(int bytes, long beginNanos, long endNanos, long intervalNanos) throws Exception {
        long sent = 0;
        for (long dueNanos = beginNanos; dueNanos < endNanos; dueNanos += intervalNanos, sent++) {
            parkUntil(dueNanos);
            group.send(inbox.message(Inbox.TIMED, bytes));
        }
        return sent;
    }

    private static void parkUntil(long dueNanos) {
        while (System.nanoTime() < dueNanos) {
            LockSupport.parkNanos(dueNanos - System.nanoTime());
        }
    }
}
