package carousel.engine.internal.ring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.node.RingDatagram;
import carousel.itest.doubles.ManualLoop;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MembershipTraceTest {
    private final ManualLoop loop = new ManualLoop();
    private final MembershipTrace trace = new MembershipTrace(loop);

    private static ByteBuffer datagram(ByteOrder order, int type, int... words) {
        ByteBuffer bytes = ByteBuffer.allocate(13 + 4 * words.length).order(order);
        bytes.putShort((short) 0xC070)
                .put((byte) 3)
                .put((byte) type)
                .put((byte) 0)
                .putInt(2)
                .putInt(0);
        IntStream.of(words).forEach(bytes::putInt);
        return bytes.flip();
    }

    private static ByteBuffer join(ByteOrder order) {
        return datagram(order, 3, 2, 3, 1, 0, 0, 2, 3, 1, 3);
    }

    private void tokens(int from, int to) {
        for (int hop = from; hop < to; hop++) {
            trace.sent(3, datagram(ByteOrder.LITTLE_ENDIAN, 0, 9, hop, 8, 0, 1, 13, 0));
            trace.sent(0, datagram(ByteOrder.LITTLE_ENDIAN, 1, 2, hop));
        }
    }

    private List<String> texts() {
        return trace.snapshot(Instant.EPOCH).describe().stream()
                .map(RingDatagram::text)
                .toList();
    }

    @Test
    void keepsTokensAroundAJoinAndNoMessages() {
        tokens(0, 100);
        assertEquals(List.of(), texts());
        trace.received(2, join(ByteOrder.LITTLE_ENDIAN));
        tokens(100, 200);

        List<String> expected = new ArrayList<>();
        IntStream.range(100 - MembershipTrace.BEFORE, 100 + MembershipTrace.AFTER)
                .forEach(hop -> expected.add("token " + hop + " seq 9 aru 8, ring 1.d"));
        expected.add(MembershipTrace.BEFORE, "join {1 2 3} failed {3}");
        assertEquals(expected, texts());
    }

    @Test
    void readsBigEndianAndReportsTime() {
        trace.received(2, join(ByteOrder.BIG_ENDIAN));
        loop.advanceMillis(250);
        assertEquals(
                List.of(new RingDatagram(750_000, false, 2, RingDatagram.Kind.JOIN, "join {1 2 3} failed {3}")),
                trace.snapshot(Instant.ofEpochSecond(1)).describe());
    }

    @Test
    void brokenDatagramsNeitherThrowNorFillTheMemory() {
        for (int i = 0; i < 2 * MembershipTrace.MAX_KEPT; i++) {
            trace.received(2, join(ByteOrder.LITTLE_ENDIAN).limit(i % 49));
            trace.received(2, datagram(ByteOrder.LITTLE_ENDIAN, 3, 2, Integer.MAX_VALUE, -1));
        }
        assertEquals(Collections.nCopies(MembershipTrace.MAX_KEPT, "join, truncated"), texts());
    }
}
