package carousel.cluster.internal.protocol;

import static carousel.cluster.internal.protocol.SimulatedCluster.setToken;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.cluster.internal.ClusterStatus;
import carousel.cluster.internal.Failures;
import carousel.cluster.internal.protocol.MemberRequest.Kind;
import carousel.cluster.internal.protocol.SimulatedCluster.Machine;
import carousel.cluster.internal.store.Bytes;
import carousel.cluster.internal.store.ClusterCodec;
import carousel.cluster.internal.store.ClusterException;
import carousel.cluster.internal.store.ConfigText;
import carousel.cluster.internal.store.JoinSecrets;
import carousel.cluster.internal.store.NodeStore;
import carousel.cluster.internal.store.Revision;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Three servers, of which the first has the satellites' join secret. */
class JoinSecretsTest {
    private static final Path FILE = Path.of("/etc/corosync/join.secret");
    private static final Path NEW_FILE = Path.of("/etc/corosync/join.secret.2");
    private static final Bytes SECRET = Bytes.of("first-secret ".repeat(20));
    private static final Bytes OTHER = Bytes.of("other-secret ".repeat(20));
    private static final ChangeCoordinator.Edit DECLARE = satellites("secretfile: " + FILE);

    private final SimulatedCluster cluster = withSecret(1);
    private final Machine first = cluster.node(1);
    private final Machine second = cluster.node(2);
    private final Machine third = cluster.node(3);

    JoinSecretsTest() throws ClusterException {}

    private static SimulatedCluster withSecret(long seed) throws ClusterException {
        SimulatedCluster cluster = new SimulatedCluster(3, seed);
        cluster.node(1).files.put(FILE, SECRET);
        return cluster;
    }

