package carousel.blocks.internal.admin;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;

/** The definitions that the writer and the reader of a backup file share (replication-backup 1). */
final class BackupFormat {
    /** As in PNG, the high bit and the line endings reveal a transfer that treated the file as text. */
    static final long MAGIC = 0x89_43_42_4b_0d_0a_1a_0aL;

    /** The version of a backup in which no entry has a time to live. */
    static final int VERSION = 1;

    static final int VERSION_WITH_EXPIRIES = 2;

    static final byte HEADER = 1;
    static final byte ENTRIES = 2;
    static final byte TRAILER = 3;

    /** A batch ends with the entry that reaches this size. A restore delays other writes by one batch at a time. */
    static final int BATCH_BYTES = 96 << 10;

    /** Fits a batch that ends with the largest entry, and stays below the maximum size of a command. */
    static final int MAX_RECORD_BYTES = 512 << 10;

    private BackupFormat() {}

    /** Returns why a file operation failed. The messages of the JDK's most common exceptions are only a path. */
    static String reason(IOException failure) {
        if (failure instanceof NoSuchFileException) {
            return "No such file or directory";
        }
        if (failure instanceof AccessDeniedException) {
            return "Permission denied";
        }
        String reason = failure instanceof FileSystemException known ? known.getReason() : failure.getMessage();
        return reason == null ? failure.toString() : reason;
    }
}
