package carousel.satellite.link;

import carousel.api.cmap.CmapType;
import carousel.api.cmap.CmapValue;
import carousel.api.totem.RingId;
import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;

/** Encodes and decodes the field types that frames share. Input is validated, because it comes from another machine. */
final class FrameFields {
    private FrameFields() {}

    static void putText(ByteBuf out, String text) {
        putBytes(out, text.getBytes(StandardCharsets.UTF_8));
    }

    static String text(ByteBuf in) {
        return new String(bytes(in), StandardCharsets.UTF_8);
    }

    static void putBytes(ByteBuf out, byte[] bytes) {
        out.writeInt(bytes.length).writeBytes(bytes);
    }

    static byte[] bytes(ByteBuf in) {
        byte[] bytes = new byte[count(in, 1)];
        in.readBytes(bytes);
        return bytes;
    }

    /** Reads an element count, and checks that so many elements of {@code minBytes} fit in the remaining bytes. */
    static int count(ByteBuf in, int minBytes) {
        int count = in.readInt();
        if (count < 0 || count > in.readableBytes() / minBytes) {
            throw new IllegalArgumentException(
                    "a list of " + count + " elements does not fit in " + in.readableBytes() + " bytes");
        }
        return count;
    }

    static void putNumbers(ByteBuf out, List<Integer> numbers) {
        out.writeInt(numbers.size());
        numbers.forEach(out::writeInt);
    }

    static List<Integer> numbers(ByteBuf in) {
        return list(in, Integer.BYTES, ByteBuf::readInt);
    }

    static <T> List<T> list(ByteBuf in, int minElementBytes, Function<ByteBuf, T> element) {
        return IntStream.range(0, count(in, minElementBytes))
                .mapToObj(index -> element.apply(in))
                .toList();
    }

    static void putRing(ByteBuf out, RingId ring) {
        out.writeInt(ring.representative()).writeLong(ring.sequence());
    }

    static RingId ring(ByteBuf in) {
        return new RingId(in.readInt(), in.readLong());
    }

    static void putValue(ByteBuf out, CmapValue value) {
        out.writeByte(value.type().code());
        if (value instanceof CmapValue.IntegerValue number) {
            out.writeLong(number.number());
        } else if (value instanceof CmapValue.DecimalValue number) {
            out.writeDouble(number.number());
        } else if (value instanceof CmapValue.StringValue text) {
            putText(out, text.text());
        } else if (value instanceof CmapValue.BinaryValue binary) {
            putBytes(out, binary.bytes());
        }
    }

    static CmapValue value(ByteBuf in) {
        CmapType type = constant(CmapType.values(), CmapType::code, in.readByte());
        return switch (type) {
            case STRING -> new CmapValue.StringValue(text(in));
            case BINARY -> new CmapValue.BinaryValue(bytes(in));
            case FLOAT, DOUBLE -> new CmapValue.DecimalValue(type, in.readDouble());
            default -> new CmapValue.IntegerValue(type, in.readLong());
        };
    }

    /** Returns the constant with this number. Throws for an unknown number, which another version may send. */
    static <T> T constant(T[] constants, ToIntFunction<T> numberOf, int number) {
        for (T constant : constants) {
            if (numberOf.applyAsInt(constant) == number) {
                return constant;
            }
        }
        throw new IllegalArgumentException(
                "unknown constant " + number + ", expected one of " + Arrays.toString(constants));
    }
}
