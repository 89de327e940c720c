package carousel.service.cpg.internal;

import static carousel.api.cpg.FragmentType.CONTINUED;
import static carousel.api.cpg.FragmentType.FIRST;
import static carousel.api.cpg.FragmentType.LAST;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.CorosyncException;
import carousel.api.cpg.Cpg;
import carousel.api.cpg.CpgSession;
import carousel.api.cpg.FragmentType;
import carousel.api.cpg.GroupMember;
import carousel.api.cpg.GroupName;
import carousel.api.cpg.JoinRequest;
import carousel.api.internal.cpg.FragmentListener;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Sessions that send and receive long messages one fragment at a time. */
class CpgFragmentTest {
    private final FakeRing ring = new FakeRing();
    private final FakeRing.Node one = ring.attached(1);
    private final FakeRing.Node two = ring.attached(2);
    private final RecordingListener whole = new RecordingListener();
    private final Fragments fragments = joinForFragments(two);
    private final CpgSession sender = one.join("g", whole);

    private static final class Fragments implements FragmentListener {
        final List<String> lines = new ArrayList<>();

        @Override
        public void delivered(GroupMember from, ByteBuffer message) {
            lines.add("message");
        }

        @Override
        public void fragmentDelivered(GroupMember from, FragmentType type, int messageBytes, ByteBuffer fragment) {
            Object content = fragment.remaining() > 40 ? "long" : StandardCharsets.UTF_8.decode(fragment);
            lines.add(type + " " + messageBytes + " " + content);
        }

        @Override
        public void sessionEnded(String reason) {
            lines.add("ended");
        }
    }

    private static Fragments joinForFragments(FakeRing.Node node) {
        Fragments listener = new Fragments();
        node.service.join(JoinRequest.of("g").onLoop(node), listener, CpgComponent.inlineExecutor(node));
        return listener;
    }

    @BeforeEach
    void form() {
        ring.form(one, two);
        ring.run();
        whole.lines.clear();
    }

    private static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Sends a fragment, and returns "OK" or the status of the failure. */
    private String send(FragmentType type, int messageBytes, String text) {
        CompletableFuture<Void> sent = sender.multicastFragment(type, messageBytes, bytes(text));
        ring.run();
        return sent.handle((nothing, failure) -> failure == null
                        ? "OK"
                        : assertInstanceOf(CorosyncException.class, failure)
                                .status()
                                .name())
                .getNow("pending");
    }

    @Test
    void passesFragmentsOnWithoutStoringThem() {
        assertEquals("OK", send(FIRST, 5, "ab"));
        assertEquals(List.of("FIRST 5 ab"), fragments.lines);
        assertEquals(0, two.service.assembledBytes());
        assertEquals("OK", send(CONTINUED, 5, "cd"));
        assertEquals("OK", send(LAST, 5, "e"));
        assertEquals(List.of("FIRST 5 ab", "CONTINUED 5 cd", "LAST 5 e"), fragments.lines);
        assertEquals(List.of("message 1 abcde"), whole.lines);
    }

    @Test
    void listenerOnAnExecutorGetsCopiesOfTheFragments() {
        Queue<Runnable> calls = new ArrayDeque<>();
        Fragments queued = new Fragments();
        two.service.join(JoinRequest.of("g"), queued, calls::add);
        ring.run();
        send(FIRST, 3, "ab");
        send(LAST, 3, "c");
        calls.forEach(Runnable::run);
        assertEquals(List.of("FIRST 3 ab", "LAST 3 c"), queued.lines);
    }

    @Test
    void membershipChangeCancelsTheMessage() {
        send(FIRST, 3, "ab");
        Fragments late = joinForFragments(two);
        ring.run();
        assertEquals("INTERRUPT", send(LAST, 3, "c"));
        assertEquals(List.of("FIRST 3 ab", "FIRST 0 "), fragments.lines);
        assertEquals(List.of(), late.lines);
        assertEquals(0, one.service.assembledBytes());
    }

