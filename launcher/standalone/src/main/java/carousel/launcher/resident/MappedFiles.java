package carousel.launcher.resident;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Faults in the files that the process has mapped: shared libraries, class archives and the JDK's modules.
 *
 * <p>The node locks its memory with {@code MCL_ONFAULT}, which locks only pages that have been touched. Without
 * permission to lock memory, touching still helps: the kernel drops mapped pages only when memory is short.
 */
final class MappedFiles {
    private static final Logger LOGGER = LoggerFactory.getLogger("MAIN");
    private static final Path PROCESS = Path.of("/proc/self");
    private static final int HEXADECIMAL = 16;

    /** Larger mappings are skipped, because they hold data such as the system's locale archive, not code. */
    private static final long MAX_MAPPING_BYTES = 96 << 20;

    /**
     * The JDK modules to keep in memory: those that any thread of a running node uses. Other threads matter as much as
     * the event loop, because a thread that waits for a page from disk cannot reach a safepoint, and a garbage
     * collection would then stall all threads.
     */
    private static final Set<String> MODULES = Set.of(
            "java.base",
            "java.logging",
            "java.management",
            "jdk.crypto.ec",
            "jdk.httpserver",
            "jdk.management",
            "jdk.net",
            "jdk.sctp",
            "jdk.unsupported");

    /** One line of {@code /proc/self/maps}. */
    record Mapping(long address, long sizeBytes, boolean shared, String file) {
        /** Identifies the mapping. The generated {@code hashCode} of a record takes 20 ms at its first call. */
        String key() {
            return address + " " + sizeBytes + " " + file;
        }
    }

    private final @Nullable Path savedBlocks;

    // Guarded by this.
    private Set<String> populated = Set.of();
    private boolean failed;

    /** @param savedBlocks a file that {@link #saveBlocks} has written on this JDK, or null */
    MappedFiles(@Nullable Path savedBlocks) {
        this.savedBlocks = savedBlocks;
    }

    /** Writes which blocks of the JDK's modules are needed, so that later starts need not search the index. */
    static void saveBlocks(Path file) throws IOException {
        Path modules = Path.of(System.getProperty("java.home"), "lib", "modules");
        Files.write(file, ModuleImage.read(modules).blocks(MODULES).toByteArray());
    }

    private BitSet blocks(Path modules) throws IOException {
        if (savedBlocks != null && Files.isReadable(savedBlocks)) {
            BitSet saved = BitSet.valueOf(Files.readAllBytes(savedBlocks));
            if (!saved.isEmpty()) {
                return saved;
            }
        }
        return ModuleImage.read(modules).blocks(MODULES);
    }

    /** Faults in the mappings that are new since the last call. Logs the first failure. Thread-safe. */
    synchronized void populate() {
        if (failed) {
            return;
        }
        try (ProcessPages pages = new ProcessPages(PROCESS)) {
            List<Mapping> mappings =
                    parse(new String(Files.readAllBytes(PROCESS.resolve("maps")), StandardCharsets.UTF_8));
            Set<String> keys = new HashSet<>();
            for (Mapping mapping : mappings) {
                keys.add(mapping.key());
                if (!populated.contains(mapping.key())) {
                    populate(pages, mapping);
                }
            }
            populated = keys;
        } catch (IOException | RuntimeException e) {
            failed = true;
            LOGGER.warn(
                    "The JDK's files are not kept in memory, so a stalled disk may stop the node: {}", e.toString());
        }
    }

    /** Returns the readable mappings of files, except for devices and shared memory. */
    static List<Mapping> parse(String maps) {
        List<Mapping> mappings = new ArrayList<>();
        for (String line : maps.split("\n", 0)) {
            int dash = line.indexOf('-');
            int permissions = line.indexOf(' ') + 1;
            int file = line.indexOf(" /") + 1;
            if (file > 0 && line.charAt(permissions) == 'r' && !line.startsWith("/dev/", file)) {
                long start = Long.parseUnsignedLong(line, 0, dash, HEXADECIMAL);
                long end = Long.parseUnsignedLong(line, dash + 1, permissions - 1, HEXADECIMAL);
                mappings.add(
                        new Mapping(start, end - start, line.charAt(permissions + 3) == 's', line.substring(file)));
            }
        }
        return mappings;
    }

    private void populate(ProcessPages pages, Mapping mapping) throws IOException {
        if (mapping.file.endsWith("/lib/modules")) {
            BitSet blocks = blocks(Path.of(mapping.file));
            for (int first = blocks.nextSetBit(0); first >= 0; ) {
                int after = blocks.nextClearBit(first);
                long start = (long) first * ModuleImage.BLOCK_BYTES;
                long end = Math.min((long) after * ModuleImage.BLOCK_BYTES, mapping.sizeBytes);
                pages.faultIn(mapping.address + start, end - start);
                first = blocks.nextSetBit(after);
            }
        } else if (!mapping.shared && mapping.sizeBytes <= MAX_MAPPING_BYTES) {
            pages.faultIn(mapping.address, mapping.sizeBytes);
        }
    }
}
