package carousel.blocks.internal.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cpg.GroupMember;
import carousel.blocks.internal.replication.Machine;
import carousel.blocks.internal.replication.ReplicaHost;
import carousel.blocks.internal.replication.ReplicaMember;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that the calls which the protocol thread makes itself keep their place among those of the machine's thread. */
class ApplierRulesTest {
    private static final ReplicaMember SENDER = new ReplicaMember(new GroupMember(1, 1), 1);
    private static final byte[] BRIEF = {};
    private static final byte[] SLOW = {1};

    private final Deque<Runnable> thread = new ArrayDeque<>();
    private final List<Long> applied = new ArrayList<>();
    private Runnable duringApply = () -> {};
    private long index;

    private final Applier applier = new Applier(
            proxy(Machine.class, (_, method, arguments) -> {
                if (method.getName().equals("isBrief")) {
                    return ((byte[]) arguments[0]).length == 0;
                }
                duringApply.run();
                applied.add((Long) arguments[1]);
                return new byte[0];
            }),
            thread::add,
            proxy(ReplicaHost.class, (_, method, arguments) -> arguments[0]),
            true);

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private void commit(byte[]... commands) {
        for (byte[] command : commands) {
            applier.apply(SENDER, ++index, command, null);
        }
        applier.flush(index);
    }

    private PendingOperation<Void> passBarrier() {
        PendingOperation<Void> read = new PendingOperation<>(Runnable::run, Long.MAX_VALUE, () -> {});
        applier.complete(read);
        applier.flush(index);
        return read;
    }

    private void runThread() {
        while (!thread.isEmpty()) {
            thread.remove().run();
        }
    }

    @Test
    void fewBriefCallsNeedNoThread() {
        commit(SLOW);
        runThread();

        commit(BRIEF, BRIEF, BRIEF);
        commit(BRIEF);

        assertTrue(passBarrier().isDone());
        assertEquals(List.of(1L, 2L, 3L, 4L, 5L), applied);
        assertEquals(5, applier.appliedIndex());
    }

    @Test
    void protocolThreadMakesNeitherManyCallsNorAnyOtherCall() {
        commit(BRIEF, BRIEF, BRIEF, BRIEF);
        assertEquals(1, thread.size());
        runThread();
        commit(BRIEF, SLOW);
        assertEquals(1, thread.size());
        runThread();
        applier.run(() -> {});
        commit(BRIEF);
        assertEquals(1, thread.size());
    }

    @Test
    void briefCommandNeverOvertakesAQueuedOne() {
        commit(SLOW);
        commit(BRIEF);
        thread.remove().run();
        commit(BRIEF);
        runThread();

        assertEquals(List.of(1L, 2L, 3L), applied);
    }

    @Test
    void briefCommandNeverOvertakesARunningOne() {
        duringApply = () -> {
            duringApply = () -> {};
            commit(BRIEF);
        };
        commit(SLOW);
        runThread();

        assertEquals(List.of(1L, 2L), applied);
    }

    @Test
    void Z14_readWaitsForTheQueuedCommands() {
        commit(SLOW);

        PendingOperation<Void> read = passBarrier();
        assertFalse(read.isDone());
        runThread();

        assertTrue(read.isDone());
    }
}
