package carousel.common.group;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cpg.GroupMember;
import carousel.api.internal.cpg.InternalGroup;
import carousel.common.crypto.AesGcm;
import carousel.itest.doubles.SimulatedGroup;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.helpers.NOPLogger;

class PeerGroupTest {
    private static final String KEY = "the key";
    private static final GroupMember SECOND = new GroupMember(2, 1);
    private static final GroupMember THIRD = new GroupMember(3, 1);

    private record Sent(GroupMember sender, ByteBuffer bytes) {}

    private final List<String> events = new CopyOnWriteArrayList<>();
    private final List<Sent> wire = new CopyOnWriteArrayList<>();
    private SimulatedGroup simulation = simulate(0);

    /** Replies with its id and the request, except to "hang". */
    private final class Service implements PeerGroup.Handler {
        final PeerGroup group;
        final EncryptedCalls calls;
        UnaryOperator<ByteBuffer> damage = bytes -> bytes;
        private final int id;

        Service(int id, @Nullable String key) {
            this.id = id;
            AesGcm cipher = key == null ? null : new AesGcm(key.getBytes(ISO_8859_1), "test");
            group = new PeerGroup(cipher, this, (_, _) -> {}, NOPLogger.NOP_LOGGER);
            calls = new EncryptedCalls(group);
            group.join(listener -> simulation.cpg(id, 1).join(InternalGroup.HEALTH.groupName(), listener));
            simulation.settle();
        }

        @Override
        public void requested(GroupMember sender, ByteBuffer request, Consumer<PeerReply> reply) {
            if (EncryptedCalls.isCall(request)) {
                reply.accept(calls.respond(damage.apply(request), this::respond));
            } else if (!request.equals(bytes("hang"))) {
                reply.accept(respond(request));
            }
        }

        private PeerReply respond(ByteBuffer request) {
            String text = id + " got " + ISO_8859_1.decode(request);
            events.add(text);
            return PeerReply.of(bytes(text));
        }

        @Override
        public void rejected(GroupMember sender) {
            events.add(id + " rejected " + sender.nodeId());
        }

        List<String> ask(List<GroupMember> receivers, String request) throws InterruptedException {
            PeerGroup.Call call = group.call(receivers, bytes(request));
            simulation.settle();
            return call.await(Duration.ZERO).values().stream()
                    .map(PeerGroupTest::describe)
                    .toList();
        }

        String askEncrypted(String request) throws Exception {
            FutureTask<PeerReply> call =
                    new FutureTask<>(() -> calls.call(SECOND, bytes(request), Duration.ofMinutes(1)));
            new Thread(call).start();
            while (!call.isDone()) {
                simulation.settle();
                Thread.onSpinWait();
            }
            simulation.settle();
            return describe(call.get());
        }
    }

    private SimulatedGroup simulate(long seed) {
        SimulatedGroup created = new SimulatedGroup(seed, 3);
        created.onSend((sender, message) -> wire.add(new Sent(sender, message)));
        return created;
    }

    private List<Service> start(@Nullable String key) {
        return List.of(new Service(1, key), new Service(2, key), new Service(3, key));
    }

