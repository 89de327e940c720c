package carousel.distributor;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** Finds the libraries inside a jar, by their {@code pom.properties} and in {@code embedded-libraries.txt}. */
final class EmbeddedLibraries {
    private static final String TABLE = "embedded-libraries.txt";

    private final Map<String, List<Artifact>> listedByFileName = new TreeMap<>();

    EmbeddedLibraries() throws IOException {
        try (InputStream table = Objects.requireNonNull(EmbeddedLibraries.class.getResourceAsStream(TABLE))) {
            List<Artifact> current = new ArrayList<>();
            for (String line : new String(table.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .toList()) {
                if (line.startsWith(" ")) {
                    String[] fields = line.strip().split("[: ]", -1);
                    current.add(new Artifact(fields[0], fields[1], fields[2], ""));
                } else if (line.endsWith(".jar")) {
                    current = new ArrayList<>();
                    listedByFileName.put(line, current);
                }
            }
        }
    }

    /**
     * Returns the libraries inside the jar of an artifact, sorted by their package URLs.
     *
     * @param isOfUser whether a user has chosen the jar, who cannot update the table
     * @throws IllegalArgumentException if the table describes another version of one of Carousel's jars
     */
    List<Artifact> in(Path jar, Artifact artifact, boolean isOfUser) throws IOException {
        List<Artifact> found = new ArrayList<>(
                isOfUser ? listedByFileName.getOrDefault(artifact.fileName(), List.of()) : listed(artifact));
        addDescribed(Files.readAllBytes(jar), found);
        return found.stream()
                .filter(library -> !(library.group().equals(artifact.group())
                        && library.name().equals(artifact.name())))
                .distinct()
                .sorted(Comparator.comparing(Artifact::packageUrl))
                .toList();
    }

    private List<Artifact> listed(Artifact artifact) {
        List<Artifact> libraries = listedByFileName.get(artifact.fileName());
        if (libraries != null) {
            return libraries;
        }
        for (String other : listedByFileName.keySet()) {
            if (other.replaceFirst("-[0-9].*", "").equals(artifact.name())) {
                throw new IllegalArgumentException(
                        TABLE + " lists the libraries in " + other + ", but the distribution has " + artifact.fileName()
                                + "; update that file in launcher/distributor");
            }
        }
        return List.of();
    }

    /** Also reads the jars inside the jar, as on a Bundle-ClassPath. */
    private static void addDescribed(byte[] jar, List<Artifact> found) throws IOException {
        try (ZipInputStream entries = new ZipInputStream(new ByteArrayInputStream(jar))) {
            for (ZipEntry entry = entries.getNextEntry(); entry != null; entry = entries.getNextEntry()) {
                if (entry.getName().endsWith(".jar")) {
                    addDescribed(entries.readAllBytes(), found);
                } else if (entry.getName().matches("META-INF/maven/.*/pom\\.properties")) {
                    Properties pom = new Properties();
                    pom.load(entries);
                    String group = pom.getProperty("groupId");
                    String name = pom.getProperty("artifactId");
                    String version = pom.getProperty("version");
                    if (group != null && name != null && version != null) {
                        found.add(new Artifact(group, name, version, ""));
                    }
                }
            }
        }
    }
}
