package carousel.service.quorum.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.config.QuorumConfiguration;
import carousel.api.quorum.NodeVotes.DeviceFlags;
import carousel.api.quorum.QuorumDevice;
import carousel.api.totem.RingId;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;

/** Quorum devices (services reference 4.5), with votes 1 in clusters of two nodes unless a test says otherwise. */
class DeviceTest {
    private static final long TIMEOUT_MILLIS = 10_000;
    private static final long SYNC_TIMEOUT_MILLIS = 30_000;
    private static final String NAME = "Qdevice";
    private static final DeviceFlags VOTES = new DeviceFlags(true, true, true, false);
    private static final DeviceFlags SILENT = new DeviceFlags(true, false, false, false);

    private final VoteCluster cluster = VoteCluster.allUp(VoteSettings.nodes(2).device(1L));

    private static CorosyncStatus failureStatus(CompletableFuture<?> result) {
        CompletionException e = assertThrows(CompletionException.class, result::join);
        return assertInstanceOf(CorosyncException.class, e.getCause()).status();
    }

    private static QuorumDevice device(VoteCluster cluster, int id) {
        return cluster.node(id).calls;
    }

    private QuorumDevice device(int id) {
        return device(cluster, id);
    }

    private static CompletableFuture<Void> register(VoteCluster cluster, int id, String name) {
        CompletableFuture<Void> result = device(cluster, id).register(name);
        cluster.deliverAll();
        return result;
    }

    private static void poll(VoteCluster cluster, int id, boolean castVote) {
        device(cluster, id).poll(NAME, castVote, cluster.node(id).ringId()).join();
        cluster.deliverAll();
    }

    private void registerAndPoll(int id) {
        register(cluster, id, NAME).join();
        poll(cluster, id, true);
    }

    /** A node's device as another one sees it. */
    private static DeviceFlags seen(VoteCluster cluster, int by, int node) {
        return cluster.node(by).calls.info(node).join().node().device();
    }

    private DeviceFlags seen(int by, int node) {
        return seen(cluster, by, node);
    }

    @Test
    void allNodesKnowRegisteredDevice() {
        CompletableFuture<Void> result = device(1).register(NAME);
        assertFalse(result.isDone(), "not before the cluster knows it");
        cluster.deliverAll();
        result.join();
        assertEquals(SILENT, seen(1, 1));
        assertEquals(SILENT, seen(2, 1));
        assertEquals(DeviceFlags.NONE, seen(1, 2));
        assertEquals(NAME, cluster.node(2).calls.info(0).join().deviceName());
    }

    @Test
    void acceptsSameNameAgainButRejectsAnother() {
        register(cluster, 1, NAME).join();
        register(cluster, 1, NAME).join();
        assertEquals(CorosyncStatus.EXIST, failureStatus(register(cluster, 1, "other")));
        register(cluster, 2, NAME).join();
    }

    @Test
    void anotherNodesDeviceMustHaveTheSameName() {
        register(cluster, 1, NAME).join();
        assertEquals(CorosyncStatus.EXIST, failureStatus(register(cluster, 2, "other")));
        assertEquals(DeviceFlags.NONE, seen(1, 2));
    }

    @Test
    void acceptsOnlyOneOfTwoConcurrentNames() {
        CompletableFuture<Void> first = device(1).register(NAME);
        CompletableFuture<Void> second = device(2).register("other");
        cluster.deliverAll();
        first.join();
        assertEquals(CorosyncStatus.EXIST, failureStatus(second));
        assertEquals(NAME, cluster.node(1).calls.info(0).join().deviceName());
        assertEquals(NAME, cluster.node(2).calls.info(0).join().deviceName());
    }

    @Test
    void namesHaveLessThan255Bytes() {
        assertEquals(CorosyncStatus.INVALID_PARAM, failureStatus(register(cluster, 1, "x".repeat(255))));
        assertEquals(CorosyncStatus.INVALID_PARAM, failureStatus(register(cluster, 1, "")));
        register(cluster, 1, "x".repeat(254)).join();
        assertEquals("x".repeat(254), cluster.node(2).calls.info(0).join().deviceName());
    }

    @Test
    void newNameHasLessThan255BytesToo() {
        register(cluster, 1, NAME).join();
        assertEquals(CorosyncStatus.INVALID_PARAM, failureStatus(device(1).rename(NAME, "x".repeat(255))));
        assertEquals(CorosyncStatus.INVALID_PARAM, failureStatus(device(1).rename(NAME, "")));
        cluster.deliverAll();
        assertEquals(NAME, cluster.node(2).calls.info(0).join().deviceName());
    }

    @Test
    void unconfiguredDeviceRegistersWithoutVotes() {
        VoteCluster without = VoteCluster.allUp(VoteSettings.nodes(2));
        register(without, 1, NAME).join();
        poll(without, 1, true);
        assertEquals(VOTES, seen(without, 2, 1));
        assertEquals(2, without.node(2).calls.info(1).join().totalVotes());
    }

