package carousel.distributor;

import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.cyclonedx.model.License;
import org.cyclonedx.model.LicenseChoice;
import org.cyclonedx.model.license.Expression;
import org.jspecify.annotations.Nullable;

/** Maps the licence headers of bundles to SPDX identifiers. */
final class Licences {
    /** Substrings of the Bundle-License header, which can be a name, an SPDX identifier or a URL. */
    private static final Map<String, String> HEADERS = Map.of(
            "apache.org/licenses/license-2.0", "Apache-2.0",
            "apache license, version 2.0", "Apache-2.0",
            "apache-2.0", "Apache-2.0",
            "bsd-2-clause", "BSD-2-Clause",
            "bsd-3-clause", "BSD-3-Clause",
            "0bsd", "0BSD",
            "license/mit", "MIT");

    /** The licences of jars without a usable header, taken from their POMs. */
    private static final Map<String, String> ARTIFACTS = Map.of(
            "net.java.dev.jna:jna", "LGPL-2.1-or-later OR Apache-2.0",
            "info.picocli:picocli", "Apache-2.0",
            "carousel:carousel.launcher", "Apache-2.0",
            "carousel:carousel.logging", "Apache-2.0");

    /** The licences of embedded libraries, which have no headers, by the beginning of their Maven group. */
    private static final Map<String, String> GROUPS = Map.ofEntries(
            Map.entry("carousel", "Apache-2.0"),
            Map.entry("com.github.hypfvieh", "MIT"),
            Map.entry("commons-io", "Apache-2.0"),
            Map.entry("jakarta.servlet", "EPL-2.0 OR GPL-2.0-only WITH Classpath-exception-2.0"),
            Map.entry("org.apache", "Apache-2.0"),
            Map.entry("org.bouncycastle", "MIT"),
            Map.entry("org.eclipse.jetty", "EPL-2.0 OR Apache-2.0"),
            Map.entry("org.jctools", "Apache-2.0"),
            Map.entry("org.jline", "BSD-3-Clause"),
            Map.entry("org.osgi", "Apache-2.0"),
            Map.entry("org.snmp4j", "Apache-2.0"));

    private Licences() {}

    /** Returns the licence of a library inside a jar. It is unknown for most libraries in a user's bundle. */
    static Optional<LicenseChoice> ofEmbedded(Artifact library) {
        return GROUPS.entrySet().stream()
                .filter(group -> (library.group() + ".").startsWith(group.getKey() + "."))
                .map(group -> choice(group.getValue()))
                .findAny();
    }

    /**
     * Returns the licence of a jar.
     *
     * @param header the jar's Bundle-License header, or null
     * @throws IllegalArgumentException if the licence is unknown
     */
    static LicenseChoice of(Artifact artifact, @Nullable String header) {
        return choice(expression(artifact, header)
                .orElseThrow(() -> new IllegalArgumentException("the licence of " + artifact.fileName()
                        + " is not known: "
                        + (header == null ? "it has no Bundle-License" : "its Bundle-License is \"" + header + "\"")
                        + "; add it to " + Licences.class.getName())));
    }

    /** Returns the licence of a user's jar. An unknown one is named as in the header, and a missing one is omitted. */
    static Optional<LicenseChoice> ofUser(Artifact artifact, @Nullable String header) {
        Optional<LicenseChoice> known = expression(artifact, header).map(Licences::choice);
        if (known.isPresent() || header == null) {
            return known;
        }
        License licence = new License();
        licence.setName(header.strip());
        LicenseChoice choice = new LicenseChoice();
        choice.addLicense(licence);
        return Optional.of(choice);
    }

    private static LicenseChoice choice(String expression) {
        LicenseChoice choice = new LicenseChoice();
        if (expression.contains(" ")) {
            choice.addExpression(new Expression(expression));
        } else {
            License licence = new License();
            licence.setId(expression);
            choice.addLicense(licence);
        }
        return choice;
    }

    private static Optional<String> expression(Artifact artifact, @Nullable String header) {
        String first = header == null ? "" : header.split(";", 2)[0].strip().toLowerCase(Locale.ROOT);
        return Optional.ofNullable(ARTIFACTS.get(artifact.group() + ":" + artifact.name()))
                .or(() -> HEADERS.entrySet().stream()
                        .filter(entry -> first.contains(entry.getKey()))
                        .map(Map.Entry::getValue)
                        .findFirst());
    }
}
