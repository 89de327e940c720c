package carousel.service.quorum.internal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.quorum.VotequorumListener;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

/** What programs attach to their nodes for all to see (totem-wire 12.3, message 4). */
class ExtraInformationTest {
    private static final byte[] INFORMATION = {7, 0, -1};
    private static final byte[] NOTHING = {};

    private final VoteCluster cluster = VoteCluster.allUp(VoteSettings.nodes(3).device(2L));

    private byte[] seen(int by, int node) {
        return cluster.node(by).calls.extraInformation(node).join();
    }

    private static CorosyncStatus failureStatus(CompletableFuture<?> result) {
        CompletionException e = assertThrows(CompletionException.class, result::join);
        return assertInstanceOf(CorosyncException.class, e.getCause()).status();
    }

    private void set(int id, byte[] information) {
        cluster.node(id).calls.setExtraInformation(information).join();
        cluster.deliverAll();
    }

    @Test
    void allMembersKnowInformationUntilRemoved() {
        set(2, INFORMATION);
        assertArrayEquals(INFORMATION, seen(2, 0));
        assertArrayEquals(INFORMATION, seen(1, 2));
        assertArrayEquals(NOTHING, seen(1, 0));
        set(2, NOTHING);
        assertArrayEquals(NOTHING, seen(1, 2));
    }

    private void register(int id) {
        CompletableFuture<Void> registered = cluster.node(id).calls.register("disk");
        cluster.deliverAll();
        registered.join();
    }

    private void unregister(int id) {
        cluster.node(id).calls.unregister("disk").join();
        cluster.deliverAll();
    }

    private List<String> changesSeenBy(int id) {
        List<String> changes = new ArrayList<>();
        cluster.node(id).calls.addListener(new VotequorumListener() {
            @Override
            public void extraInformationChanged(int nodeId, byte[] information) {
                changes.add(nodeId + ": " + information.length + " bytes");
            }
        });
        return changes;
    }

    @Test
    void informationOfADeviceNeedsItsRegistrationAndEndsWithIt() {
        assertEquals(
                CorosyncStatus.NOT_EXIST, failureStatus(cluster.node(2).calls.setDeviceExtraInformation(INFORMATION)));
        register(2);
        cluster.node(2).calls.setDeviceExtraInformation(INFORMATION).join();
        cluster.deliverAll();
        assertArrayEquals(INFORMATION, seen(1, 2));
        unregister(2);
        register(2);
        assertArrayEquals(NOTHING, seen(1, 2));
        assertArrayEquals(NOTHING, seen(2, 0));
    }

    @Test
    void listenersReceiveExistingInformationAndEachChangeOnce() {
        register(2);
        set(2, INFORMATION);
        List<String> remote = changesSeenBy(1);
        List<String> local = changesSeenBy(2);
        cluster.ring(List.of(1, 2, 3));
        set(2, new byte[1]);
        unregister(2);
        assertEquals(List.of("2: 3 bytes", "2: 1 bytes", "2: 0 bytes"), remote);
        assertEquals(remote, local);
    }

    @Test
    void joiningNodeReceivesInformation() {
        set(1, INFORMATION);
        cluster.kill(3);
        cluster.start(3);
        cluster.ring(List.of(1, 2, 3));
        assertArrayEquals(INFORMATION, seen(3, 1));
    }

    @Test
    void restartedNodeHasNoInformation() {
        set(3, INFORMATION);
        cluster.kill(3);
        cluster.start(3);
        cluster.ring(List.of(1, 2, 3));
        assertArrayEquals(NOTHING, seen(1, 3));
    }

    @Test
    void rejectsUnknownNodeAndOversizedInformation() {
        assertEquals(
                CorosyncStatus.NOT_EXIST, failureStatus(cluster.node(1).calls.extraInformation(9)));
        set(1, new byte[4096]);
        assertEquals(4096, seen(2, 1).length);
        assertEquals(
                CorosyncStatus.INVALID_PARAM,
                failureStatus(cluster.node(1).calls.setExtraInformation(new byte[4097])));
    }

    @Test
    void dropsInconsistentMessages() {
        VotequorumService service = cluster.node(1).votequorum;
        ByteBuffer longer = VoteMessages.extraInformation(2, INFORMATION).putInt(20, 4);
        service.deliver(VoteMessages.EXTRA_INFORMATION, 2, longer);
        service.deliver(VoteMessages.EXTRA_INFORMATION, 2, longer.putInt(20, -1));
        service.deliver(VoteMessages.EXTRA_INFORMATION, 2, VoteMessages.extraInformation(3, INFORMATION));
        service.deliver(
                VoteMessages.EXTRA_INFORMATION, 2, ByteBuffer.allocate(20).order(ByteOrder.LITTLE_ENDIAN));
        assertArrayEquals(NOTHING, seen(1, 2));
        assertArrayEquals(NOTHING, seen(1, 3));
    }
}
