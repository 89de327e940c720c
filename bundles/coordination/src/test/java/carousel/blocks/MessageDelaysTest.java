package carousel.blocks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cpg.Cpg;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupMember;
import carousel.blocks.internal.host.HostedCoordinator;
import carousel.blocks.internal.replication.Environment;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the messages and syncs that an operation needs in sequence. Only these and the timers take simulated time. */
class MessageDelaysTest {
    private static final long MESSAGE_MILLIS = 25;
    private static final long SYNC_MILLIS = 11;

    /** The simulation runs shorter timers without any time passing, which would hide a wait for them. */
    private static final long MIN_TIMER_MILLIS = 10;

    private final TimedGroup group = new TimedGroup(1, 5);
    private final List<Coordinator> followers = new ArrayList<>();
    private final List<Coordinator> members = new ArrayList<>();

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private static Cpg withSlowDatagrams(Cpg cpg, Environment timers) {
        return proxy(Cpg.class, (_, method, arguments) -> {
            Object result = method.invoke(cpg, arguments);
            return result instanceof CpgSession session ? withSlowDatagrams(session, timers) : result;
        });
    }

    private static CpgSession withSlowDatagrams(CpgSession session, Environment timers) {
        return proxy(CpgSession.class, (_, method, arguments) -> {
            if (!method.getName().equals("sendDatagram")) {
                return method.invoke(session, arguments);
            }
            timers.schedule(
                    MESSAGE_MILLIS, () -> session.sendDatagram((GroupMember) arguments[0], (ByteBuffer) arguments[1]));
            return null;
        });
    }

    private static Environment withSlowDisk(Environment process) {
        return proxy(Environment.class, (_, method, arguments) -> {
            if (method.getName().equals("schedule")) {
                arguments[0] = Math.max(MIN_TIMER_MILLIS, (long) arguments[0]);
            }
            Object result = method.invoke(process, arguments);
            return result instanceof Executor thread && arguments[0].toString().startsWith("disk")
                    ? (Executor) job -> process.schedule(SYNC_MILLIS, () -> thread.execute(job))
                    : result;
        });
    }

    /** Starts the voters, and returns the leader. */
    private Coordinator start(int voters) {
        for (int node = 1; node <= voters; node++) {
            Environment process = group.environment();
            members.add(Coordinator.builder(withSlowDatagrams(group.cpg(node), process))
                    .voters(IntStream.rangeClosed(1, voters).toArray())
                    .open(new SimulatedDisk().newStore(), withSlowDisk(process), SimulatedCallbacks.of(group)));
        }
        group.advance(5000);
        assertTrue(members.stream().allMatch(Coordinator::isAvailable));
        followers.addAll(members);
        return followers.remove(
                HostedCoordinator.of(members.getFirst()).replica().status().leader() - 1);
    }

    private <T> T await(CompletableFuture<T> future) {
        long endMillis = group.clockMillis() + Duration.ofSeconds(5).toMillis();
        for (group.settle(); !future.isDone(); group.advance(1)) {
            assertTrue(group.clockMillis() < endMillis, "the operation completes");
        }
        return future.join();
    }

    private <T> T expect(int messages, CompletableFuture<T> operation) {
        long startMillis = group.clockMillis();
        T result = await(operation);
        assertEquals(messages * MESSAGE_MILLIS + SYNC_MILLIS, group.clockMillis() - startMillis);
        return result;
    }

    private static CompletableFuture<?> write(Coordinator member) {
        return member.map("map", Codec.STRING).putAsync("key", "value");
    }

    /** A third voter gets the entry from the leader, so a majority of more than two needs a third message. */
    @ParameterizedTest
    @CsvSource({"2, 2", "3, 2", "4, 3", "5, 3"})
    void writeNeedsOneSyncAndTheFewestMessages(int voters, int messagesOfFollower) {
        Coordinator leader = start(voters);
        for (Coordinator member : members) {
            // The first write is a lone one, and the last ones are a series.
            for (int i = 0; i < 20; i++) {
                expect(member.equals(leader) ? 2 : messagesOfFollower, write(member));
            }
            group.advance(1000);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void overlappingWritesDoNotWaitForEachOther(boolean isOnLeader) {
        expectOfFourOverlapping(2 * MESSAGE_MILLIS + SYNC_MILLIS, isOnLeader, MessageDelaysTest::write);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void overlappingReadsDoNotWaitForEachOther(boolean isOnLeader) {
        expectOfFourOverlapping(
                2 * MESSAGE_MILLIS,
                isOnLeader,
                member -> member.map("map", Codec.STRING).getAsync("key"));
    }

    /** Starts four operations within one round trip, each after the time of a sync, so that they share no sync. */
    private void expectOfFourOverlapping(
            long millis, boolean isOnLeader, Function<Coordinator, CompletableFuture<?>> operation) {
        Coordinator leader = start(3);
        Coordinator member = isOnLeader ? leader : followers.getFirst();
        List<CompletableFuture<Long>> durations = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            long startMillis = group.clockMillis();
            durations.add(operation.apply(member).thenApply(_ -> group.clockMillis() - startMillis));
            group.settle();
            group.advance(SYNC_MILLIS + 1);
        }
        for (CompletableFuture<Long> duration : durations) {
            assertEquals(millis, await(duration));
        }
    }

    @ParameterizedTest
    @CsvSource({"3, 0, 2", "3, 10, 2", "5, 0, 3", "5, 10, 3"})
    void handOverBetweenFollowersIsAsFastAsAWrite(int voters, int writesOfHolder, int messages) {
        start(voters);
        LockHandle held = await(followers.getLast().lock("lock").acquireAsync());
        Coordinator holder = followers.getLast();
        for (Coordinator next : followers) {
            CompletableFuture<LockHandle> granted = next.lock("lock").acquireAsync();
            group.advance(1000);
            for (int i = 0; i < writesOfHolder; i++) {
                await(write(holder));
            }
            var _ = held.releaseAsync();
            held = expect(messages, granted);
            holder = next;
        }
    }

    /** The request is not applied anywhere when the leader appends the release. */
    @ParameterizedTest
    @CsvSource({"3, 2", "5, 3"})
    void handOverToARequestInFlightIsAsFast(int voters, int messages) {
        start(voters);
        LockHandle held = await(followers.getFirst().lock("lock").acquireAsync());
        group.advance(1000);
        CompletableFuture<LockHandle> granted = followers.getLast().lock("lock").acquireAsync();
        group.advance(SYNC_MILLIS + 1);

        var _ = held.releaseAsync();

        expect(messages, granted);
    }

    @ParameterizedTest
    @CsvSource({"3, 1", "5, 2"})
    void handOverFromTheLeaderSavesAMessage(int voters, int messages) {
        LockHandle held = await(start(voters).lock("lock").acquireAsync());
        CompletableFuture<LockHandle> granted =
                followers.getFirst().lock("lock").acquireAsync();
        group.advance(1000);

        var _ = held.releaseAsync();

        expect(messages, granted);
    }
}
