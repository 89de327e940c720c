package carousel.blocks.internal.storage;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * The files of segments that a snapshot has made obsolete, kept for reuse. Overwriting a file needs neither
 * preallocation nor commits of the file system's journal, which makes a busy log about a tenth faster.
 *
 * <p>No manifest lists these files, so a restart deletes them. They take only the space that the log had before.
 */
final class SpareSegments {
    /** Enough for the log that accumulates between two snapshots of a small state. */
    static final int MAX_FILES = 16;

    private final Directory directory;
    private final Queue<String> names = new ArrayDeque<>();

    SpareSegments(Directory directory) {
        this.directory = directory;
    }

    /** Keeps or deletes a segment. A manifest without it must be durable. */
    void add(String name) throws IOException {
        if (names.size() < MAX_FILES) {
            names.add(name);
        } else {
            directory.delete(name);
        }
    }

    /** Gives a spare file the name of a new segment, if there is one. */
    void reuseAs(DataFile segment) throws IOException {
        String name = names.poll();
        if (name != null) {
            directory.rename(name, segment.name());
        }
    }

    void deleteAll() throws IOException {
        for (String name = names.poll(); name != null; name = names.poll()) {
            directory.delete(name);
        }
    }
}
