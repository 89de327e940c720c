package carousel.blocks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cpg.GroupMember;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class GroupRequestsTest {
    private static final int SEEDS = 500;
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
    @SuppressWarnings("deprecation")
    void deprecatedAskSendsRequest() {
        TimedGroup group = new TimedGroup(1, NODES);
        GroupRequests first = join(group, 1);
        join(group, 2);
        group.settle();
        var result = first.ask(request(0));
        group.settle();
        assertEquals(List.of("1:10", "2:20"), text(result));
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
