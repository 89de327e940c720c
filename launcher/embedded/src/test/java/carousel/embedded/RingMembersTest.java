package carousel.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.knet.LinkStatus;
import carousel.framework.LoopbackNetwork;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Changes the members of real nodes on loopback addresses. */
class RingMembersTest {
    @TempDir
    Path directory;

    private LoopbackNetwork network;
    private final List<ClusterNode> nodes = new ArrayList<>();

    @BeforeEach
    void reserve() throws IOException {
        network = LoopbackNetwork.reserve(4, 1);
    }

    @AfterEach
    void release() {
        nodes.forEach(ClusterNode::close);
        network.close();
    }

    private String address(int id) {
        return network.address(id, 0).getHostAddress();
    }

    private NodeBuilder builder(int id, int size) {
        NodeBuilder builder = Carousel.cluster("resized")
                .localAddress(address(id))
                .sharedSecret(new byte[128])
                .dataDirectory(directory.resolve("node" + id))
                .links(LoopbackNetwork.LINK_KEYS)
                .failureTimeout(Duration.ofSeconds(2))
                .awaitMajority(false);
        for (int member = 1; member <= size; member++) {
            builder.member(member, address(member));
        }
        return builder;
    }

    private ClusterNode start(NodeBuilder builder) {
        ClusterNode node = builder.start();
        nodes.add(node);
        return node;
    }

    private static void await(BooleanSupplier condition) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() - deadlineNanos < 0, "timed out");
            Thread.sleep(20);
        }
    }

    /** Returns the ring's side of {@code addMember} and {@code removeMember}, which also change the voters. */
    private static RingMembers members(ClusterNode node) throws ReflectiveOperationException {
        Field home = ClusterNode.class.getDeclaredField("home");
        home.setAccessible(true);
        return ((NodeHome) home.get(node)).members().orElseThrow();
    }

    private static Set<Integer> nodelist(ClusterNode node) {
        return node.status().nodeNames().keySet();
    }

    @Test
    void growsAndShrinksWhileAMemberIsDown() throws Exception {
        ClusterNode one = start(builder(1, 3));
        RingMembers members = members(one);
        ClusterNode two = start(builder(2, 3).awaitMajority(true));
        assertEquals(List.of(1, 2), two.status().ring().members());

        ClusterNode four = start(builder(4, 4));
        RingMembers newcomer = members(four);
        await(() -> newcomer.conflict().isPresent());
        String conflict = newcomer.conflict().orElseThrow();
        assertTrue(conflict.contains("3=" + address(3) + "], which do not include this node (4="), conflict);

        assertTrue(members.isOriginal());
        assertFalse(newcomer.isOriginal());

        members.add(4, List.of(address(4))).join();
        assertEquals(Set.of(1, 2, 3, 4), nodelist(one));
        four.awaitMembers(3);
        ClusterNode three = start(builder(3, 3));
        three.awaitMembers(4);
        assertEquals(Set.of(1, 2, 3, 4), nodelist(three));

        members.remove(1).join();
        await(() -> two.status().ring().members().equals(List.of(2, 3, 4)));
        // The members keep their links to the removed node until it has left the ring.
        await(() -> nodelist(two).equals(Set.of(2, 3, 4)));
        await(() -> !one.quorum().state().quorate());
        assertTrue(members.conflict().isPresent());

        nodes.forEach(ClusterNode::close);
        ClusterNode again = start(builder(2, 3));
        assertEquals(Set.of(2, 3, 4), nodelist(again));
        assertFalse(members(again).isOriginal());
    }

    @Test
    void rejectsADamagedListAndTlsWithoutAKey() throws IOException {
        Files.writeString(
                Files.createDirectories(directory.resolve("node1")).resolve("members"), "carousel members 1\n");
        String error = String.valueOf(
                assertThrows(IllegalStateException.class, builder(1, 1)::start).getMessage());
        assertTrue(error.contains("members: the member list is incomplete"), error);
        NodeBuilder tls = Carousel.cluster("tls").members(address(1)).transport(Transport.TLS);
        error = String.valueOf(
                assertThrows(IllegalStateException.class, tls::start).getMessage());
        assertTrue(error.contains("needs a key"), error);
    }

    @ParameterizedTest
    @EnumSource(names = {"TCP", "TLS"})
    void formsARingOverAStream(Transport transport) {
        start(builder(1, 2).transport(transport));
        ClusterNode two = start(builder(2, 2).transport(transport).awaitMajority(true));
        LinkStatus link = two.status().links().get(0);
        assertEquals(transport.name().toLowerCase(Locale.ROOT), link.transport());
        assertTrue(link.connected());
    }
}
