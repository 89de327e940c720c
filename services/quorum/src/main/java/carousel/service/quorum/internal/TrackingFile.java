package carousel.service.quorum.internal;

import carousel.api.internal.SubsystemLog;
import carousel.api.process.ThreadPools;
import carousel.common.concurrent.SerialExecutor;
import carousel.common.file.AtomicFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.Executor;
import org.slf4j.Logger;

/**
 * Stores the highest expected votes that this node has seen, in the file {@code ev_tracking} in the state directory.
 * The format is Corosync's: an unsigned 32-bit number in native byte order (votequorum(5)). Corosync 3.1.7 never writes
 * the file. This class writes it outside the event loop.
 */
final class TrackingFile {
    private static final Logger LOG = SubsystemLog.of("VOTEQ");

    private final Path file;
    private final Executor writes;

    TrackingFile(Path stateDirectory, Executor threads) {
        file = stateDirectory.resolve("ev_tracking");
        writes = new SerialExecutor(threads, failure -> LOG.warn("Writing {} failed", file, failure));
    }

    /** Runs the writes on their own thread. In the shared executor, a stalled disk would delay the quorum listeners. */
    static void runOnNewThread(Runnable write) {
        ThreadPools.startWhenPossible("carousel-ev-tracking", write);
    }

    /** Returns the stored number, or 0 if the file is missing or unusable. */
    long load() {
        try {
            byte[] bytes = Files.readAllBytes(file);
            if (bytes.length >= Integer.BYTES) {
                return Integer.toUnsignedLong(
                        ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder()).getInt());
            }
            LOG.warn(
                    "Unable to load ev_tracking file! {} has {} bytes, expected {}", file, bytes.length, Integer.BYTES);
        } catch (NoSuchFileException e) {
            LOG.debug("{} does not exist yet", file);
        } catch (IOException e) {
            LOG.warn("Unable to load ev_tracking file! {}", e.toString());
        }
        return 0;
    }

    /** Queues a write without blocking. Writes run in order. */
    void store(long expectedVotes) {
        writes.execute(() -> write(expectedVotes));
    }

    private void write(long expectedVotes) {
        byte[] bytes = ByteBuffer.allocate(Integer.BYTES)
                .order(ByteOrder.nativeOrder())
                .putInt((int) expectedVotes)
                .array();
        try {
            if (Files.isRegularFile(file) && Files.isWritable(file)) {
                // Overwriting in place needs no free block, so it works on a full disk.
                Files.write(file, bytes, StandardOpenOption.WRITE);
                try (FileChannel channel = FileChannel.open(file)) {
                    channel.force(false);
                }
            } else {
                AtomicFiles.writeDurable(file, bytes);
            }
        } catch (IOException e) {
            LOG.warn("Unable to update ev_tracking_barrier on disk data!!! {}", e.toString());
        }
    }
}
