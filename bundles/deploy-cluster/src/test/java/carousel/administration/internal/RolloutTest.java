package carousel.administration.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cpg.GroupMember;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A change of a bundle ends on all nodes or on none. Each test begins with version 1 everywhere. */
class RolloutTest extends ThreeNodes {
    private static final String TOO_LARGE_FOR_HEAP =
            "The jar has more than 131072 bytes, which is 1/8 of this node's heap; raise its -Xmx.";

    private final Semaphore starting = new Semaphore(0);
    private final Semaphore mayStart = new Semaphore(0);

    @BeforeEach
    void deployFirstVersion() throws Exception {
        assertTrue(deploy(1, "1").isAdopted());
        events.clear();
    }

    @Test
    void checksAllNodesThenStartsOneAtATime() throws Exception {
        assertTrue(deploy(2, "2").isAdopted());
        assertEquals(List.of("check", "check", "check", "2 on 1", "2 on 2", "2 on 3"), events);
        assertEquals(List.of("2", "2", "2"), ofEach(FakeNode::version));
        assertFalse(Files.exists(jarOnNode2("1")));
    }

    @Test
    void startsNothingWhenOneNodeRejects() throws Exception {
        node(3).rejects = true;
        assertTakenBack(deploy(1, "2"), "", "", "it is not signed");
        assertEquals(List.of("check", "check", "check"), events);
        assertFalse(Files.exists(jarOnNode2("2")));
    }

    @Test
    void removesNothingWhenOneNodeNeedsTheBundle() throws Exception {
        node(3).needsBundle = true;
        assertTakenBack(
                node(1).initiator.undeploy(file("1").name(), member -> events.add("removed")),
                "",
                "",
                "the node needs it");
        assertEquals(List.of(), events);

        node(3).needsBundle = false;
        assertTrue(node(1).initiator.undeploy(file("1").name(), member -> {}).isAdopted());
    }

    @Test
    void failedStartRestoresEarlierVersion() throws Exception {
        node(2).startsVersion = "1"::equals;
        assertTakenBack(deploy(1, "2"), "", "it does not start", "");
        assertTrue(events.contains("2 on 1"));
        assertFalse(events.contains("2 on 3"));
    }

    @Test
    void rollsBackWhenInitiatorDies() throws Exception {
        Future<ChangeOutcome> deployment = deployUntilNode2Starts(3);
        node(3).close();
        mayStart.release();
        assertFalse(deployment.get().isAdopted());
        awaitVersions("1", "1", "1");
        assertTrue(deploy(1, "3").isAdopted());
    }

    @Test
    void rollsBackWhenUpdatedNodeDies() throws Exception {
        Future<ChangeOutcome> deployment = deployUntilNode2Starts(3);
        node(1).close();
        mayStart.release();
        assertTakenBack(deployment.get(), "the node has left", "", "");
        assertFalse(events.contains("2 on 3"));
        assertEquals(List.of(2, 3), rolledBack(deployment.get()));
    }

    @Test
    void doesNotConfirmARollbackThatHasFailed() throws Exception {
        node(2).startsVersion = version -> false;
        assertEquals(List.of(1, 3), rolledBack(deploy(1, "2")));
    }

    private static List<Integer> rolledBack(ChangeOutcome outcome) {
        return outcome.rolledBack().stream().map(GroupMember::nodeId).toList();
    }

    @Test
    void rollsBackWithoutAMessageWhenTheRolloutStalls() throws Exception {
        Future<ChangeOutcome> deployment = deployUntilNode2Starts(3);
        node(1).timeouts.forEach(Runnable::run);
        awaitVersions("1", "1", "1");
        mayStart.release();
        assertTakenBack(deployment.get(), "the change was not confirmed within 30 s", "", "");
        assertTrue(deploy(1, "3").isAdopted());
    }

    @Test
    void commitThatArrivesAfterTheTimeoutReachesAllNodes() throws Exception {
        Future<ChangeOutcome> deployment = deployUntilCommit();
        ofEach(node -> node.timeouts).forEach(timeouts -> timeouts.forEach(Runnable::run));
        awaitVersions("1", "1", "1");
        mayStart.release();
        assertTrue(deployment.get().isAdopted());
        awaitVersions("2", "2", "2");
    }

    @Test
    void rollsBackWhenInterrupted() throws Exception {
        deployUntilNode2Starts(3).cancel(true);
        mayStart.release();
        awaitVersions("1", "1", "1");
        assertTrue(deploy(1, "3").isAdopted());
    }

