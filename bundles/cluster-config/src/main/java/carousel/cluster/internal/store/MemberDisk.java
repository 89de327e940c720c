package carousel.cluster.internal.store;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The file operations of a member. Each failure names its file. The simulation injects faults and crashes here. */
public interface MemberDisk {
    /** Returns the content of a file, or null if it does not exist. */
    @Nullable
    Bytes read(Path file) throws ClusterException;

    /**
     * Replaces a file atomically and durably. An existing file keeps its owner.
     *
     * @param mode the file's permissions, such as {@code rw-------}
     */
    void write(Path file, Bytes content, String mode) throws ClusterException;

    /** Takes all permissions of a file from everyone but its owner. Does nothing if it does not exist. */
    void makePrivate(Path file) throws ClusterException;

    /** Deletes a file if it exists. */
    void delete(Path file) throws ClusterException;
}
