package carousel.launcher.resident;

import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Faults in pages of this process by reading them through {@code /proc/self/mem}. That needs no native code, and unlike
 * a second mapping of each file, it does not count any page twice in the resident size. Not thread-safe.
 *
 * <p>Reading every page is slow. At a fault, Linux also maps the neighbouring pages that are in the page cache, so this
 * class first reads one byte per chunk. It reads a whole chunk only if {@code /proc/self/pagemap} still lacks a page.
 */
final class ProcessPages implements Closeable {
    private static final Logger LOGGER = LoggerFactory.getLogger("MAIN");

    /** The kernel's default for {@code fault_around_bytes}. */
    private static final int CHUNK_BYTES = 64 << 10;

    private static final int PAGE_BYTES = 4096;

    /** The byte of a little-endian page map entry whose highest bit is set if the page is present. */
    private static final int PRESENT_BYTE = 7;

    private final RandomAccessFile memory;
    private final @Nullable RandomAccessFile pageMap;
    private final byte[] scratch = new byte[CHUNK_BYTES];

    /** @param process the process's directory in {@code /proc} */
    ProcessPages(Path process) throws IOException {
        memory = new RandomAccessFile(process.resolve("mem").toFile(), "r");
        pageMap = openPageMap(process);
    }

    /** Returns null if the page map is unavailable, or if the page size is not known to be {@link #PAGE_BYTES}. */
    private static @Nullable RandomAccessFile openPageMap(Path process) {
        try {
            return "amd64".equals(System.getProperty("os.arch"))
                    ? new RandomAccessFile(process.resolve("pagemap").toFile(), "r")
                    : null;
        } catch (IOException e) {
            LOGGER.debug("Reading all mapped pages, because the page map is unavailable", e);
            return null;
        }
    }

    /** Makes the pages of a range present. The range must begin at a page boundary. */
    void faultIn(long address, long sizeBytes) {
        if (sizeBytes <= 0) {
            return;
        }
        if (pageMap != null) {
            readAbsent(address, sizeBytes, 1);
        }
        readAbsent(address, sizeBytes, CHUNK_BYTES);
    }

    /** Reads up to {@code limitBytes} of each chunk that has an absent page, beginning at that page. */
    private void readAbsent(long address, long sizeBytes, int limitBytes) {
        try {
            byte[] entries = pageMapEntries(address, sizeBytes);
            long end = address + sizeBytes;
            long at = address;
            while (at < end) {
                if (entries[(int) ((at - address) / PAGE_BYTES) * Long.BYTES + PRESENT_BYTE] < 0) {
                    at += PAGE_BYTES;
                } else {
                    memory.seek(at);
                    memory.readFully(scratch, 0, (int) Math.min(limitBytes, Math.min(nextChunk(at), end) - at));
                    at = nextChunk(at);
                }
            }
        } catch (IOException e) {
            // The mapping extends beyond the end of its file, or has just been removed.
            LOGGER.trace("Cannot preload all of the memory-mapped file at address {}", Long.toHexString(address));
        }
    }

    private static long nextChunk(long address) {
        return (address / CHUNK_BYTES + 1) * CHUNK_BYTES;
    }

    /** Returns the entries of a range. Without a page map, they show all pages as absent. */
    private byte[] pageMapEntries(long address, long sizeBytes) throws IOException {
        byte[] entries = new byte[(int) ((sizeBytes + PAGE_BYTES - 1) / PAGE_BYTES) * Long.BYTES];
        if (pageMap != null) {
            pageMap.seek(address / PAGE_BYTES * Long.BYTES);
            pageMap.readFully(entries);
        }
        return entries;
    }

    @Override
    public void close() throws IOException {
        try (memory) {
            if (pageMap != null) {
                pageMap.close();
            }
        }
    }
}
