package carousel.console.internal.support;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.itest.doubles.SimulatedGroup;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class ConsolePeersTest {
    private static final int SEEDS = 50;

    private final Queue<Runnable> rejoins = new ArrayDeque<>();

    private record Responder(int self) implements ConsolePeers.Handler {
        @Override
        public void broadcastReceived(int nodeId, ConsolePeers.Kind kind, byte[] body) {}

        @Override
        public byte[] handle(int nodeId, ConsolePeers.Kind kind, byte[] body) {
            return (nodeId + " called " + self).getBytes(UTF_8);
        }
    }

    /** Starts three consoles, and returns that of node 1. */
    private ConsolePeers start(SimulatedGroup group) {
        List<ConsolePeers> consoles = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            ConsolePeers console =
                    new ConsolePeers(new Responder(id), group.executor(), 0, (task, delayNanos) -> rejoins.add(task));
            console.join(group.cpg(id));
            consoles.add(console);
        }
        group.settle();
        return consoles.get(0);
    }

    /** Returns the response or the error message of a call. The fault happens after the request has been queued. */
    private static String call(SimulatedGroup group, ConsolePeers console, int nodeId, Runnable fault)
            throws Exception {
        FutureTask<String> call = new FutureTask<>(() -> {
            try {
                return new String(console.call(nodeId, ConsolePeers.Kind.DETAILS, new byte[0]), UTF_8);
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