    @Test
    void timesOutOnHungNode() throws Exception {
        holdNode2();
        ChangeOutcome outcome;
        do {
            outcome = node(1).initiator(Duration.ofSeconds(1)).deploy(file("2"), member -> {});
        } while (!starting.tryAcquire()); // on a busy machine an earlier step may be the late one
        mayStart.release();
        assertFalse(outcome.isAdopted());
        assertEquals("no reply within 1 s", problems(outcome.replies()).get(1));
        awaitVersions("1", "1", "1");
    }

    @Test
    void rejectsConcurrentChangeWithoutAffectingFirst() throws Exception {
        Future<ChangeOutcome> first = inBackground(() -> node(1).initiator.deploy(file("2"), member -> pause()));
        starting.acquire();
        for (int id : List.of(1, 2)) {
            assertEquals(
                    Collections.nCopies(3, "node 1 is changing orders; try again when it has finished"),
                    problems(deploy(id, "3").replies()));
        }
        mayStart.release(3);
        assertTrue(first.get().isAdopted());
        awaitVersions("2", "2", "2");
    }

    @Test
    void requiresQuorumThroughout() throws Exception {
        ChangeOutcome outcome = node(1).initiator.deploy(file("2"), member -> node(1).isQuorate = () -> false);
        assertTakenBack(outcome, "quorum was lost", "quorum was lost", "quorum was lost");
        assertThrows(AdministrationException.class, () -> deploy(1, "2"));
    }

    @Test
    void rejectsChangeWhenDiskIsNotWritable() throws Exception {
        Files.createDirectory(directory.resolve("node2/.catalogue.tmp"));
        assertTakenBack(deploy(1, "2"), "", directory.resolve("node2") + " cannot be used: File exists", "");
    }

    @Test
    void nodeJoiningDuringRolloutCatchesUp() throws Exception {
        Future<ChangeOutcome> deployment = deployUntilNode2Starts(1);
        start(4, FakeNode.KEY);
        awaitPeers(4, 4, 4, 4);
        mayStart.release();
        assertTrue(deployment.get().isAdopted());
        awaitVersions("2", "2", "2", "2");
    }

    @Test
    void offlineNodeRunsStoredBundleThenAppliesUndeploy() throws Exception {
        isolate(3);
        awaitPeers(2, 2, 1);
        assertTrue(node(1).initiator.undeploy("orders", member -> {}).isAdopted());
        restart(3);
        awaitVersions("", "", "1");
        group.heal();
        awaitVersions("", "", "");
    }

    @Test
    void nodeWithASmallHeapRejectsALargeJar() throws Exception {
        node(3).close();
        start(3, FakeNode.KEY, 8L * CatalogueStore.CHUNK_BYTES);
        awaitPeers(3, 3, 3);

        assertTakenBack(deploy(1, "2"), "", "", TOO_LARGE_FOR_HEAP);
    }

    @Test
    void joiningNodeWithASmallHeapDoesNotFetchALargeJar() throws Exception {
        start(4, FakeNode.KEY, 8L * CatalogueStore.CHUNK_BYTES);
        awaitPeers(4, 4, 4, 4);
        await(
                List.of(1, 1, 1, 1),
                node -> node.participant.catalogue().bundles().size());

        assertEquals(
                List.of("", "", "", TOO_LARGE_FOR_HEAP),
                problems(node(1).initiator.inspect("orders")));
    }

    @Test
    void damagedJarIsFetchedAgain() throws Exception {
        Files.writeString(jarOnNode2("1"), "damaged");
        restart(2);
        awaitVersions("1", "1", "1");
    }

    @Test
    void partitionAtAnyStepConvergesToReportedOutcome() throws Exception {
        String agreed = "1";
        Set<Boolean> outcomes = new HashSet<>();
        for (int isolated : List.of(1, 2)) {
            for (int cut = 1; cut <= 600; cut += 13) {
                AtomicLong left = new AtomicLong(cut);
                beforeStep = () -> {
                    if (left.decrementAndGet() == 0) {
                        isolate(isolated);
                    }
                };
                String version = isolated + "." + cut;
                boolean isAdopted = tryToDeploy(version);
                outcomes.add(isAdopted);
                agreed = isAdopted ? version : agreed;
                beforeStep = () -> {};
                isolate(isolated);
                awaitPeers(isolated == 1 ? 1 : 2, isolated == 2 ? 1 : 2, 2);
                group.heal();
                awaitPeers(3, 3, 3);
                awaitVersions(agreed, agreed, agreed);
            }
        }
        assertEquals(Set.of(true, false), outcomes);
    }

