package carousel.ipc.internal.cpg;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.os.SharedMemory;
import carousel.api.os.SharedMemory.Region;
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
 * Memory that a client shares to send messages from ({@code cpg_zcb_alloc}, to Corosync 3.1.10; ipc-wire 9). libcpg leaves it to the node to remove the
 * file, also when the node refuses it: the client is not told of that before it sends.
 *
 * <pre>
 *  8  what the node calls it, u64
 * 16  the request of a multicast
 * </pre>
 */
final class ZeroCopyBuffers {
    private static final Logger LOG = LoggerFactory.getLogger("CPG");
    private static final String NAME = "corosync_zerocopy-";
    private static final int ADDRESS = 8;
    private static final int REQUEST = 16;
    private static final int REQUEST_SIZE = REQUEST + 8;
    private static final int MIN_BYTES = REQUEST + CpgRequests.MULTICAST_BYTES;

    /** Bytes of a buffer that are read: libcpg sends no longer messages from it, however long it is. */
    private static final int MAX_MAPPED_BYTES = MIN_BYTES + (1 << 20);

    private final SharedMemory memory;
    private final Path directory;
    private final int userId;
    private final MappingQuota quota;
    private final Map<Long, Region> buffers = new HashMap<>();
    private long lastAddress;

    /**
     * Of one client.
     *
     * @param directory {@code /dev/shm}
     * @param userId whose files it may share
     * @param quota how many buffers all clients may have
     */
    ZeroCopyBuffers(SharedMemory memory, Path directory, int userId, MappingQuota quota) {
        this.memory = memory;
        this.directory = directory;
        this.userId = userId;
        this.quota = quota;
    }

    /**
     * Takes a file of the client's into the node's memory, and its name away.
     *
     * @throws CorosyncException INVALID_PARAM for a file that libcpg does not make, TRY_AGAIN for one too many, LIBRARY when the system refuses
     */
    void allocate(String path, long sizeBytes) {
        // libcpg uses ASCII names. Path.of throws for other characters when the node has no UTF-8 locale.
        Path file = Path.of(StandardCharsets.US_ASCII.newEncoder().canEncode(path) ? path : "")
                .normalize();
        if (!belongsToClient(file)) {
            throw new CorosyncException(
                    CorosyncStatus.INVALID_PARAM,
                    "A program shares " + path + ", expected a file " + directory.resolve(NAME + "XXXXXX")
                            + " of its user.");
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
            return true; // who opens it is told
        } catch (IOException e) {
            LOG.debug("Not to be looked at: {}", file, e);
            return false;
        }
    }

    private void map(Path file, long sizeBytes) {
        if (sizeBytes < MIN_BYTES) {
            throw new CorosyncException(
                    CorosyncStatus.INVALID_PARAM,
                    "A program shares " + sizeBytes + " bytes, expected at least " + MIN_BYTES + ".");
        }
        if (!quota.tryAcquire()) {
            throw new CorosyncException(
                    CorosyncStatus.TRY_AGAIN, "Programs share more than " + quota.maxMappings() + " buffers.");
        }
        try {
            Region region = memory.open(file, (int) Math.min(sizeBytes, MAX_MAPPED_BYTES));
            buffers.put(++lastAddress, region);
            region.bytes().putLong(ADDRESS, lastAddress);
        } catch (IOException e) {
            quota.release(1);
            LOG.warn("The memory that a program shares in {} cannot be used: {}", file, e.getMessage());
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

    /** The request in a buffer, or null when there is no such buffer or it holds none. */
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

    /** Gives a buffer back; false when there is none. */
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
