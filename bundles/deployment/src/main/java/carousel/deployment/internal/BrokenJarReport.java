package carousel.deployment.internal;

import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.util.function.UnaryOperator;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import org.apache.felix.fileinstall.ArtifactListener;
import org.apache.felix.fileinstall.ArtifactUrlTransformer;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Claims the directories that cannot be deployed as bundles, and logs the reason. FileInstall packs each into a temporary
 * jar, and would neither check its signature nor report that it is no bundle. {@link JarInstaller} takes all other jars.
 *
 * <p>This is not an {@code ArtifactInstaller}, because FileInstall would then take the fixed file for a removed one.
 */
@Component(
        configurationPolicy = ConfigurationPolicy.IGNORE,
        service = {ArtifactUrlTransformer.class, ArtifactListener.class},
        // Ranked above FileInstall's own handlers, which accept every bundle.
        property = "service.ranking:Integer=1000",
        immediate = true)
public final class BrokenJarReport implements ArtifactUrlTransformer {
    private static final Logger LOGGER = LoggerFactory.getLogger("MAIN");

    /** The launcher's signature check. It maps a jar's path to the reason for rejecting it, or to an empty string. */
    private final @Nullable UnaryOperator<String> check;

    @Activate
    public BrokenJarReport(
            @Reference(target = "(carousel.check=signature)", cardinality = ReferenceCardinality.OPTIONAL) @Nullable
                    UnaryOperator<String> check) {
        this.check = check;
    }

    @Override
    public boolean canHandle(File file) {
        if (!file.getName().endsWith(".jar") || !file.isFile()) {
            return false;
        }
        return rejectionReason(file) != null;
    }

    /** Logs why the file is rejected, and returns null, so that FileInstall neither installs nor remembers it. */
    @Override
    public @Nullable URL transform(URL url) throws URISyntaxException {
        // The URL of a directory has FileInstall's own protocol, followed by the plain path.
        File file = url.getProtocol().equals("file") ? new File(url.toURI()) : new File(url.getPath());
        // A Kubernetes volume keeps its files in directories such as "..data", which FileInstall takes for bundles.
        if (!file.getName().startsWith("..")) {
            LOGGER.error("{} is not deployed: {}", file, rejectionReason(file));
        }
        return null;
    }

    private @Nullable String rejectionReason(File file) {
        String problem = problem(file);
        if (problem != null || check == null) {
            return problem;
        }
        String unsigned = check.apply(file.toString());
        return unsigned.isEmpty() ? null : unsigned;
    }

    /** Returns why a file is not a bundle, or null if it appears to be one. */
    static @Nullable String problem(File file) {
        try (JarFile jar = new JarFile(file)) {
            Manifest manifest = jar.getManifest();
            if (manifest == null) {
                return "it has no manifest";
            }
            return manifest.getMainAttributes().getValue("Bundle-SymbolicName") == null
                    ? "its manifest has no Bundle-SymbolicName, so it is not a bundle"
                    : null;
        } catch (IOException e) {
            return "it is not a jar (" + e.getMessage() + ")";
        }
    }
}
