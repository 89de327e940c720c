package carousel.launcher;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import org.slf4j.Logger;

/** A fatal error of the node, with a message for the user and the exit status of the process. */
final class NodeFailure extends Exception {
    private static final long serialVersionUID = 1L;

    /** A usage error, or any error without a specific status, as in Corosync. */
    static final int OTHER = 1;

    /** Corosync's status for a configuration that cannot be read. */
    static final int CONFIGURATION = 8;

    /** Corosync's status for a PID file that cannot be written. */
    static final int PID_FILE = 17;

    /** Another node uses the state directory. This is Corosync's status for a daemon that is already running. */
    static final int BUSY = 18;

    /** The status for an unusable state directory, as in Corosync. Also used for an unusable distribution. */
    static final int STATE_DIRECTORY = 16;

    private final int exitStatus;

    NodeFailure(int exitStatus, String message) {
        super(message);
        this.exitStatus = exitStatus;
    }

    int exitStatus() {
        return exitStatus;
    }

    /** Returns the source location of the failure, in the format of Corosync's exit line. */
    private String location() {
        StackTraceElement[] frames = getStackTrace();
        return frames.length == 0 ? "an unknown place" : frames[0].getFileName() + ":" + frames[0].getLineNumber();
    }

    /** Logs Corosync's exit line with this failure's status. */
    void logExitStatus(Logger log) {
        log.error("Corosync Cluster Engine exiting with status {} at {}.", exitStatus, location());
    }

    /** Describes an I/O failure. The message of many file exceptions is only the file name. */
    static String reason(IOException e) {
        if (e instanceof AccessDeniedException) {
            return "permission denied: " + e.getMessage();
        }
        if (e instanceof NoSuchFileException) {
            return "no such file or directory: " + e.getMessage();
        }
        if (e instanceof FileSystemException f && f.getReason() == null) {
            return e.getClass().getSimpleName() + ": " + e.getMessage();
        }
        return String.valueOf(e.getMessage());
    }
}
