package carousel.engine.internal.ring;

import carousel.api.internal.OpenPromises;
import carousel.api.internal.PromiseStore;
import carousel.api.internal.SubsystemLog;
import carousel.api.os.FileErrors;
import carousel.api.process.ThreadPools;
import carousel.common.file.AtomicFiles;
import carousel.common.file.DescriptorShortageException;
import carousel.common.file.Descriptors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Stores the ring sequence number in the file {@code ringid_NODEID} of the state directory. The format is Corosync's, 8
 * bytes in native order (protocol rule A-1), so a node can switch between Corosync and Carousel. The file is
 * overwritten in place, which needs no free space.
 *
 * <p>Unlike Corosync, this class syncs the file, so that it survives a machine crash. A sync can be slow, so a separate
 * thread stores a number well above the current one, and {@link #close} stores the exact one. After a crash, the node
 * continues from the higher number, which the protocol allows.
 *
 * <p>If the ring sequence overtakes the stored number, the event loop waits briefly for that thread. After that, the
 * ring continues with an unsynced number, as Corosync always does.
 *
 * <p>The file stays open, so that it can be written while no file descriptor is free. If the directory disappears while
 * the node runs, as an embedded node's temporary directory can, it is created again.
 */
public final class RingIdFile implements PromiseStore, AutoCloseable {
    private static final Logger LOG = SubsystemLog.of("TOTEM");
    private static final int LENGTH = Long.BYTES;

    /**
     * The file stores the ring sequence plus this margin, so that the next rings need not wait for the disk. Each new
     * ring advances the sequence by 4.
     */
    static final long RESERVED_SEQUENCES = 400;

    private static final long CLOSE_TIMEOUT_SECONDS = 2;

    /** How long the event loop waits for a write: far less than a token timeout, but enough for a healthy disk. */
    private static final long STORE_WAIT_MILLIS = 200;

    private final Path directory;
    private final Path file;
    private final PromisesFile promisesFile;
    private final long closeTimeoutSeconds;
    private final long storeWaitMillis;
    private final ExecutorService writer;

    /** The sequence that is synced to disk. Written while holding this object's lock. */
    private volatile long durable;

    /** The most recently opened channel of the file, or null. Guarded by this. */
    private @Nullable FileChannel channel;

    /** Whether the last write failed, so that a lasting failure is logged once. Used only by the writer thread. */
    private boolean failing;

    /** The last write that the event loop gave up waiting for. Used only on the event loop. */
    private @Nullable Future<?> overdue;

    /** The most recently stored sequence, or null before the first. Written only by the event loop. */
    private volatile @Nullable Long newest;

    private volatile @Nullable OpenPromises promisesAtStop;

    public RingIdFile(Path stateDirectory, int nodeId) {
        this(stateDirectory, nodeId, CLOSE_TIMEOUT_SECONDS, STORE_WAIT_MILLIS, newWriter());
    }

    static ExecutorService newWriter() {
        return ThreadPools.single("carousel-ring-id");
    }

    RingIdFile(
            Path stateDirectory, int nodeId, long closeTimeoutSeconds, long storeWaitMillis, ExecutorService writer) {
        this.storeWaitMillis = storeWaitMillis;
        this.writer = writer;
        this.closeTimeoutSeconds = closeTimeoutSeconds;
        String name = "ringid_" + Integer.toUnsignedString(nodeId);
        directory = stateDirectory;
        file = stateDirectory.resolve(name);
        promisesFile = new PromisesFile(stateDirectory.resolve("promises_" + Integer.toUnsignedString(nodeId)));
    }

    @Override
    public long load() throws IOException {
        byte[] bytes = new byte[0];
        try {
            bytes = Descriptors.open(() -> Files.readAllBytes(file));
        } catch (DescriptorShortageException e) {
            throw e; // The file is intact, so the sequence must not restart.
        } catch (NoSuchFileException e) {
            LOG.debug("Creating {}, because this is the node's first start", file);
        } catch (IOException e) {
            // Corosync also restarts the sequence at 0 if the file is unreadable (protocol rule A-1).
            LOG.warn(
                    "Cannot read the ring id from {}, so the ring sequence restarts at 0: {}",
                    file,
                    FileErrors.reason(e));
        }
        if (bytes.length < LENGTH) {
            write(0);
            return 0;
        }
        long loaded = ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder()).getLong();
        durable = loaded;
        keepOpen();
        return loaded;
    }

    /**
     * Stores the ring sequence, plus a margin, in the background. Waits for the write only if the number on disk is
     * lower than {@code ringSequence}.
     *
     * @throws IOException if the write fails during that wait
     */
    @Override
    public void store(long ringSequence) throws IOException {
        newest = ringSequence;
        Future<?> written;
        try {
            written = writer.submit(() -> {
                writeAhead(ringSequence + RESERVED_SEQUENCES);
                return null;
            });
        } catch (RejectedExecutionException e) {
            LOG.debug(
                    "Not updating the ring id file for ring sequence {}, because the node is stopping",
                    Long.toUnsignedString(ringSequence),
                    e);
            return;
        }
        if (Long.compareUnsigned(ringSequence, durable) > 0 && (overdue == null || overdue.isDone())) {
            await(written);
        }
    }

    @Override
    public void storePromises(OpenPromises promises) {
        promisesAtStop = promises;
    }

    @Override
    public Optional<OpenPromises> loadPromises() {
        return promisesFile.take(durable, Uptime.now());
    }

    private void await(Future<?> written) throws IOException {
        try {
            written.get(storeWaitMillis, TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e.getCause());
        } catch (TimeoutException e) {
            overdue = written;
            LOG.info("Writing {} takes more than {} ms and continues in the background", file, storeWaitMillis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void writeAhead(long sequence) throws IOException {
        if (Long.compareUnsigned(sequence, durable) <= 0) {
            return;
        }
        try {
            restoreDirectory();
            write(sequence);
            failing = false;
        } catch (IOException e) {
            if (!failing) {
                LOG.error(
                        "{}. Unless this is fixed, the node stops when the ring sequence exceeds {},"
                                + " the last value saved to disk",
                        e.getMessage(),
                        Long.toUnsignedString(durable));
            }
            failing = true;
            throw e;
        }
    }

    private synchronized void write(long ringSequence) throws IOException {
        ByteBuffer bytes =
                ByteBuffer.allocate(LENGTH).order(ByteOrder.nativeOrder()).putLong(0, ringSequence);
        try {
            overwrite(bytes.duplicate());
        } catch (IOException e) {
            LOG.debug(
                    "Cannot overwrite {} in place, so it is replaced with a new file: {}", file, FileErrors.reason(e));
            replace(bytes.array());
            keepOpen();
        }
        durable = ringSequence;
    }

    private void replace(byte[] bytes) throws IOException {
        try {
            AtomicFiles.writePrivate(file, bytes);
        } catch (IOException e) {
            // Corosync has two messages. A failed write names no file, and a failed rename names two.
            String step =
                    e instanceof FileSystemException failure && failure.getOtherFile() == null ? "create" : "write";
            throw new IOException("Couldn't " + step + " ringid file '" + file + "': " + FileErrors.reason(e), e);
        }
    }

    /** Overwrites the file in place. The 8 bytes lie in one sector, so a crash leaves the old or the new value. */
    private void overwrite(ByteBuffer bytes) throws IOException {
        FileChannel target = open();
        try {
            while (bytes.hasRemaining()) {
                target.write(bytes, bytes.position());
            }
            target.force(false);
        } catch (IOException e) {
            closeChannel();
            throw e;
        }
    }

    /** Opens the file by its name, because it may have been replaced. During a shortage, returns the last channel. */
    private synchronized FileChannel open() throws IOException {
        FileChannel opened;
        try {
            opened = Descriptors.open(() -> FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE));
        } catch (DescriptorShortageException e) {
            if (channel == null) {
                throw e;
            }
            return channel;
        } catch (IOException e) {
            closeChannel();
            throw e;
        }
        closeChannel();
        channel = opened;
        return opened;
    }

    private void keepOpen() {
        try {
            open();
        } catch (IOException e) {
            LOG.debug("Cannot keep {} open: {}", file, FileErrors.reason(e));
        }
    }

    private synchronized void closeChannel() {
        try {
            if (channel != null) {
                channel.close();
            }
        } catch (IOException e) {
            LOG.debug("Cannot close {}: {}", file, FileErrors.reason(e));
        }
        channel = null;
    }

    private void restoreDirectory() {
        try {
            AtomicFiles.createPrivateDirectories(directory);
        } catch (IOException e) {
            LOG.debug("Cannot create {}: {}", directory, FileErrors.reason(e)); // The write reports the failure.
        }
    }

    /** Writes the exact sequence after the node has left its ring. This blocks, so do not call it on the event loop. */
    @Override
    public void close() {
        writer.shutdown();
        Long last = newest;
        try {
            boolean idle = writer.awaitTermination(closeTimeoutSeconds, TimeUnit.SECONDS);
            if (idle && last != null && last != durable) {
                write(last);
            }
            OpenPromises promises = promisesAtStop;
            if (idle && last != null && promises != null) {
                promisesFile.write(last, promises, Uptime.now());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            LOG.warn(
                    "{}. The file keeps a higher ring sequence that was reserved in advance, so the node skips"
                            + " some sequence numbers at its next start",
                    e.getMessage());
        } finally {
            if (writer.isTerminated()) { // A stalled write holds the lock.
                closeChannel();
            }
        }
    }
}
