package carousel.launcher.resident;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import org.apache.felix.framework.cache.Content;
import org.jspecify.annotations.Nullable;

/**
 * The classes and small resources of a jar, in one buffer outside the heap. Entries stay compressed, because that
 * takes less than half the memory and most of them are never used. Immutable and thread-safe.
 */
final class EntryCopies {
    /** The limit per bundle, so that no bundle takes the direct memory that the node needs for messages. */
    private static final int MAX_BYTES = 32 << 20;

    private static final int MAX_RESOURCE_BYTES = 256 << 10;

    /** Native libraries are not copied: they are read only once, at startup, and most are for other platforms. */
    private static final List<String> NATIVE_SUFFIXES = List.of(".so", ".dll", ".dylib", ".jnilib", ".a");

    // Sizes and offsets of the ZIP format (APPNOTE 4.3.7, 4.3.12 and 4.3.16).
    private static final int LOCAL_BYTES = 30;
    private static final int LOCAL_NAME_LENGTH = 26;
    private static final int LOCAL_EXTRA_LENGTH = 28;
    private static final int CENTRAL_BYTES = 46;
    private static final int CENTRAL_METHOD = 10;
    private static final int CENTRAL_COMPRESSED_SIZE = 20;
    private static final int CENTRAL_SIZE = 24;
    private static final int CENTRAL_NAME_LENGTH = 28;
    private static final int CENTRAL_EXTRA_LENGTH = 30;
    private static final int CENTRAL_COMMENT_LENGTH = 32;
    private static final int CENTRAL_LOCAL_OFFSET = 42;
    private static final int END_BYTES = 22;
    private static final int END_SIGNATURE = 0x06054b50;
    private static final int END_DIRECTORY_SIZE = 12;
    private static final int END_DIRECTORY_OFFSET = 16;

    private record Entry(int offset, int storedBytes, int sizeBytes, boolean deflated) {}

    /** A jar entry as listed in the ZIP central directory. Its offset is that of its local header. */
    private record Listed(String name, Entry entry) {}

    private final ByteBuffer data;
    private final Map<String, Entry> entries;

    private EntryCopies(ByteBuffer data, Map<String, Entry> entries) {
        this.data = data;
        this.entries = entries;
    }

    /**
     * Copies the entries of a jar into memory without decompressing them.
     *
     * @throws ZipException if the jar uses ZIP64, has a ZIP comment, or has data before its first entry; use {@link
     *     #of} for such a jar
     */
    static EntryCopies ofJar(Path file) throws IOException {
        try (FileChannel channel = FileChannel.open(file)) {
            long endOffset = Math.max(0, channel.size() - END_BYTES);
            ByteBuffer end = read(channel, ByteBuffer.allocate(END_BYTES), endOffset);
            int directoryBytes = end.getInt(END_DIRECTORY_SIZE);
            int directoryOffset = end.getInt(END_DIRECTORY_OFFSET);
            if (end.getInt(0) != END_SIGNATURE || (long) directoryOffset + directoryBytes != endOffset) {
                throw new ZipException(file + " does not end with a plain central directory");
            }
            ByteBuffer directory = read(channel, ByteBuffer.allocate(directoryBytes), directoryOffset);
            return copy(channel, list(directory), directoryOffset);
        } catch (IndexOutOfBoundsException | IllegalArgumentException e) {
            throw new IOException(file + " has inconsistent offsets", e);
        }
    }

    private static List<Listed> list(ByteBuffer directory) {
        List<Listed> listed = new ArrayList<>();
        int at = 0;
        while (at < directory.limit()) {
            int nameBytes = directory.getChar(at + CENTRAL_NAME_LENGTH);
            byte[] name = new byte[nameBytes];
            directory.get(at + CENTRAL_BYTES, name);
            listed.add(new Listed(
                    new String(name, StandardCharsets.UTF_8),
                    new Entry(
                            directory.getInt(at + CENTRAL_LOCAL_OFFSET),
                            directory.getInt(at + CENTRAL_COMPRESSED_SIZE),
                            directory.getInt(at + CENTRAL_SIZE),
                            directory.getChar(at + CENTRAL_METHOD) == ZipEntry.DEFLATED)));
            at += CENTRAL_BYTES
                    + nameBytes
                    + directory.getChar(at + CENTRAL_EXTRA_LENGTH)
                    + directory.getChar(at + CENTRAL_COMMENT_LENGTH);
        }
        listed.sort((one, other) -> Integer.compare(one.entry.offset, other.entry.offset));
        return listed;
    }

