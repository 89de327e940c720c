package carousel.common.wire;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class EncoderTest {
    private static final byte[] ALL_FIELDS = hex("ff ff 01 fffe 01020304 fffffffffffffffe 0708 0000000109 000000010a"
            + " ffffffff 00000000 00000002c3a4 0003c08041 000000020506");

    private static byte[] hex(String text) {
        return HexFormat.of().parseHex(text.replace(" ", ""));
    }

    private static void readAllFields(Decoder in) {
        assertEquals(-1, in.getByte());
        assertEquals(255, in.getUnsignedByte());
        assertTrue(in.getBoolean());
        assertEquals(65_534, in.getUnsignedShort());
        assertEquals(0x01020304, in.getInt());
        assertEquals(-2, in.getLong());
        assertArrayEquals(hex("0708"), in.getRaw(2));
        assertArrayEquals(hex("09"), in.getBytes());
        assertEquals(ByteBuffer.wrap(hex("0a")), in.getBuffer());
        assertNull(in.getNullableBytes());
        assertArrayEquals(new byte[0], in.getNullableBytes());
        assertEquals("ä", in.getString());
        assertEquals("\0A", in.getUtf());
        assertEquals(List.of(5, 6), in.getList(Decoder::getByte));
        assertFalse(in.hasRemaining());
    }

    @Test
    void writesEveryFieldAndGrows() {
        ByteBuffer source = ByteBuffer.wrap(hex("0a"));
        Encoder out = new Encoder(0)
                .putByte(-1)
                .putByte(255)
                .putBoolean(true)
                .putShort(65_534)
                .putInt(0x01020304)
                .putLong(-2)
                .putRaw(hex("0708"))
                .putBytes(hex("09"))
                .putBytes(source)
                .putNullableBytes(null)
                .putNullableBytes(new byte[0])
                .putString("ä")
                .putUtf("\0A")
                .putList(List.of(5, 6), (item, list) -> list.putByte(item));
        assertArrayEquals(ALL_FIELDS, out.toArray());
        assertEquals(ByteBuffer.wrap(ALL_FIELDS), out.toBuffer());
        assertEquals(0, source.position());
    }

    @Test
    void readsEveryFieldWithoutMovingTheSource() {
        ByteBuffer source = ByteBuffer.wrap(ALL_FIELDS);
        readAllFields(new Decoder(source));
        assertEquals(0, source.position());
    }

    @Test
    void rejectsEveryTruncation() {
        for (int length = 0; length < ALL_FIELDS.length; length++) {
            Decoder in = new Decoder(Arrays.copyOf(ALL_FIELDS, length));
            assertThrows(BufferUnderflowException.class, () -> readAllFields(in));
        }
    }

    @Test
    void rejectsImpossibleLengths() {
        for (byte[] input : List.of(hex("7fffffff00"), hex("ffffffff00"))) {
            assertThrows(BufferUnderflowException.class, () -> new Decoder(input).getBytes());
            assertThrows(BufferUnderflowException.class, () -> new Decoder(input).getBuffer());
            assertThrows(BufferUnderflowException.class, () -> new Decoder(input).getList(in -> 0));
        }
    }

    @Test
    void rejectsInvalidModifiedUtf8() {
        assertThrows(IllegalArgumentException.class, () -> new Decoder(hex("0001ff")).getUtf());
        assertThrows(IllegalArgumentException.class, () -> new Encoder().putUtf("x".repeat(65_536)));
    }
}
