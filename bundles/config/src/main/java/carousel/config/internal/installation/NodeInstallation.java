package carousel.config.internal.installation;

import carousel.api.os.FileErrors;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** The bundles and settings files that a node would start with. */
public final class NodeInstallation {
    /** The distribution's directory ({@code home}), and those that the options of {@code carousel-node} name. */
    public record Directories(Path home, Path etc, Path deploy, Path state) {}

    private final Directories directories;
    private final List<BundleJar> distributed;
    private final List<BundleJar> deployed = new ArrayList<>();
    private final List<Path> settingsFiles = new ArrayList<>();

    /**
     * Reads the directories. One that does not exist counts as empty.
     *
     * @param warnings receives a message for each directory that cannot be read, and each bundle that cannot start
     */
    public NodeInstallation(Directories directories, Consumer<String> warnings) {
        this.directories = directories;
        distributed = bundles(listed(directories.home.resolve("bundles"), warnings));
        // The node loads jars and settings files from both etc and deploy.
        Stream.of(directories.etc, directories.deploy)
                .distinct()
                .forEach(directory -> settingsFiles.addAll(files(directory, warnings)));
        List<Path> jars = new ArrayList<>(settingsFiles);
        // The node also starts the jars of "carousel deploy", and the last working versions. Only its user can read
        // them.
        Stream.of("administration", "deployed")
                .forEach(name -> jars.addAll(files(directories.state.resolve(name), warning -> {})));
        for (BundleJar bundle : bundles(jars)) {
            bundle.missingPackage(distributed)
                    .ifPresentOrElse(
                            name -> warnings.accept(bundle.file() + " will not start, because this release lacks its"
                                    + " version of the package " + name + "; replace it with a build for this release"),
                            () -> deployed.add(bundle));
        }
        settingsFiles.removeIf(NodeInstallation::isJar);
    }

    /** Returns the jars named in the file LIST. Other jars in the directory may be left over from an upgrade. */
    private static List<Path> listed(Path directory, Consumer<String> warnings) {
        Path list = directory.resolve("LIST");
        if (Files.exists(list)) {
            try {
                return Files.readAllLines(list).stream().map(directory::resolve).toList();
            } catch (IOException e) {
                warnings.accept(list + " cannot be read: " + FileErrors.reason(e));
            }
        }
        return files(directory, warnings);
    }

    private static List<Path> files(Path directory, Consumer<String> warnings) {
        List<Path> files = new ArrayList<>();
        if (!Files.notExists(directory)) {
            try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
                entries.forEach(files::add);
            } catch (IOException | DirectoryIteratorException e) {
                warnings.accept(directory + " is not checked, because it cannot be read: " + FileErrors.reason(e));
            }
        }
        files.sort(null);
        return files;
    }

    private static boolean isJar(Path file) {
        String name = String.valueOf(file.getFileName());
        return name.endsWith(".jar") && !name.startsWith(".");
    }

    private static List<BundleJar> bundles(List<Path> files) {
        return files.stream()
                .filter(NodeInstallation::isJar)
                .map(BundleJar::read)
                .filter(Objects::nonNull)
                .toList();
    }

    Directories directories() {
        return directories;
    }

    /** Returns the bundles of the distribution, without those that the user deployed. */
    List<BundleJar> distributed() {
        return distributed;
    }

    Stream<BundleJar> bundles() {
        return Stream.concat(distributed.stream(), deployed.stream());
    }

    /** Returns all files in {@code etc} and {@code deploy} that are not jars. */
    List<Path> settingsFiles() {
        return settingsFiles;
    }

    /** Returns whether a node would have this bundle. */
    public boolean has(String symbolicName) {
        return bundles().anyMatch(bundle -> bundle.symbolicName().equals(symbolicName));
    }

    /** Returns the values that an attribute has in the capabilities of a namespace, such as the names of all transports. */
    public SortedSet<String> offers(String namespace, String attribute) {
        SortedSet<String> offers = new TreeSet<>();
        bundles().forEach(bundle -> offers.addAll(bundle.offers(namespace, attribute)));
        return offers;
    }
}
