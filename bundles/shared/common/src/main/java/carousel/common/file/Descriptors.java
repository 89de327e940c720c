package carousel.common.file;

import java.io.IOException;
import java.nio.channels.Pipe;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.util.function.BooleanSupplier;

/**
 * Tells a shortage of file descriptors from the other reasons for which a file cannot be opened. Java does not expose
 * errno, and its messages depend on the locale, so this class tests whether descriptors are free. Thread-safe.
 */
public final class Descriptors {
    /** Another thread can free descriptors between a failed call and the test, but hardly this often in a row. */
    private static final int MAX_ATTEMPTS = 16;

    /** A call that opens files. It must be safe to repeat, so it must not sync. */
    public interface Opener<T> {
        T open() throws IOException;
    }

    private Descriptors() {}

    /**
     * Runs a call that needs at most two descriptors. Does not wait for the end of a shortage.
     *
     * @throws DescriptorShortageException if the call fails while the process or the system is out of descriptors
     */
    public static <T> T open(Opener<T> opener) throws IOException {
        return open(opener, Descriptors::areTwoFree);
    }

    static <T> T open(Opener<T> opener, BooleanSupplier areFree) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                return opener.open();
            } catch (NoSuchFileException | AccessDeniedException otherCause) {
                throw otherCause;
            } catch (IOException failure) {
                if (!areFree.getAsBoolean()) {
                    throw new DescriptorShortageException(failure);
                }
                if (attempt == MAX_ATTEMPTS) {
                    throw failure;
                }
            }
        }
    }

    /** A pipe takes two descriptors, as a directory listing does, and depends on no file system. */
    private static boolean areTwoFree() {
        try {
            Pipe pipe = Pipe.open();
            pipe.source().close();
            pipe.sink().close();
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
