package carousel.blocks.internal.storage;

import carousel.common.file.DescriptorShortageException;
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
 * Repeats the operations that fail because the disk is full, until there is space (Z-21). It does the same while no
 * file descriptor is free. To the store, the disk then looks slow, and nothing has to be repaired afterwards.
 *
 * <p>That is safe for writes at a given offset, and for creating and renaming files, which have the same effect when
 * they are repeated. A sync is never repeated: after a failed one, the kernel may have dropped the data and still report
 * success for the next. Local file systems reserve the space in the write, so their syncs do not fail for this reason.
 * A sync of the directory begins by opening it. If that step fails, the sync has not been attempted yet.
 */
final class WaitingDirectory implements Directory {
    private interface Operation<T> {
        T run() throws IOException;
    }

    /** A report makes the member give up its locks, which a burst of connections of a few seconds should not do. */
    static final int UNREPORTED_OPEN_ATTEMPTS = 10;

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

    /** Runs an operation that is safe to repeat after it has found the disk full. */
    private <T> T repeatWrite(Operation<T> operation) throws IOException {
        return repeat(operation, true);
    }

    /** Runs an operation that may be repeated only if it could not open its file. */
    private <T> T repeatOpen(Operation<T> operation) throws IOException {
        return repeat(operation, false);
    }

    private <T> T repeat(Operation<T> operation, boolean waitsForSpace) throws IOException {
        boolean isReported = false;
        try {
            for (long attempt = 1; ; attempt++) {
                try {
                    T result = operation.run();
                    if (isReported) {
                        continued();
                    }
                    return result;
                } catch (IOException failure) {
                    boolean lacksDescriptors = failure instanceof DescriptorShortageException;
                    if (!lacksDescriptors && !(waitsForSpace && StoreException.isFull(directory, failure))) {
                        throw failure;
                    }
                    if (!isReported && (!lacksDescriptors || attempt > UNREPORTED_OPEN_ATTEMPTS)) {
                        isReported = true;
                        beginWaiting(lacksDescriptors ? noDescriptors(failure) : noSpace(failure));
                    }
                    if (stopped.await(retryDelay.toMillis(), TimeUnit.MILLISECONDS)) {
                        throw failure;
                    }
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("Interrupted while waiting for space or file descriptors", e);
        }
    }

    private String noSpace(IOException cause) {
        return "The data directory " + directory + " is full (" + cause.getMessage() + "). Free some space or enlarge"
                + " the volume, and this member continues by itself. Keep the files in the directory.";
    }

    private String noDescriptors(IOException cause) {
        return "No file descriptor is free for the data directory " + directory + " (" + cause.getMessage()
                + "). Close files or connections, or raise the limit on open files, and this member continues by itself.";
    }

    private synchronized void beginWaiting(String problem) {
        if (waitingThreads++ == 0) {
            LoggerFactory.getLogger(DiskStore.class).error("{}", problem);
            listener.accept(problem);
        }
    }

    private synchronized void continued() {
        if (--waitingThreads == 0) {
            LoggerFactory.getLogger(DiskStore.class).info("The data directory {} can be written again", directory);
            listener.accept(null);
        }
    }

    @Override
    public boolean tryLock() throws IOException {
        return repeatWrite(directory::tryLock);
    }

    @Override
    public List<String> list() throws IOException {
        return repeatOpen(directory::list);
    }

    @Override
    public long length(String name) throws IOException {
        return directory.length(name);
    }

    @Override
    public InputStream read(String name) throws IOException {
        return repeatOpen(() -> directory.read(name));
    }

    @Override
    public WritableFile write(String name) throws IOException {
        WritableFile file = repeatWrite(() -> directory.write(name));
        return new WritableFile() {
            @Override
            public void write(long offset, ByteBuffer bytes) throws IOException {
                int start = bytes.position();
                repeatWrite(() -> {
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
        repeatWrite(() -> {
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
        return repeatWrite(() -> directory.copyToSubdirectory(names));
    }

    @Override
    public void sync() throws IOException {
        repeatOpen(() -> {
            directory.sync();
            return true;
        });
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
