package carousel.incremental;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.maven.project.MavenProject;

/**
 * The files that the build of a module reads and writes. A POM names further ones in the properties {@code
 * carousel.build.inputs}, relative to the root, and {@code carousel.build.outputs}, relative to its {@code target}.
 */
record ModuleFiles(MavenProject project) {
    static final Path ROOT = Path.of(System.getProperty("maven.multiModuleProjectDirectory", ""));

    static void delete(Path path) throws IOException {
        if (Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            for (Path entry : Fingerprint.entries(path)) {
                delete(entry);
            }
        }
        Files.deleteIfExists(path);
    }

    Path directory() {
        return project.getBasedir().toPath();
    }

    Path target() {
        return Path.of(project.getBuild().getDirectory());
    }

    boolean hasClasses() {
        return !project.getPackaging().equals("pom");
    }

    /** Returns the fingerprint of the POM, which covers dependencies and plugins. */
    String pom() throws IOException {
        Fingerprint fingerprint = new Fingerprint();
        // A new module does not change the others.
        fingerprint.add(Files.readString(directory().resolve("pom.xml")).replaceAll("(?s)<modules>.*?</modules>", ""));
        return fingerprint.toString();
    }

    /** Returns the fingerprint of all sources except the tests. */
    String sources() throws IOException {
        Fingerprint fingerprint = new Fingerprint();
        fingerprint.add(pom());
        for (Path source : sourcePaths()) {
            fingerprint.add(source);
        }
        return fingerprint.toString();
    }

    private List<Path> sourcePaths() throws IOException {
        List<Path> paths = new ArrayList<>();
        for (Path entry : Fingerprint.entries(directory())) {
            if (entry.toString().endsWith(".bnd") || entry.toString().endsWith(".bndrun")) {
                paths.add(entry);
            } else if (entry.endsWith("src")) {
                paths.addAll(Fingerprint.entries(entry));
                paths.remove(testPath());
            }
        }
        named("carousel.build.inputs", ROOT).forEach(paths::add);
        return paths;
    }

    String testSources() throws IOException {
        Fingerprint fingerprint = new Fingerprint();
        fingerprint.add(testPath());
        return fingerprint.toString();
    }

    private Path testPath() {
        return Path.of(project.getBuild().getTestSourceDirectory()).resolveSibling("");
    }

    /** Returns whether a source of this module or of a parent has been written, added or deleted since that time. */
    boolean isEditedSince(long epochMillis) throws IOException {
        MavenProject parent = project.getParent();
        return isEditedSince(epochMillis, sourcePaths())
                || isEditedSince(epochMillis, List.of(directory().resolve("pom.xml"), testPath()))
                || (parent != null
                        && parent.getBasedir() != null
                        && new ModuleFiles(parent).isEditedSince(epochMillis));
    }

    private static boolean isEditedSince(long epochMillis, List<Path> paths) throws IOException {
        for (Path path : paths) {
            if (Files.exists(path) && ((FileTime) Files.getAttribute(path, "unix:ctime")).toMillis() >= epochMillis) {
                return true;
            }
            if (Files.isDirectory(path) && isEditedSince(epochMillis, Fingerprint.entries(path))) {
                return true;
            }
        }
        return false;
    }

    /** Returns the fingerprint of what other modules use. Jars are reproducible, so a rebuild alone changes nothing. */
    String exports() throws IOException {
        if (!hasClasses()) {
            return sources();
        }
        Fingerprint fingerprint = new Fingerprint();
        fingerprint.add(pom());
        fingerprint.add(jar());
        return fingerprint.toString();
    }

    List<Path> outputs() {
        Stream<Path> usual = Stream.of(jar(), Path.of(project.getBuild().getOutputDirectory()));
        return Stream.concat(usual, named("carousel.build.outputs", target())).toList();
    }

    List<Path> testOutputs() {
        return List.of(Path.of(project.getBuild().getTestOutputDirectory()));
    }

    private Path jar() {
        return target().resolve(project.getBuild().getFinalName() + ".jar");
    }

    private Stream<Path> named(String property, Path base) {
        return Stream.of(project.getProperties().getProperty(property, "").split("\\s+"))
                .filter(name -> !name.isEmpty())
                .map(base::resolve);
    }
}
