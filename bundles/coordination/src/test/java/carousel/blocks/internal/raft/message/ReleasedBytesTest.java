package carousel.blocks.internal.raft.message;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.cpg.GroupMember;
import carousel.blocks.internal.raft.log.ClusterId;
import carousel.blocks.internal.raft.log.CommittedState;
import carousel.blocks.internal.raft.log.LogPosition;
import carousel.blocks.internal.raft.log.Payload;
import carousel.blocks.internal.raft.log.Payload.Command;
import carousel.blocks.internal.raft.log.Payload.CommandReference;
import carousel.blocks.internal.raft.log.Payload.Members;
import carousel.blocks.internal.raft.log.RaftEntry;
import carousel.blocks.internal.raft.log.Revisions;
import carousel.blocks.internal.raft.log.TermHistory;
import carousel.blocks.internal.raft.log.VoterConfiguration;
import carousel.blocks.internal.replication.Voters;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares the protocol's encodings with those of release 0.6.0, one value per paragraph. */
class ReleasedBytesTest {
    private static final ClusterId CLUSTER_ID = new ClusterId(1, 2);
    private static final LogPosition POSITION = new LogPosition(3, 4);
    private static final GroupMember ADDRESS = new GroupMember(5, -6);
    private static final Members MEMBERS = new Members(new TreeMap<>(Map.of(ADDRESS, 7L)));
    private static final VoterConfiguration CONFIGURATION = new VoterConfiguration(
            CLUSTER_ID, new Revisions(8, 0), Voters.of(List.of(1, 5)), new TreeMap<>(Map.of(5, 9L)), true, 10);

    private static final String MESSAGES = """
            52010000000000000000010000000000000002000000000000001200000000000000010000000000000002000000030000000000
            00000000000001000000000000000200000000000000080000000200000002000000010000000500000001000000050000000000
            000009010000000a0100000000000000030000000000000004000000000000000500010000000000000000000000000000000000
            000000000000000600000000000000100100000000000000001100000000000000120000000001

            52010100000000000000010000000000000002000000000000001200000000000000010000000000000002000000000000000300
            0000000000000400000000000000000000000000000000010000000200000000000000050000000000000006

            520102000000000000000100000000000000020000000000000012000000000000000100000000000000020000000000000003

            52010300000000000000010000000000000002000000000000001200000001000000000000000b000000000000000c0000000000
            00000d01000000020e0f

            52010400000000000000010000000000000002000000000000001200000000000000030000000000000004000000040000000000
            00000300000000000000000b000000000000000c000000000000000d01000000020e0f000000000000000301000000000000000b
            000000000000000c000000000000000d010000000000000003020000000100000005fffffffa0000000000000007000000000000
            00030300000000000000010000000000000002000000000000000800000002000000020000000100000005000000010000000500
            00000000000009010000000a00000000000000010000000000000002000000000000000001

            52010500000000000000010000000000000002000000000000001200000000000000030000000000000004000000000000000000
            0000010000000000000002000000000000000500

            52010600000000000000010000000000000002000000000000001200000000000000010000000000000002

            52010700000000000000010000000000000002000000000000001200000000000000010000000000000002

            52010800000000000000010000000000000002000000000000001200000000000000010000000000000002

            52010900000000000000010000000000000002000000000000001200000000000000010000000000000002

            52010a00000000000000010000000000000002000000000000001200000000000000010000000000000002000000000000000300
            00000000000004000000000000000100000000000000020000000000000008000000020000000200000001000000050000000100
            0000050000000000000009010000000a

            52010b00000000000000010000000000000002000000000000001200000000000000010000000000000002010000000000000003
            0000000000000004

            52010c000000000000000100000000000000020000000000000012000000000000000100000002010000000103

            52010d000000000000000100000000000000020000000000000012000000010100000002
            """;

    private static final String COMMITTED_STATE = """
            00000000000000030000000000000004000000000000000100000000000000020000000000000008000000020000000200000001
            0000000500000001000000050000000000000009010000000a00000001000000000000000b000000010000000200000000000000
            0c000000000000000c000000000000000000000001000000000000000700000005fffffffa000000000000000c00000000000000
            0c0000000000000000
            """;

