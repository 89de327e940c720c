package carousel.blocks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cpg.Cpg;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupMember;
import carousel.blocks.internal.callbacks.Callbacks;
import carousel.blocks.internal.raft.GroupReplica;
import carousel.blocks.internal.replication.Environment;
import carousel.blocks.internal.replication.SystemEnvironment;
import carousel.itest.doubles.SimulatedGroup;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests which threads do the work of an operation. The simulations cannot, because they never let one thread do the work
 * of another. Both members vote, so each write needs the protocol of both.
 */
@Timeout(120)
class RealThreadsTest {
    private static final String EVENT_LOOP = "event-loop";
    private static final int ROUNDS = 100;

    private final ExecutorService eventLoop = Executors.newSingleThreadExecutor(task -> new Thread(task, EVENT_LOOP));
    private final SimulatedGroup group = new SimulatedGroup(1, 2);
    private final Set<Thread> sendingThreads = ConcurrentHashMap.newKeySet();
    private final AtomicInteger machineWakeUps = new AtomicInteger();
    private final Set<String> misplacedCode = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Void> unblocked = new CompletableFuture<>();
    private final List<Coordinator> members = List.of(open(1), open(2));

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private CpgSession observed(CpgSession session) {
        return proxy(CpgSession.class, (_, method, arguments) -> {
            if (method.getName().equals("sendDatagram")) {
                sendingThreads.add(Thread.currentThread());
            }
            return method.invoke(session, arguments);
        });
    }

    private Executor counted(Executor thread) {
        return task -> {
            machineWakeUps.incrementAndGet();
            thread.execute(task);
        };
    }

    /** The application's executor runs its tasks on the calling thread, which is the worst case. */
    private Coordinator open(int node) {
        Cpg cpg = proxy(Cpg.class, (_, method, arguments) -> {
            Object result = method.invoke(group.cpg(node), arguments);
            return result instanceof CpgSession session ? observed(session) : result;
        });
        Environment environment = proxy(Environment.class, (_, method, arguments) -> {
            Object result = method.invoke(SystemEnvironment.INSTANCE, arguments);
            return result instanceof Executor thread && arguments[0].toString().startsWith("machine")
                    ? counted(thread)
                    : result;
        });
        return Coordinator.builder(cpg)
                .voters(1, 2)
                .open(new SimulatedDisk().newStore(), environment, Callbacks.create(Runnable::run));
    }

    @BeforeEach
    void start() throws InterruptedException {
        group.runOn(eventLoop);
        for (Coordinator member : members) {
            member.awaitAvailable(Duration.ofMinutes(1));
        }
    }

    @AfterEach
    void stop() {
        unblocked.complete(null);
        members.forEach(Coordinator::close);
        group.runOn(task -> {});
        eventLoop.shutdown();
        assertEquals(Set.of(), misplacedCode);
    }

    /** Records application code that runs on the event loop, or while its thread runs the protocol. */
    private void applicationCode(String name) {
        boolean isInProtocol = StackWalker.getInstance()
                .walk(frames -> frames.anyMatch(frame -> frame.getClassName().equals(GroupReplica.class.getName())));
        if (isInProtocol || Thread.currentThread().getName().equals(EVENT_LOOP)) {
            misplacedCode.add(name + " on " + Thread.currentThread().getName());
        }
    }

    private void blockingCode(String name, CountDownLatch begun) {
        applicationCode(name);
        begun.countDown();
        unblocked.join();
    }

    /** A timer or a heartbeat can occupy the threads at any moment, so only most operations take the short path. */
    private void assertShortPath(Runnable operation) {
        boolean isShort = false;
        for (int i = 0; i < ROUNDS && !isShort; i++) {
            sendingThreads.clear();
            int wakeUps = machineWakeUps.get();
            operation.run();
            isShort = sendingThreads.contains(Thread.currentThread()) && machineWakeUps.get() == wakeUps;
        }
        assertTrue(isShort, "the caller sends the operation, and no state machine's thread wakes");
    }

    @Test
    void loneOperationNeedsNeitherTheProtocolsThreadNorTheStateMachines() {
        for (Coordinator member : members) {
            DistributedMap<String> map = member.map("map", Codec.STRING);
            assertShortPath(() -> map.put("key", "value"));
            assertShortPath(() -> map.get("key"));
        }
    }

