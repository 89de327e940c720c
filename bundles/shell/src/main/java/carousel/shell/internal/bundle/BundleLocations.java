package carousel.shell.internal.bundle;

import carousel.api.os.FileErrors;
import carousel.shell.internal.command.Invocation;
import carousel.text.Printable;
import carousel.text.command.CommandFailure;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.zip.ZipException;
import org.osgi.framework.Constants;

/** Converts file names and URLs to the locations of bundles. */
final class BundleLocations {
    private BundleLocations() {}

    static boolean isUrl(String argument) {
        return argument.matches("[a-zA-Z][a-zA-Z0-9+.-]*:.*");
    }

    /** Returns a URL. A local file is checked first, so that a command fails before it changes a bundle. */
    static String of(Invocation call, String argument) throws CommandFailure {
        if (isUrl(argument) && !argument.startsWith("file:")) {
            return argument;
        }
        try {
            Path file = call.file(isUrl(argument) ? path(argument) : argument);
            check(file);
            return file.toFile().toURI().toString();
        } catch (IOException | IllegalArgumentException e) {
            String reason = e instanceof ZipException ? "Not a jar file" : FileErrors.reason(e);
            throw new CommandFailure("Cannot read the bundle " + Printable.of(argument) + ": " + reason);
        }
    }

    private static String path(String fileUrl) {
        URI uri = URI.create(fileUrl.replace(" ", "%20"));
        return uri.isOpaque() ? uri.getSchemeSpecificPart() : uri.getPath();
    }

    private static void check(Path file) throws IOException {
        if (Files.exists(file) && !Files.isRegularFile(file)) {
            throw new IOException("Not a regular file");
        }
        try (JarFile jar = new JarFile(file.toFile(), false)) {
            Manifest manifest = jar.getManifest();
            if (manifest == null || manifest.getMainAttributes().getValue(Constants.BUNDLE_SYMBOLICNAME) == null) {
                throw new IOException("Its manifest has no " + Constants.BUNDLE_SYMBOLICNAME);
            }
        }
    }
}