    @Test
    void callsFailWithoutRegistration() {
        RingId ring = cluster.node(1).ringId();
        assertEquals(CorosyncStatus.NOT_EXIST, failureStatus(device(1).poll(NAME, true, ring)));
        assertEquals(CorosyncStatus.NOT_EXIST, failureStatus(device(1).unregister(NAME)));
        assertEquals(CorosyncStatus.NOT_EXIST, failureStatus(device(1).rename(NAME, "other")));
        assertEquals(CorosyncStatus.NOT_EXIST, failureStatus(device(1).masterWins(NAME, true)));
    }

    @Test
    void rejectsWrongDeviceName() {
        register(cluster, 1, NAME).join();
        RingId ring = cluster.node(1).ringId();
        assertEquals(CorosyncStatus.INVALID_PARAM, failureStatus(device(1).poll("other", true, ring)));
        assertEquals(CorosyncStatus.INVALID_PARAM, failureStatus(device(1).unregister("other")));
        assertEquals(CorosyncStatus.INVALID_PARAM, failureStatus(device(1).rename("other", NAME)));
        assertEquals(CorosyncStatus.INVALID_PARAM, failureStatus(device(1).masterWins("other", true)));
    }

    @Test
    void ignoresVoteForOldRing() {
        register(cluster, 1, NAME).join();
        RingId gone = cluster.node(1).ringId();
        cluster.begin(List.of(1));
        cluster.begin(List.of(2));
        cluster.finish();
        assertEquals(CorosyncStatus.MESSAGE_ERROR, failureStatus(device(1).poll(NAME, true, gone)));
        assertEquals(SILENT, seen(1, 1));
    }

    @Test
    void voteCountsUntilPollTimeout() {
        registerAndPoll(1);
        assertEquals(VOTES, seen(2, 1));
        assertEquals("3 3 2", cluster.numbers(1));
        assertEquals("3 2 2", cluster.numbers(2), "it votes for node 1 only");
        cluster.advance(TIMEOUT_MILLIS - 1);
        assertEquals(VOTES, seen(2, 1));
        poll(cluster, 1, true);
        cluster.advance(TIMEOUT_MILLIS - 1);
        assertEquals(VOTES, seen(2, 1), "the device has polled in the meantime");
        cluster.advance(1);
        assertEquals(SILENT, seen(2, 1));
        assertEquals("3 2 2", cluster.numbers(1));
    }

    @Test
    void liveDeviceCanWithholdVote() {
        register(cluster, 1, NAME).join();
        poll(cluster, 1, false);
        assertEquals(new DeviceFlags(true, true, false, false), seen(2, 1));
        assertEquals("3 2 2", cluster.numbers(1));
    }

    @Test
    void synchronisationOfAllWaitsForTheDevicesVote() {
        VoteCluster three = VoteCluster.allUp(VoteSettings.nodes(3).device(2L));
        register(three, 1, NAME).join();
        poll(three, 1, true);
        three.remove(3);
        three.begin(List.of(1, 2));
        three.finish();
        three.advance(SYNC_TIMEOUT_MILLIS - 1);
        assertFalse(three.node(1).isSynchronised());
        assertFalse(three.node(2).isSynchronised());
        poll(three, 1, true);
        three.finish();
        assertTrue(three.node(1).isSynchronised());
        assertTrue(three.node(2).isSynchronised());
        assertEquals(VOTES, seen(three, 2, 1));
    }

    @Test
    void synchronisationWaitsNoLongerThanItsTimeout() {
        registerAndPoll(1);
        cluster.begin(List.of(1));
        cluster.finish();
        cluster.advance(SYNC_TIMEOUT_MILLIS - 1);
        assertFalse(cluster.node(1).isSynchronised());
        cluster.advance(1);
        assertTrue(cluster.node(1).isSynchronised());
        assertEquals(SILENT, seen(1, 1));
        assertEquals("1-", cluster.quorate().substring(0, 2));
    }

    /** A killed or hung device stays registered, so each new ring would wait for it until the timeout. */
    @Test
    void deadDeviceDoesNotDelaySynchronisation() {
        registerAndPoll(1);
        cluster.advance(TIMEOUT_MILLIS);
        assertEquals(SILENT, seen(2, 1));
        cluster.begin(List.of(1, 2));
        cluster.finish();
        assertTrue(cluster.node(1).isSynchronised());
        poll(cluster, 1, true);
        assertEquals(VOTES, seen(2, 1), "it may come back");
    }

    @Test
    void voteInTheSynchronisationKeepsTheNodeQuorate() {
        registerAndPoll(1);
        cluster.remove(2);
        cluster.begin(List.of(1));
        cluster.finish();
        poll(cluster, 1, true);
        cluster.finish();
        assertEquals("1+", cluster.quorate());
    }

