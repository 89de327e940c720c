package carousel.service.maglev.internal.common.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Plays the server's side with lost, repeated and reordered segments. Both sequence numbers wrap around. */
class TcpPathAttemptTest {
    private static final int FIN_ACK = 0x11;
    private static final int SYN_ACK = 0x12;
    private static final int RST_ACK = 0x14;
    private static final int ACK = 0x10;
    private static final int CLIENT = Integer.MAX_VALUE - 2;
    private static final int SERVER = -3;

    /** The flags, relative sequence number and data of each segment. */
    private final List<String> sent = new ArrayList<>();

    private final Check check =
            new TestCheck(Check.Type.TCP, 80).send("ping").expect("abcdef").check();
    private final PathLink link = new PathLink() {
        @Override
        public int port() {
            return 40_000;
        }

        @Override
        public void send(byte[] message) {
            ByteBuffer segment = ByteBuffer.wrap(message);
            String data = Conversation.text(PathAttempt.from(segment, 20));
            sent.add("%02x %d %s"
                    .formatted(segment.get(13), segment.getInt(4) - CLIENT, data)
                    .strip());
        }

        @Override
        public void close() {
            sent.add("closed");
        }
    };
    private final TcpPathAttempt attempt =
            new TcpPathAttempt(check, new PayloadConversation(check.content(), true), link, CLIENT, 0);

    private void receive(int flags, int sequence, int acknowledged, String data) {
        ByteBuffer segment = ByteBuffer.allocate(20 + data.length())
                .putShort(0, (short) 80)
                .putInt(4, SERVER + sequence)
                .putInt(8, CLIENT + acknowledged)
                .put(12, (byte) 0x50)
                .put(13, (byte) flags)
                .put(20, Conversation.bytes(data));
        attempt.run(() -> attempt.receive(segment));
    }

    @Test
    void limitsQueuedPackets() {
        List<Runnable> queue = new ArrayList<>();
        for (int i = 0; i < 2 * PathAttempt.MAX_QUEUED_PACKETS; i++) {
            attempt.enqueue(queue::add, () -> sent.add("handled"));
        }
        assertEquals(PathAttempt.MAX_QUEUED_PACKETS, queue.size());
        queue.remove(0).run();
        attempt.enqueue(Runnable::run, () -> sent.add("accepted again"));
        assertEquals(List.of("handled", "accepted again"), sent);
    }

    @Test
    void retransmitsUntilAcknowledged() {
        attempt.run(attempt::start);
        attempt.run(attempt::retransmit);
        receive(SYN_ACK, 0, 1, "");
        receive(ACK, 1, 3, "");
        attempt.run(attempt::retransmit);
        receive(ACK, 1, 5, "");
        attempt.run(attempt::retransmit);
        assertEquals(List.of("02 0", "02 0", "18 1 ping", "18 3 ng"), sent);
    }

    @Test
    void deliversEachByteOnceAndInOrder() {
        receive(SYN_ACK, 0, 1, "");
        receive(SYN_ACK, 0, 1, "");
        receive(FIN_ACK, 5, 5, "ef");
        receive(ACK, 1, 5, "ab");
        receive(ACK, 1, 5, "abcd");
        assertFalse(attempt.result().isDone());
        receive(FIN_ACK, 5, 5, "ef");
        assertEquals(CheckResult.PASSED, attempt.result().getNow(CheckResult.REFUSED));
        assertEquals(List.of("14 5", "closed"), sent.subList(sent.size() - 2, sent.size()));
    }

    @Test
    void ignoresResetOfAnotherConnection() {
        receive(RST_ACK, 0, 77, "");
        assertFalse(attempt.result().isDone());
        receive(RST_ACK, 0, 1, "");
        assertEquals(CheckResult.REFUSED, attempt.result().getNow(CheckResult.PASSED));
    }

    @Test
    void failsIfStreamEndsEarly() {
        receive(SYN_ACK, 0, 1, "");
        receive(FIN_ACK, 1, 5, "abc");
        assertEquals(
                "the response lacks the expected content",
                attempt.result().getNow(CheckResult.PASSED).detail());
    }
}
