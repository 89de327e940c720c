package carousel.api.os;

import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import org.jspecify.annotations.Nullable;

/** Describes file errors as strerror(3) does. The messages of Java's exceptions often contain only the file name. */
public final class FileErrors {
    private record Errno(int number, String text) {}

    /** The suffix that Java appends to the system's message for ELOOP (too many levels of symbolic links). */
    private static final String ELOOP_SUFFIX = " or unable to access attributes of symbolic link";

    private FileErrors() {}

    /** Returns the reason that a C program would print, for example {@code No such file or directory}. */
    public static String reason(Exception failure) {
        Errno errno = errno(failure);
        if (errno != null) {
            return errno.text();
        }
        String reason = failure instanceof FileSystemException file ? file.getReason() : failure.getMessage();
        return reason == null ? failure.getClass().getSimpleName() : reason.replace(ELOOP_SUFFIX, "");
    }

    /**
     * Returns the reason in Corosync's log format, for example {@code No such file or directory (2)}. The number is
     * omitted if the exception does not identify it.
     */
    public static String numberedReason(Exception failure) {
        Errno errno = errno(failure);
        return errno == null ? reason(failure) : errno.text() + " (" + errno.number() + ")";
    }

    private static @Nullable Errno errno(Exception failure) {
        if (failure instanceof NoSuchFileException) {
            return new Errno(2, "No such file or directory");
        }
        if (failure instanceof AccessDeniedException) {
            return new Errno(13, "Permission denied");
        }
        if (failure instanceof FileAlreadyExistsException) {
            return new Errno(17, "File exists");
        }
        if (failure instanceof NotDirectoryException) {
            return new Errno(20, "Not a directory");
        }
        return failure instanceof InvalidPathException ? new Errno(22, "Invalid argument") : null;
    }
}