    /** Copies the wanted entries into memory. Adjacent entries are read in one call, with their local headers. */
    private static EntryCopies copy(FileChannel channel, List<Listed> listed, int endOffset) throws IOException {
        int count = listed.size();
        int[] offsets = new int[count + 1];
        boolean[] wanted = new boolean[count + 1];
        offsets[count] = endOffset;
        long totalBytes = 0;
        for (int i = count - 1; i >= 0; i--) {
            Listed one = listed.get(i);
            offsets[i] = one.entry.offset;
            wanted[i] = isWanted(one.name, one.entry.storedBytes);
            totalBytes += wanted[i] ? offsets[i + 1] - offsets[i] : 0;
        }
        ByteBuffer data = allocate(totalBytes);
        Map<String, Entry> entries = new HashMap<>();
        int at = 0;
        for (int i = 0; i < count; i++) {
            if (!wanted[i]) {
                continue;
            }
            if (i == 0 || !wanted[i - 1]) {
                int after = i;
                while (wanted[after]) {
                    after++;
                }
                read(channel, data.slice(at, offsets[after] - offsets[i]), offsets[i]);
            }
            Entry entry = listed.get(i).entry;
            int start = at + LOCAL_BYTES + data.getChar(at + LOCAL_NAME_LENGTH) + data.getChar(at + LOCAL_EXTRA_LENGTH);
            entries.put(listed.get(i).name, new Entry(start, entry.storedBytes, entry.sizeBytes, entry.deflated));
            at += offsets[i + 1] - offsets[i];
        }
        return new EntryCopies(data, entries);
    }

    /** Copies the entries of any bundle content into memory, uncompressed. */
    static EntryCopies of(Content content) throws IOException {
        List<byte[]> parts = new ArrayList<>();
        Map<String, Entry> entries = new HashMap<>();
        int totalBytes = 0;
        Enumeration<String> names = content.getEntries();
        while (names != null && names.hasMoreElements()) {
            String name = names.nextElement();
            byte[] bytes = isWanted(name, 0) ? content.getEntryAsBytes(name) : null;
            if (bytes != null && isWanted(name, bytes.length)) {
                parts.add(bytes);
                entries.put(name, new Entry(totalBytes, bytes.length, bytes.length, false));
                checkSize((long) totalBytes + bytes.length);
                totalBytes += bytes.length;
            }
        }
        ByteBuffer data = allocate(totalBytes);
        parts.forEach(data::put);
        return new EntryCopies(data, entries);
    }

    private static boolean isWanted(String name, int storedBytes) {
        if (name.endsWith(".class")) {
            return true;
        }
        return storedBytes <= MAX_RESOURCE_BYTES
                && !name.endsWith("/")
                && !NATIVE_SUFFIXES.contains(name.substring(Math.max(0, name.lastIndexOf('.'))));
    }

    private static void checkSize(long sizeBytes) throws IOException {
        if (sizeBytes > MAX_BYTES) {
            throw new IOException("its classes and resources take more than " + (MAX_BYTES >> 20) + " MiB");
        }
    }

    private static ByteBuffer allocate(long sizeBytes) throws IOException {
        checkSize(sizeBytes);
        try {
            return ByteBuffer.allocateDirect((int) sizeBytes).order(ByteOrder.LITTLE_ENDIAN);
        } catch (OutOfMemoryError e) {
            throw new IOException("direct memory is exhausted; raise -XX:MaxDirectMemorySize in jvm.options", e);
        }
    }

    private static ByteBuffer read(FileChannel channel, ByteBuffer target, long offset) throws IOException {
        while (target.hasRemaining()) {
            if (channel.read(target, offset + target.position()) < 0) {
                throw new EOFException("the jar is truncated");
            }
        }
        return target.order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Returns the content of an entry, or null if it was not copied or is corrupt. */
    byte @Nullable [] read(String name) {
        Entry entry = entries.get(name);
        if (entry == null) {
            return null;
        }
        byte[] bytes = new byte[entry.sizeBytes];
        if (!entry.deflated) {
            data.get(entry.offset, bytes);
            return bytes;
        }
        Inflater inflater = new Inflater(true);
        try {
            inflater.setInput(data.slice(entry.offset, entry.storedBytes));
            return inflater.inflate(bytes) == bytes.length ? bytes : null;
        } catch (DataFormatException e) {
            return null; // Felix treats a corrupt entry as missing, too.
        } finally {
            inflater.end();
        }
    }
}