    @Test
    void cancelledMessageCannotBeContinued() {
        send(FIRST, 3, "ab");
        sender.cancelFragments();
        sender.cancelFragments();
        assertEquals("INTERRUPT", send(LAST, 3, "c"));
        assertEquals(List.of("FIRST 3 ab", "FIRST 0 "), fragments.lines);
    }

    @Test
    void messageCannotBeContinuedAfterNodeRestart() {
        send(FIRST, 3, "ab");
        one.service.detach();
        ring.run();
        one.service.attach(one);
        ring.form(one);
        ring.run();
        assertEquals("INTERRUPT", send(LAST, 3, "c"));
    }

    @Test
    void rejectsFragmentsThatDoNotAddUp() {
        assertEquals("INVALID_PARAM", send(FIRST, 0, ""));
        assertEquals("INVALID_PARAM", send(FIRST, 1, "ab"));
        send(FIRST, 3, "ab");
        assertEquals("INVALID_PARAM", send(CONTINUED, 3, "cd"));
        send(FIRST, 4, "ab");
        assertEquals("INVALID_PARAM", send(LAST, 4, "c"));
        assertEquals(List.of("FIRST 3 ab", "FIRST 0 ", "FIRST 4 ab", "FIRST 0 "), fragments.lines);
        assertEquals(List.of(), whole.lines);
    }

    /** libcpg trusts the lengths, so a C client would overflow its buffer or receive uninitialised memory. */
    @Test
    void withholdsAPeersFragmentsThatDoNotAddUp() {
        for (String rest : List.of("cde", "c")) {
            inject(CpgMessages.FIRST, 4, bytes("ab"));
            inject(CpgMessages.LAST, 4, bytes(rest));
        }
        assertEquals(List.of("FIRST 4 ab", "FIRST 0 ", "FIRST 4 ab", "FIRST 0 "), fragments.lines);
        assertEquals(List.of(), whole.lines);
    }

    private void inject(int type, int messageBytes, ByteBuffer fragment) {
        ByteBuffer header = CpgMessages.newPartialHeader();
        CpgMessages.putPartial(header, GroupName.of("g"), sender.self(), messageBytes, fragment.remaining(), type);
        assertTrue(one.multicast(header, fragment));
        ring.run();
    }

    @Test
    void reassemblyLimitDoesNotAffectAFragmentListener() {
        Fragments local = joinForFragments(one);
        ring.run();
        ByteBuffer fragment = ByteBuffer.allocate(Cpg.MAX_ATOMIC_MESSAGE_BYTES);
        int count = (int) (one.service.backlog().limitBytes() / fragment.remaining()) + 2;
        CpgSession remote = two.service.join(JoinRequest.of("g"), new Fragments(), Runnable::run);
        ring.run();
        ByteBuffer header = CpgMessages.newPartialHeader();
        for (int i = 1; i <= count; i++) {
            int type = i == 1 ? CpgMessages.FIRST : i == count ? CpgMessages.LAST : CpgMessages.CONTINUED;
            CpgMessages.putPartial(
                    header, GroupName.of("g"), remote.self(), count * fragment.remaining(), fragment.remaining(), type);
            assertTrue(two.multicast(header, fragment));
            ring.run();
        }
        assertTrue(whole.lines.contains("ended"));
        assertEquals(count, local.lines.size());
        assertTrue(local.lines.get(count - 1).startsWith("LAST"));
    }

    @Test
    void fragmentDoesNotOvertakeAnotherSessionThatWaitsForTheRing() {
        CpgSession other = one.join("g", new RecordingListener());
        ring.run();
        one.messagesAllowed = 0;
        CompletableFuture<Void> waiting = other.multicast(bytes("x"));
        ring.run();
        one.messagesAllowed = 1;
        assertEquals("pending", send(FIRST, 3, "ab"));
        assertTrue(waiting.isDone());
    }
}
