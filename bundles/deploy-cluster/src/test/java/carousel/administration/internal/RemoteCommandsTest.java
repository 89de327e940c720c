package carousel.administration.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cpg.CpgSession;
import carousel.api.cpg.GroupMember;
import carousel.api.internal.cpg.InternalGroupListener;
import carousel.common.group.PeerReply;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Lines run where a peer has ordered them, once, and within bounds. */
class RemoteCommandsTest extends ThreeNodes {
    private static final GroupMember SECOND = new GroupMember(2, 1);

    @Test
    void runsOnlyOnChosenNode() throws Exception {
        assertEquals("hello on 2\n", onSecond("note hello", 30).text());
        assertEquals(127, onSecond("nonsense", 30).status());
        assertEquals(List.of("hello on 2"), events);
    }

    @Test
    void logShowsTheCommandButNoArguments() {
        assertEquals("carousel:ring", RemoteCommands.withoutArguments(" carousel:ring\n"));
        for (String line : List.of("config set shop password=secret", "config;secret", "config\nsecret")) {
            assertEquals("config (the rest of the line is not logged)", RemoteCommands.withoutArguments(line));
        }
    }

    @Test
    void ignoresMembersWithoutKey() throws Exception {
        start(4, "another key");
        CpgSession unauthenticated = joinWithoutKey(5);
        for (int bytes = 0; bytes < 64; bytes++) {
            unauthenticated.multicast(ByteBuffer.allocate(bytes)).get();
        }
        awaitPeers(3, 3, 3, 1);
        node(4).initiator.run(List.of(SECOND, new GroupMember(4, 1)), "note foreign", 30);
        assertEquals(
                List.of("", "", ""),
                problems(node(1).initiator.run(node(1).initiator.nodes(), "note own", 30)));
        assertEquals(Set.of("foreign on 4", "own on 1", "own on 2", "own on 3"), Set.copyOf(events));
    }

    @Test
    void recordedMessagesRevealNothingAndCannotBeReplayed() throws Exception {
        onSecond("note secret", 30);
        List<Sent> captured = List.copyOf(recorded);
        assertTrue(captured.stream()
                .noneMatch(sent -> StandardCharsets.ISO_8859_1
                        .decode(sent.bytes().duplicate())
                        .toString()
                        .contains("secret")));
        captured.forEach(this::replay);

        // Again, to a node that has forgotten them, from a stranger in the sender's place.
        node(1).close();
        restart(2);
        try (CpgSession unauthenticated = joinWithoutKey(1)) {
            unauthenticated.joined().get();
            captured.forEach(this::replay);
            awaitPeers(0, 2, 2);
        }
        node(3).initiator.run(List.of(SECOND), "note last", 30);
        assertEquals(List.of("secret on 2", "last on 2"), events);
    }

    @Test
    void limitsTimeAndOutput() throws Exception {
        assertEquals(124, onSecond("hang", 1).status());
        PeerReply flood = onSecond("flood", 30);
        assertEquals(RemoteCommands.MAX_OUTPUT_BYTES, flood.content().remaining());
        assertFalse(flood.isDone());
    }

    @Test
    void limitsConcurrentCommandsAndCancelsThemWhenCallerLeaves() throws Exception {
        List<Future<PeerReply>> lines = Stream.generate(() -> inBackground(() -> onSecond("hang", 3600)))
                .limit(RemoteCommands.MAX_RUNNING)
                .toList();
        node(2).hanging.acquire(lines.size());
        assertEquals(
                "8 commands are already running on this node; try again later",
                onSecond("note more", 30).problem());
        lines.get(0).cancel(true);
        node(2).interrupted.acquire();
        isolate(1);
        node(2).interrupted.acquire(lines.size() - 1);
        assertEquals("the node has left", lines.get(1).get().problem());
    }

    @Test
    void rejoinsWhenSessionEnds() throws Exception {
        Runnable rejoin = endSession(1);
        awaitPeers(0, 2, 2);
        rejoin.run();
        awaitPeers(3, 3, 3);
        assertTrue(onSecond("note back", 30).isDone());
    }

    private CpgSession joinWithoutKey(int id) {
        InternalGroupListener participant = (sender, message) -> {};
        return group.cpg(id, 1).join(AuthenticatedPeers.GROUP, participant);
    }

    private void replay(Sent sent) {
        group.sessions(sent.sender().nodeId()).get(0).multicast(sent.bytes()).join();
    }

    private PeerReply onSecond(String line, int timeoutSeconds) throws InterruptedException {
        return Objects.requireNonNull(
                node(1).initiator.run(List.of(SECOND), line, timeoutSeconds).get(SECOND));
    }
}
