package carousel.itest.fuzz;

import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupChange;
import carousel.api.cpg.GroupChange.Changed;
import carousel.api.cpg.GroupChange.Reason;
import carousel.api.cpg.GroupListener;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.GroupName;
import carousel.api.cpg.JoinRequest;
import carousel.api.cpg.RingListener;
import carousel.api.internal.cpg.InternalGroupChange;
import carousel.api.internal.cpg.InternalGroupListener;
import carousel.itest.doubles.PartialCpg;
import carousel.itest.doubles.PartialSession;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** An internal group of two participants: the service under test, and a peer whose messages the fuzzer writes. */
public final class LoopbackGroup implements PartialCpg, PartialSession {
    /** Services have process ids from 2^30. */
    private static final int PROCESS_ID = (1 << 30) + 100;

    /** The service under test. */
    public static final GroupMember SELF = new GroupMember(1, PROCESS_ID);

    /** The fuzzer. */
    public static final GroupMember PEER = new GroupMember(2, PROCESS_ID);

    private static final int MAX_MESSAGES_IN_A_ROW = 1000;

    private final Queue<ByteBuffer> undelivered = new ArrayDeque<>();
    private @Nullable InternalGroupListener service;
    private boolean isPeerPresent;

    /** Lets the peer join, or leave if it is present. */
    public void togglePeer() {
        isPeerPresent = !isPeerPresent;
        GroupChange change = isPeerPresent
                ? new GroupChange(group(), List.of(SELF, PEER), List.of(), List.of(new Changed(PEER, Reason.NODEUP)))
                : new GroupChange(group(), List.of(SELF), List.of(new Changed(PEER, Reason.NODEDOWN)), List.of());
        Objects.requireNonNull(service).groupChanged(new InternalGroupChange(change, change, false));
    }

    /** Delivers a message of the peer, if the peer is present. */
    public void deliver(ByteBuffer message) {
        if (isPeerPresent) {
            Objects.requireNonNull(service).delivered(PEER, message);
        }
    }

    /** Delivers the service's own messages to it until it sends no more, and returns them. */
    public List<ByteBuffer> drain() {
        List<ByteBuffer> sent = new ArrayList<>();
        for (ByteBuffer message = undelivered.poll(); message != null; message = undelivered.poll()) {
            sent.add(message);
            Violation.require(sent.size() < MAX_MESSAGES_IN_A_ROW, "the service keeps answering its own messages");
            Objects.requireNonNull(service).delivered(SELF, message.asReadOnlyBuffer());
        }
        return sent;
    }

    @Override
    public CpgSession join(JoinRequest request, GroupListener listener) {
        service = (InternalGroupListener) listener;
        return this;
    }

    @Override
    public String group() {
        return "fuzzed";
    }

    @Override
    public GroupMember self() {
        return SELF;
    }

    @Override
    public CompletableFuture<Void> joined() {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> multicast(ByteBuffer message) {
        undelivered.add(message);
        return joined();
    }

    @Override
    public void close() {
        undelivered.clear();
    }

    @Override
    public boolean offer(ByteBuffer message) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void abandon() {
        throw new UnsupportedOperationException();
    }

    @Override
    public AutoCloseable trackRing(Executor executor, RingListener listener) {
        return () -> {}; // The ring never changes.
    }

    @Override
    public CompletableFuture<SortedMap<GroupName, List<GroupMember>>> groups() {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<List<GroupMember>> members(GroupName group) {
        throw new UnsupportedOperationException();
    }
}
