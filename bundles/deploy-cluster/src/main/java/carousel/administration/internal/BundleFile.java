package carousel.administration.internal;

import carousel.api.os.FileErrors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.zip.ZipException;
import org.osgi.framework.Constants;
import org.osgi.framework.Version;

/** A bundle jar to deploy. */
record BundleFile(String name, String version, ByteBuffer content) {
    /** The maximum size of a jar. Every node holds the whole jar in memory during the transfer. */
    private static final int MAX_BYTES = 16 * 1024 * 1024;

    /** Rejects a jar that is too large for any node, or for a node with this heap, which holds up to three copies. */
    static void requireCapacity(long bytes, long heapBytes) throws AdministrationException {
        if (bytes > MAX_BYTES) {
            throw new AdministrationException("The jar has more than " + MAX_BYTES
                    + " bytes, which is the limit; put it into each node's deploy directory instead.");
        }
        if (bytes > heapBytes / 8) {
            throw new AdministrationException("The jar has more than " + heapBytes / 8
                    + " bytes, which is 1/8 of this node's heap; raise its -Xmx.");
        }
    }

    static BundleFile read(Path file) throws AdministrationException {
        try {
            long bytes = Files.size(file);
            if (!Files.isRegularFile(file)) {
                throw new AdministrationException(file + " is not a file.");
            }
            requireCapacity(bytes, Runtime.getRuntime().maxMemory());
            Attributes headers = headers(file);
            String name = headers.getValue(Constants.BUNDLE_SYMBOLICNAME);
            if (name == null) {
                throw new AdministrationException(file + " is not a bundle: its manifest has no Bundle-SymbolicName.");
            }
            if (headers.getValue(Constants.FRAGMENT_HOST) != null) {
                throw new AdministrationException(
                        file + " is a fragment, which cannot be started; put it into each node's deploy directory.");
            }
            return new BundleFile(
                    name.split(";", -1)[0].strip(),
                    Version.parseVersion(headers.getValue(Constants.BUNDLE_VERSION))
                            .toString(),
                    ByteBuffer.wrap(Files.readAllBytes(file)));
        } catch (ZipException | IllegalArgumentException e) {
            throw new AdministrationException(file + " is not a bundle: " + e.getMessage());
        } catch (IOException e) {
            throw new AdministrationException(file + " cannot be read by the node: " + FileErrors.reason(e));
        }
    }

    static Attributes headers(Path file) throws IOException {
        try (JarFile jar = new JarFile(file.toFile(), false)) {
            Manifest manifest = jar.getManifest();
            return manifest == null ? new Attributes() : manifest.getMainAttributes();
        }
    }

    static String digest(byte[] content) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("The JVM does not provide SHA-256", e);
        }
    }
}
