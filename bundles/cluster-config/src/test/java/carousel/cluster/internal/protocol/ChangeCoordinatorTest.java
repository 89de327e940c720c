package carousel.cluster.internal.protocol;

import static carousel.cluster.internal.protocol.SimulatedCluster.CONFIGURATION;
import static carousel.cluster.internal.protocol.SimulatedCluster.setToken;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.config.ChangeEffect;
import carousel.api.internal.StopImpact;
import carousel.cluster.internal.Failures;
import carousel.cluster.internal.store.Bytes;
import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.ConfigText;
import carousel.cluster.internal.store.NodeStore;
import carousel.cluster.internal.store.Revision;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ChangeCoordinatorTest {
    private static final ChangeOptions FORCE = new ChangeOptions(false, true, false);

    private final SimulatedCluster cluster;
    private final SimulatedCluster.Machine first;
    private final Revision before;

    ChangeCoordinatorTest() throws ClusterException {
        cluster = new SimulatedCluster(3, 1);
        first = cluster.node(1);
        before = cluster.newest();
    }

    private static ChangeCoordinator.Edit remove(String... names) {
        return base -> Edits.remove(base, List.of(names), 1);
    }

    @Test
    void changesNothingIfOneNodeRejects() throws ClusterException {
        cluster.node(3).host.invalidSetting = "totem.token: 1";
        Failures.expect("n3: Invalid totem.token", () -> first.change(setToken(1)));
        assertEquals(before, cluster.healAndCheck());
    }

    @Test
    void movesSingletonsOffANodeBeforeItsRemovalButNotInADryRun() throws ClusterException {
        StringBuilder calls = new StringBuilder();
        first.host.duringEvacuation = id -> calls.append(id + " stopped: " + cluster.node(id).host.isStopped);
        first.change(remove("n3"), new ChangeOptions(true, false, false));
        first.change(remove("n3"));
        assertEquals("3 stopped: false", calls.toString());
        assertTrue(cluster.node(3).host.isStopped);
    }

    @Test
    void removalWarnsBeforeItStopsAServicesLastServerAndStillSucceeds() throws ClusterException {
        first.host.removal = nodeIds -> new StopImpact(false, List.of(), List.of(), "Without " + nodeIds + ", no db.");
        String warning = "  Warning: Without [3], no db.";
        first.change(remove("n3"), new ChangeOptions(true, false, false));
        assertTrue(cluster.output.remove(warning), cluster.output::toString);
        first.host.duringEvacuation = id -> assertTrue(cluster.output.contains(warning));
        first.change(remove("n3"));
        assertTrue(cluster.node(3).host.isStopped);
    }

    @Test
    void dryRunShowsQuorumAndChangesNothing() throws ClusterException {
        first.change(remove("n3"), new ChangeOptions(true, false, false));
        assertTrue(
                cluster.output.containsAll(List.of(
                        "Quorum before: 3 of 3 votes present, 2 needed; 1 node can fail.",
                        "Quorum after:  2 of 2 votes present, 2 needed; no node can fail.")),
                cluster.output::toString);
        assertTrue(cluster.output.toString().contains("add a witness"));
        assertEquals(before, cluster.healAndCheck());
    }

    @Test
    void applyingTheSameFileKeepsTheVersion() throws ClusterException {
        assertEquals(before, first.change(base -> Edits.apply(base, base.text().withVersion(1), "")));
    }

    @Test
    void rollsBackAfterFailedReload() throws ClusterException {
        cluster.node(2).host.unloadableSetting = "totem.token: 1";
        Failures.expect("was rolled back", () -> first.change(setToken(1)));
        first.assertHas(cluster.newest());
        assertEquals(
                before.text().withVersion(before.text().version() + 2),
                cluster.healAndCheck().text());
    }

    /** The nodes that have begun to encrypt would reject a file that only omits the cipher. */
    @Test
    void rollbackOfFailedEncryptionTurnsItOffExplicitly() throws ClusterException {
        first.change(base -> base.with(base.text().without("totem", "crypto_cipher")));
        cluster.node(2).host.unloadableSetting = "totem.crypto_cipher: aes256";

        Failures.expect("was rolled back", () -> first.change(base -> base.with(before.text())));

        assertEquals(Optional.of("none"), cluster.healAndCheck().text().value("totem", "crypto_cipher"));
    }

    @Test
    void rollsBackIfOneNodeCannotWriteTheKey() throws ClusterException {
        cluster.node(3).unwritable = NodeStore.DEFAULT_KEY_FILE::equals;
        Failures.expect("was rolled back", () -> first.change(cluster.rotateKey()));
        assertEquals(before.key(), cluster.healAndCheck().key());
    }

    @Test
    void nodeCatchesUpAfterSeveralChanges() throws ClusterException {
        cluster.node(3).isUp = false;
        first.change(cluster.rotateKey());
        cluster.join(first, "n4");
        first.change(cluster.rotateKey());
        cluster.node(3).boot();
        cluster.node(3).recover();
        cluster.node(3).assertHas(cluster.newest());
    }

    @Test
    void nodeThatWasRemovedWhileDownStopsWithoutTheNewKey() throws ClusterException {
        cluster.node(3).isUp = false;
        first.change(remove("n3"));
        first.change(cluster.rotateKey());
        cluster.healAndCheck();
        assertEquals(Map.of(), cluster.node(3).files);
        cluster.join(first, "n3");
        assertEquals(List.of(1, 2, 4), cluster.newest().nodeIds());
    }

    @Test
    void removalErasesTheKeyOfARunningNode() throws ClusterException {
        first.change(remove("n3"));

        assertFalse(cluster.node(3).files.containsValue(before.key()));
        assertTrue(cluster.output.contains("Erased the cluster key on n3."), cluster.output::toString);
        assertFalse(cluster.output.toString().contains("rotate-key"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"down", "read-only", "earlier release"})
    void removalAdvisesANewKeyUnlessTheNodeConfirmsTheErasure(String obstacle) throws ClusterException {
        SimulatedCluster.Machine removed = cluster.node(3);
        switch (obstacle) {
            case "down" -> removed.isUp = false;
            case "read-only" -> removed.unwritable = NodeStore.DEFAULT_KEY_FILE::equals;
            default ->
                removed.replies =
                        (request, reply) -> new MemberReply(reply.result(), "", reply.progress(), reply.revision());
        }

        first.change(remove("n3"));

        String output = cluster.output.toString();
        assertTrue(output.contains("could not be erased on n3. Replace it with \"carousel cluster rotate-key"), output);
        assertFalse(output.contains("Erased"), output);
    }

    @Test
    void keepsTheFilesOfAMachineThatServesAnotherCluster() throws ClusterException {
        Bytes other = before.text().with("totem", "cluster_name", "other").bytes();
        cluster.node(3).isUp = false;
        cluster.node(3).files.put(CONFIGURATION, other);
        first.change(setToken(1));
        cluster.node(3).boot();
        Failures.expect("another cluster_name", cluster.node(3)::recover);
        first.change(remove("n3"));
        assertEquals(other, cluster.node(3).files.get(CONFIGURATION));
        assertFalse(cluster.node(3).host.isStopped);
    }

    @Test
    void rejectsRemovalThatLosesQuorum() {
        cluster.node(3).isUp = false;
        Failures.expect("would lose quorum", () -> first.change(remove("n2")));
    }

    @Test
    void minorityCanOnlyRemoveAllMissingNodesByForce() throws ClusterException {
        cluster.checksQuorum = false;
        cluster.node(2).isUp = false;
        cluster.node(3).isUp = false;
        Failures.expect("remove --force n2 n3", () -> first.change(setToken(1), FORCE));
        Failures.expect("needs 2 of the 3", () -> first.change(remove("n2", "n3")));
        Failures.expect("needs 2 of the 3", () -> first.change(remove("n2"), FORCE));
        first.change(remove("n2", "n3"), FORCE);
        assertEquals(List.of(1), cluster.healAndCheck().nodeIds());
    }

    @Test
    void secondNodeThatNeverStartsBlocksNothing() throws ClusterException {
        SimulatedCluster single = new SimulatedCluster(1, 1);
        single.node(1).change(base -> Edits.join(base, "n2", SimulatedCluster.addresses("n2"), "lost", Set.of(1)));
        assertEquals(
                new ConfiguredVotes(1, 1, 1, 0),
                ConfiguredVotes.of(single.newest().text(), single.node(1).host.ring()));
        single.node(1).change(single.rotateKey());
        single.join(single.node(1), "n2");
        assertEquals(List.of(1, 2), single.healAndCheck().voterIds());
        assertFalse(single.newest().trusts("lost"));
    }

    @Test
    void oneOfTwoJoinsAtDifferentMembersFails() throws ClusterException {
        AtomicInteger requests = new AtomicInteger();
        cluster.inFlight = () -> {
            if (requests.incrementAndGet() == 5) {
                assertTrue(SimulatedCluster.attempt(() -> cluster.join(cluster.node(2), "winner")));
            }
        };
        Failures.expect("Another change is in progress", () -> cluster.join(first, "loser"));
        Revision result = cluster.healAndCheck();
        assertEquals("n1, n2, n3, winner", result.names(result.nodeIds()));
    }

    @Test
    void editByHandBlocksOtherChangesUntilItIsApplied() throws ClusterException {
        ConfigText edited = before.text().with("totem", "token", "9000").withVersion(20);
        cluster.node(2).files.put(CONFIGURATION, edited.bytes());
        Failures.expect("n2: " + CONFIGURATION + " was edited", () -> first.change(cluster.rotateKey()));
        cluster.node(2).change(base -> Edits.apply(base, edited, ""));
        assertEquals(edited.withVersion(21), cluster.healAndCheck().text());
    }

    @Test
    void doesNotDropAMemberThatAnotherToolAdded() {
        NodeRuntime withFourth = new SimulatedNodeRuntime(first.store, () -> Set.of(1, 2, 3, 4));
        ChangeCoordinator coordinator = new ChangeCoordinator(first.participant, first, withFourth, cluster.random);
        Failures.expect(
                "node 4",
                () -> coordinator.change(
                        Change.of(setToken(1), new ChangeOptions(false, true, true), "root", "test"),
                        line -> {},
                        line -> {}));
    }

    @Test
    void advisesToWaitForAMemberThatHasJustFailed() {
        cluster.node(3).isUp = false;
        NodeRuntime unaware = new SimulatedNodeRuntime(first.store, () -> Set.of(1, 2, 3));
        ChangeCoordinator coordinator = new ChangeCoordinator(first.participant, first, unaware, cluster.random);
        String message = assertThrows(
                        ClusterException.class,
                        () -> coordinator.change(Change.of(setToken(1), FORCE, "root", "test"), line -> {}, line -> {}))
                .reason();
        assertTrue(message.contains("If they have just failed or stopped, wait"), message);
        assertFalse(message.contains("by hand"), message);
    }

    private void lacksProgram(int id, String reason, boolean isNew) {
        cluster.node(id).host.findings =
                new Findings(List.of(), List.of(new Findings.Rejection("application web", reason, isNew)));
    }

    @Test
    void warnsWithTheNamesOfSomeHostsThatReject() throws ClusterException {
        lacksProgram(1, "no program", true);
        lacksProgram(3, "no program", true);
        first.change(setToken(1));
        assertTrue(
                cluster.output.contains("Warning: n1, n3 would reject application web: no program."),
                cluster.output::toString);
    }

    @Test
    void needsForceIfAllRunningHostsRejectForAnyReason() throws ClusterException {
        lacksProgram(1, "no program", false);
        lacksProgram(2, "no user", true);
        cluster.node(3).isUp = false;
        Failures.expect("n2 would reject application web: no user", () -> first.change(setToken(1)));
        assertEquals(before, cluster.newest());
        first.change(setToken(1), FORCE);
    }

    @Test
    void oldRejectionDoesNotBlockOtherChanges() throws ClusterException {
        List.of(1, 2, 3).forEach(id -> lacksProgram(id, "no program", false));
        first.change(setToken(1));
        assertFalse(cluster.output.toString().contains("reject"), cluster.output::toString);
    }

    private ChangeResult previewOnTerminal(ChangeCoordinator.Edit edit) throws ClusterException {
        return first.change(Change.of(edit, ChangeOptions.NONE, "root", "test").with(Change.Condition.NOT_DISRUPTIVE));
    }

    @Test
    void makesADisruptiveChangeOnlyAsItWasConfirmed() throws ClusterException {
        assertEquals(ChangeResult.State.APPLIED, previewOnTerminal(setToken(1)).state());
        cluster.node(2).host.findings = new Findings(List.of(ChangeEffect.disruptive("Web stops.")), List.of());
        ChangeResult preview = previewOnTerminal(setToken(2));
        assertEquals(ChangeResult.State.UNCONFIRMED, preview.state());
        assertTrue(cluster.output.contains("  Web stops."));
        assertEquals(preview.base(), cluster.newest());
        assertEquals(
                preview.next().text(), first.change(Edits.confirmed(preview)).text());

        ChangeResult overtaken = previewOnTerminal(remove("n3"));
        assertEquals(ChangeResult.State.UNCONFIRMED, overtaken.state());
        Revision other = cluster.node(2).change(setToken(3));
        Failures.expect("user2 on n2", () -> first.change(Edits.confirmed(overtaken)));
        assertEquals(other, cluster.healAndCheck());
    }

    @Test
    void overwriteKeepsBackup() throws ClusterException {
        cluster.node(2).files.put(CONFIGURATION, Bytes.of("broken"));
        first.change(base -> Edits.apply(base, base.text(), ""), new ChangeOptions(false, false, true));
        cluster.healAndCheck();
        assertEquals(Bytes.of("broken"), cluster.node(2).files.get(Path.of(CONFIGURATION + ".backup")));
    }

    @Test
    void rotationRepairsKeyThatWasReplacedByHand() throws ClusterException {
        cluster.node(2).files.put(NodeStore.DEFAULT_KEY_FILE, Bytes.of("other"));
        Failures.expect("rotate-key", () -> first.change(setToken(1)));
        first.change(cluster.rotateKey());
        cluster.healAndCheck();
    }
}