    @Test
    void doesNotCommitAfterTheInitiatorHasRejoined() throws Exception {
        Future<ChangeOutcome> deployment = deployUntilCommit();
        Runnable rejoin = endSession(1);
        awaitVersions("1", "1", "1"); // Every node has rolled back and deleted the new jar.
        rejoin.run();
        awaitPeers(3, 3, 3);
        mayStart.release();
        assertFalse(deployment.get().isAdopted());
        awaitVersions("1", "1", "1");
    }

    @Test
    void doesNotReportSuccessIfNoNodeConfirmsTheCommit() throws Exception {
        Future<ChangeOutcome> deployment = deployUntilCommit();
        group.blockSending(1, true);
        int before = recorded.size();
        mayStart.release();
        await(List.of(true, true, true), node -> recorded.size() > before);
        endSession(1);
        Throwable failure =
                assertThrows(ExecutionException.class, deployment::get).getCause();
        assertTrue(String.valueOf(failure).contains("may or may not"), String.valueOf(failure));
        awaitVersions("1", "1", "1");
    }

    @Test
    void fetchesAJarThatAPeerObtainedLater() throws Exception {
        group.partition(Set.of(2, 3));
        awaitPeers(1, 2, 2);
        node(1).isQuorate = () -> true;
        assertTrue(deploy(1, "2").isAdopted());

        // Nodes 2 and 3 learn of version 2 while no node can supply its jar.
        Path jar = directory.resolve("node1").resolve(jarOnNode2("2").getFileName());
        Path hidden = Files.move(jar, directory.resolve("hidden"));
        group.heal();
        awaitVersions("2", "", "");
        awaitPeers(3, 3, 3);
        for (int id = 1; id <= 3; id++) {
            node(id).initiator.inspect("orders"); // Waits for the attempts that the joins have caused.
        }

        Files.move(hidden, jar);
        node(2).participant.retry();
        awaitVersions("2", "2", "2");
    }

    /** Returns when all nodes run version 2 on trial. {@link #mayStart} lets node 1 commit it. */
    private Future<ChangeOutcome> deployUntilCommit() throws InterruptedException {
        Future<ChangeOutcome> deployment = inBackground(() -> node(1).initiator.deploy(file("2"), member -> {
            if (member.nodeId() == 3) {
                pause();
            }
        }));
        starting.acquire();
        return deployment;
    }

    private boolean tryToDeploy(String version) throws InterruptedException {
        try {
            return node(1).initiator
                    .deploy(new BundleFile("orders", version, StandardCharsets.UTF_8.encode(version)), member -> {})
                    .isAdopted();
        } catch (AdministrationException withoutQuorum) {
            return false;
        }
    }

    /** Of more than one piece. */
    private static BundleFile file(String version) {
        return new BundleFile(
                "orders", version, StandardCharsets.UTF_8.encode(version.repeat(CatalogueStore.CHUNK_BYTES + 7)));
    }

    private Path jarOnNode2(String version) {
        return new CatalogueStore(directory.resolve("node2"))
                .jar(BundleFile.digest(PeerFields.array(file(version).content())));
    }

    private ChangeOutcome deploy(int initiator, String version) throws Exception {
        return node(initiator).initiator.deploy(file(version), member -> {});
    }

    private void pause() {
        starting.release();
        mayStart.acquireUninterruptibly();
    }

    private void holdNode2() {
        node(2).startsVersion = version -> {
            if (version.equals("2")) {
                pause();
            }
            return true;
        };
    }

    private Future<ChangeOutcome> deployUntilNode2Starts(int initiator) throws InterruptedException {
        holdNode2();
        Future<ChangeOutcome> deployment = inBackground(() -> deploy(initiator, "2"));
        starting.acquire();
        assertEquals("2", node(1).version());
        return deployment;
    }

    private void assertTakenBack(ChangeOutcome outcome, String... problems) {
        assertFalse(outcome.isAdopted());
        assertEquals(List.of(problems), problems(outcome.replies()));
        assertEquals(List.of("1", "1", "1"), ofEach(FakeNode::version));
    }

    private void awaitVersions(String... versions) throws InterruptedException {
        await(List.of(versions), FakeNode::version);
    }
}
