package carousel.compression.bzip2.internal;

import carousel.compression.message.StreamDecompressor;
import java.io.IOException;
import java.io.InputStream;
import org.apache.commons.compress.compressors.bzip2.BZip2CompressorInputStream;

/**
 * Decompresses one bzip2 stream per message. The library allocates a new decoder each time, sized by the block size in
 * the header. The header is untrusted, so that size is reduced to what the target can hold. The decoder then takes less
 * than half a megabyte for the largest knet message.
 */
final class Bzip2Decompressor extends StreamDecompressor {
    @Override
    protected boolean accept(byte[] message, int messageBytes, int maxOutputBytes) {
        if (!Bzip2Header.isPresent(message, messageBytes)) {
            return false;
        }
        int digit = Math.min(message[Bzip2Header.DIGIT_OFFSET], '0' + Bzip2Header.digitFor(maxOutputBytes));
        message[Bzip2Header.DIGIT_OFFSET] = (byte) digit;
        return true;
    }

    @Override
    protected InputStream open(InputStream message, int maxOutputBytes) throws IOException {
        return new BZip2CompressorInputStream(message);
    }
}
