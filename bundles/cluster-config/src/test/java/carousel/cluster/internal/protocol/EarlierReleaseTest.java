package carousel.cluster.internal.protocol;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.config.ChangeEffect;
import carousel.cluster.internal.protocol.SimulatedCluster.Machine;
import carousel.cluster.internal.store.Bytes;
import carousel.cluster.internal.store.ClusterCodec;
import carousel.cluster.internal.store.MemberState;
import carousel.cluster.internal.store.Origin;
import carousel.cluster.internal.store.Revision;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Reads a state file and messages that the classes of release 0.3.0 have encoded. They describe a one-node cluster with
 * config_version 6, whose node has accepted version 7 with another token timeout.
 */
class EarlierReleaseTest {
    private static final Origin ORIGIN = new Origin(1, "n1", "alice", "edit");

    private static Bytes recorded(String name) throws IOException {
        try (InputStream in = EarlierReleaseTest.class.getResourceAsStream("/release-0.3.0/" + name)) {
            return new Bytes(Objects.requireNonNull(in).readAllBytes());
        }
    }

    /** Release 0.3.0 reads its own fields and ignores the rest, so they must stay at the start. */
    private static void assertBeginsWithTheFieldsOf(String name, ClusterCodec.Writer value) throws IOException {
        int length = recorded(name).length() - Integer.BYTES;
        assertArrayEquals(
                Arrays.copyOf(recorded(name).array(), length),
                Arrays.copyOf(ClusterCodec.encode(value).array(), length));
    }

    @Test
    void nodeStartsWithTheStateAndFinishesItsChange() throws Exception {
        SimulatedCluster cluster = new SimulatedCluster(1, 1);
        Machine machine = cluster.node(1);
        machine.files.clear();
        machine.files.put(machine.store.stateFile(), recorded("state"));
        machine.boot();
        Revision result = cluster.healAndCheck();
        assertEquals(Optional.of("7000"), result.text().value("totem", "token"));
        assertEquals(Bytes.of("the key"), result.key());
        assertEquals(
                List.of("7 origin unknown", "6 origin unknown"),
                machine.participant.history().entries(result).stream()
                        .map(entry -> entry.version() + " " + entry.origin().describe())
                        .toList());
        Revision earlier = machine.edits().beforeLastSettingsChange(result);
        Revision rolledBack = machine.change(base -> machine.edits().rollBack(base, earlier, line -> {}));
        assertEquals(Optional.empty(), rolledBack.text().value("totem", "token"));
    }

    @Test
    void stateKeepsItsOriginsAfterTheOldFields() throws Exception {
        MemberState old = ClusterCodec.decode(recorded("state"), MemberState::read);
        MemberState.Vote vote = old.vote();
        MemberState state = MemberState.initial(old.local(), old.committed())
                .with(new MemberState.Vote(
                        vote.promised(),
                        vote.acceptedBallot(),
                        Objects.requireNonNull(vote.accepted()).with(ORIGIN)));
        assertBeginsWithTheFieldsOf("state", state);
        MemberState read = ClusterCodec.decode(ClusterCodec.encode(state), MemberState::read);
        assertEquals(Origin.UNKNOWN, read.committed().origin());
        assertEquals(ORIGIN, Objects.requireNonNull(read.vote().accepted()).origin());
    }

    @Test
    void rejectsTheResponseOfAnUnsupportedRelease() {
        IOException failure =
                assertThrows(IOException.class, () -> ClusterCodec.decode(recorded("reply"), MemberReply::read));
        assertTrue(String.valueOf(failure.getMessage()).contains("release is too old"), failure::toString);
    }

    @Test
    void messagesKeepTheirExtensionsAfterTheOldFields() throws Exception {
        Revision revision = ClusterCodec.decode(recorded("request"), MemberRequest::read)
                .requiredRevision()
                .with(ORIGIN);
        MemberRequest request = MemberRequest.of(MemberRequest.Kind.COMMIT, revision);
        assertBeginsWithTheFieldsOf("request", request);
        assertEquals(
                ORIGIN,
                ClusterCodec.decode(ClusterCodec.encode(request), MemberRequest::read)
                        .requiredRevision()
                        .origin());

        Findings findings = new Findings(
                List.of(ChangeEffect.disruptive("Web stops.")),
                List.of(new Findings.Rejection("web", "no user", true)));
        MemberReply.Progress progress = new MemberReply.Progress(1, 2, 3, 4, 5, true, 6);
        MemberReply reply = new MemberReply(MemberReply.Result.OK, "", progress, revision, findings);
        MemberReply read = ClusterCodec.decode(ClusterCodec.encode(reply), MemberReply::read);
        assertEquals(progress, read.progress());
        assertEquals(findings, read.findings());
        assertEquals(ORIGIN, Objects.requireNonNull(read.revision()).origin());
    }
}
