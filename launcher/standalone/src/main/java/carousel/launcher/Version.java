package carousel.launcher;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.IVersionProvider;

/** The version of the distribution, which the build writes into the file {@code VERSION} next to the launcher's jar. */
public final class Version implements IVersionProvider {
    /** Extracts the git commit from a version string. {@code cnf/build-version} defines the format. */
    private static final Pattern COMMIT = Pattern.compile("\\+git\\d+\\.\\d+\\.\\d+\\.([0-9a-f]+)(\\.dirty)?");

    /** Returns the version and its commit. Outside a distribution, returns the jar's version, or {@code unknown}. */
    public static String text() {
        try {
            Path jar = Path.of(Version.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toURI());
            return withCommit(Files.readString(jar.resolveSibling("VERSION")).strip());
        } catch (IOException | URISyntaxException e) {
            String version = Version.class.getPackage().getImplementationVersion();
            return version == null ? "unknown" : version;
        }
    }

    private static String withCommit(String version) {
        Matcher commit = COMMIT.matcher(version);
        if (!commit.find()) {
            return version;
        }
        return version + " (commit " + commit.group(1) + (commit.group(2) == null ? ")" : " with uncommitted changes)");
    }

    @Override
    public String[] getVersion() {
        return new String[] {"Carousel " + text()};
    }
}
