package carousel.service.cpg.internal;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The progress of one sender's fragmented message. It holds the content only if a local listener needs the whole
 * message. Use it on the event loop only.
 */
final class Assembly {
    private final int totalBytes;
    private final long startedAt;
    private @Nullable StoredMessage content;
    private int receivedBytes;

    /**
     * @param startedAt the service's count of delivered messages at the first fragment
     * @param content an empty message whose reference this assembly takes over, or null to store nothing
     */
    Assembly(int totalBytes, long startedAt, @Nullable StoredMessage content) {
        this.totalBytes = totalBytes;
        this.startedAt = startedAt;
        this.content = content;
    }

    int totalBytes() {
        return totalBytes;
    }

    long startedAt() {
        return startedAt;
    }

    @Nullable
    StoredMessage content() {
        return content;
    }

    int storedBytes() {
        return content == null ? 0 : content.storedBytes();
    }

    /** Adds a fragment. Returns false if it exceeds the announced length, or is the last one and falls short of it. */
    boolean add(ByteBuffer fragment, boolean isLast) {
        int missingBytes = totalBytes - receivedBytes;
        if (fragment.remaining() > missingBytes || (isLast && fragment.remaining() < missingBytes)) {
            return false;
        }
        receivedBytes += fragment.remaining();
        if (content != null) {
            content.append(fragment);
        }
        return true;
    }

    /** Releases the content. Later fragments are only counted. */
    void releaseContent() {
        if (content != null) {
            content.release();
            content = null;
        }
    }
}