    @Test
    void unregisteringRemovesVoteAndName() {
        registerAndPoll(1);
        device(1).unregister(NAME).join();
        cluster.deliverAll();
        assertEquals(DeviceFlags.NONE, seen(1, 1));
        assertEquals(DeviceFlags.NONE, seen(2, 1));
        assertEquals("3 2 2", cluster.numbers(1));
        register(cluster, 2, "other").join();
        assertEquals("other", cluster.node(1).calls.info(0).join().deviceName());
    }

    @Test
    void nameStaysWhileAnotherNodeHasTheDevice() {
        register(cluster, 1, NAME).join();
        register(cluster, 2, NAME).join();
        device(1).unregister(NAME).join();
        cluster.deliverAll();
        assertEquals(CorosyncStatus.EXIST, failureStatus(register(cluster, 1, "other")));
    }

    @Test
    void renameAppliesOnAllNodes() {
        register(cluster, 1, NAME).join();
        register(cluster, 2, NAME).join();
        device(1).rename(NAME, "new").join();
        cluster.deliverAll();
        RingId ring = cluster.node(2).ringId();
        assertEquals(CorosyncStatus.INVALID_PARAM, failureStatus(device(2).poll(NAME, true, ring)));
        device(2).poll("new", true, ring).join();
        cluster.deliverAll();
        assertEquals(VOTES, seen(1, 2));
    }

    @Test
    void joiningNodeLearnsName() {
        VoteCluster three = new VoteCluster(VoteSettings.nodes(3).device(1L), Path.of("no-such-directory"));
        three.start(1);
        three.ring(List.of(1));
        register(three, 1, NAME).join();
        three.start(2);
        three.begin(List.of(1, 2));
        three.finish();
        poll(three, 1, true);
        three.finish();
        assertEquals(CorosyncStatus.EXIST, failureStatus(register(three, 2, "other")));
        register(three, 2, NAME).join();
    }

    @Test
    void masterWinsAlone() {
        VoteCluster five = VoteCluster.allUp(VoteSettings.nodes(5).device(1L));
        register(five, 1, NAME).join();
        device(five, 1).masterWins(NAME, true).join();
        five.begin(List.of(1));
        five.begin(List.of(2, 3, 4, 5));
        five.finish();
        poll(five, 1, true);
        five.finish();
        assertEquals(new DeviceFlags(true, true, true, true), seen(five, 1, 1));
        assertEquals("1+ 2+ 3+ 4+ 5+", five.quorate());
        device(five, 1).masterWins(NAME, false).join();
        five.deliverAll();
        assertEquals("1- 2+ 3+ 4+ 5+", five.quorate());
    }

    @Test
    void masterThatDoesNotVoteDoesNotWin() {
        VoteCluster five = VoteCluster.allUp(VoteSettings.nodes(5).device(1L));
        register(five, 1, NAME).join();
        device(five, 1).masterWins(NAME, true).join();
        five.begin(List.of(1));
        five.finish();
        poll(five, 1, false);
        five.finish();
        assertEquals("1-", five.quorate().substring(0, 2));
    }

    /** The key is the device's own: corosync-qdevice asks by a call, or does not. */
    @Test
    void masterWinsInFileHasNoEffectWithoutDeviceRequest() {
        VoteSettings settings = VoteSettings.nodes(2);
        settings.device = new QuorumConfiguration.Device("net", 1L, 10_000, 30_000, true);
        VoteCluster two = VoteCluster.allUp(settings);
        register(two, 1, NAME).join();
        assertEquals(SILENT, seen(two, 2, 1));
    }

    @Test
    void masterWinsOnlyOnNodesWhoseDeviceRequestedIt() {
        VoteCluster five = VoteCluster.allUp(VoteSettings.nodes(5).device(1L));
        register(five, 1, NAME).join();
        register(five, 2, NAME).join();
        device(five, 1).masterWins(NAME, true).join();
        device(five, 2).masterWins(NAME, true).join();
        five.begin(List.of(1, 2, 3));
        five.begin(List.of(4, 5));
        five.finish();
        five.node(1).calls.setExpectedVotes(9).join();
        five.begin(List.of(1, 2, 3));
        poll(five, 1, true);
        poll(five, 2, false);
        five.finish();
        assertEquals("1+ 2+ 3-", five.quorate().substring(0, 8));
    }

    @Test
    void registrationFailsWhenTheNodeStops() {
        cluster.node(1).full = true;
        CompletableFuture<Void> result = device(1).register(NAME);
        cluster.node(1).votequorum.detach();
        assertEquals(CorosyncStatus.LIBRARY, failureStatus(result));
    }

    @Test
    void administratorSetsTheDevicesVotes() {
        registerAndPoll(1);
        cluster.node(2).calls.setVotes(0, 2).join();
        cluster.deliverAll();
        assertEquals("4 4 3", cluster.numbers(1));
    }
}
