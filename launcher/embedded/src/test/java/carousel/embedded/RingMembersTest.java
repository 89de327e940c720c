package carousel.embedded;

import static carousel.embedded.LoopbackNodes.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.knet.LinkStatus;
import carousel.blocks.Coordinator;
import carousel.blocks.CoordinatorStatus.State;
import carousel.blocks.OutcomeUnknownException;
import carousel.framework.LoopbackNetwork;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Changes the members of real nodes on loopback addresses. */
@Timeout(240)
@Tag("long")
class RingMembersTest {
    /** A node that has just started waits this long before it forms a ring without a member (protocol rule O-5). */
    private static final Duration FAILURE_TIMEOUT = Duration.ofSeconds(4);

    @TempDir
    Path directory;

    private final LoopbackNodes cluster = new LoopbackNodes(5);

    @AfterEach
    void release() {
        cluster.close();
    }

    private NodeBuilder durable(int id, int size) {
        return cluster.builder(id, size)
                .failureTimeout(FAILURE_TIMEOUT)
                .sharedSecret(new byte[128])
                .dataDirectory(directory.resolve("node" + id));
    }

    /** Returns a builder that chooses the ids itself. The numbers select addresses. */
    private NodeBuilder automatic(int own, int... all) {
        return Carousel.cluster("test")
                .members(Arrays.stream(all).mapToObj(cluster::address).toArray(String[]::new))
                .localAddress(cluster.address(own))
                .dataDirectory(directory.resolve("node" + own))
                .links(LoopbackNetwork.LINK_KEYS)
                .failureTimeout(FAILURE_TIMEOUT);
    }

    private Set<Integer> nodelist(int node) {
        return cluster.node(node).status().nodeNames().keySet();
    }

    private List<Integer> voters(int node) {
        return cluster.node(node).coordinator().status().voters();
    }

    private long increment(int node) {
        return cluster.node(node).counter("invoices").incrementAndGet();
    }

    private static void assertStartFails(String part, Executable start) {
        String error = assertThrows(IllegalStateException.class, start).toString();
        assertTrue(error.contains(part), error);
    }

    @Test
    void mistypedMemberDelaysNoStartAndCanBeCorrectedOrRemoved() {
        cluster.start(id -> durable(id, 3), 1, 2, 3);
        cluster.node(3).close();
        cluster.node(1).addNonVotingMember(4, cluster.address(5));
        cluster.node(2).addNonVotingMember(9, "no-such-host.invalid");
        assertThrows(IllegalArgumentException.class, () -> cluster.node(1).addMember(5, "127.0.0.444"));
        cluster.node(2).close();
        cluster.start(id -> durable(id, 3), 2); // Two of five members are a majority of the voters.
        cluster.node(2).removeMember(9);

        cluster.start(id -> durable(id, 4).awaitMajority(false), 4);
        cluster.node(1).changeAddress(4, cluster.address(4));
        cluster.node(1).addMember(4, cluster.address(4));
        cluster.start(id -> durable(id, 3), 3); // It has missed all changes.
        assertEquals(Set.of(1, 2, 3, 4), nodelist(3));
        assertEquals(List.of(1, 2, 3, 4), voters(3));

        cluster.node(4).removeMember(1);
        await("node 2 has dropped its links", () -> nodelist(2).equals(Set.of(2, 3, 4)));
        await("node 1 has no quorum", () -> !cluster.node(1).quorum().state().quorate());
        cluster.stop(1, 2, 3, 4);
        cluster.start(id -> durable(id, 3).awaitMajority(false), 2);
        assertEquals(Set.of(2, 3, 4), nodelist(2));
    }

    @Test
    void incompleteAdditionCanBeUndone() {
        cluster.start(id -> durable(id, 1), 1);
        ClusterNode node = cluster.node(1);
        CompletableFuture<String> failure = new CompletableFuture<>();
        Thread operator = new Thread(() -> {
            try {
                node.addMember(2, cluster.address(2));
            } catch (OutcomeUnknownException e) {
                failure.complete(e.toString());
            }
        });
        operator.start();
        await("the address is in the list", () -> nodelist(1).contains(2));
        operator.interrupt();
        assertTrue(failure.join().contains("Repeat the call"), failure.join());
        node.removeMember(2);
        assertEquals(Set.of(1), nodelist(1));
        assertEquals(1, increment(1));
    }

    @Test
    void nodeWhoseBuilderPredatesTheOtherVotersFindsTheirState() {
        IntFunction<NodeBuilder> builders = id -> cluster.inMemory(id, id).failureTimeout(FAILURE_TIMEOUT);
        cluster.start(builders, 1);
        for (int added = 2; added <= 3; added++) {
            cluster.start(id -> builders.apply(id).awaitMajority(false), added);
            cluster.node(1).addMember(added, cluster.address(added));
        }
        assertEquals(1, increment(1));
        cluster.stop(1);
        cluster.start(builders, 1);
        assertEquals(2, increment(1));
        assertEquals(List.of(1, 2, 3), voters(1));
    }

    @Test
    void concurrentChangesAllTakeEffect() {
        cluster.start(id -> cluster.inMemory(id, 2), 1, 2);
        CompletableFuture<Void> other = LoopbackNodes.inBackground(() -> {
            cluster.node(2).addNonVotingMember(3, cluster.address(3));
            cluster.node(2).addNonVotingMember(4, cluster.address(4));
        });
        cluster.node(1).addNonVotingMember(5, cluster.address(5));
        other.join();
        await(
                "both have all members",
                () -> nodelist(1).size() == 5 && nodelist(2).size() == 5);
    }

