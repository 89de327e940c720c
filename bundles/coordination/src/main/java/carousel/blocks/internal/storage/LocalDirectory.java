package carousel.blocks.internal.storage;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import carousel.common.file.AtomicFiles;
import carousel.common.file.Descriptors;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A directory in the local file system. Every call that takes a file descriptor goes through {@link Descriptors}, so
 * that {@link WaitingDirectory} can tell a failed open from a failed sync.
 */
final class LocalDirectory implements Directory {
    private static final long ALMOST_FULL_BYTES = 1 << 20;

    /** Java cannot open a directory on Windows, so it cannot sync one there. */
    private static final boolean CAN_SYNC_DIRECTORIES =
            !System.getProperty("os.name", "").startsWith("Windows");

    private final Path path;
    private @Nullable FileChannel jvmLock;
    private @Nullable FileChannel processLock;

    LocalDirectory(Path path) {
        this.path = path.toAbsolutePath();
    }

    @Override
    public boolean tryLock() throws IOException {
        if (!AtomicFiles.makePrivateDirectory(path)) {
            throw StoreException.exposed(this);
        }
        if (!Files.exists(path.resolve("lock"))) {
            syncAncestors();
        }
        // Closing any descriptor of a file releases all POSIX locks of the process on that file. A second store in this
        // JVM therefore must not even open "lock". The JVM's own lock table, which all class loaders share, stops it at
        // the first file.
        try {
            if (jvmLock == null) { // A shortage can make the caller repeat this method.
                jvmLock = open(path.resolve("lock.jvm"), CREATE, READ, WRITE);
                if (jvmLock.tryLock(0, Long.MAX_VALUE, true) == null) {
                    return false;
                }
            }
            processLock = open(path.resolve("lock"), CREATE, WRITE);
            return processLock.tryLock() != null;
        } catch (OverlappingFileLockException lockedInThisJvm) {
            return false;
        }
    }

    /** Syncs every ancestor that this process, or a predecessor that was killed, may have added a directory to. */
    private void syncAncestors() throws IOException {
        for (Path parent = path.toRealPath().getParent();
                parent != null && Files.isWritable(parent) && Files.isReadable(parent);
                parent = parent.getParent()) {
            sync(parent);
        }
    }

    @Override
    @SuppressWarnings("StreamResourceLeak") // The lambda passes the stream to the try statement.
    public List<String> list() throws IOException {
        try (Stream<Path> files = Descriptors.open(() -> Files.list(path))) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    @Override
    public long length(String name) throws IOException {
        return Files.size(path.resolve(name));
    }

    @Override
    public InputStream read(String name) throws IOException {
        // A channel would keep a direct buffer of the size of the largest read for the life of the thread.
        return Descriptors.open(() -> new FileInputStream(path.resolve(name).toFile()));
    }

    @Override
    public WritableFile write(String name) throws IOException {
        return new LocalFile(open(path.resolve(name), CREATE, WRITE));
    }

    @Override
    public void rename(String from, String to) throws IOException {
        Files.move(path.resolve(from), path.resolve(to), StandardCopyOption.ATOMIC_MOVE);
    }

    @Override
    public void delete(String name) throws IOException {
        Files.deleteIfExists(path.resolve(name));
    }

    /** The copy gets its final name only when it is complete. */
    @Override
    public String copyToSubdirectory(Set<String> names) throws IOException {
        Path draft = Files.createDirectories(path.resolve("discarded.tmp"));
        for (String name : names) {
            try (InputStream original = read(name);
                    FileChannel channel = open(draft.resolve(name), CREATE, TRUNCATE_EXISTING, WRITE)) {
                original.transferTo(Channels.newOutputStream(channel));
                channel.force(true);
            }
        }
        sync(draft);
        int number = 1;
        while (Files.exists(path.resolve("discarded-" + number))) {
            number++;
        }
        Path complete = Files.move(draft, path.resolve("discarded-" + number), StandardCopyOption.ATOMIC_MOVE);
        sync(path);
        return complete.toString();
    }

    @Override
    public void sync() throws IOException {
        sync(path);
    }

    private static void sync(Path directory) throws IOException {
        if (CAN_SYNC_DIRECTORIES) {
            try (FileChannel channel = open(directory, READ)) {
                channel.force(true);
            }
        }
    }

    private static FileChannel open(Path file, OpenOption... options) throws IOException {
        return Descriptors.open(() -> FileChannel.open(file, options));
    }

    @Override
    public boolean isFull() {
        Path existing = path;
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        return existing.toFile().getUsableSpace() < ALMOST_FULL_BYTES;
    }

    @Override
    public void close() throws IOException {
        try {
            if (processLock != null) {
                processLock.close();
            }
        } finally {
            if (jvmLock != null) {
                jvmLock.close();
            }
        }
    }

    @Override
    public String toString() {
        return path.toString();
    }

    private record LocalFile(FileChannel channel) implements WritableFile {
        @Override
        public void write(long offset, ByteBuffer bytes) throws IOException {
            long next = offset;
            while (bytes.hasRemaining()) {
                next += channel.write(bytes, next);
            }
        }

        @Override
        public void truncate(long length) throws IOException {
            channel.truncate(length);
        }

        @Override
        public void sync() throws IOException {
            channel.force(false);
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }
}
