package carousel.launcher.resident;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.util.Arrays;
import java.util.Enumeration;
import java.util.jar.JarFile;
import org.apache.felix.framework.cache.Content;
import org.apache.felix.framework.cache.JarContent;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** An element of a bundle's class path that serves classes and small resources from memory. Thread-safe. */
final class MemoryContent implements Content {
    private final Content original;
    private final EntryCopies copies;

    private MemoryContent(Content original, EntryCopies copies) {
        this.original = original;
        this.copies = copies;
    }

    /**
     * Copies the entries.
     *
     * @throws IOException if they cannot be read or do not fit into memory
     */
    static MemoryContent of(Content original) throws IOException {
        EntryCopies copies = original instanceof JarContent jar ? compressedCopies(jar) : null;
        return new MemoryContent(original, copies == null ? EntryCopies.of(original) : copies);
    }

    /**
     * Copies a jar's entries into memory without decompressing them. Returns null if that fails, or if an upgrade has
     * replaced the file.
     */
    private static @Nullable EntryCopies compressedCopies(JarContent jar) {
        try {
            EntryCopies copies = EntryCopies.ofJar(jar.getFile().toPath());
            byte[] manifest = copies.read(JarFile.MANIFEST_NAME);
            return Arrays.equals(manifest, jar.getEntryAsBytes(JarFile.MANIFEST_NAME)) ? copies : null;
        } catch (IOException e) {
            LoggerFactory.getLogger("MAIN")
                    .debug(
                            "Cannot copy {} into memory as a whole; copying its entries one by" + " one",
                            jar.getFile(),
                            e);
            return null;
        }
    }

    @Override
    public byte @Nullable [] getEntryAsBytes(String name) {
        byte[] bytes = copies.read(name);
        return bytes != null || isAbsentClass(name) ? bytes : original.getEntryAsBytes(name);
    }

    /** Returns whether the entry is a class file. All are in memory, so a missing one is not looked up on disk. */
    private static boolean isAbsentClass(String name) {
        return name.endsWith(".class");
    }

    @Override
    public @Nullable InputStream getEntryAsStream(String name) throws IOException {
        byte[] bytes = copies.read(name);
        return bytes == null ? original.getEntryAsStream(name) : new ByteArrayInputStream(bytes);
    }

    @Override
    public boolean hasEntry(String name) {
        return original.hasEntry(name);
    }

    @Override
    public boolean isDirectory(String name) {
        return original.isDirectory(name);
    }

    @Override
    public @Nullable Enumeration<String> getEntries() {
        return original.getEntries();
    }

    @Override
    public @Nullable Content getEntryAsContent(String name) {
        return original.getEntryAsContent(name);
    }

    @Override
    public @Nullable String getEntryAsNativeLibrary(String name) {
        return original.getEntryAsNativeLibrary(name);
    }

    @Override
    public @Nullable URL getEntryAsURL(String name) {
        return original.getEntryAsURL(name);
    }

    @Override
    public long getContentTime(String name) {
        return original.getContentTime(name);
    }

    @Override
    public void close() {
        original.close();
    }
}
