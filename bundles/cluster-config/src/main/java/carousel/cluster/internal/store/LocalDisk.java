package carousel.cluster.internal.store;

import carousel.api.os.FileErrors;
import carousel.common.file.AtomicFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The real file system. */
public final class LocalDisk implements MemberDisk {
    @Override
    public @Nullable Bytes read(Path file) throws ClusterException {
        if (Files.exists(file) && !Files.isRegularFile(file)) {
            throw new ClusterException("Cannot read " + file + ": it is not a regular file.");
        }
        try (InputStream in = Files.newInputStream(file)) {
            byte[] content = in.readNBytes(ClusterCodec.MAX_BYTES + 1);
            if (content.length > ClusterCodec.MAX_BYTES) {
                throw new ClusterException(
                        "Cannot read " + file + ": it has more than " + ClusterCodec.MAX_BYTES + " bytes.");
            }
            return new Bytes(content);
        } catch (NoSuchFileException e) {
            return null;
        } catch (IOException e) {
            throw failure("read", file, e);
        }
    }

    @Override
    public void write(Path file, Bytes content, String mode) throws ClusterException {
        try {
            createDurably(directory(file));
            AtomicFiles.writePrivate(file, content.array(), temporary -> setAccess(temporary, file, mode));
        } catch (IOException e) {
            throw failure("write", file, e);
        }
    }

    /** Syncs the parent of each new directory, because a power loss could otherwise drop it with all its files. */
    private static void createDurably(Path path) throws IOException {
        if (!Files.isDirectory(path)) {
            createDurably(directory(path));
            Files.createDirectories(path);
            try (FileChannel parent = FileChannel.open(directory(path))) {
                parent.force(true);
            }
        }
    }

    private static void setAccess(Path temporary, Path file, String mode) throws IOException {
        PosixFileAttributeView view = Files.getFileAttributeView(temporary, PosixFileAttributeView.class);
        if (Files.exists(file)) {
            PosixFileAttributes old = Files.readAttributes(file, PosixFileAttributes.class);
            view.setOwner(old.owner());
            view.setGroup(old.group());
        }
        view.setPermissions(PosixFilePermissions.fromString(mode));
    }

    @Override
    public void makePrivate(Path file) throws ClusterException {
        try {
            Set<PosixFilePermission> permissions = new HashSet<>(Files.getPosixFilePermissions(file));
            if (permissions.retainAll(PosixFilePermissions.fromString("rwx------"))) {
                Files.setPosixFilePermissions(file, permissions);
            }
        } catch (NoSuchFileException e) {
            // The next installation writes a private file.
        } catch (IOException e) {
            throw failure("change the mode of", file, e);
        }
    }

    @Override
    public void delete(Path file) throws ClusterException {
        try {
            AtomicFiles.deleteDurable(file);
        } catch (IOException e) {
            throw failure("delete", file, e);
        }
    }

    private static Path directory(Path file) {
        return Objects.requireNonNull(file.toAbsolutePath().getParent());
    }

    public static ClusterException failure(String action, Path file, IOException cause) {
        return new ClusterException("Cannot " + action + " " + file + ": " + FileErrors.reason(cause) + ".");
    }
}
