package carousel.blocks.internal.storage;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A failure of a {@link DiskStore}. The message names the directory, the cause and the remedy. */
final class StoreException extends IOException {
    private static final long serialVersionUID = 1;

    private StoreException(Directory directory, String problem, @Nullable IOException cause) {
        super("The data directory " + directory + " " + problem, cause);
    }

    static StoreException damaged(Directory directory, String detail) {
        return new StoreException(
                directory,
                "is damaged: " + detail + ". Check the disk. If a majority of the other members is healthy, move the"
                        + " directory away and restart this member, which then receives the state from them. Do not"
                        + " restore an older copy of the directory or delete single files.",
                null);
    }

    static StoreException locked(Directory directory) {
        return new StoreException(
                directory, "is in use by another member. Stop that member, or give each its own directory.", null);
    }

    static StoreException exposed(Directory directory) {
        return new StoreException(
                directory,
                "is readable by other users, and this member cannot change that. Choose a directory that only this"
                        + " member uses, or run as its owner: chmod o-rwx " + directory,
                null);
    }

    static StoreException foreign(Directory directory, String found, String expected) {
        return new StoreException(
                directory,
                "belongs to " + found + ", but this is " + expected
                        + ". Correct this member's settings, or give it its own directory.",
                null);
    }

    static StoreException unsupportedVersion(Directory directory, int found, int supported) {
        return new StoreException(
                directory,
                "has format version " + found + ", but this release reads only version " + supported
                        + ". Run the newer release that wrote it.",
                null);
    }

    /** Java does not expose errno, and the message depends on the locale, so the free space is checked as well. */
    static boolean isFull(Directory directory, IOException failure) {
        String message = String.valueOf(failure.getMessage());
        return message.contains("No space left") || message.contains("quota exceeded") || directory.isFull();
    }

    /** Adds the directory and the remedy to an error of the operating system. */
    static StoreException from(Directory directory, IOException cause) {
        if (cause instanceof StoreException explained) {
            return explained;
        }
        String message = String.valueOf(cause.getMessage());
        return new StoreException(
                directory,
                isFull(directory, cause)
                        ? "is full (" + message + "). Free some space or enlarge the volume, then restart this member."
                                + " Keep the files in the directory: they are intact."
                        : "cannot be used (" + cause + "). Check the path, its permissions and the disk, then restart"
                                + " this member.",
                cause);
    }
}
