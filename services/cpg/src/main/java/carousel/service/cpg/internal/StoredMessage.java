package carousel.service.cpg.internal;

import carousel.service.cpg.internal.MessageMemory.Block;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A message that is being reassembled, or that waits for listeners, in blocks of {@link MessageMemory}.
 *
 * <p>A listener may keep its buffer, so it needs a copy on the heap. That copy is made immediately before the
 * listener's call. It is therefore usually garbage by the next young collection, however long the backlog is.
 *
 * <p>The event loop fills the message. After that, any thread that holds a reference may read or release it.
 */
final class StoredMessage {
    private static final int MAX_BLOCK_BYTES = 1 << 20;

    private final MessageMemory memory;
    private final int totalBytes;
    private final List<Block> blocks = new ArrayList<>(1);
    private final AtomicInteger references = new AtomicInteger(1);
    private int storedBytes;

    /** Lets listeners share one copy. It is weak, so that a slow listener does not keep the copy on the heap. */
    private volatile @Nullable WeakReference<byte[]> sharedCopy;

    /** Creates an empty message with one reference. Memory grows with the content, not with {@code totalBytes}. */
    StoredMessage(MessageMemory memory, int totalBytes) {
        this.memory = memory;
        this.totalBytes = totalBytes;
    }

    static StoredMessage copyOf(MessageMemory memory, ByteBuffer content) {
        StoredMessage message = new StoredMessage(memory, content.remaining());
        message.append(content);
        return message;
    }

    int storedBytes() {
        return storedBytes;
    }

    /** Appends bytes without modifying their buffer. The caller ensures that they do not exceed the total length. */
    void append(ByteBuffer content) {
        for (int at = content.position(); at < content.limit(); ) {
            Block block = blockWithCapacity(content.limit() - at);
            int length = Math.min(content.limit() - at, block.bytes.remaining());
            block.append(content, at, length);
            at += length;
            storedBytes += length;
        }
    }

    /** Blocks grow with the message, so that many tiny fragments need few blocks. */
    private Block blockWithCapacity(int wantedBytes) {
        if (blocks.isEmpty() || !blocks.get(blocks.size() - 1).bytes.hasRemaining()) {
            int usualBytes = Math.min(MAX_BLOCK_BYTES, Math.max(wantedBytes, storedBytes));
            blocks.add(memory.take(Math.min(usualBytes, totalBytes - storedBytes)));
        }
        return blocks.get(blocks.size() - 1);
    }

    /** Returns the content in a read-only heap buffer, which stays valid after the message is released. */
    ByteBuffer toHeap() {
        return ByteBuffer.wrap(array()).asReadOnlyBuffer();
    }

    private byte[] array() {
        byte[] own = blocks.size() == 1 ? blocks.get(0).ownArray() : null;
        if (own != null) {
            return own;
        }
        WeakReference<byte[]> shared = sharedCopy;
        byte[] copy = shared == null ? null : shared.get();
        if (copy == null) { // concurrent listeners may each make a copy, but none waits for another
            copy = new byte[storedBytes];
            int at = 0;
            for (Block block : blocks) {
                block.bytes.get(0, copy, at, block.bytes.position());
                at += block.bytes.position();
            }
            sharedCopy = new WeakReference<>(copy);
        }
        return copy;
    }

    void retain() {
        references.incrementAndGet();
    }

    /** Drops one reference. The last one frees the blocks. */
    void release() {
        if (references.decrementAndGet() == 0) {
            blocks.forEach(Block::release);
            blocks.clear();
            sharedCopy = null;
        }
    }
}
