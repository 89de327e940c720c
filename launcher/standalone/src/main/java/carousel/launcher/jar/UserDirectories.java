package carousel.launcher.jar;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The default directories {@code state}, {@code etc} and {@code deploy} of an executable jar. They are outside the
 * cache, so that they outlive a build. Release 0.8.0 kept them in the directory of each build.
 */
final class UserDirectories {
    private static final List<String> NAMES = List.of("state", "etc", "deploy");
    private static final List<String> RUNS_NO_NODE = List.of("-h", "--help", "-v", "-V", "--version");

    private final Path root;
    private final Path cache;

    UserDirectories(Path root, Path cache) {
        this.root = root;
        this.cache = cache;
    }

    /** Returns the last value of a long option of {@code carousel-node}, or null if the option is missing. */
    static @Nullable String option(List<String> arguments, String name) {
        String value = null;
        for (int i = 0; i < arguments.size(); i++) {
            if (arguments.get(i).equals("--" + name)) {
                value = ++i < arguments.size() ? arguments.get(i) : "";
            } else if (arguments.get(i).startsWith("--" + name + "=")) {
                value = arguments.get(i).substring(name.length() + "--=".length());
            }
        }
        return value;
    }

    /**
     * Adds an option for each directory that the arguments do not name, and moves that directory out of the cache. The
     * next call completes an interrupted move.
     *
     * @throws IOException if several builds have files, a node still uses them, or they cannot be moved
     */
    List<String> complete(List<String> arguments) throws IOException {
        if (arguments.stream().anyMatch(RUNS_NO_NODE::contains)) {
            return arguments;
        }
        List<String> names =
                NAMES.stream().filter(name -> option(arguments, name) == null).toList();
        List<Path> cached = cachedDirectories(names);
        requireUnambiguous(cached);
        try {
            for (String name : names) {
                Files.createDirectories(
                        root.resolve(name),
                        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
            }
        } catch (IOException e) {
            if (!names.contains("state") && cached.isEmpty()) {
                return arguments; // Nothing needs to be kept, so a read-only home directory is no obstacle.
            }
            throw new IOException(
                    "cannot create the directories in " + root + " (" + e + "); set XDG_STATE_HOME to a writable"
                            + " directory",
                    e);
        }
        for (Path directory : cached) {
            move(directory);
        }
        List<String> completed = new ArrayList<>();
        names.forEach(
                name -> completed.addAll(List.of("--" + name, root.resolve(name).toString())));
        completed.addAll(arguments);
        return completed;
    }

    /** Returns the directories with these names that have the user's files, in all builds. */
    private List<Path> cachedDirectories(List<String> names) throws IOException {
        List<Path> found = new ArrayList<>();
        for (Path build : entries(cache)) {
            // In a shared cache, the bundles of another user must not be deployed.
            if (String.valueOf(build.getFileName()).matches(".+-\\p{XDigit}{16}")
                    && PackedDistribution.isOwnedByUser(build)) {
                for (String name : names) {
                    Path directory = build.resolve(name);
                    if (hasUserFiles(directory) && !isAtTarget(directory)) {
                        found.add(directory);
                    }
                }
            }
        }
        return found;
    }

    private boolean isAtTarget(Path directory) throws IOException {
        return Files.exists(target(directory)) && Files.isSameFile(directory, target(directory));
    }

    private Path target(Path directory) {
        return root.resolve(String.valueOf(directory.getFileName()));
    }

    private void requireUnambiguous(List<Path> cached) throws IOException {
        List<Path> candidates = new ArrayList<>(cached);
        for (Path directory : cached) {
            if (hasUserFiles(target(directory)) && !candidates.contains(target(directory))) {
                candidates.add(target(directory));
            }
        }
        if (candidates.stream().map(Path::getParent).distinct().count() > 1) {
            throw new IOException("it is unclear which of these directories belong to this node: " + candidates
                    + ". Rename or delete the outdated ones, or select directories with --state, --etc and --deploy");
        }
    }

    private void move(Path directory) throws IOException {
        Path target = target(directory);
        String advice = "; move its files to " + target + ", or select it with --" + target.getFileName();
        if (Files.isSymbolicLink(directory)) {
            throw new IOException(directory + " is a symbolic link in a cache" + advice);
        }
        Path lockFile = directory.resolveSibling("state/lock");
        try (FileChannel lock = Files.exists(lockFile) ? FileChannel.open(lockFile, StandardOpenOption.WRITE) : null) {
            if (lock != null && lock.tryLock() == null) {
                throw new IOException("a running node uses " + directory + "; stop that node first");
            }
            try {
                Files.move(directory, target, StandardCopyOption.ATOMIC_MOVE); // Replaces an empty directory.
            } catch (IOException e) {
                throw new IOException("cannot move " + directory + " out of the cache (" + e + ")" + advice, e);
            }
        }
        System.err.println("carousel: moved " + directory + " to " + target);
    }

    /** Returns whether the directory has more than the README that a distribution comes with. */
    private static boolean hasUserFiles(Path directory) throws IOException {
        return entries(directory).stream().anyMatch(file -> !file.endsWith("README"));
    }

    private static List<Path> entries(Path directory) throws IOException {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted().toList();
        }
    }
}