    private static ConfigText parse(String text) {
        try {
            return ConfigText.parse(Bytes.of(text));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static ChangeCoordinator.Edit satellites(String keys) {
        return base -> {
            ConfigText text = base.text();
            for (ConfigText.Section old : text.sections("satellites")) {
                text = text.without(old);
            }
            return Edits.apply(base, text.withAppended(parse("satellites {\n" + keys + "\n}\n"), "satellites"), "");
        };
    }

    private static List<Path> filesWithSecret(Machine machine) {
        return machine.files.entrySet().stream()
                .filter(file -> new String(file.getValue().array(), UTF_8).contains("first-secret"))
                .map(Map.Entry::getKey)
                .toList();
    }

    private static void assertServes(Machine machine) {
        assertEquals(List.of(FILE), filesWithSecret(machine), "the files of node " + machine.id);
        assertEquals(List.of(SECRET), machine.host.loadedSecrets, "the loaded secrets of node " + machine.id);
    }

    private List<String> statusMessages() {
        Revision revision = cluster.newest();
        MemberReplies replies = first.call(revision, revision.memberIds(), MemberRequest.of(Kind.STATUS, revision));
        return new ClusterStatus(replies, 1, first.host.ring(), 0, List.of()).messages();
    }

    @Test
    void applyBringsTheSecretToEachServerAndToNoOtherFile() throws ClusterException {
        first.change(DECLARE);
        cluster.machines.values().forEach(JoinSecretsTest::assertServes);
        assertFalse(cluster.output.toString().contains("first-secret"));
        assertEquals(List.of(), statusMessages());
    }

    @Test
    void dryRunValidatesWithTheSecretAndLeavesNoCopy() throws ClusterException {
        first.change(DECLARE, new ChangeOptions(true, false, false));
        assertEquals(List.of(SECRET), second.host.validatedSecrets);
        assertEquals(List.of(), filesWithSecret(second));
        assertTrue(cluster.output.contains("  The join secret " + FILE + " is copied to the parents that lack it."));
    }

    @Test
    void rejectsANewSecretThatDiffersOnAServer() {
        third.files.put(FILE, OTHER);
        Failures.expect("n3: Its join secret " + FILE + " differs", () -> first.change(DECLARE));
        assertEquals(OTHER, third.files.get(FILE));
        assertEquals(List.of(), filesWithSecret(second));
    }

    @Test
    void rejectsANewSecretThatAServerCannotStore() {
        third.unwritable = file -> file.toString().startsWith(FILE.toString());
        Failures.expect("n3: It cannot store the join secret", () -> first.change(DECLARE));
    }

    @Test
    void serverThatWasDownFetchesTheSecret() throws ClusterException {
        third.isUp = false;
        first.change(DECLARE);
        third.boot();
        third.recover();
        assertServes(third);
    }

    @Test
    void reportsAnotherSecretAndReplacesItOnlyAfterItsDeletion() throws ClusterException {
        third.isUp = false;
        third.files.put(FILE, OTHER);
        first.change(DECLARE);
        cluster.healAndCheck();
        first.change(setToken(7000));
        assertEquals(OTHER, third.files.get(FILE));
        assertTrue(statusMessages().getFirst().startsWith("n3: Its join secret " + FILE + " differs from that of n1."));

        third.files.remove(FILE);
        first.change(base -> base);
        assertServes(third);
    }

    @Test
    void upToDateServerFetchesAndReloadsAMissingSecret() throws ClusterException {
        first.change(DECLARE);
        third.files.remove(FILE);
        third.boot();
        third.recover();
        assertServes(third);
    }

    @Test
    void decidedChangeKeepsItsSecretWhenTheInitiatorIsLostAtAnyStep() throws ClusterException {
        int decided = 0;
        for (int steps = 1; ; steps++) {
            SimulatedCluster run = withSecret(steps);
            AtomicInteger left = new AtomicInteger(steps);
            run.atStep = () -> run.node(1).isUp &= left.decrementAndGet() > 0;
            if (SimulatedCluster.attempt(() -> run.node(1).change(DECLARE))) {
                break;
            }
            run.recoverAll();
            if (!JoinSecrets.files(run.node(2).participant.committed().text()).isEmpty()) {
                decided++;
                assertServes(run.node(2));
                assertServes(run.node(3));
            }
        }
        assertTrue(decided > 0);
    }

    @Test
    void rotationBringsTheNewSecretAndRollbackFindsTheOld() throws ClusterException {
        Revision before = first.change(DECLARE);
        second.files.put(NEW_FILE, OTHER);
        second.change(satellites("secretfile: " + FILE + "\nextra_secretfile: " + NEW_FILE));
        assertEquals(List.of(SECRET, OTHER), third.host.loadedSecrets);
        second.change(satellites("secretfile: " + NEW_FILE));
        assertEquals(List.of(OTHER), third.host.loadedSecrets);
        third.change(base -> third.edits().rollBack(base, before, _ -> {}));
        cluster.machines.values().forEach(JoinSecretsTest::assertServes);
    }

    @Test
    void witnessReceivesNoSecret() throws ClusterException {
        cluster.joinWitness(first, "w");
        cluster.recoverAll();
        Machine witness = cluster.node(4);
        witness.replies = (request, reply) -> {
            assertEquals(JoinSecrets.NONE, request.secrets());
            return reply;
        };
        first.change(DECLARE);
        Revision revision = cluster.healAndCheck();
        assertEquals(List.of(), filesWithSecret(witness));
        assertEquals(
                JoinSecrets.NONE,
                first.participant
                        .handle("w", MemberRequest.of(Kind.STATUS, revision))
                        .secrets());
        assertServes(second);
    }

    @Test
    void serverTakesNoSecretFromAWitness() throws ClusterException {
        cluster.joinWitness(first, "w");
        cluster.recoverAll();
        first.change(satellites("secretfile: " + NEW_FILE));
        JoinSecrets forged = new JoinSecrets(Map.of(NEW_FILE.toString(), OTHER));
        cluster.node(4).replies =
                (_, reply) -> new MemberReply(reply.result(), "", reply.progress(), null, Findings.NONE, forged);
        first.recover();
        assertNull(first.files.get(NEW_FILE));
    }

    @Test
    void removedServerErasesTheSecret() throws ClusterException {
        first.change(DECLARE);
        first.change(base -> Edits.remove(base, List.of("n3"), 1));
        assertEquals(List.of(), filesWithSecret(third));
    }

    @Test
    void copiesNeitherTheClusterKeyNorAFileThatTheConfigurationOmits() throws ClusterException {
        Revision revision =
                satellites("secretfile: " + NodeStore.DEFAULT_KEY_FILE).apply(cluster.newest());
        assertEquals(JoinSecrets.NONE, first.participant.secrets(revision));
        assertFalse(second.participant.addSecrets(new JoinSecrets(Map.of(FILE.toString(), SECRET)), revision));
    }

    @Test
    void findsTheFilesInEveryFormOfTheSection() {
        ConfigText text = parse("""
                satellites {
                    secretfile: /old
                    extra_secretfile : /b c\s
                    edge {
                        secretfile: /other
                    }
                }
                satellites.secretfile: /a
                """.replace("\n", "\r\n"));
        assertEquals(List.of("/a", "/b c"), JoinSecrets.files(text));
        assertEquals(List.of("/x", "/b c"), JoinSecrets.files(JoinSecrets.withFile(text, "/a", Path.of("/x"))));
    }

    @Test
    void secretsFollowTheFieldsOfThePreviousRelease() throws IOException {
        MemberRequest plain = MemberRequest.of(Kind.COMMIT, cluster.newest());
        MemberRequest request = plain.with(new JoinSecrets(Map.of(FILE.toString(), SECRET)));
        assertEquals(request, ClusterCodec.decode(ClusterCodec.encode(request), MemberRequest::read));

        int oldEnd = ClusterCodec.encode(plain).length() - Short.BYTES - Integer.BYTES;
        byte[] oldFields = Arrays.copyOfRange(ClusterCodec.encode(request).array(), 1, oldEnd);
        assertEquals(plain, ClusterCodec.decode(ClusterCodec.encode(out -> out.write(oldFields)), MemberRequest::read));
    }
}
