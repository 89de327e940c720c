package carousel.launcher.resident;

import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;

/**
 * The index of the JDK's file {@code lib/modules}. The file has about 130 MB, and a node needs a quarter of it.
 *
 * <p>The file consists of a header, a hash table, a table of offsets, the locations of all resources, a string table,
 * and the resources. A location is a list of attributes. Each begins with a byte that holds its kind and length.
 */
final class ModuleImage {
    static final int BLOCK_BYTES = 16 << 10;

    private static final int MAGIC = 0xCAFEDADA;
    private static final int MAJOR_VERSION = 1;
    private static final int HEADER_BYTES = 28;
    private static final int HEADER_VERSION = 4;
    private static final int HEADER_TABLE_LENGTH = 16;
    private static final int HEADER_LOCATIONS_SIZE = 20;
    private static final int HEADER_STRINGS_SIZE = 24;

    private static final int END = 0;
    private static final int MODULE = 1;
    private static final int PARENT = 2;
    private static final int BASE = 3;
    private static final int EXTENSION = 4;
    private static final int OFFSET = 5;
    private static final int COMPRESSED_SIZE = 6;
    private static final int SIZE = 7;
    private static final int KINDS = 32;

    private final int[] offsets;
    private final byte[] locations;
    private final byte[] strings;

    /** The length of the index, which precedes the resources. If the format is unknown, this is the length of the file, so that all of it is loaded. */
    private final long indexBytes;

    private final Map<Long, String> knownStrings = new HashMap<>();

    private ModuleImage(int[] offsets, byte[] locations, byte[] strings, long indexBytes) {
        this.offsets = offsets;
        this.locations = locations;
        this.strings = strings;
        this.indexBytes = indexBytes;
    }

    /** Reads the index, which is about 1.4 MB long. The result is not thread-safe. */
    static ModuleImage read(Path file) throws IOException {
        try (DataInputStream in = new DataInputStream(Files.newInputStream(file))) {
            ByteBuffer header = ByteBuffer.wrap(read(in, HEADER_BYTES)).order(ByteOrder.nativeOrder());
            if (header.getInt(0) != MAGIC || header.getInt(HEADER_VERSION) >>> Short.SIZE != MAJOR_VERSION) {
                return new ModuleImage(new int[0], new byte[0], new byte[0], Files.size(file));
            }
            int[] offsets = new int[header.getInt(HEADER_TABLE_LENGTH)];
            int tableBytes = offsets.length * Integer.BYTES;
            in.skipNBytes(tableBytes);
            ByteBuffer.wrap(read(in, tableBytes))
                    .order(ByteOrder.nativeOrder())
                    .asIntBuffer()
                    .get(offsets);
            byte[] locations = read(in, header.getInt(HEADER_LOCATIONS_SIZE));
            byte[] strings = read(in, header.getInt(HEADER_STRINGS_SIZE));
            return new ModuleImage(
                    offsets, locations, strings, HEADER_BYTES + 2L * tableBytes + locations.length + strings.length);
        }
    }

    /** Returns the numbers of the file's blocks, each of {@link #BLOCK_BYTES}, that contain the index or resources of these modules. */
    BitSet blocks(Set<String> modules) {
        BitSet blocks = new BitSet();
        mark(blocks, 0, indexBytes);
        long[] attributes = new long[KINDS];
        for (int offset : offsets) {
            decode(locations, offset, attributes);
            if (modules.contains(knownString(attributes[MODULE]))) {
                long sizeBytes = attributes[COMPRESSED_SIZE] > 0 ? attributes[COMPRESSED_SIZE] : attributes[SIZE];
                mark(blocks, indexBytes + attributes[OFFSET], sizeBytes);
            }
        }
        return blocks;
    }

    /**
     * Returns the names of selected classes of a module.
     *
     * @param filter receives the package, for example {@code java/util}, and the name within it
     */
    List<String> classes(String module, BiPredicate<String, String> filter) {
        List<String> names = new ArrayList<>();
        long[] attributes = new long[KINDS];
        for (int offset : offsets) {
            decode(locations, offset, attributes);
            if (knownString(attributes[MODULE]).equals(module)
                    && knownString(attributes[EXTENSION]).equals("class")) {
                String parent = knownString(attributes[PARENT]);
                String base = string(strings, (int) attributes[BASE]);
                if (filter.test(parent, base)) {
                    names.add(parent.replace('/', '.') + "." + base);
                }
            }
        }
        return names;
    }

    /** Returns a string from the string table and caches it. Use only for strings that many resources share. */
    private String knownString(long offset) {
        return knownStrings.computeIfAbsent(offset, absent -> string(strings, absent.intValue()));
    }

    private static byte[] read(DataInputStream in, int lengthBytes) throws IOException {
        byte[] bytes = new byte[lengthBytes];
        in.readFully(bytes);
        return bytes;
    }

    private static void decode(byte[] locations, int offset, long[] attributes) {
        Arrays.fill(attributes, 0, SIZE + 1, 0);
        int at = offset;
        for (int head = locations[at++] & 0xFF; head >>> 3 != END; head = locations[at++] & 0xFF) {
            long value = 0;
            for (int left = head & 7; left >= 0; left--) {
                value = value << Byte.SIZE | (locations[at++] & 0xFF);
            }
            attributes[head >>> 3] = value;
        }
    }

    private static String string(byte[] strings, int offset) {
        int end = offset;
        while (strings[end] != 0) {
            end++;
        }
        return new String(strings, offset, end - offset, StandardCharsets.ISO_8859_1);
    }

    private static void mark(BitSet blocks, long offset, long sizeBytes) {
        blocks.set((int) (offset / BLOCK_BYTES), (int) ((offset + sizeBytes + BLOCK_BYTES - 1) / BLOCK_BYTES));
    }
}
