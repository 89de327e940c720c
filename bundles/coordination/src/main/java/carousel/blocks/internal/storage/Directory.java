package carousel.blocks.internal.storage;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The file operations that a {@link DiskStore} needs. Tests replace them to simulate power loss and I/O errors.
 * {@link Object#toString} returns the path for error messages.
 */
interface Directory extends Closeable {
    /** A file that is open for writing. Power loss may undo any part of the changes since the last {@link #sync}. */
    interface WritableFile extends Closeable {
        /** Writes all remaining bytes of the buffer. */
        void write(long offset, ByteBuffer bytes) throws IOException;

        void truncate(long length) throws IOException;

        /** Makes the contents and the length durable, but not the name. */
        void sync() throws IOException;
    }

    /** Creates the directory durably if it is missing, and locks it. Returns false if another store has the lock. */
    boolean tryLock() throws IOException;

    List<String> list() throws IOException;

    long length(String name) throws IOException;

    InputStream read(String name) throws IOException;

    /** Opens a file, and creates it if it is missing. */
    WritableFile write(String name) throws IOException;

    /** Renames a file atomically, replacing the target. */
    void rename(String from, String to) throws IOException;

    /** Deletes a file if it exists. */
    void delete(String name) throws IOException;

    /** Copies files durably into a new subdirectory, and returns its path. A failed call can be repeated. */
    String copyToSubdirectory(Set<String> names) throws IOException;

    /** Makes the creation, renaming and deletion of files durable. */
    void sync() throws IOException;

    /** Returns whether the file system has almost no space left. */
    boolean isFull();

    /** See {@link ReplicaStore#setSpaceListener}. */
    default void setSpaceListener(Consumer<@Nullable String> listener) {}

    /** See {@link ReplicaStore#stopWaiting}. */
    default void stopWaiting() {}

    /** Releases the lock. */
    @Override
    void close() throws IOException;
}
