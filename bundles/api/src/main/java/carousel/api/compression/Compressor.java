package carousel.api.compression;

import java.nio.ByteBuffer;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Compresses one message at a time. An instance is used by a single thread, so it can keep its working memory between
 * calls.
 */
@ConsumerType
public interface Compressor extends AutoCloseable {
    /**
     * Compresses the remaining bytes of the source. Writes the result at the target's position and advances that
     * position. The source is not modified.
     *
     * @return whether the result fits into the target. If not, the target's content is undefined and its position is
     *     unchanged
     */
    boolean compress(ByteBuffer source, ByteBuffer target);

    /** Releases the working memory. */
    @Override
    void close();
}
