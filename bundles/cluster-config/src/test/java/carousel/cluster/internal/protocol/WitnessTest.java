package carousel.cluster.internal.protocol;

import static carousel.cluster.internal.protocol.SimulatedCluster.setToken;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.cluster.internal.protocol.MemberRequest.Kind;
import carousel.cluster.internal.protocol.SimulatedCluster.Machine;
import carousel.cluster.internal.store.Bytes;
import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.Revision;
import carousel.common.certificate.NodeIdentity;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Two servers and a witness. The witness's own checks are bypassed wherever the servers must enforce a rule. */
class WitnessTest {
    private final SimulatedCluster cluster = withWitness(0);
    private final Machine first = cluster.node(1);
    private final Machine second = cluster.node(2);
    private final Machine witness = cluster.node(3);

    WitnessTest() throws ClusterException {}

    private static SimulatedCluster withWitness(long seed) throws ClusterException {
        SimulatedCluster cluster = new SimulatedCluster(2, seed);
        cluster.joinWitness(cluster.node(1), "w");
        cluster.recoverAll();
        return cluster;
    }

    private static void assertFails(String text, SimulatedCluster.Action action) {
        String reason = assertThrows(ClusterException.class, action::run).reason();
        assertTrue(reason.contains(text), reason);
    }

    /** Returns a revision in which the witness is a server, signed by the witness itself. */
    private Revision forged() throws ClusterException {
        Revision base = cluster.newest();
        Revision next = Edits.withRole(base, "w", false).numbered(base.sequence() + 1, 1);
        return WitnessRules.sign(base, next, witness);
    }

    private static MemberReply with(MemberReply reply, Revision revision) {
        return new MemberReply(reply.result(), reply.text(), reply.progress(), revision);
    }

    @Test
    void getsItsVoteFromAServer() throws ClusterException {
        Revision revision = cluster.healAndCheck();
        assertEquals(List.of(3), revision.witnessIds());
        assertEquals(1, revision.node(3).votes());
        assertEquals("n1", revision.origin().node());
    }

    @Test
    void namesTheServersWhenItIsToMakeAChange() {
        assertFails("w is a witness", () -> witness.change(setToken(7000)));
        assertFails("n1, n2.", () -> witness.change(cluster.rotateKey()));
    }

    @Test
    void serversRejectEveryStepOfItsChanges() throws ClusterException {
        Revision base = cluster.newest();
        for (Kind kind : List.of(Kind.VALIDATE, Kind.PREPARE, Kind.ACCEPT, Kind.COMMIT, Kind.RETIRE, Kind.ACTIVATE)) {
            MemberRequest request = new MemberRequest(kind, base.sequence(), 1L << 40, forged(), ChangeOptions.NONE);
            assertEquals(
                    List.of(1, 2), witness.call(base, List.of(1, 2), request).rejected(), kind.name());
        }
        assertEquals(base, cluster.healAndCheck());
    }

    @Test
    void serversDoNotCatchUpWithARevisionOfItsOwn() throws ClusterException {
        Revision base = cluster.newest();
        Revision own = forged();
        for (Revision offered : List.of(own, own.withSignature(Bytes.EMPTY), own.withSignature(base.signature()))) {
            witness.replies = (request, reply) -> with(reply, offered);
            first.recover();
            first.assertHas(base);
        }
    }

    @Test
    void serversDoNotFinishAProposalOfItsOwn() throws ClusterException {
        Revision own = forged();
        witness.replies = (request, reply) -> request.kind() == Kind.PREPARE ? with(reply, own) : reply;
        second.isUp = false;
        assertFails("no known server has signed", () -> first.change(setToken(7000)));
        second.boot();
        assertEquals(List.of(3), first.change(setToken(7000)).witnessIds());
    }

    @Test
    void serversDoNotCopyItsHistory() throws ClusterException {
        second.isUp = false;
        long missed = first.change(setToken(7000)).sequence();
        first.change(setToken(8000));
        first.isUp = false;
        second.boot();
        second.recover();
        assertEquals(Optional.empty(), second.participant.history().entry(missed));
    }