    private static Stream<ByteBuffer> messages() {
        CommandReference reference = new CommandReference(11, 12, 13, true);
        Command command = new Command(reference, new byte[] {14, 15});
        List<RaftEntry> entries = Stream.<Payload>of(command, reference, MEMBERS, CONFIGURATION)
                .map(payload -> new RaftEntry(3, payload))
                .toList();
        return Stream.<RaftMessage>of(
                        new RaftMessage.Report(
                                1,
                                2,
                                Voters.anyNodes(3),
                                CONFIGURATION,
                                true,
                                POSITION,
                                5,
                                false,
                                true,
                                false,
                                6,
                                new ReportExtension(16, true, false, 17, 18, TermHistory.EMPTY, null)),
                        new RaftMessage.VoteRequest(1, 2, POSITION, true, List.of(5L, 6L)),
                        new RaftMessage.Vote(1, 2, 3),
                        new RaftMessage.Requests(List.of(command)),
                        new RaftMessage.Append(POSITION, entries, 1, 2, 0, true),
                        new RaftMessage.Append(POSITION, List.of(), 1, 2, 5, false),
                        new RaftMessage.Ack(1, 2),
                        new RaftMessage.Fetch(1, 2),
                        new RaftMessage.TooOld(1, 2),
                        new RaftMessage.Read(1, 2),
                        new RaftMessage.ReadReply(new RaftMessage.Read(1, 2), 3, 4, CONFIGURATION),
                        new RaftMessage.Pull(1, 2, true, 3, 4),
                        new RaftMessage.Chunk(1, 2, true, new byte[] {3}),
                        new RaftMessage.ChangeVoters(1, true, 2))
                .map(message -> new Envelope(CLUSTER_ID, 18, message).encode());
    }

    private static Stream<ByteBuffer> committed() {
        CommittedState committed = new CommittedState(POSITION);
        committed.setConfiguration(CONFIGURATION);
        committed.setMembers(MEMBERS);
        committed.setMembers(new Members(new TreeMap<>(Map.of(new GroupMember(1, 2), 11L))));
        return Stream.of(ByteBuffer.wrap(committed.encode()));
    }

    private static byte[] array(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        return bytes;
    }

    private static List<ByteBuffer> parse(String released) {
        return Stream.of(released.split("\n\n", -1))
                .map(hex -> ByteBuffer.wrap(HexFormat.of().parseHex(hex.replace("\n", ""))))
                .toList();
    }

    private static void check(String released, Stream<ByteBuffer> encoded, UnaryOperator<ByteBuffer> recode) {
        List<ByteBuffer> expected = parse(released);
        assertEquals(expected, encoded.toList());
        assertEquals(
                expected,
                expected.stream().map(ByteBuffer::duplicate).map(recode).toList());
    }

    @Test
    void keepsTheMessages() {
        check(
                MESSAGES,
                messages(),
                bytes -> Objects.requireNonNull(Envelope.decode(bytes)).encode());
    }

    /** A snapshot of release 0.3.0 has a shorter committed state, which stays readable. */
    @Test
    void keepsTheCommittedState() {
        ByteBuffer released = parse(COMMITTED_STATE).get(0);
        ByteBuffer written = committed().findFirst().orElseThrow();
        assertEquals(released, written.slice(0, released.remaining()));
        assertEquals(
                written, ByteBuffer.wrap(CommittedState.decode(array(released)).encode()));
    }

    /** Release 0.8.0 sends no fields, and ignores those that follow its header. */
    @Test
    void extendsTheDecisionToContinue() {
        ByteBuffer released =
                parse("52010e000000000000000100000000000000020000000000000012").get(0);
        ByteBuffer written = new Envelope(CLUSTER_ID, 18, new RaftMessage.Continue(POSITION, true)).encode();
        assertEquals(released, written.slice(0, released.remaining()));
        assertEquals(
                new Envelope(CLUSTER_ID, 18, new RaftMessage.Continue(LogPosition.NONE, false)),
                Envelope.decode(released));
    }
}
