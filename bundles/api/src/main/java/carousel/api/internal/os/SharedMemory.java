package carousel.api.internal.os;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Provides memory-mapped files with semaphores that are shared between processes, as libqb uses them (ipc-wire 2). Java
 * can map a file, but it can neither unmap it on demand nor wake another process that waits on a semaphore.
 *
 * <p>This service is thread-safe. A bundle that registers it provides the capability
 * {@code carousel.os;name=shared-memory}.
 */
@ProviderType
public interface SharedMemory {
    /** Returns the page size: 4096 bytes on x86, and up to 64 KiB on other architectures. */
    int pageBytes();

    /**
     * Creates a new file with mode 0600, allocates its whole size and maps it.
     *
     * @param file a path that does not exist yet
     * @param sizeBytes the size of the file; a multiple of the page size if {@code doubled} is true
     * @param userId the unsigned id of the owner. The owner and group stay unchanged if this process may not change
     *     them
     * @param groupId the unsigned id of the group
     * @param doubled whether to map the file twice in a row, so that data which wraps around its end is contiguous
     * @throws SystemCallException if a system call fails; the file is not left behind
     */
    Region create(Path file, int sizeBytes, int userId, int groupId, boolean doubled) throws IOException;

    /**
     * Maps an existing file of another process.
     *
     * @param file the path, which must not be a symbolic link
     * @param sizeBytes the number of bytes to map, from the start of the file
     * @throws SystemCallException if a system call fails, or with EINVAL (22) if the file is too short
     */
    Region open(Path file, int sizeBytes) throws IOException;

    /**
     * Maps zeroed private memory that has no file. It is outside the Java heap, does not count against {@code
     * -XX:MaxDirectMemorySize}, and returns to the operating system only when the region is closed.
     *
     * @throws IOException when the operating system has no memory, or the implementation does not support this
     */
    Region allocate(int sizeBytes) throws IOException;

    /**
     * A mapped region of memory. Not thread-safe.
     *
     * <p>If another process truncates the file, reading the lost bytes returns arbitrary values, and the JVM throws an
     * {@link InternalError} at some later point. The semaphore methods throw a pending error immediately, including one
     * caused by this thread's earlier accesses. After accessing {@link #bytes}, call one of them before you trust the
     * data and before you leave the code that catches the error.
     */
    interface Region extends AutoCloseable {
        /**
         * Returns the memory in native byte order. A doubled region has twice the length of the file. Accessing the
         * buffer after {@link #close} crashes the JVM.
         */
        ByteBuffer bytes();

        /** Initialises a process-shared semaphore of 32 bytes with the value 0 ({@code sem_init}). */
        void openSemaphore(int offset);

        /** Increments a semaphore and wakes a process that waits for it ({@code sem_post}). */
        void post(int offset);

        /** Decrements a semaphore without blocking ({@code sem_trywait}). Returns false if its value is 0. */
        boolean tryTake(int offset);

        /** Returns the value of a semaphore. */
        int value(int offset);

        /** Unmaps the region without deleting the file. Further calls do nothing. */
        @Override
        void close();
    }
}
