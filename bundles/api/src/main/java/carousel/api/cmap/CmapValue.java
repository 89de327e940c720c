package carousel.api.cmap;

import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** An immutable, typed value in the configuration map. Two values are equal if their types and bytes are equal. */
public sealed interface CmapValue {
    /** Returns the type of this value. */
    CmapType type();

    /** Returns a string value. */
    static CmapValue of(String text) {
        return new StringValue(text);
    }

    /**
     * Returns an unsigned 32-bit integer value.
     *
     * @throws IllegalArgumentException if the number is out of range
     */
    static CmapValue unsigned32(long number) {
        return new IntegerValue(CmapType.UINT32, number);
    }

    /**
     * Returns an unsigned 8-bit integer value.
     *
     * @throws IllegalArgumentException if the number is out of range
     */
    static CmapValue unsigned8(int number) {
        return new IntegerValue(CmapType.UINT8, number);
    }

    /**
     * Returns an unsigned 16-bit integer value.
     *
     * @throws IllegalArgumentException if the number is out of range
     */
    static CmapValue unsigned16(int number) {
        return new IntegerValue(CmapType.UINT16, number);
    }

    /** Returns a signed 32-bit integer value. */
    static CmapValue signed32(int number) {
        return new IntegerValue(CmapType.INT32, number);
    }

    /**
     * Returns an unsigned 64-bit integer value.
     *
     * @param number the 64 bits; a negative number represents a value of 2<sup>63</sup> or more
     */
    static CmapValue unsigned64(long number) {
        return new IntegerValue(CmapType.UINT64, number);
    }

    /**
     * An integer value.
     *
     * @param type one of the integer types
     * @param number a number in the type's range. For {@link CmapType#UINT64}, a negative number represents a value of
     *     2<sup>63</sup> or more
     */
    record IntegerValue(CmapType type, long number) implements CmapValue {
        /**
         * Validates the type and the range.
         *
         * @throws IllegalArgumentException if the type is not an integer type or the number does not fit it
         */
        public IntegerValue {
            if (!type.isInteger()) {
                throw new IllegalArgumentException(type + " is not an integer type");
            }
            int spareBits = Long.SIZE - 8 * type.sizeBytes();
            long stored = type.isSigned() ? number << spareBits >> spareBits : number << spareBits >>> spareBits;
            if (stored != number) {
                throw new IllegalArgumentException(number + " does not fit type " + type.shortName());
            }
        }

        // The generated equals would block the event loop for about 20 ms at its first call.
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof IntegerValue value && type == value.type && number == value.number;
        }

        @Override
        public int hashCode() {
            return 31 * type.hashCode() + Long.hashCode(number);
        }

        /** Returns the number in decimal notation. */
        @Override
        public String toString() {
            return type.isSigned() ? Long.toString(number) : Long.toUnsignedString(number);
        }
    }

    /**
     * A floating-point value.
     *
     * @param type {@link CmapType#FLOAT} or {@link CmapType#DOUBLE}
     * @param number the value; a float is widened to a double
     */
    record DecimalValue(CmapType type, double number) implements CmapValue {
        /**
         * Validates the type.
         *
         * @throws IllegalArgumentException if the type is not a floating-point type
         */
        public DecimalValue {
            if (type != CmapType.FLOAT && type != CmapType.DOUBLE) {
                throw new IllegalArgumentException(type + " is not a floating-point type");
            }
        }

        @Override
        public String toString() {
            return Double.toString(number);
        }
    }

    /**
     * A string value.
     *
     * @param text the string, without the terminating NUL of C
     */
    record StringValue(String text) implements CmapValue {
        @Override
        public CmapType type() {
            return CmapType.STRING;
        }

        /**
         * Compares the strings. This method and {@link #hashCode} are written explicitly because the first call of a
         * generated record method adds several milliseconds to the node's startup.
         */
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof StringValue value && value.text.equals(text);
        }

        @Override
        public int hashCode() {
            return text.hashCode();
        }

        @Override
        public String toString() {
            return text;
        }
    }

    /** A binary value. */
    final class BinaryValue implements CmapValue {
        private final byte[] bytes;

        /** Creates a value from a copy of the array. */
        public BinaryValue(byte[] bytes) {
            this.bytes = bytes.clone();
        }

        /** Returns a copy of the bytes. */
        public byte[] bytes() {
            return bytes.clone();
        }

        @Override
        public CmapType type() {
            return CmapType.BINARY;
        }

        @Override
        public boolean equals(Object other) {
            return other instanceof BinaryValue binary && Arrays.equals(bytes, binary.bytes);
        }

        @Override
        public int hashCode() {
            return Arrays.hashCode(bytes);
        }

        /** Returns the bytes in hexadecimal notation. */
        @Override
        public String toString() {
            return HexFormat.of().formatHex(bytes);
        }
    }
}
