package carousel.common.bundle;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import org.osgi.framework.Bundle;
import org.osgi.framework.FrameworkUtil;

/** Reads the resources of a bundle. Thread-safe. */
public final class BundleFiles {
    private BundleFiles() {}

    /**
     * Reads a file from the bundle of a class. A class from the class archive would itself look in {@code classes.jar},
     * which an upgrade may have replaced since the node started. Without a framework, the class path has the file.
     */
    public static byte[] read(Class<?> owner, String resource) throws IOException {
        Bundle bundle = FrameworkUtil.getBundle(owner);
        URL entry = bundle == null ? null : bundle.getEntry(resource);
        try (InputStream content = entry == null ? owner.getResourceAsStream(resource) : entry.openStream()) {
            if (content == null) {
                throw new IOException("the bundle has no " + resource);
            }
            return content.readAllBytes();
        }
    }
}
