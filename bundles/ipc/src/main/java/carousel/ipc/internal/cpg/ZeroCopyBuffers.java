package carousel.ipc.internal.cpg;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.internal.os.SharedMemory;
import carousel.api.internal.os.SharedMemory.Region;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The shared buffers from which one client sends messages ({@code cpg_zcb_alloc}, up to Corosync 3.1.10; ipc-wire 9).
 * libcpg relies on the node to remove a buffer's file, even if the node rejects the buffer. The client learns of a
 * rejection only when it sends.
 *
 * <pre>
 *  8  the node's handle for the buffer, u64
 * 16  a multicast request
 * </pre>
 */
final class ZeroCopyBuffers {
    private static final Logger LOG = LoggerFactory.getLogger("CPG");
    private static final String NAME = "corosync_zerocopy-";
    private static final int ADDRESS = 8;
    private static final int REQUEST = 16;
    private static final int REQUEST_SIZE = REQUEST + 8;
    private static final int MIN_BYTES = REQUEST + CpgRequests.MULTICAST_BYTES;

    /** Only this much of a buffer is mapped, because libcpg's zero-copy messages never exceed this size. */
    private static final int MAX_MAPPED_BYTES = MIN_BYTES + (1 << 20);

    private final SharedMemory memory;
    private final Path directory;
    private final int userId;
    private final MappingQuota quota;
    private final Map<Long, Region> buffers = new HashMap<>();
    private long lastAddress;

    /**
     * Creates an empty set of buffers.
     *
     * @param directory {@code /dev/shm}
     * @param userId the client's user, which must own the files
     * @param quota limits the number of buffers of all clients
     */
    ZeroCopyBuffers(SharedMemory memory, Path directory, int userId, MappingQuota quota) {
        this.memory = memory;
        this.directory = directory;
        this.userId = userId;
        this.quota = quota;
    }

    /**
     * Maps a client's file and unlinks it.
     *
     * @throws CorosyncException INVALID_PARAM if libcpg cannot have created the file, TRY_AGAIN if the quota is
     *     exhausted, LIBRARY if mapping fails
     */
    void allocate(String path, long sizeBytes) {
        // libcpg uses ASCII names. Path.of throws for other characters when the node has no UTF-8 locale.
        Path file = Path.of(StandardCharsets.US_ASCII.newEncoder().canEncode(path) ? path : "")
                .normalize();
        if (!belongsToClient(file)) {
            throw new CorosyncException(
                    CorosyncStatus.INVALID_PARAM,
                    "Invalid zero-copy buffer " + path + ", expected a file " + directory.resolve(NAME + "XXXXXX")
                            + " owned by the client's user.");
        }
        try {
            map(file, sizeBytes);
        } finally {
            delete(file);
        }
    }

    private boolean belongsToClient(Path file) {
        if (!directory.equals(file.getParent())
                || !String.valueOf(file.getFileName()).startsWith(NAME)) {
            return false;
        }
        try {
            return Files.getAttribute(file, "unix:uid", LinkOption.NOFOLLOW_LINKS)
                    .equals(userId);
        } catch (NoSuchFileException e) {
            return true; // map() reports the missing file
        } catch (IOException e) {
            LOG.debug("Cannot read the owner of {}", file, e);
            return false;
        }
    }

    private void map(Path file, long sizeBytes) {
        if (sizeBytes < MIN_BYTES) {
            throw new CorosyncException(
                    CorosyncStatus.INVALID_PARAM,
                    "The zero-copy buffer has " + sizeBytes + " bytes, expected at least " + MIN_BYTES + ".");
        }
        if (!quota.tryAcquire()) {
            throw new CorosyncException(
                    CorosyncStatus.TRY_AGAIN,
                    "Clients have reached the limit of " + quota.maxMappings() + " zero-copy buffers.");
        }
        try {
            Region region = memory.open(file, (int) Math.min(sizeBytes, MAX_MAPPED_BYTES));
            buffers.put(++lastAddress, region);
            region.bytes().putLong(ADDRESS, lastAddress);
        } catch (IOException e) {
            quota.release(1);
            LOG.warn("Cannot map the zero-copy buffer {} of a client: {}", file, e.getMessage());
            throw new CorosyncException(CorosyncStatus.LIBRARY, "The file " + file + " cannot be used.");
        }
    }

    private static void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            LOG.warn("Cannot remove {}: {}", file, e.toString());
        }
    }

    /** Returns the request in a buffer, or null if the buffer is unknown or the request's size is invalid. */
    @Nullable
    ByteBuffer request(long address) {
        Region region = buffers.get(address);
        if (region == null) {
            return null;
        }
        ByteBuffer bytes = region.bytes();
        int size = bytes.getInt(REQUEST_SIZE);
        return size < CpgRequests.MULTICAST_BYTES || size > bytes.capacity() - REQUEST
                ? null
                : bytes.slice(REQUEST, size).order(ByteOrder.nativeOrder());
    }

    /** Unmaps a buffer. Returns false if it is unknown. */
    boolean free(long address) {
        Region region = buffers.remove(address);
        if (region != null) {
            region.close();
            quota.release(1);
        }
        return region != null;
    }

    void close() {
        buffers.values().forEach(Region::close);
        quota.release(buffers.size());
        buffers.clear();
    }
}
