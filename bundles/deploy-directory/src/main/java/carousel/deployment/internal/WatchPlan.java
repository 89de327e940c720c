package carousel.deployment.internal;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.NotLinkException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The directories that must be watched to notice every change in some directory trees. Besides the trees themselves,
 * these are the directories that hold their roots, the symbolic links on the path to their files, and the targets of
 * those links. For a missing path, it is the deepest directory that exists. All paths in a plan are free of links.
 *
 * @param trees the directories in which every entry matters
 * @param entries the other directories, each with the names of the entries that matter
 * @param files the files whose contents matter
 */
record WatchPlan(Set<Path> trees, Map<Path, Set<Path>> entries, Set<Path> files) {
    static final WatchPlan EMPTY = new WatchPlan(Set.of(), Map.of(), Set.of());

    /** The number of symbolic links after which Linux assumes a cycle. */
    private static final int MAX_LINKS = 40;

    /** Examines the file system. Entries that change meanwhile may be missed, so repeat this until it is stable. */
    static WatchPlan of(List<Path> roots) throws IOException {
        WatchPlan plan = new WatchPlan(new HashSet<>(), new HashMap<>(), new HashSet<>());
        for (Path root : roots) {
            plan.add(root.toAbsolutePath());
        }
        return plan;
    }

    // Every start compares plans, and the generated equals would take about 20 ms at its first call.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof WatchPlan plan
                && trees.equals(plan.trees)
                && entries.equals(plan.entries)
                && files.equals(plan.files);
    }

    @Override
    public int hashCode() {
        return trees.hashCode();
    }

    Set<Path> directories() {
        Set<Path> directories = new HashSet<>(trees);
        directories.addAll(entries.keySet());
        return directories;
    }

    /** Returns whether writes to the files in a directory matter, and not only their creation and removal. */
    boolean needsModifications(Path directory) {
        return trees.contains(directory) || files.stream().anyMatch(file -> directory.equals(file.getParent()));
    }

    boolean includes(Path directory, Path name) {
        return trees.contains(directory)
                || entries.getOrDefault(directory, Set.of()).contains(name);
    }

    private void add(Path path) throws IOException {
        try {
            Path target = resolve(path);
            if (target == null) {
                return;
            }
            if (!Files.isDirectory(target)) {
                files.add(target);
            } else if (!trees.contains(target)) {
                addTree(target);
            }
        } catch (NoSuchFileException | NotDirectoryException | NotLinkException | AccessDeniedException e) {
            // The entry has just changed or cannot be read. Its directory reports the next change.
        }
    }

    private void addTree(Path directory) throws IOException {
        try (DirectoryStream<Path> children = Files.newDirectoryStream(directory)) {
            trees.add(directory);
            for (Path child : children) {
                add(child);
            }
        } catch (DirectoryIteratorException e) {
            throw new IOException("cannot list " + directory, e);
        }
    }

    /** Follows the links in an absolute path and records each. Returns null if the path leads nowhere. */
    private @Nullable Path resolve(Path path) throws IOException {
        Path remaining = path;
        for (int links = 0; links <= MAX_LINKS; links++) {
            Path current = remaining.getRoot();
            int index = 0;
            while (index < remaining.getNameCount() && !Files.isSymbolicLink(current) && Files.exists(current)) {
                current = current.resolve(remaining.getName(index++)).normalize();
            }
            addEntry(current);
            if (!Files.isSymbolicLink(current)) {
                return Files.exists(current) ? current : null;
            }
            Path target = current.resolveSibling(Files.readSymbolicLink(current));
            int count = remaining.getNameCount();
            remaining = index == count ? target : target.resolve(remaining.subpath(index, count));
        }
        return null;
    }

    private void addEntry(Path path) {
        Path directory = path.getParent();
        if (directory != null && Files.isDirectory(directory) && Files.isReadable(directory)) {
            entries.computeIfAbsent(directory, _ -> new HashSet<>()).add(path.getFileName());
        }
    }
}
