package carousel.deployment.internal;

import java.io.File;
import java.time.Duration;

/**
 * Distinguishes a file that is meant to be empty from one that is being rewritten in place. An editor or a shell
 * redirection truncates the file first, and on a busy disk it can stay empty for longer than two scans. Applying it then
 * would replace the settings with their defaults, such as a console without TLS.
 */
final class EmptyFiles {
    private static final long POLL_MILLIS = 20;

    private EmptyFiles() {}

    /** Returns whether a file is empty now and gets content within the timeout. Blocks only if it is empty. */
    static boolean isBeingRewritten(File file, Duration timeout) throws InterruptedException {
        long endNanos = System.nanoTime() + timeout.toNanos();
        boolean wasEmpty = file.length() == 0;
        while (wasEmpty && file.isFile() && file.length() == 0) {
            if (System.nanoTime() - endNanos >= 0) {
                return false;
            }
            Thread.sleep(POLL_MILLIS);
        }
        return wasEmpty;
    }
}
