package carousel.compression.lzma.internal;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32;

/**
 * Limits the dictionary size that the first block of an .xz file declares (the .xz file format 1.2.1, 3.1 and 5.3.1). A
 * match cannot refer back further than the length of the output. A dictionary as large as the maximum output is
 * therefore enough, and reducing a larger declared size does not change the result.
 */
final class DeclaredDictionary {
    private static final int STREAM_HEADER_BYTES = 12;
    private static final int CRC_BYTES = 4;
    private static final int LZMA2_FILTER = 0x21;
    private static final int MAX_SIZE_CODE = 40;
    private static final int MAX_INTEGER_BYTES = 9;

    private final CRC32 crc = new CRC32();
    private byte[] header = {};
    private int position;
    private int end;

    /** Reduces the header's dictionary size to what {@code resultBytes} of output need. Ignores a corrupt header. */
    void limit(byte[] stream, int streamBytes, int resultBytes) {
        if (streamBytes <= STREAM_HEADER_BYTES || stream[STREAM_HEADER_BYTES] == 0) {
            return; // The stream has no block.
        }
        int headerBytes = ((stream[STREAM_HEADER_BYTES] & 0xff) + 1) * 4;
        header = stream;
        end = STREAM_HEADER_BYTES + headerBytes - CRC_BYTES;
        ByteBuffer numbers = ByteBuffer.wrap(stream).order(ByteOrder.LITTLE_ENDIAN);
        if (streamBytes < end + CRC_BYTES || crc() != numbers.getInt(end)) {
            return;
        }
        int dictionary = findSizeCode();
        int needed = sizeCode(resultBytes);
        if (dictionary >= 0 && (header[dictionary] & 0xff) > needed && (header[dictionary] & 0xff) <= MAX_SIZE_CODE) {
            header[dictionary] = (byte) needed;
            numbers.putInt(end, crc());
        }
    }

    /** Returns the code of the smallest sufficient dictionary. Valid sizes are 2^n and 2^n + 2^(n-1), from 4 KiB. */
    static int sizeCode(int bytes) {
        int code = 0;
        while (code < MAX_SIZE_CODE && (2L | (code & 1)) << (code / 2 + 11) < bytes) {
            code++;
        }
        return code;
    }

    /** Returns the offset of the dictionary size code in the header, or -1 if there is none. */
    private int findSizeCode() {
        int flags = header[STREAM_HEADER_BYTES + 1];
        int filters = (flags & 3) + 1;
        position = STREAM_HEADER_BYTES + 2;
        for (int bit = 0x40; bit <= 0x80; bit <<= 1) {
            if ((flags & bit) != 0) {
                integer(); // Skip the compressed or uncompressed size.
            }
        }
        for (int filter = 0; filter < filters; filter++) {
            long id = integer();
            long propertyBytes = integer();
            if (id < 0 || propertyBytes < 0 || propertyBytes > end - position) {
                return -1;
            }
            if (id == LZMA2_FILTER && propertyBytes == 1) {
                return position;
            }
            position += (int) propertyBytes;
        }
        return -1;
    }

    /** Reads a variable-length integer. Returns -1 if it is not terminated. */
    private long integer() {
        long value = 0;
        for (int i = 0; i < MAX_INTEGER_BYTES && position < end; i++) {
            byte part = header[position++];
            value |= (part & 0x7fL) << (7 * i);
            if (part >= 0) {
                return value;
            }
        }
        return -1;
    }

    private int crc() {
        crc.reset();
        crc.update(header, STREAM_HEADER_BYTES, end - STREAM_HEADER_BYTES);
        return (int) crc.getValue();
    }
}
