package carousel.blocks.internal.storage;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Repeats the operations that fail because the disk is full, until there is space (Z-21). To the store, a full disk then
 * looks like a slow one, and nothing has to be repaired afterwards.
 *
 * <p>That is safe for writes at a given offset, and for creating and renaming files, which have the same effect when
 * they are repeated. A sync is never repeated: after a failed one, the kernel may have dropped the data and still report
 * success for the next. Local file systems reserve the space in the write, so their syncs do not fail for this reason.
 */
final class WaitingDirectory implements Directory {
    private interface Operation<T> {
        T run() throws IOException;
    }

    private final Directory directory;
    private final Duration retryDelay;
    private final CountDownLatch stopped = new CountDownLatch(1);

    // Guarded by this. The log and a snapshot are written by different threads.
    private Consumer<@Nullable String> listener = problem -> {};
    private int waitingThreads;

    WaitingDirectory(Directory directory, Duration retryDelay) {
        this.directory = directory;
        this.retryDelay = retryDelay;
    }

    @Override
    public synchronized void setSpaceListener(Consumer<@Nullable String> newListener) {
        listener = newListener;
    }

    @Override
    public void stopWaiting() {
        stopped.countDown();
    }

    private <T> T repeat(Operation<T> operation) throws IOException {
        boolean isWaiting = false;
        try {
            while (true) {
                try {
                    T result = operation.run();
                    if (isWaiting) {
                        continued();
                    }
                    return result;
                } catch (IOException failure) {
                    if (!StoreException.isFull(directory, failure)) {
                        throw failure;
                    }
                    if (!isWaiting) {
                        isWaiting = true;
                        beginWaiting(failure);
                    }
                    if (stopped.await(retryDelay.toMillis(), TimeUnit.MILLISECONDS)) {
                        throw failure;
                    }
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("Interrupted while waiting for space", e);
        }
    }

    private synchronized void beginWaiting(IOException cause) {
        if (waitingThreads++ == 0) {
            String problem =
                    "The data directory " + directory + " is full (" + cause.getMessage() + "). Free some space"
                            + " or enlarge the volume, and this member continues by itself. Keep the files in the directory.";
            LoggerFactory.getLogger(DiskStore.class).error("{}", problem);
            listener.accept(problem);
        }
    }

    private synchronized void continued() {
        if (--waitingThreads == 0) {
            LoggerFactory.getLogger(DiskStore.class).info("The data directory {} has space again", directory);
            listener.accept(null);
        }
    }

    @Override
    public boolean tryLock() throws IOException {
        return repeat(directory::tryLock);
    }

    @Override
    public List<String> list() throws IOException {
        return directory.list();
    }

    @Override
    public long length(String name) throws IOException {
        return directory.length(name);
    }

    @Override
    public InputStream read(String name) throws IOException {
        return directory.read(name);
    }

    @Override
    public WritableFile write(String name) throws IOException {
        WritableFile file = repeat(() -> directory.write(name));
        return new WritableFile() {
            @Override
            public void write(long offset, ByteBuffer bytes) throws IOException {
                int start = bytes.position();
                repeat(() -> {
                    file.write(offset, bytes.position(start));
                    return true;
                });
            }

            @Override
            public void truncate(long length) throws IOException {
                file.truncate(length);
            }

            @Override
            public void sync() throws IOException {
                file.sync();
            }

            @Override
            public void close() throws IOException {
                file.close();
            }
        };
    }

    @Override
    public void rename(String from, String to) throws IOException {
        repeat(() -> {
            directory.rename(from, to);
            return true;
        });
    }

    @Override
    public void delete(String name) throws IOException {
        directory.delete(name);
    }

    @Override
    public String copyToSubdirectory(Set<String> names) throws IOException {
        return repeat(() -> directory.copyToSubdirectory(names));
    }

    @Override
    public void sync() throws IOException {
        directory.sync();
    }

    @Override
    public boolean isFull() {
        return directory.isFull();
    }

    @Override
    public void close() throws IOException {
        directory.close();
    }

    @Override
    public String toString() {
        return directory.toString();
    }
}
