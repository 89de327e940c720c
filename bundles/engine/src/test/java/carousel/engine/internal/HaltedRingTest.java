package carousel.engine.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.config.ClusterConfiguration;
import carousel.api.internal.diagnosis.Problem;
import carousel.api.internal.totem.RingStore;
import carousel.api.internal.totem.TotemFactory;
import carousel.api.internal.totem.TotemNetwork;
import carousel.api.knet.KnetSettings;
import carousel.api.service.ClusterService;
import carousel.api.service.ServiceContext;
import carousel.api.totem.TotemSettings;
import carousel.itest.doubles.ManualLoop;
import carousel.totem.internal.TotemComponent;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs three real engines with real ring members in simulated time, and follows a halt to the nodes' problems. */
class HaltedRingTest {
    private static final List<Integer> NODE_IDS = List.of(1, 2, 3);
    private static final long LATENCY_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    /** The last progress can be earlier than the halt, because an idle ring holds its token. */
    private static final long MARGIN_MILLIS = 2000;

    private final ManualLoop loop = new ManualLoop();
    private final Map<Integer, NodeEngine> nodes = new TreeMap<>();
    private final List<Throwable> failures = new ArrayList<>();
    private boolean isServiceStuck;

    @AfterEach
    void requireNoFailure() {
        assertEquals(List.of(), failures);
    }

    @Test
    void idleRingHasNoProblem() {
        formRing(1000);

        for (int second = 0; second < 30; second++) {
            loop.advanceMillis(1000);
            assertNoProblems();
        }
    }

    @ParameterizedTest
    @CsvSource({"1000, 5000", "9000, 9000"})
    void everyNodeReportsAHaltUntilTheRingContinues(int tokenMillis, long toleratedMillis) {
        formRing(tokenMillis);
        isServiceStuck = true;
        node(1).gather();

        loop.advanceMillis(toleratedMillis - MARGIN_MILLIS);
        assertNoProblems();

        loop.advanceMillis(MARGIN_MILLIS + 1);
        for (NodeEngine node : nodes.values()) {
            List<Problem> problems = node.problems();
            assertEquals(
                    List.of("ring_halted"), problems.stream().map(Problem::kind).toList());
            assertEquals(Problem.Severity.CRITICAL, problems.get(0).severity());
        }

        isServiceStuck = false;
        loop.advanceMillis(MARGIN_MILLIS);
        assertNoProblems();
    }

    private void assertNoProblems() {
        nodes.values().forEach(node -> assertEquals(List.of(), node.problems()));
    }

    private NodeEngine node(int nodeId) {
        return Objects.requireNonNull(nodes.get(nodeId));
    }

    private void formRing(int tokenMillis) {
        for (int nodeId : NODE_IDS) {
            TotemFactory totem = (settings, ownLoop, links, store, listener) ->
                    new TotemComponent().open(settings, ownLoop, new Network(nodeId), store, listener);
            NodeEngine node = new NodeEngine(
                    configuration(nodeId, tokenMillis),
                    loop,
                    new FakeKnet(new ArrayList<>()),
                    totem,
                    new EmptyStore(),
                    new TestOwner(failures));
            nodes.put(nodeId, node);
            node.attach(new Service(nodeId));
            node.start();
            node.componentsReady();
        }
        loop.advanceMillis(10_000);
        for (NodeEngine node : nodes.values()) {
            assertEquals(NODE_IDS, node.status().ring().members());
            assertTrue(node.isUpToDate());
        }
    }

    private static ClusterConfiguration configuration(int nodeId, int tokenMillis) {
        ClusterConfiguration first = Configurations.threeNodes(Path.of("state"));
        return new ClusterConfiguration(
                first.file(),
                first.keys(),
                first.map(),
                first.clusterName(),
                TotemSettings.defaults(nodeId, tokenMillis),
                KnetSettings.defaults(nodeId),
                first.interfaces(),
                first.nodes(),
                NODE_IDS.indexOf(nodeId),
                first.stateDirectory(),
                first.system(),
                first.logging(),
                first.quorum(),
                first.access(),
                first.warnings());
    }

    /** Delivers every datagram of one node. */
    private final class Network implements TotemNetwork {
        private final int senderId;

        Network(int senderId) {
            this.senderId = senderId;
        }

        @Override
        public void broadcast(ByteBuffer datagram, boolean loopback) {
            NODE_IDS.stream()
                    .filter(nodeId -> loopback || nodeId != senderId)
                    .forEach(nodeId -> unicast(nodeId, datagram));
        }

        @Override
        public void unicast(int nodeId, ByteBuffer datagram) {
            ByteBuffer copy = ByteBuffer.allocate(datagram.remaining())
                    .put(datagram.duplicate())
                    .flip();
            loop.newTimer(() -> node(nodeId).ring().totem().received(senderId, copy))
                    .start(LATENCY_NANOS);
        }
    }

    /** A service that can get stuck in its synchronisation on node 3, for which all members then wait. */
    private final class Service implements ClusterService {
        private final int nodeId;

        Service(int nodeId) {
            this.nodeId = nodeId;
        }

        @Override
        public boolean syncProcess() {
            return nodeId != 3 || !isServiceStuck;
        }

        @Override
        public int id() {
            return 2;
        }

        @Override
        public String name() {
            return "two";
        }

        @Override
        public void attach(ServiceContext context) {}

        @Override
        public void detach() {}

        @Override
        public void deliver(int function, int senderNodeId, ByteBuffer message) {}
    }

    private static final class EmptyStore implements RingStore {
        @Override
        public long load() {
            return 0;
        }

        @Override
        public void store(long ringSequence) {}
    }
}