    private static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(ISO_8859_1));
    }

    private static String describe(PeerReply reply) {
        return reply.isDone() ? reply.text() : reply.outcome() + ": " + reply.problem();
    }

    private boolean isOnTheWire(String text) {
        return wire.stream()
                .anyMatch(sent ->
                        ISO_8859_1.decode(sent.bytes.duplicate()).toString().contains(text));
    }

    private void replay(List<Sent> recorded) {
        for (Sent sent : recorded) {
            var _ = simulation.sessions(sent.sender.nodeId()).get(0).multicast(sent.bytes.duplicate());
        }
        simulation.settle();
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = KEY)
    void onlyTheReceiversHandleARequest(@Nullable String key) throws Exception {
        assertEquals(List.of("2 got status"), start(key).get(0).ask(List.of(SECOND), "status"));
        assertEquals(List.of("2 got status"), events);
        assertEquals(key == null, isOnTheWire("status"));
    }

    @Test
    void aGroupWithoutAKeyIsSilentBetweenCalls() throws Exception {
        assertEquals(List.of(), start(null).get(0).ask(List.of(), "status"));
        assertEquals(List.of(), wire);
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = KEY)
    void tellsATimeoutFromTheLossOfAMember(@Nullable String key) throws Exception {
        PeerGroup.Call call = start(key).get(0).group.call(List.of(SECOND, THIRD), bytes("hang"));
        simulation.settle();
        simulation.crash(3);
        simulation.settle();
        assertEquals(
                List.of("TIMED_OUT: no reply within 0 s", "LEFT: the node has left"),
                call.await(Duration.ZERO).values().stream()
                        .map(PeerGroupTest::describe)
                        .toList());
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = KEY)
    void aPartitionEndsACallWithoutATimeout(@Nullable String key) throws Exception {
        Set<String> results = new HashSet<>();
        for (int seed = 0; seed < 40; seed++) {
            simulation = simulate(seed);
            Service first = start(key).get(0);
            PeerGroup.Call call = first.group.call(List.of(SECOND), bytes("x"));
            simulation.steps(seed);
            simulation.partition(Set.of(2));
            simulation.settle();
            call.await(Duration.ZERO).values().forEach(reply -> results.add(describe(reply)));
            simulation.heal();
            simulation.settle();
            assertEquals(List.of("2 got y"), first.ask(List.of(SECOND), "y"), "seed " + seed);
        }
        assertEquals(Set.of("2 got x", "LEFT: the node has left"), results);
    }

    @Test
    void aReplyFromBeforeARestartDoesNotAnswerANewCall() throws Exception {
        Service first = start(null).get(0);
        assertEquals(List.of("2 got old"), first.ask(List.of(SECOND), "old"));
        Sent oldReply = wire.getLast();
        first.group.close();
        simulation.settle();

        PeerGroup.Call call = new Service(1, null).group.call(List.of(SECOND), bytes("hang"));
        replay(List.of(oldReply));
        assertFalse(call.await(Duration.ZERO).firstEntry().getValue().isDone());
    }

    @Test
    void aMemberWithAnotherKeyIsNoPeer() throws Exception {
        Service first = new Service(1, KEY);
        Service stranger = new Service(2, "another key");
        assertEquals(List.of("LEFT: the node has left"), first.ask(List.of(SECOND), "x"));
        assertEquals(List.of("LEFT: the node has left"), stranger.ask(first.group.peers(), "x"));
        assertEquals(List.of(SECOND), stranger.group.peers());
        assertEquals(Set.of("1 rejected 2", "2 rejected 1"), Set.copyOf(events));
    }

    @Test
    void recordedMessagesCannotBeReplayedEvenAfterARestart() throws Exception {
        List<Service> services = start(KEY);
        assertEquals(List.of("2 got stop"), services.get(0).ask(List.of(SECOND), "stop"));
        List<Sent> recorded = List.copyOf(wire);
        replay(recorded);

        services.get(1).group.close();
        simulation.settle();
        var _ = new Service(2, KEY);
        replay(recorded);
        assertEquals(List.of("2 got stop"), events);
    }

    @Test
    void aMarkedCallIsNotSentToAPeerThatWasDisconnected() {
        PeerGroup first = start(KEY).get(0).group;
        long mark = first.mark();
        simulation.partition(Set.of(3));
        simulation.settle();
        simulation.heal();
        simulation.settle();
        assertNull(first.callIfConnectedSince(mark, List.of(SECOND, THIRD), bytes("both")));
        assertNotNull(first.callIfConnectedSince(mark, List.of(SECOND), bytes("one")));
        simulation.settle();
        assertEquals(List.of("2 got one"), events);
    }

    @Test
    void reportsMessagesThatTheRingHasNotAccepted() {
        PeerGroup first = start(null).get(0).group;
        simulation.blockSending(1, true);
        first.sendOneWay(List.of(SECOND), bytes("x"));
        simulation.settle();
        assertTrue(first.isSending());
        simulation.blockSending(1, false);
        simulation.settle();
        assertFalse(first.isSending());
    }

    @Test
    void anEncryptedCallNeedsNoKeyAndShowsNoText() throws Exception {
        assertEquals("2 got a line of the log", start(null).get(0).askEncrypted("a line of the log"));
        assertEquals(4, wire.size());
        assertFalse(isOnTheWire("a line") || isOnTheWire("2 got"));
    }

    @Test
    void aChangedEncryptedRequestIsNotHandled() throws Exception {
        List<Service> services = start(null);
        services.get(1).damage = request -> {
            byte[] changed = PeerGroup.array(request);
            changed[changed.length - 1] ^= (byte) (changed.length > 1 ? 1 : 0);
            return ByteBuffer.wrap(changed);
        };
        assertEquals(
                "REPLIED: The node cannot decrypt the request; try again.",
                services.get(0).askEncrypted("stop"));
        assertEquals(List.of(), events);
    }

    @Test
    void anEncryptedCallReachesARestartedReceiverAndItsRecordingDoesNot() throws Exception {
        List<Service> services = start(null);
        assertEquals("2 got old", services.get(0).askEncrypted("old"));
        List<Sent> recorded = List.copyOf(wire);
        services.get(1).group.close();
        simulation.settle();
        var _ = new Service(2, null);
        replay(recorded);
        assertEquals("2 got new", services.get(0).askEncrypted("new"));
        assertEquals(List.of("2 got old", "2 got new"), events);
    }
}
