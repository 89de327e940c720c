package carousel.deployment.internal;

import static java.nio.file.StandardWatchEventKinds.ENTRY_CREATE;
import static java.nio.file.StandardWatchEventKinds.ENTRY_DELETE;
import static java.nio.file.StandardWatchEventKinds.ENTRY_MODIFY;

import carousel.api.process.DaemonThreads;
import carousel.api.process.ThreadPools;
import carousel.api.process.ThreadStartException;
import java.io.IOException;
import java.nio.file.ClosedWatchServiceException;
import java.nio.file.FileSystems;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports that something has changed in some directory trees, using one inotify instance. Thread-safe. */
final class DirectoryChanges implements AutoCloseable {
    private static final Logger LOGGER = LoggerFactory.getLogger("MAIN");

    private final List<Path> roots;
    private final Runnable listener;
    private final WatchService service;

    /** Guarded by this. */
    private WatchPlan plan = WatchPlan.EMPTY;

    /** The current path of each watched directory, whose key outlives a rename. Guarded by this. */
    private Map<WatchKey, Path> directories = Map.of();

    /**
     * Creates the inotify instance. Nothing is watched until {@link #refresh} is called.
     *
     * @param listener called on a background thread after a change, and after the kernel has dropped events
     * @throws IOException if the user's limit of inotify instances, or the task limit, is reached
     */
    DirectoryChanges(List<Path> roots, Runnable listener) throws IOException, InterruptedException {
        this.roots = roots;
        this.listener = listener;
        service = newWatchService();
        ThreadPools.startWhenPossible("carousel-directories", this::receive);
    }

    private static WatchService newWatchService() throws IOException, InterruptedException {
        try {
            // The JDK leaks the inotify instance if it cannot start its thread, so a shortage is detected first.
            DaemonThreads.start("carousel-inotify-trial", () -> {}).join();
            return FileSystems.getDefault().newWatchService();
        } catch (ThreadStartException | OutOfMemoryError e) {
            throw new IOException("the node is at its task limit or short of memory", e);
        }
    }

    /**
     * Adapts the watches to the directories and links that exist now. Call this after each change.
     *
     * @return whether the watches were out of date; if so, changes may have been missed, and this must be called again
     * @throws IOException if inotify cannot report all changes, or the user's limit of watches is reached
     */
    synchronized boolean refresh(Mounts mounts) throws IOException {
        WatchPlan next = WatchPlan.of(roots);
        for (Path file : next.files()) {
            mounts.requireUnmounted(file);
        }
        boolean outdated = !next.equals(plan);
        Map<WatchKey, Path> watched = new HashMap<>();
        for (Path directory : next.directories()) {
            mounts.requireLocal(directory);
            try {
                WatchKey key = next.needsModifications(directory)
                        ? directory.register(service, ENTRY_CREATE, ENTRY_DELETE, ENTRY_MODIFY)
                        : directory.register(service, ENTRY_CREATE, ENTRY_DELETE);
                watched.put(key, directory);
            } catch (NoSuchFileException | NotDirectoryException e) {
                outdated = true;
            }
        }
        outdated |= !watched.equals(directories);
        directories.keySet().stream().filter(key -> !watched.containsKey(key)).forEach(WatchKey::cancel);
        directories = watched;
        plan = next;
        return outdated;
    }

    private void receive() {
        try {
            while (true) {
                if (hasRelevantEvent(service.take())) {
                    listener.run();
                }
            }
        } catch (ClosedWatchServiceException | InterruptedException e) {
            LOGGER.debug("{} are no longer watched.", roots);
        }
    }

    private synchronized boolean hasRelevantEvent(WatchKey key) {
        Path directory = directories.get(key);
        boolean relevant = false;
        for (WatchEvent<?> event : key.pollEvents()) {
            // An overflow has no file name, and can stand for any change.
            relevant |= directory == null || !(event.context() instanceof Path name) || plan.includes(directory, name);
        }
        // The key becomes invalid when its directory is deleted or unmounted.
        return !key.reset() || relevant;
    }

    @Override
    public void close() {
        try {
            service.close();
        } catch (IOException e) {
            LOGGER.warn("Cannot close the watches of {}: {}", roots, e.getMessage());
        }
    }
}
