package carousel.embedded.internal;

import carousel.framework.BundleIndex;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.osgi.framework.connect.ConnectContent;

/** A bundle on the class path. Only its component descriptors are visible to the framework as entries. */
final class ClassPathBundle implements ConnectContent {
    private final BundleIndex.Entry entry;
    private final ClassLoader classPath;

    ClassPathBundle(BundleIndex.Entry entry, ClassLoader classPath) {
        this.entry = entry;
        this.classPath = classPath;
    }

    @Override
    public Optional<Map<String, String>> getHeaders() {
        return Optional.of(new HashMap<>(entry.headers()));
    }

    @Override
    public List<String> getEntries() {
        return entry.components();
    }

    @Override
    public Optional<ConnectEntry> getEntry(String path) {
        return entry.components().contains(path) ? Optional.of(new Resource(path, classPath)) : Optional.empty();
    }

    @Override
    public Optional<ClassLoader> getClassLoader() {
        return Optional.of(classPath);
    }

    @Override
    public void open() {
        // The class path needs no opening.
    }

    @Override
    public void close() {
        // The class path stays open.
    }

    private record Resource(String path, ClassLoader classPath) implements ConnectEntry {
        @Override
        public String getName() {
            return path;
        }

        @Override
        public long getContentLength() {
            return -1;
        }

        @Override
        public long getLastModified() {
            return 0;
        }

        @Override
        public InputStream getInputStream() throws IOException {
            InputStream in = classPath.getResourceAsStream(path);
            if (in == null) {
                throw new FileNotFoundException("The class path lacks " + path);
            }
            return in;
        }
    }
}
