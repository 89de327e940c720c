package carousel.itests.platform;

import static org.junit.Assert.assertEquals;

import carousel.api.cpg.Cpg;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupChange;
import carousel.api.cpg.GroupListener;
import carousel.api.cpg.GroupMember;
import carousel.itest.support.TestCluster;
import carousel.itests.fixture.Await;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;

/** Nodes 1 and 2 take turns to send numbered, compressible messages to a process group, until this is closed. */
final class GroupTraffic implements AutoCloseable {
    private static final int MESSAGE_BYTES = 5000;
    private static final long PACE_MILLIS = 2;

    private final List<Member> members;
    private final FutureTask<Integer> sender = new FutureTask<>(this::send);
    private volatile boolean isSending = true;

    private static final class Member implements GroupListener {
        final List<Integer> numbers = new CopyOnWriteArrayList<>();
        final CpgSession session;
        volatile int groupSize;

        Member(Cpg cpg) {
            session = cpg.join("traffic", this);
        }

        @Override
        public void delivered(GroupMember sender, ByteBuffer message) {
            boolean isWhole = message.remaining() == MESSAGE_BYTES;
            int number = message.slice().getInt(MESSAGE_BYTES / 2);
            numbers.add(isWhole && message.equals(message(number)) ? number : -1);
        }

        @Override
        public void membershipChanged(GroupChange change) {
            groupSize = change.members().size();
        }
    }

    GroupTraffic(TestCluster cluster) throws InterruptedException {
        members = List.of(
                new Member(cluster.node(1).service(Cpg.class)),
                new Member(cluster.node(2).service(Cpg.class)));
        Await.until("both nodes have joined", () -> members.stream().allMatch(member -> member.groupSize == 2));
        new Thread(sender, "traffic").start();
    }

    private static ByteBuffer message(int number) {
        return ByteBuffer.allocate(MESSAGE_BYTES).putInt(MESSAGE_BYTES / 2, number);
    }

    private int send() throws Exception {
        int sent = 0;
        while (isSending) {
            Await.result("a message is sent", members.get(sent % 2).session.multicast(message(sent)));
            int delivered = ++sent;
            // Messages of different senders are ordered only if the second is sent after the first has arrived.
            while (isSending && members.get(sent % 2).numbers.size() < delivered) {
                Thread.sleep(PACE_MILLIS);
            }
        }
        return sent;
    }

    /** Waits until further messages of each node have reached the other. */
    void awaitFlow(String when) throws Exception {
        int before = members.get(0).numbers.size();
        Await.until(
                when + ", and messages flow",
                () -> sender.isDone() || members.stream().allMatch(member -> member.numbers.size() > before + 6));
        if (sender.isDone()) {
            sender.get();
        }
    }

    /** Stops sending, and asserts that both nodes have received every message once, unchanged and in order. */
    void assertComplete() throws Exception {
        isSending = false;
        int sent = Await.result("the sender has finished", sender);
        for (Member member : members) {
            Await.until("all " + sent + " messages have arrived", () -> member.numbers.size() >= sent);
            assertEquals(IntStream.range(0, sent).boxed().toList(), member.numbers);
        }
    }

    @Override
    public void close() {
        isSending = false;
        members.forEach(member -> member.session.close());
    }
}
