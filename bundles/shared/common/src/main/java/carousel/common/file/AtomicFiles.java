package carousel.common.file;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;

/**
 * Replaces a file so that readers see either its old or its new content. The content goes to {@code .NAME.tmp} in the
 * same directory, which is then renamed. All methods block, and only one thread may write a given file at a time.
 */
public final class AtomicFiles {
    /** Sets the owner or the permissions of a new file before it gets its final name. */
    public interface Access {
        void apply(Path temporary) throws IOException;
    }

    /** Writes content that is too large for an array. It need not flush or close the stream. */
    public interface Content {
        void writeTo(OutputStream out) throws IOException;
    }

    private static final int STICKY_BIT = 01000;
    private static final int GROUP_AND_OTHER_BITS = 077;
    private static final int OTHER_BITS = 07;

    private static final Access UNCHANGED = temporary -> {};
    private static final FileAttribute<?> OWNER_ONLY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

    private AtomicFiles() {}

    /** Replaces a file, and returns when the new content would survive a power loss. */
    public static void writeDurable(Path file, byte[] content) throws IOException {
        replace(file, content, true, UNCHANGED);
    }

    /** Replaces a file like {@link #writeDurable}, with one that only its owner can read. */
    public static void writePrivate(Path file, byte[] content) throws IOException {
        writePrivate(file, content, UNCHANGED);
    }

    /** Replaces a file like {@link #writeDurable}. Only its owner can read it, unless {@code access} changes that. */
    public static void writePrivate(Path file, byte[] content, Access access) throws IOException {
        replace(file, content, true, access, ownerOnly(file));
    }

    /**
     * Creates a file that only its owner can read, and returns when it would survive a power loss. The file appears
     * complete or not at all. If several threads or processes create the same file, one succeeds. A crash can leave a
     * file {@code .NUMBER.tmp} behind.
     *
     * @throws FileAlreadyExistsException if the file exists, even as a broken symbolic link
     */
    public static void createPrivate(Path file, Content content) throws IOException {
        if (Files.exists(file, LinkOption.NOFOLLOW_LINKS)) {
            throw new FileAlreadyExistsException(file.toString());
        }
        Path temporary = Files.createTempFile(directoryOf(file), ".", ".tmp", ownerOnly(file));
        try {
            try (OutputStream out = new BufferedOutputStream(
                    Files.newOutputStream(temporary, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS))) {
                content.writeTo(out);
            }
            sync(temporary);
            try {
                Files.createLink(
                        file, temporary); // Unlike a rename, this never replaces a file that has just appeared.
            } catch (FileSystemException | UnsupportedOperationException e) {
                // Some file systems have no hard links. The move also fails if the file exists, but not atomically.
                Files.move(temporary, file);
            }
        } finally {
            temporary.toFile().delete();
        }
        syncDirectoryOf(file);
    }

    /** Replaces a file without waiting for the disk. Use it only for a file that is written again at each start. */
    public static void writeVolatile(Path file, byte[] content) throws IOException {
        replace(file, content, false, UNCHANGED);
    }

    /** Creates a directory and its missing parents, accessible only to their owner. Does nothing if it exists. */
    public static void createPrivateDirectories(Path directory) throws IOException {
        if (Files.isDirectory(directory)) {
            return;
        }
        if (isPosix(directory)) {
            Files.createDirectories(
                    directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        } else {
            Files.createDirectories(directory);
        }
    }

    /**
     * Creates a directory like {@link #createPrivateDirectories}, and also takes all rights of other users from an
     * existing one. A directory that is meant to be shared, such as {@code /tmp}, stays as it is, and so does one that
     * this user may not change.
     *
     * @return false if users outside the directory's group can still enter it
     */
    public static boolean makePrivateDirectory(Path directory) throws IOException {
        createPrivateDirectories(directory);
        if (!directory.getFileSystem().supportedFileAttributeViews().contains("unix")) {
            return true;
        }
        int mode = (Integer) Files.getAttribute(directory, "unix:mode");
        if ((mode & GROUP_AND_OTHER_BITS) != 0 && (mode & STICKY_BIT) == 0) {
            try {
                Files.setAttribute(directory, "unix:mode", mode & ~GROUP_AND_OTHER_BITS);
                return true;
            } catch (FileSystemException notOwner) {
                // A volume often belongs to root, and to a group that only this process has.
            }
        }
        return (mode & OTHER_BITS) == 0;
    }

    /** Deletes a file if it exists, and returns when the deletion would survive a power loss. */
    public static void deleteDurable(Path file) throws IOException {
        if (Files.deleteIfExists(file)) {
            syncDirectoryOf(file);
        }
    }

    private static void replace(
            Path file, byte[] content, boolean isDurable, Access access, FileAttribute<?>... attributes)
            throws IOException {
        Path temporary = file.resolveSibling("." + file.getFileName() + ".tmp");
        // A file that a crash has left behind may have other permissions.
        if (!Files.isDirectory(temporary, LinkOption.NOFOLLOW_LINKS)) {
            Files.deleteIfExists(temporary);
        }
        Files.createFile(temporary, attributes);
        try {
            Files.write(temporary, content, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
            access.apply(temporary);
            if (isDurable) {
                sync(temporary);
            }
            Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            temporary.toFile().delete(); // Unlike Files.delete, this cannot hide the original failure.
            throw e;
        }
        if (isDurable) {
            syncDirectoryOf(file);
        }
    }

    private static void syncDirectoryOf(Path file) throws IOException {
        if (isPosix(file)) { // Java cannot open a directory on Windows.
            sync(directoryOf(file));
        }
    }

    private static Path directoryOf(Path file) {
        return Objects.requireNonNull(file.toAbsolutePath().getParent());
    }

    private static boolean isPosix(Path file) {
        return file.getFileSystem().supportedFileAttributeViews().contains("posix");
    }

    /** On Windows, a file inherits the access rules of its directory instead. */
    private static FileAttribute<?>[] ownerOnly(Path file) {
        return isPosix(file) ? new FileAttribute<?>[] {OWNER_ONLY} : new FileAttribute<?>[0];
    }

    private static void sync(Path path) throws IOException {
        // Windows flushes only a file that is open for writing.
        StandardOpenOption mode = isPosix(path) ? StandardOpenOption.READ : StandardOpenOption.WRITE;
        try (FileChannel channel = FileChannel.open(path, mode)) {
            channel.force(true);
        }
    }
}
