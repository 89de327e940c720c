package carousel.compression.lzo2.internal;

import java.util.Arrays;

/** An LZO1X decoder that checks every length and distance (knet-wire Appendix A). */
final class Lzo1xDecoder {
    /** The result of {@link #decode} if the stream is corrupt or its output does not fit. */
    static final int BAD_STREAM = -1;

    private static final byte[] EMPTY = {};

    /** The decoder state after four or more literals. States 0 to 3 count the literals after the last match. */
    private static final int AFTER_RUN = 4;

    private static final int END_DISTANCE = 16_384;

    private byte[] in = EMPTY;
    private int inPosition;
    private int inEnd;
    private byte[] out = EMPTY;
    private int outPosition;
    private int outEnd;

    /** Decodes a stream to the start of the target. Returns the output length, or {@link #BAD_STREAM}. */
    int decode(byte[] stream, int streamBytes, byte[] target, int targetBytes) {
        in = stream;
        inPosition = 0;
        inEnd = streamBytes;
        out = target;
        outPosition = 0;
        outEnd = targetBytes;
        boolean complete = decode();
        in = EMPTY;
        out = EMPTY;
        return complete ? outPosition : BAD_STREAM;
    }

    private boolean decode() {
        int state = 0;
        if (inEnd > 0 && (in[0] & 0xff) >= 18) {
            int literals = (in[inPosition++] & 0xff) - 17;
            if (!copyLiterals(literals)) {
                return false;
            }
            state = Math.min(literals, AFTER_RUN);
        }
        while (inPosition < inEnd) {
            int instruction = in[inPosition++] & 0xff;
            int length;
            int distance;
            if (instruction >= 64) {
                length = instruction >= 128 ? 5 + (instruction >> 5 & 3) : 3 + (instruction >> 5 & 1);
                distance = (nextByte() << 3) + (instruction >> 2 & 7) + 1;
                state = instruction & 3;
            } else if (instruction >= 16) {
                length = 2 + length(instruction, instruction >= 32 ? 31 : 7);
                int word = nextByte() | nextByte() << 8;
                if (instruction >= 32) {
                    distance = (word >> 2) + 1;
                } else {
                    distance = END_DISTANCE + ((instruction & 8) << 11) + (word >> 2);
                    if (distance == END_DISTANCE) {
                        return inPosition == inEnd;
                    }
                }
                state = word & 3;
            } else if (state == 0) {
                if (!copyLiterals(3 + length(instruction, 15))) {
                    return false;
                }
                state = AFTER_RUN;
                continue;
            } else {
                length = state == AFTER_RUN ? 3 : 2;
                distance = (nextByte() << 2) + (instruction >> 2) + (state == AFTER_RUN ? 2049 : 1);
                state = instruction & 3;
            }
            if (!copyMatch(distance, length) || !copyLiterals(state)) {
                return false;
            }
        }
        return false; // The end marker is missing.
    }

    /** Reads the length from the low bits of an instruction or, if they are all zero, from the following bytes. */
    private int length(int instruction, int mask) {
        int length = instruction & mask;
        if (length != 0) {
            return length;
        }
        length = mask;
        while (inPosition < inEnd && in[inPosition] == 0) {
            inPosition++;
            length = Math.min(length, outEnd) + 255; // Avoids overflow; any length above outEnd fails anyway.
        }
        return length + nextByte();
    }

    /** Reads the next byte. Past the end it returns 0 but still advances, so the caller can detect the overrun. */
    private int nextByte() {
        int position = inPosition++;
        return position < inEnd ? in[position] & 0xff : 0;
    }

    private boolean copyLiterals(int length) {
        if (length > inEnd - inPosition || length > outEnd - outPosition) {
            return false;
        }
        if (length <= 3) {
            for (int i = 0; i < length; i++) {
                out[outPosition + i] = in[inPosition + i];
            }
        } else {
            System.arraycopy(in, inPosition, out, outPosition, length);
        }
        inPosition += length;
        outPosition += length;
        return true;
    }

    /** Copies earlier output from the given distance. The source may overlap the bytes being written. */
    private boolean copyMatch(int distance, int length) {
        int from = outPosition - distance;
        if (from < 0 || length > outEnd - outPosition) {
            return false;
        }
        if (distance == 1) {
            Arrays.fill(out, outPosition, outPosition + length, out[from]);
        } else if (length <= distance && length > 16) {
            System.arraycopy(out, from, out, outPosition, length);
        } else {
            for (int i = 0; i < length; i++) {
                out[outPosition + i] = out[from + i];
            }
        }
        outPosition += length;
        return true;
    }
}
