package carousel.cluster.internal.protocol;

import static carousel.cluster.internal.protocol.SimulatedCluster.CONFIGURATION;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.cluster.internal.protocol.MemberRequest.Kind;
import carousel.cluster.internal.protocol.SimulatedCluster.Machine;
import carousel.cluster.internal.store.Bytes;
import carousel.cluster.internal.store.ClusterCodec;
import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.Revision;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests on its own each rule by which a node protects its files during a change. */
class FileRulesTest {
    private static final Revision BASE = AgreementRulesTest.nodes(3);
    private static final Revision NEXT = BASE.numbered(BASE.sequence() + 1, 1)
            .with(BASE.text().withVersion(BASE.text().version() + 1));
    private static final Bytes EDITED =
            BASE.text().with("totem", "token", "9000").bytes();
    private static final ChangeOptions OVERWRITE = new ChangeOptions(false, false, true);

    private final Machine node;

    FileRulesTest() throws ClusterException {
        node = SimulatedCluster.of(BASE).node(1);
    }

    private MemberReply send(Kind kind, Revision revision) {
        return node.participant.handle("n2", MemberRequest.of(kind, revision));
    }

    private MemberReply validate(Revision base, ChangeOptions options) {
        return node.participant.handle("n2", new MemberRequest(Kind.VALIDATE, base.sequence(), 0, NEXT, options));
    }

    @Test
    void editByHandIsReportedAndDiscardedOnlyOnRequestAndWithABackup() {
        node.files.put(CONFIGURATION, EDITED);

        assertTrue(send(Kind.STATUS, BASE).text().contains("was edited by hand"));
        assertFalse(validate(BASE, ChangeOptions.NONE).isOk());
        assertTrue(validate(BASE, OVERWRITE).isOk());
        assertTrue(send(Kind.COMMIT, NEXT).text().startsWith("Saved the previous"));
    }

    @Test
    void filesOfAnotherClusterAreNeitherOverwrittenNorMovedAside() {
        Bytes other = BASE.text().with("totem", "cluster_name", "other").bytes();
        node.files.put(CONFIGURATION, other);

        assertFalse(validate(BASE, OVERWRITE).isOk());
        assertFalse(send(Kind.COMMIT, NEXT).isOk());
        assertTrue(send(Kind.RETIRE, BASE).isOk());
        assertEquals(other, node.files.get(CONFIGURATION));
    }

    @Test
    void nodeThatCannotInstallARevisionAgreesToNoFurtherChange() {
        node.unwritable = CONFIGURATION::equals;
        assertFalse(send(Kind.COMMIT, NEXT).isOk());

        assertFalse(validate(NEXT, ChangeOptions.NONE).isOk());
        node.unwritable = file -> false;
        assertTrue(validate(NEXT, ChangeOptions.NONE).isOk());
    }

    @ParameterizedTest
    @ValueSource(strings = {"STATUS", "PREPARE"})
    void nodeThatCannotStoreARevisionReportsWhy(Kind kind) {
        node.unwritable = file -> true;
        assertFalse(send(Kind.COMMIT, NEXT).isOk());

        assertTrue(send(kind, NEXT).text().contains("No space left"));
    }

    @Test
    void removedNodeKeepsNoFileWithWhichItCouldStartOrAdmitOthers() {
        node.files.put(node.store.tokenFile(), Bytes.of("tokens"));

        assertTrue(send(Kind.RETIRE, BASE).isOk());

        assertEquals(Set.of(), node.files.keySet());
    }

    @Test
    void removedNodeKeepsAConfigurationThatWasEditedByHand() {
        Bytes edited = BASE.text().with("totem", "token", "7000").bytes();
        node.files.put(CONFIGURATION, edited);

        assertTrue(send(Kind.RETIRE, BASE).isOk());

        assertEquals(Map.of(Path.of(CONFIGURATION + ".removed"), edited), node.files);
    }

    @Test
    void removedNodeErasesItsCopiesOfTheKeyButNoOtherKey() {
        Path otherKey = Path.of("/etc/corosync/authkey.backup");
        node.files.put(otherKey, Bytes.of("the key of another cluster"));
        node.files.put(Path.of("/etc/corosync/authkey.backup.2"), BASE.key());
        node.files.put(Path.of("/etc/corosync/authkey.removed"), BASE.key());
        node.files.put(Path.of(node.store.stateFile() + ".backup"), ClusterCodec.encode(node.participant.state()));

        assertTrue(send(Kind.RETIRE, BASE).isOk());

        assertEquals(Set.of(otherKey), node.files.keySet());
    }
}
