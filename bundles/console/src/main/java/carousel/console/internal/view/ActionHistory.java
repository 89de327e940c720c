package carousel.console.internal.view;

import carousel.common.concurrent.SerialExecutor;
import carousel.common.file.AtomicFiles;
import carousel.console.internal.support.ConsoleException;
import carousel.console.internal.support.JsonBytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds the operators' actions to the timeline, and keeps the newest ones in a file. Other nodes witness most events
 * too, but only this node knows who requested an action. Thread-safe.
 */
public final class ActionHistory {
    static final int MAX_ACTIONS = 50;
    private static final Logger LOG = LoggerFactory.getLogger("CONSOLE");

    private record Stored(List<Timeline.Event> actions) {}

    private final Timeline timeline;
    private final Path file;
    private final Executor disk;

    /** Used only on {@link #disk}. */
    private final Deque<Timeline.Event> actions = new ArrayDeque<>();

    /** Restores the stored actions. The executor reads and writes the file, so that a hung disk blocks no caller. */
    public ActionHistory(Timeline timeline, Path file, Executor executor) {
        this.timeline = timeline;
        this.file = file;
        disk = new SerialExecutor(executor, failure -> LOG.warn("Cannot access {}", file, failure));
        disk.execute(this::restore);
    }

    private void restore() {
        try {
            actions.addAll(JsonBytes.readComplete(Files.readAllBytes(file), Stored.class)
                    .actions());
            timeline.addEarlier(List.copyOf(actions));
        } catch (NoSuchFileException e) {
            LOG.debug("No actions are stored in {}", file);
        } catch (IOException | ConsoleException e) {
            LOG.warn("The timeline omits the earlier actions, because {} cannot be read: {}", file, e.toString());
        }
    }

    /** Records an action. The future completes when the file has been written, or when that has failed. */
    public CompletableFuture<Void> add(boolean isTrouble, String text) {
        Timeline.Event event = timeline.add(Timeline.Kind.ACT, isTrouble, text);
        return CompletableFuture.runAsync(() -> store(event), disk);
    }

    private void store(Timeline.Event event) {
        actions.add(event);
        while (actions.size() > MAX_ACTIONS) {
            actions.removeFirst();
        }
        try {
            AtomicFiles.writePrivate(file, JsonBytes.of(new Stored(List.copyOf(actions))));
        } catch (IOException e) {
            LOG.warn("A restart will remove an action from the timeline. Cannot write {}: {}", file, e.toString());
        }
    }
}
