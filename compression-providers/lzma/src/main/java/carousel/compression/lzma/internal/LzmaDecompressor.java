package carousel.compression.lzma.internal;

import carousel.compression.message.StreamDecompressor;
import java.io.IOException;
import java.io.InputStream;
import org.tukaani.xz.BasicArrayCache;
import org.tukaani.xz.SingleXZInputStream;

/**
 * Decompresses .xz files with any integrity check and any filters.
 *
 * <p>The dictionary size that a stream declares determines how much memory is allocated, so it is limited in two ways.
 * The dictionary of the first block is reduced to the size of the output; libknet and xz produce only that block for a
 * message. Any further block is subject to a memory limit of about 1 MiB.
 *
 * <p>The large arrays are reused. The library allocates the rest of its decoder, about 25 kilobytes, for each message.
 */
final class LzmaDecompressor extends StreamDecompressor {
    private static final int MEMORY_LIMIT_KIBIBYTES = 1024;

    private final BasicArrayCache arrays = new BasicArrayCache();
    private final DeclaredDictionary dictionary = new DeclaredDictionary();

    @Override
    protected boolean accept(byte[] message, int messageBytes, int maxOutputBytes) {
        dictionary.limit(message, messageBytes, maxOutputBytes);
        return true;
    }

    @Override
    protected InputStream open(InputStream message, int maxOutputBytes) throws IOException {
        return new SingleXZInputStream(message, MEMORY_LIMIT_KIBIBYTES + maxOutputBytes / 1024, true, arrays);
    }
}
