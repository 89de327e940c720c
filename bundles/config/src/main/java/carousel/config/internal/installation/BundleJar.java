package carousel.config.internal.installation;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Version;
import org.osgi.framework.VersionRange;

/**
 * The metadata of a bundle, read without running any of its code.
 *
 * @param capabilities the header {@code Provide-Capability}
 * @param pids the configurations that its components read
 * @param imports the header {@code Import-Package}
 * @param exports the header {@code Export-Package}
 */
record BundleJar(
        Path file, String symbolicName, String capabilities, Set<String> pids, String imports, String exports) {
    private static final int MAX_DESCRIPTION_BYTES = 1 << 20;
    private static final Pattern COMPONENT = Pattern.compile("<(?:\\w+:)?component\\s[^>]*>");
    private static final Pattern VERSION = Pattern.compile(";\\s*version\\s*=\\s*\"?([^\";]+)");
    private static final Pattern CLAUSE = Pattern.compile("(?:[^,\"]++|\"[^\"]*+\")++");

    /** Reads a jar. Returns null if it is unreadable or not a bundle. */
    static @Nullable BundleJar read(Path file) {
        try (JarFile jar = new JarFile(file.toFile(), false)) {
            Manifest manifest = jar.getManifest();
            Attributes headers = manifest == null ? new Attributes() : manifest.getMainAttributes();
            String name = headers.getValue("Bundle-SymbolicName");
            if (name == null) {
                return null;
            }
            return new BundleJar(
                    file,
                    name.split(";", 2)[0].strip(),
                    Objects.requireNonNullElse(headers.getValue("Provide-Capability"), ""),
                    headers.getValue("Service-Component") == null ? Set.of() : pids(jar),
                    Objects.requireNonNullElse(headers.getValue("Import-Package"), ""),
                    Objects.requireNonNullElse(headers.getValue("Export-Package"), ""));
        } catch (IOException e) {
            return null;
        }
    }

    private static Set<String> pids(JarFile jar) throws IOException {
        Set<String> pids = new HashSet<>();
        for (JarEntry entry : Collections.list(jar.entries())) {
            if (entry.getName().endsWith(".xml")) {
                try (InputStream in = jar.getInputStream(entry)) {
                    String description = new String(in.readNBytes(MAX_DESCRIPTION_BYTES), StandardCharsets.UTF_8);
                    COMPONENT.matcher(description).results().forEach(tag -> pids.addAll(pids(tag.group())));
                }
            }
        }
        return pids;
    }

    private static List<String> pids(String componentTag) {
        if (attribute(componentTag, "configuration-policy").equals("ignore")) {
            return List.of();
        }
        String named = attribute(componentTag, "configuration-pid");
        return List.of((named.isEmpty() ? attribute(componentTag, "name") : named).split("\\s+", -1));
    }

    private static String attribute(String tag, String name) {
        Matcher value =
                Pattern.compile("\\s" + name + "\\s*=\\s*[\"']([^\"']*)").matcher(tag);
        return value.find() ? value.group(1).strip() : "";
    }

    /** Returns the first package of Carousel's API that this bundle needs and none of the others exports. */
    Optional<String> missingPackage(List<BundleJar> others) {
        return clauses(imports)
                .filter(needed -> needed.matches("carousel\\.(api|loop)\\b.*") && !needed.contains("optional"))
                .filter(needed -> others.stream()
                        .flatMap(other -> clauses(other.exports))
                        .noneMatch(exported -> satisfies(exported, needed)))
                .map(BundleJar::packageOf)
                .findFirst();
    }

    private static boolean satisfies(String exported, String needed) {
        try {
            return packageOf(exported).equals(packageOf(needed))
                    && new VersionRange(versionOf(needed)).includes(new Version(versionOf(exported)));
        } catch (IllegalArgumentException e) {
            return false; // The framework rejects a bundle with an invalid version too.
        }
    }

    private static Stream<String> clauses(String header) {
        return CLAUSE.matcher(header).results().map(clause -> clause.group().strip());
    }

    private static String packageOf(String clause) {
        return clause.split(";", 2)[0].strip();
    }

    private static String versionOf(String clause) {
        Matcher version = VERSION.matcher(clause);
        return version.find() ? version.group(1) : "0";
    }

    /** Returns an attribute's values in a capability namespace: {@code udp} for {@code carousel.transport;name=udp}. */
    List<String> offers(String namespace, String attribute) {
        Matcher values = Pattern.compile("(?:^|,)\\s*" + Pattern.quote(namespace) + "\\s*;[^,]*?\\b" + attribute
                        + "(?::[\\w<>]+)?\\s*=\\s*(?:\"([^\"]*)\"|([^,;\\s]+))")
                .matcher(capabilities);
        List<String> offers = new ArrayList<>();
        while (values.find()) {
            offers.addAll(List.of(
                    Objects.requireNonNullElse(values.group(1), values.group(2)).split(",", -1)));
        }
        return offers;
    }
}
