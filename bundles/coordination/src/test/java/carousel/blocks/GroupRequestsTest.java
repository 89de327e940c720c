package carousel.blocks;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.cpg.Cpg;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupMember;
import carousel.blocks.internal.requests.ResponseParts;
import carousel.blocks.internal.requests.ThrottledSender;
import carousel.common.log.Futures;
import carousel.itest.doubles.Seeds;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class GroupRequestsTest {
    private static final int SEEDS = Seeds.count(500);
    private static final int NODES = 3;

    private static GroupRequests join(TimedGroup group, int node) {
        return new GroupRequests(
                group.cpg(node),
                "questions",
                (requester, request) -> {
                    byte failingNode = request.get();
                    if (failingNode == node) {
                        throw new IllegalStateException("node " + node + " does not want to answer");
                    }
                    return new byte[] {(byte) (10 * node + failingNode)};
                },
                SimulatedCallbacks.of(group));
    }

    private static ByteBuffer request(int failingNode) {
        return ByteBuffer.wrap(new byte[] {(byte) failingNode});
    }

    private static List<String> text(CompletableFuture<Map<GroupMember, byte[]>> result) {
        assertTrue(result.isDone(), "all have answered or left");
        List<String> text = new ArrayList<>();
        result.join().forEach((member, response) -> text.add(member.nodeId() + ":" + response[0]));
        return text;
    }

    @Test
    void omitsMembersThatFailOrLeave() {
        TimedGroup group = new TimedGroup(1, NODES);
        GroupRequests first = join(group, 1);
        join(group, 2);
        join(group, 3);
        group.settle();
        var all = first.request(request(0));
        var withoutTwo = first.request(request(2));
        group.settle();
        assertEquals(List.of("1:10", "2:20", "3:30"), text(all));
        assertEquals(List.of("1:12", "3:32"), text(withoutTwo));
        group.kill(3);
        var withoutThree = first.request(request(0));
        group.settle();
        assertEquals(List.of("1:10", "2:20"), text(withoutThree));
        first.close();
        assertTrue(first.request(request(0)).isCompletedExceptionally());
    }

    @Test
    void omitsResponderThatReturnsNullOrThrowsAnError() {
        TimedGroup group = new TimedGroup(1, NODES);
        GroupRequests first = join(group, 1);
        Map<GroupMember, byte[]> noResponses = new HashMap<>();
        @SuppressWarnings("NullAway")
        GroupRequests.Responder returnsNull = (requester, request) -> noResponses.get(requester);
        new GroupRequests(group.cpg(2), "questions", returnsNull, SimulatedCallbacks.of(group));
        new GroupRequests(
                group.cpg(3),
                "questions",
                (requester, request) -> {
                    throw new AssertionError("from the responder");
                },
                SimulatedCallbacks.of(group));
        group.settle();
        var result = first.request(request(0));
        group.settle();
        assertEquals(List.of("1:10"), text(result));
    }

    @Test
    void blockedResponderIsOmittedAfterTimeoutAndWhenItsBacklogIsFull() {
        TimedGroup group = new TimedGroup(1, NODES);
        GroupRequests first = join(group, 1);
        new GroupRequests(
                group.cpg(2),
                "questions",
                (requester, request) -> new byte[1],
                SimulatedCallbacks.of(group, task -> {}));
        group.settle();
        var early = first.request(ByteBuffer.allocate(Limits.MAX_LISTENER_BACKLOG_BYTES), Duration.ofHours(1));
        group.settle();
        var skipped = first.request(request(0), Duration.ofHours(1));
        group.settle();
        assertFalse(early.isDone());
        assertEquals(List.of("1:10"), text(skipped));
        group.advance(Duration.ofHours(1).toMillis());
        group.settle();
        assertEquals(List.of("1:10"), text(early));
    }

    /** Simulates what the simulated group lacks: a fragmented message fails while the group changes. */
    private static Cpg interrupting(TimedGroup group, int node, AtomicInteger interruptions) {
        Cpg cpg = group.cpg(node);
        return proxy(Cpg.class, (proxy, join, joinArguments) -> {
            CpgSession session = (CpgSession) join.invoke(cpg, joinArguments);
            return proxy(CpgSession.class, (inner, method, arguments) -> {
                if (method.getName().equals("multicast")
                        && ThrottledSender.isFragmented((ByteBuffer) arguments[0])
                        && interruptions.getAndDecrement() > 0) {
                    // The failure arrives later, so that other messages could overtake this one.
                    return CompletableFuture.runAsync(
                            () -> {
                                throw new CorosyncException(CorosyncStatus.INTERRUPT, "The group has changed.");
                            },
                            group.executor());
                }
                return method.invoke(session, arguments);
            });
        });
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private static byte[] randomBytes(int length) {
        byte[] bytes = new byte[length];
        new Random(length).nextBytes(bytes);
        return bytes;
    }

    @Test
    void deliversLongResponsesWhileMembersJoinAndLeave() {
        TimedGroup group = new TimedGroup(1, NODES);
        byte[] response = randomBytes((3 << 20) + 17);
        List<GroupRequests> members = new ArrayList<>();
        for (int node = 1; node <= 2; node++) {
            Cpg cpg = interrupting(group, node, new AtomicInteger(Integer.MAX_VALUE));
            members.add(new GroupRequests(cpg, "questions", (from, request) -> response, SimulatedCallbacks.of(group)));
        }
        group.settle();
        var results = List.of(members.get(0).request(request(0)), members.get(1).request(request(0)));
        for (int i = 0; i < 100; i++) {
            GroupRequests visitor = join(group, 3);
            group.steps(20);
            visitor.close();
        }
        group.settle();
        for (var result : results) {
            List<byte[]> responses = List.copyOf(result.getNow(Map.of()).values());
            assertArrayEquals(response, responses.get(0));
            assertArrayEquals(response, responses.get(1));
        }
    }

    @Test
    void resendsLongRequestWithoutChangingTheOrder() {
        TimedGroup group = new TimedGroup(1, NODES);
        List<Integer> lengths = new ArrayList<>();
        AtomicInteger interruptions = new AtomicInteger(3);
        GroupRequests first = new GroupRequests(
                interrupting(group, 1, interruptions),
                "questions",
                (requester, request) -> {
                    lengths.add(request.remaining());
                    return new byte[1];
                },
                SimulatedCallbacks.of(group));
        group.settle();
        List.of(1, 2 << 20, 2, 3 << 20, 3)
                .forEach(length -> Futures.ignore(first.request(ByteBuffer.allocate(length))));
        group.settle();
        assertEquals(List.of(1, 2 << 20, 2, 3 << 20, 3), lengths);

        interruptions.set(ThrottledSender.MAX_ATTEMPTS);
        var hopeless = first.request(ByteBuffer.allocate(2 << 20));
        var next = first.request(request(0));
        group.settle();
        assertTrue(hopeless.isCompletedExceptionally());
        assertEquals(List.of("1:0"), text(next));
    }

    @Test
    void responderWaitsWhileTheRingAcceptsNothing() {
        TimedGroup group = new TimedGroup(1, NODES);
        GroupRequests first = join(group, 1);
        AtomicInteger calls = new AtomicInteger();
        new GroupRequests(
                group.cpg(2),
                "questions",
                (requester, request) ->
                        new byte[calls.incrementAndGet() == 1 ? 2 * ThrottledSender.MAX_QUEUED_BYTES : 1],
                SimulatedCallbacks.of(group));
        group.settle();
        group.blockSending(2, true);
        Futures.ignore(first.request(request(0)));
        var second = first.request(request(0));
        group.settle();
        assertEquals(1, calls.get());
        group.blockSending(2, false);
        group.settle();
        assertEquals(List.of("1:10", "2:0"), text(second));
    }

    @Test
    void dropsResponseWithGapOrBeyondTheLimit() {
        List<String> outcomes = new ArrayList<>();
        ResponseParts parts = new ResponseParts(
                10, (number, sender, response) -> outcomes.add(number + (response == null ? " dropped" : " complete")));
        GroupMember one = new GroupMember(1, 1);
        GroupMember two = new GroupMember(2, 1);
        parts.add(one, 1, 6, 0, ByteBuffer.allocate(2));
        parts.add(two, 2, 6, 0, ByteBuffer.allocate(2));
        parts.add(one, 1, 6, 4, ByteBuffer.allocate(2));
        parts.add(one, 3, -1, 0, ByteBuffer.allocate(2));
        parts.add(one, 4, 1, 0, ByteBuffer.allocate(2));
        parts.add(one, 5, 10, 0, ByteBuffer.allocate(2));
        parts.retain(List.of(two));
        parts.add(two, 6, 10, 0, ByteBuffer.allocate(5));
        parts.add(two, 6, 10, 5, ByteBuffer.allocate(5));
        assertEquals(List.of("2 dropped", "1 dropped", "3 dropped", "4 dropped", "6 complete"), outcomes);
    }

    /** The result always contains the requester's own response. */
    @Test
    void completesEveryRequestDespitePartitions() {
        for (long seed = 1; seed <= SEEDS; seed++) {
            TimedGroup group = new TimedGroup(seed, NODES);
            Random random = new Random(seed);
            List<GroupRequests> members = List.of(join(group, 1), join(group, 2), join(group, 3));
            group.settle();
            List<CompletableFuture<Map<GroupMember, byte[]>>> requests = new ArrayList<>();
            List<Integer> requesters = new ArrayList<>();
            for (int i = 0; i < 10; i++) {
                int requester = random.nextInt(NODES);
                requesters.add(requester + 1);
                requests.add(members.get(requester).request(request(0)));
                for (int steps = random.nextInt(20); steps > 0; steps--) {
                    group.step();
                }
                if (random.nextInt(3) == 0) {
                    int alone = 1 + random.nextInt(NODES);
                    group.change(List.of(Set.of(alone), Set.of(alone % NODES + 1, (alone + 1) % NODES + 1)));
                } else if (random.nextInt(3) == 0) {
                    group.change(List.of(Set.of(1, 2, 3)));
                }
            }
            group.settle();
            for (int i = 0; i < requests.size(); i++) {
                int requester = requesters.get(i);
                List<String> responses = text(requests.get(i));
                assertTrue(responses.contains(requester + ":" + 10 * requester), "seed " + seed + ": " + responses);
            }
        }
    }
}