    @Test
    void editedAddressesKeepTheOtherIdsAndCannotShrinkTheVoters() {
        cluster.start(own -> automatic(own, 1, 2, 3), 1, 2, 3);
        assertEquals(1, increment(1));
        cluster.stop(1, 2, 3);

        // The replacement starts first, so it takes itself for node 3 until it meets the others.
        CompletableFuture<Void> replacement =
                LoopbackNodes.inBackground(() -> cluster.start(own -> automatic(own, 2, 3, 4), 4));
        await("it has guessed", () -> Files.exists(directory.resolve("node4/coordinator")));
        cluster.start(own -> automatic(own, 2, 3, 4), 2, 3);
        replacement.join();
        assertEquals(1, cluster.node(4).id());
        assertEquals(2, cluster.node(2).id());
        assertEquals(2, increment(4));

        cluster.stop(2, 3, 4);
        await("the start explains why one of three voters is too few", () -> {
            Executable start = automatic(3, 3).timeout(Duration.ofSeconds(4))::start;
            return assertThrows(IllegalStateException.class, start).toString().contains("no address for [1, 2]");
        });
        assertFalse(Files.exists(directory.resolve("node3/members")));
    }

    @Test
    void resizedClusterLeavesStateLostInBothWays() throws JMException {
        IntFunction<NodeBuilder> builders =
                id -> cluster.inMemory(id, Math.max(3, id)).failureTimeout(FAILURE_TIMEOUT);
        cluster.start(builders, 1, 2, 3);
        cluster.node(1).close();
        cluster.node(2).removeMember(1);
        cluster.start(id -> builders.apply(id).awaitMajority(false), 4);
        cluster.node(2).addMember(4, cluster.address(4));
        assertEquals(1, increment(4));

        CompletableFuture<Void> starts = loseState(builders);
        callOverJmx(2, "continueAfterLoss");
        starts.join();
        assertEquals(2, increment(3));

        starts = loseState(builders);
        cluster.node(4).close();
        cluster.start(id -> builders.apply(id).awaitMajority(false), 4);
        Coordinator restarted = cluster.node(4).coordinator();
        await("the others remember the state", () -> restarted.status().reason().startsWith("The members that had"));
        callOverJmx(2, "startEmpty");
        starts.join();
        assertEquals(1, increment(3));
        assertEquals(List.of(2, 3, 4), voters(3));
    }

    @Test
    void usersOfLocksContinueAfterAMajorityHasRestarted() {
        IntFunction<NodeBuilder> builders =
                id -> cluster.inMemory(id, 3).failureTimeout(FAILURE_TIMEOUT).autoContinueAfterLoss(true);
        cluster.start(builders, 1, 2, 3);
        long token = cluster.node(2).lock("jobs").tryAcquire().orElseThrow().fencingToken();
        cluster.stop(2, 3);
        cluster.start(builders, 2, 3);
        cluster.node(1).awaitAvailable(Duration.ofSeconds(60));
        assertTrue(cluster.node(3).lock("jobs").tryAcquire().orElseThrow().fencingToken() > token);
    }

    /**
     * Restarts two of the three voters without their data, and returns their waiting starts. Only node 2 has a builder
     * that knows the survivor.
     */
    private CompletableFuture<Void> loseState(IntFunction<NodeBuilder> builders) {
        cluster.stop(2, 3);
        CompletableFuture<Void> starts = LoopbackNodes.inBackground(() -> cluster.start(
                id -> id == 2 ? builders.apply(id).member(4, cluster.address(4)) : builders.apply(id), 2, 3));
        Coordinator survivor = cluster.node(4).coordinator();
        await("the state is lost", () -> survivor.status().state() == State.STATE_LOST);
        cluster.node(4).awaitMembers(3);
        return starts;
    }

    private static void callOverJmx(int nodeId, String operation) throws JMException {
        MBeanServer server = ManagementFactory.getPlatformMBeanServer();
        for (ObjectName name : server.queryNames(new ObjectName("carousel:type=Coordinator,*"), null)) {
            if (((Number) server.getAttribute(name, "NodeId")).intValue() == nodeId) {
                server.invoke(name, operation, new Object[] {(long) nodeId}, new String[] {"long"});
                return;
            }
        }
        throw new AssertionError("Node " + nodeId + " has no MBean");
    }

    @Test
    void rejectsADamagedListAndTlsWithoutAKey() throws IOException {
        Files.writeString(
                Files.createDirectories(directory.resolve("node1")).resolve("members"), "carousel members 1\n");
        assertStartFails("members: the member list is incomplete", durable(1, 1)::start);
        assertStartFails(
                "needs a key",
                Carousel.cluster("tls").members(cluster.address(1)).inMemory().transport(Transport.TLS)::start);
    }

    @ParameterizedTest
    @EnumSource(names = {"TCP", "TLS"})
    void formsARingOverAStream(Transport transport) {
        cluster.start(id -> durable(id, 2).transport(transport), 1, 2);
        LinkStatus link = cluster.node(2).status().links().get(0);
        assertEquals(transport.name().toLowerCase(Locale.ROOT), link.transport());
        assertTrue(link.connected());
    }
}
