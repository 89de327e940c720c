package carousel.satellite.link;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import org.junit.jupiter.api.Test;

class HeapCumulatorTest {
    private static ByteBuf cumulate(ByteBuf cumulation, String text) {
        ByteBuf input = Unpooled.directBuffer().writeBytes(text.getBytes(US_ASCII));
        ByteBuf result = HeapCumulator.INSTANCE.cumulate(ByteBufAllocator.DEFAULT, cumulation, input);
        assertEquals(0, input.refCnt());
        assertTrue(result.hasArray());
        return result;
    }

    @Test
    void appendsToTheUnreadBytes() {
        ByteBuf first = cumulate(Unpooled.EMPTY_BUFFER, "abcd").skipBytes(3);
        ByteBuf second = cumulate(first, "efgh");
        assertEquals("defgh", second.toString(US_ASCII));
        assertTrue(second.release());
    }

    @Test
    void releasesABufferThatWasReadCompletely() {
        ByteBuf consumed = Unpooled.buffer().writeInt(1).skipBytes(Integer.BYTES);
        ByteBuf next = cumulate(consumed, "ab");
        assertEquals(0, consumed.refCnt());
        assertEquals("ab", next.toString(US_ASCII));
        assertTrue(next.release());
    }
}