    @Test
    void cannotMakeAServerRetireOrPreventItsOwnRemoval() throws ClusterException {
        witness.replies = (request, reply) -> MemberReply.unknownSender(Long.MAX_VALUE);
        first.recover();
        assertFalse(first.participant.isRetired());
        assertEquals(
                List.of(1, 2),
                first.change(base -> Edits.remove(base, List.of("w"), 1)).nodeIds());
    }

    @Test
    void passesOnAChangeThatAServerMissedEvenAfterARestart() throws ClusterException {
        second.isUp = false;
        Revision changed = first.change(cluster.rotateKey());
        first.isUp = false;
        witness.boot();
        second.boot();
        second.recover();
        second.assertHas(changed);
        second.change(setToken(7000));
        cluster.healAndCheck();
    }

    @Test
    void itsEditByHandReachesNoServer() throws ClusterException {
        Revision base = cluster.newest();
        witness.files.put(SimulatedCluster.CONFIGURATION, forged().text().bytes());
        witness.boot();
        cluster.recoverAll();
        first.assertHas(base);
        assertFails("A witness cannot apply its edits", () -> first.change(setToken(7000)));
        witness.assertHas(first.change(setToken(7000), new ChangeOptions(false, false, true)));
    }

    @Test
    void convergesWhenAServerIsKilledAtEachStep() throws ClusterException {
        for (int step = 0; ; step++) {
            SimulatedCluster run = withWitness(step);
            Machine initiator = run.node(1);
            run.node(2).isUp = step % 2 == 0;
            AtomicInteger left = new AtomicInteger(step / 2);
            run.atStep = () -> initiator.isUp &= left.getAndDecrement() != 0;
            SimulatedCluster.attempt(() -> initiator.change(run.rotateKey()));
            if (initiator.isUp && step % 2 == 0) {
                return;
            }
            run.atStep = () -> {};
            if (step % 3 == 0) {
                run.node(2).boot();
                run.recoverAll();
                SimulatedCluster.attempt(() -> run.node(2).change(setToken(7000)));
            }
            run.healAndCheck();
        }
    }

    @Test
    void staysAWitnessWhenItIsReplaced() throws ClusterException {
        witness.isUp = false;
        cluster.replace(second, "w");
        assertEquals(List.of(3), cluster.healAndCheck().witnessIds());
    }

    @Test
    void cannotBeTheFirstNodeOfARestoredCluster() throws ClusterException {
        assertFails("w is a witness", () -> Edits.restore(cluster.newest(), List.of(), "w", "new", 5420));
        assertEquals(
                List.of(3),
                Edits.restore(cluster.newest(), List.of(), "n2", "new", 5420).witnessIds());
    }

    @Test
    void doesNotCountAsAHostThatCouldRunAnApplication() {
        Findings lacking = new Findings(List.of(), List.of(new Findings.Rejection("application db", "no user", true)));
        first.host.findings = lacking;
        second.host.findings = lacking;
        assertFails("No running node could use", () -> first.change(setToken(7000)));
    }

    @Test
    void isAddedOnlyIfAllServersEnforceItsRole() throws ClusterException {
        second.isUp = false;
        assertFails("Start or remove n2 first", () -> cluster.joinWitness(first, "w2"));
    }

    @Test
    void aSignatureNamesItsKeyAndCoversTheMessage() {
        NodeIdentity identity = NodeIdentity.generate();
        byte[] message = {1, 2, 3};
        byte[] signature = identity.sign(message);
        assertEquals(Optional.of(identity.fingerprint()), NodeIdentity.signerOf(message, signature));
        assertEquals(Optional.empty(), NodeIdentity.signerOf(new byte[] {1, 2, 4}, signature));
        for (int length = 0; length < signature.length; length++) {
            assertEquals(Optional.empty(), NodeIdentity.signerOf(message, Arrays.copyOf(signature, length)));
        }
    }
}
