package carousel.api.compression;

import java.nio.ByteBuffer;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Decompresses one message at a time. An instance is used by a single thread. The input comes from the network, so an
 * implementation must not throw for any input.
 */
@ConsumerType
public interface Decompressor extends AutoCloseable {
    /**
     * Decompresses the remaining bytes of the source. Writes the result at the target's position and advances that
     * position. The source is not modified.
     *
     * @return whether the input is valid and complete, and the result fits into the target. If not, the target's
     *     position is unchanged
     */
    boolean decompress(ByteBuffer source, ByteBuffer target);

    /** Releases the working memory. */
    @Override
    void close();
}