    @Test
    void changeWithListenersIsAppliedOnTheStateMachinesThread() {
        DistributedMap<String> map = members.getFirst().map("map", Codec.STRING);
        try (Subscription _ = map.watch("", event -> applicationCode("listener"))) {
            for (int i = 0; i < ROUNDS; i++) {
                int wakeUps = machineWakeUps.get();
                map.put("key", "value " + i);
                assertTrue(machineWakeUps.get() > wakeUps);
            }
        }
    }

    @Test
    void virtualOrInterruptedCallerNeverRunsTheProtocol() throws Exception {
        DistributedCounter counter = members.getFirst().counter("counter");
        try (ExecutorService virtual = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < ROUNDS; i++) {
                virtual.submit(counter::incrementAndGet).get();
                Thread.currentThread().interrupt();
                CompletableFuture<?> write =
                        members.getLast().map("map", Codec.STRING).putAsync("key", "value");
                assertTrue(Thread.interrupted());
                write.join();
            }
        }
        assertFalse(sendingThreads.contains(Thread.currentThread()));
        assertTrue(sendingThreads.stream().noneMatch(Thread::isVirtual));
    }

    @Test
    void callbacksAndCodecsRunOutsideTheProtocol() {
        Codec<String> codec = Codec.of(text -> text.getBytes(UTF_8), bytes -> {
            applicationCode("codec");
            return new String(bytes, UTF_8);
        });
        for (int i = 0; i < ROUNDS; i++) {
            Coordinator member = members.get(i % 2);
            DistributedMap<String> map = member.map("map", codec);
            map.putAsync("key", "value").thenRun(() -> applicationCode("write")).join();
            map.getAsync("key").thenRun(() -> applicationCode("read")).join();
            member.lock("lock")
                    .acquireAsync()
                    .thenCompose(held -> {
                        applicationCode("grant");
                        return held.releaseAsync();
                    })
                    .thenRun(() -> applicationCode("release"))
                    .join();
        }
    }

    @Test
    void blockedCallbacksDelayNoOperation() throws InterruptedException {
        Coordinator member = members.getFirst();
        CountDownLatch begun = new CountDownLatch(2);
        LockHandle rivals = members.getLast().lock("lock").acquire();
        var _ = member.lock("lock").acquireAsync().thenAccept(held -> {
            blockingCode("grant", begun);
            held.close();
        });
        var _ = member.map("watched", Codec.STRING).watch("", event -> blockingCode("listener", begun));
        rivals.close();
        member.map("watched", Codec.STRING).put("key", "value");
        begun.await();

        for (int i = 1; i <= ROUNDS; i++) {
            members.get(i % 2).map("watched", Codec.STRING).put("key", "value " + i);
            assertEquals(i, members.get(i % 2).counter("counter").incrementAndGet());
        }
    }

    @Test
    void applicationsStateMachineKeepsItsThreadAndDelaysNoOtherMember() throws InterruptedException {
        CountDownLatch begun = new CountDownLatch(1);
        try (ReplicatedState blocked = join(1, () -> blockingCode("state machine", begun));
                ReplicatedState free = join(2, () -> applicationCode("state machine"))) {
            CompletableFuture.allOf(blocked.ready(), free.ready()).join();
            CompletableFuture<byte[]> own = blocked.submit(ByteBuffer.allocate(1));
            begun.await();

            for (int i = 0; i < ROUNDS; i++) {
                free.submit(ByteBuffer.allocate(1)).join();
            }
            assertFalse(own.isDone());
            unblocked.complete(null);
            own.join();
        }
    }

    private ReplicatedState join(int node, Runnable onCommand) {
        return ReplicatedState.join(group.cpg(node), "state", 2, new StateMachine() {
            @Override
            public byte[] apply(GroupMember sender, long revision, ByteBuffer bytes) {
                onCommand.run();
                return new byte[0];
            }

            @Override
            public byte[] save() {
                return new byte[0];
            }

            @Override
            public void load(byte[] saved) {}
        });
    }
}
