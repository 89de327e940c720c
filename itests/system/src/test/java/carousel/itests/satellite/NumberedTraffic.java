package carousel.itests.satellite;

import carousel.api.cpg.Cpg;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupChange;
import carousel.api.cpg.GroupListener;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.JoinRequest;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Stream;

/**
 * A process group in which some members send numbered messages all the time. Every member checks that a sender's numbers
 * are consecutive, unless it was told in between that the sender had left its group.
 */
final class NumberedTraffic implements AutoCloseable {
    private static final int FIRST_SATELLITE = 1001;

    final LongAdder deliveries = new LongAdder();
    final LongAdder announcedGaps = new LongAdder();
    final LongAdder changesOfSatellites = new LongAdder();
    final Queue<String> silentGaps = new ConcurrentLinkedQueue<>();

    private final long intervalMillis;
    private final Map<Integer, Member> members = new ConcurrentHashMap<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

    private final class Member implements GroupListener {
        final int id;
        final CpgSession session;
        final Map<GroupMember, Long> lastNumbers = new ConcurrentHashMap<>();
        final boolean isSender;
        volatile int memberCount;
        volatile long sent;

        /** The last numbers of the senders that have left since. */
        private final Map<GroupMember, Long> departed = new HashMap<>();

        private CompletableFuture<Void> sending = CompletableFuture.completedFuture(null);

        Member(int id, Cpg cpg, boolean isSender) {
            this.id = id;
            this.isSender = isSender;
            session = cpg.join(JoinRequest.of("numbers").withExecutor(Runnable::run), this);
        }

        void send() {
            if (isSender && sending.isDone()) {
                long number = sent + 1;
                sending = session.multicast(ByteBuffer.allocate(64).putLong(0, number))
                        .thenRun(() -> sent = number);
            }
        }

        @Override
        public void delivered(GroupMember sender, ByteBuffer message) {
            long number = message.duplicate().getLong();
            Long previous = lastNumbers.put(sender, number);
            Long beforeLeave = departed.remove(sender);
            deliveries.increment();
            if (previous != null && number != previous + 1) {
                silentGaps.add(id + " got " + number + " after " + previous + " from " + sender);
            } else if (beforeLeave != null && number != beforeLeave + 1 && number != 1) { // 1 is from a new sender
                announcedGaps.increment();
            }
        }

        @Override
        public void membershipChanged(GroupChange change) {
            if (members.containsKey(id)) { // A member on a node that stops sees all others leave.
                changesOfSatellites.add(Stream.concat(change.left().stream(), change.joined().stream())
                        .filter(changed -> changed.member().nodeId() >= FIRST_SATELLITE)
                        .count());
            }
            memberCount = change.members().size();
            for (GroupChange.Changed left : change.left()) {
                Long last = lastNumbers.remove(left.member());
                if (last != null) {
                    departed.put(left.member(), last);
                }
            }
        }
    }

    /** @param intervalMillis the time between two messages of one sender */
    NumberedTraffic(long intervalMillis) {
        this.intervalMillis = intervalMillis;
        timer.execute(this::sendAndRepeat);
    }

    private void sendAndRepeat() {
        members.values().forEach(Member::send);
        var _ = timer.schedule(this::sendAndRepeat, intervalMillis, TimeUnit.MILLISECONDS);
    }

    void join(int id, Cpg cpg, boolean isSender) {
        members.put(id, new Member(id, cpg, isSender));
    }

    /** Stops expecting anything of a member whose node is about to stop. */
    void forget(int id) {
        members.remove(id);
    }

    boolean isComplete() {
        return members.values().stream().allMatch(member -> member.memberCount == members.size());
    }

    /** Returns a test for whether every member has received a message that each sender sends after this call. */
    Callable<Boolean> flowsAgain() {
        Map<GroupMember, Long> before = new HashMap<>();
        List<Member> senders =
                members.values().stream().filter(member -> member.isSender).toList();
        senders.forEach(sender -> before.put(sender.session.self(), sender.sent + 1));
        return () -> members.values().stream()
                .allMatch(member -> before.entrySet().stream()
                        .allMatch(sent -> member.lastNumbers.getOrDefault(sent.getKey(), 0L) > sent.getValue()));
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
