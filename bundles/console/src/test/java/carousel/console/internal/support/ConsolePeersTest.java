package carousel.console.internal.support;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import carousel.api.internal.cpg.InternalGroup;
import carousel.common.group.PeerGroup;
import carousel.common.group.PeerReply;
import carousel.itest.doubles.SimulatedGroup;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.slf4j.helpers.NOPLogger;

class ConsolePeersTest {
    private static final int SEEDS = 50;

    private final Queue<Runnable> rejoins = new ArrayDeque<>();

    private record Responder(int self) implements ConsolePeers.Handler {
        @Override
        public void broadcastReceived(int nodeId, ConsolePeers.Kind kind, byte[] body) {}

        @Override
        public byte[] handle(int nodeId, ConsolePeers.Kind kind, byte[] body) {
            if (kind == ConsolePeers.Kind.PREVIEW) {
                throw new ConsoleException("Rejected " + new String(body, UTF_8));
            }
            return (nodeId + " called " + self).getBytes(UTF_8);
        }
    }

    /** Starts three consoles, and returns that of node 1. */
    private ConsolePeers start(SimulatedGroup group) {
        List<ConsolePeers> consoles = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            ConsolePeers console =
                    new ConsolePeers(new Responder(id), group.executor(), (task, delayNanos) -> rejoins.add(task));
            console.join(group.cpg(id));
            consoles.add(console);
        }
        group.settle();
        return consoles.get(0);
    }

    /** Returns the response or the error message of a call. The fault happens after the request has been queued. */
    private static String call(SimulatedGroup group, ConsolePeers console, int nodeId, Runnable fault)
            throws Exception {
        return call(group, () -> console.call(nodeId, ConsolePeers.Kind.DETAILS, new byte[0]), fault);
    }

    private static String call(SimulatedGroup group, Supplier<byte[]> request, Runnable fault) throws Exception {
        FutureTask<String> call = new FutureTask<>(() -> {
            try {
                return new String(request.get(), UTF_8);
            } catch (ConsoleException e) {
                return e.httpStatus() + " " + ConsoleException.messageOf(e);
            }
        });
        new Thread(call).start();
        while (!call.isDone() && !group.step()) {
            Thread.onSpinWait();
        }
        fault.run();
        while (!call.isDone()) {
            group.settle();
            Thread.onSpinWait();
        }
        group.settle();
        return call.get();
    }

    @Test
    void rejoinsAfterTheSessionEnds() throws Exception {
        for (long seed = 0; seed < SEEDS; seed++) {
            SimulatedGroup group = new SimulatedGroup(seed, 3);
            ConsolePeers console = start(group);
            group.endSessions(1, "it fell behind");
            group.settle();
            assertEquals(Set.of(), console.nodes());
            assertEquals("1 called 1", call(group, console, 1, () -> {}));
            assertEquals("409 The node's console has stopped.", call(group, console, 2, () -> {}));

            rejoins.remove().run();
            group.settle();
            assertEquals(Set.of(1, 2, 3), console.nodes());
            assertEquals("1 called 2", call(group, console, 2, () -> {}));
        }
    }

    @Test
    void neitherRequestsNorResponsesNorErrorsAreVisibleOnTheWire() throws Exception {
        SimulatedGroup group = new SimulatedGroup(0, 3);
        ConsolePeers console = start(group);
        List<String> wire = new CopyOnWriteArrayList<>();
        group.onSend((_, message) -> wire.add(ISO_8859_1.decode(message).toString()));
        byte[] secret = "the secret".getBytes(UTF_8);

        assertEquals("1 called 2", call(group, () -> console.call(2, ConsolePeers.Kind.DIAGNOSTICS, secret), () -> {}));
        assertEquals(
                "409 Rejected the secret",
                call(group, () -> console.call(2, ConsolePeers.Kind.PREVIEW, secret), () -> {}));
        assertThrows(IllegalArgumentException.class, () -> console.broadcast(ConsolePeers.Kind.PERFORM, secret));
        console.broadcast(ConsolePeers.Kind.REPORT, "a report".getBytes(UTF_8));

        assertEquals(
                List.of("a report"),
                Stream.of("a report", "secret", "called", "Rejected")
                        .filter(wire.toString()::contains)
                        .toList());
    }

    @Test
    void ignoresAnUnencryptedCall() {
        SimulatedGroup group = new SimulatedGroup(0, 4);
        start(group);
        PeerGroup caller = new PeerGroup(null, (_, _, _) -> {}, (_, _) -> {}, NOPLogger.NOP_LOGGER);
        caller.join(listener -> group.cpg(4).join(InternalGroup.CONSOLE.groupName(), listener));
        group.settle();
        PeerGroup.Call call = caller.call(caller.peers(), ByteBuffer.wrap(new byte[] {'E'}));
        group.settle();
        assertEquals(
                Collections.nCopies(4, PeerReply.Outcome.TIMED_OUT),
                call.results(Duration.ZERO).values().stream()
                        .map(PeerReply::outcome)
                        .toList());
    }

    @Test
    void doesNotRejoinAfterClose() {
        SimulatedGroup group = new SimulatedGroup(0, 3);
        ConsolePeers console = start(group);
        group.endSessions(1, "it fell behind");
        group.settle();
        console.close();
        rejoins.remove().run();
        assertEquals(List.of(), group.sessions(1));
    }

    @Test
    void partitionEndsACallWithoutATimeout() throws Exception {
        Set<String> results = new HashSet<>();
        for (int seed = 0; seed < SEEDS; seed++) {
            SimulatedGroup group = new SimulatedGroup(seed, 3);
            ConsolePeers console = start(group);
            int steps = seed;
            results.add(call(group, console, 2, () -> {
                group.steps(steps);
                group.partition(Set.of(2));
            }));
            group.heal();
            group.settle();
            assertEquals("1 called 2", call(group, console, 2, () -> {}));
        }
        assertEquals(Set.of("1 called 2", "504 The node left before it responded."), results);
    }
}
