package carousel.distributor;

import static carousel.distributor.FileTree.fileName;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Builds a distribution outside Carousel's own build. It takes the released distribution {@code minimal}, and replaces
 * its bundles, so that the layout of a distribution is defined in one place. All results are reproducible.
 *
 * <p>The methods throw {@link IllegalArgumentException} for a mistake in the user's project.
 */
public final class CustomDistribution {
    /** The directory of the platform's archive with the files that only a build needs. */
    private static final String PACKAGING = "packaging";

    private final Path work;
    private final String name;
    private final Instant time;
    private final Map<Path, Artifact> jars;
    private final Set<Artifact> ofUser;

    /**
     * Prepares a build.
     *
     * @param work the build directory, in which the directories {@code node} and {@code packaging} are replaced
     * @param time the modification time of all files in the archives
     * @param platformJars the jars of the release, with their Maven coordinates
     * @param projectJars the dependencies of the user's project
     */
    public CustomDistribution(
            Path work, String name, Instant time, Map<Path, Artifact> platformJars, Map<Path, Artifact> projectJars) {
        if (!name.matches("[a-z0-9][a-z0-9-]*")) {
            throw new IllegalArgumentException(
                    "\"" + name + "\" is not a valid distribution name: use lower-case letters, digits and dashes");
        }
        this.work = work;
        this.name = name;
        this.time = time;
        jars = new LinkedHashMap<>(platformJars);
        jars.putAll(projectJars);
        ofUser = Set.copyOf(projectJars.values());
    }

    /** Returns the directory from which a node runs. */
    public Path directory() {
        return work.resolve("node");
    }

    /**
     * Writes the {@link #directory}. Call this method before the others.
     *
     * @param platform the zip archive of the distribution {@code minimal}
     * @param required the user's bundles, which are included without a line in the bndrun file
     * @param projectVersion the user's version, which is appended to Carousel's
     */
    public void assemble(Path platform, Path bndrun, Collection<Path> required, String projectVersion)
            throws IOException {
        if (!projectVersion.matches("[0-9A-Za-z][0-9A-Za-z.+~-]*")) {
            throw new IllegalArgumentException("the version \"" + projectVersion
                    + "\" is not valid for a package: use letters, digits, dots and dashes");
        }
        deleteTree(directory());
        deleteTree(work.resolve(PACKAGING));
        unpack(platform);
        List<Path> bundles =
                new BundleResolver(jars.keySet()).resolve(work.resolve(PACKAGING + "/base.bndrun"), bndrun, required);
        SortedSet<String> names = new TreeSet<>();
        Path target = Files.createDirectories(directory().resolve("bundles"));
        for (Map.Entry<Path, Artifact> jar : jars.entrySet()) {
            if (bundles.contains(jar.getKey())) {
                String file = jar.getValue().fileName();
                if (!names.add(file)) {
                    throw new IllegalArgumentException("two bundles have the file name " + file);
                }
                Files.copy(jar.getKey(), target.resolve(file));
            }
        }
        Files.write(target.resolve("LIST"), names);
        Files.writeString(directory().resolve("lib/VERSION"), version() + "+" + projectVersion + "\n");
        if (names.stream().anyMatch(file -> file.startsWith("carousel.native-"))) {
            Path unit = directory().resolve("systemd/corosync.service");
            Files.writeString(unit, Files.readString(unit).replaceFirst("(?m)^Type=exec$", "Type=notify"));
        }
    }

    /** Copies the project's settings to the distribution's {@code etc}. The directory need not exist. */
    public void addSettings(Path settings) throws IOException {
        if (!Files.isDirectory(settings)) {
            return;
        }
        try (Stream<Path> entries = Files.walk(settings)) {
            for (Path entry : entries.filter(Files::isRegularFile).toList()) {
                Path file = directory().resolve("etc").resolve(settings.relativize(entry));
                Files.createDirectories(file.resolveSibling(""));
                Files.write(file, Files.readAllBytes(entry));
            }
        }
    }

    private void unpack(Path platform) throws IOException {
        try (FileSystem zip = FileSystems.newFileSystem(platform);
                Stream<Path> entries = Files.walk(zip.getPath(""))) {
            for (Path entry : entries.filter(Files::isRegularFile).toList()) {
                if (!entry.startsWith("bundles")) {
                    Path file = (entry.startsWith(PACKAGING) ? work : directory()).resolve(entry.toString());
                    Files.createDirectories(file.resolveSibling(""));
                    Files.copy(entry, file);
                    if (entry.startsWith("bin")
                            && file.getFileSystem()
                                    .supportedFileAttributeViews()
                                    .contains("posix")) {
                        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
                    }
                }
            }
        }
    }

    private static void deleteTree(Path directory) throws IOException {
        if (Files.exists(directory)) {
            try (Stream<Path> paths = Files.walk(directory)) {
                for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                    Files.delete(path);
                }
            }
        }
    }

    private String version() throws IOException {
        return Files.readString(directory().resolve("lib/VERSION")).strip();
    }

    /** Writes a compressed tar archive, whose top directory has the name of the file. */
    public void writeArchive(Path file) throws IOException {
        String top = fileName(file).replaceFirst("\\.tar\\.gz$", "");
        FileTree files = new FileTree();
        files.copy(directory(), top);
        for (Path program : FileTree.list(directory().resolve("bin"))) {
            files.file(top + "/bin/" + fileName(program), Files.readAllBytes(program), FileTree.EXECUTABLE_MODE);
        }
        Files.write(file, TarArchive.compressed("", files.items(), time));
    }

    /** Writes the SBOM in CycloneDX JSON. */
    public void writeSbom(Path file) throws IOException {
        Files.writeString(file, new Sbom(directory(), List.copyOf(jars.values()), ofUser).json(name, version(), time));
    }

    /** Writes the Debian package. */
    public void writeDebianPackage(Path file) throws IOException {
        new DebianPackage(directory(), work.resolve(PACKAGING + "/debian")).write(name, version(), time, file);
    }

    /** Writes the RPM. */
    public void writeRpm(Path file) throws IOException {
        new RpmPackage(directory(), work.resolve(PACKAGING + "/rpm")).write(name, version(), time, file);
    }
}
