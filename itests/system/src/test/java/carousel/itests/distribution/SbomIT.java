package carousel.itests.distribution;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the SBOM names a library for every class that a distribution ships. */
class SbomIT {
    /** Matches the reference of a jar, or of a library inside it. */
    private static final Pattern REFERENCE = Pattern.compile(
            "\"bom-ref\" *: *\"pkg:maven/([^/]+)/([^@]+)@([^?]+)[^\"|]*(?:\\|pkg:maven/([^/]+)/([^@]+)@([^?]+))?");

    /** The directories of the libraries whose packages are not named after their Maven group. */
    private static final Map<String, String> DIRECTORIES = Map.of(
            "commons-io", "org/apache/commons/io/",
            "commons-compress", "org/apache/commons/compress/",
            "dbus-java-core", "org/freedesktop/dbus/",
            "gson", "com/google/gson/",
            "jna", "com/sun/jna/",
            "jsr305", "javax/annotation/",
            "lz4-java", "net/jpountz/",
            "picocli", "picocli/");

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"full", "satellite"})
    void everyClassBelongsToAListedLibrary(String name) throws Exception {
        Path distribution = Path.of(System.getProperty(name + ".dir"));
        Path file = directory.resolve("sbom.json");
        Packages.runTool(
                "SbomCommand",
                distribution.toString(),
                distribution.resolveSibling("origins").toString(),
                name,
                "1",
                Packages.TIME,
                file.toString());
        List<MatchResult> references =
                REFERENCE.matcher(Files.readString(file)).results().toList();
        assertTrue(references.stream().anyMatch(reference -> "jctools-core".equals(reference.group(5))));

        Set<String> unlisted = new TreeSet<>();
        try (Stream<Path> files = Files.walk(distribution, 2)) {
            for (Path jar : files.filter(path -> path.toString().matches(".*/(bundles|lib|samples)/[^/]*\\.jar"))
                    .toList()) {
                List<String> listed = directoriesOf(jar.getFileName().toString(), references);
                try (ZipFile zip = new ZipFile(jar.toFile())) {
                    zip.stream()
                            .map(ZipEntry::getName)
                            .map(entry -> entry.replaceFirst("^META-INF/versions/\\d+/", ""))
                            .filter(entry -> entry.endsWith(".class") && entry.contains("/"))
                            .filter(entry -> listed.stream().noneMatch(entry::startsWith))
                            .forEach(entry -> unlisted.add(
                                    jar.getFileName() + ": " + Path.of(entry).getParent()));
                }
            }
        }
        assertEquals(Set.of(), unlisted);
    }

    private static List<String> directoriesOf(String jar, List<MatchResult> references) throws IOException {
        List<String> table = Files.readAllLines(
                Path.of(System.getProperty("distributor.dir"), "classes/carousel/distributor/embedded-libraries.txt"));
        List<String> directories = new ArrayList<>(List.of("carousel/", "sample/"));
        for (MatchResult reference : references) {
            if (!jar.startsWith(reference.group(2) + "-" + reference.group(3))) {
                continue;
            }
            int first = reference.group(4) == null ? 1 : 4;
            String group = reference.group(first);
            String artifact = reference.group(first + 1);
            String coordinates = "    " + group + ":" + artifact + ":" + reference.group(first + 2) + " ";
            directories.addAll(table.stream()
                    .filter(line -> line.startsWith(coordinates))
                    .findAny()
                    .map(line -> List.of(line.substring(coordinates.length()).split(" ")))
                    .orElse(List.of(DIRECTORIES.getOrDefault(artifact, group.replace('.', '/') + "/"))));
        }
        return directories;
    }
}
