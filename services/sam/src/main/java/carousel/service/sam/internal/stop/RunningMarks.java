package carousel.service.sam.internal.stop;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps an empty file for each application that has an instance. The next process of the node thereby learns what the
 * guards or a reboot have killed. The files are not synced, because that would delay each start. Not thread-safe.
 */
public final class RunningMarks {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");

    private final Path directory;
    private Set<String> marked;

    /** Reads the marks in the supervisor's directory. Their directory starts with a dot, unlike an application's. */
    public RunningMarks(Path supervisorDirectory) {
        directory = supervisorDirectory.resolve(".running");
        String[] names = directory.toFile().list();
        marked = names == null ? Set.of() : Set.of(names);
    }

    /** Marks exactly these applications, and returns those that have lost their marks. */
    public Set<String> set(Set<String> names) {
        Set<String> ended = new TreeSet<>(marked);
        ended.removeAll(names);
        try {
            for (String name : ended) {
                Files.deleteIfExists(directory.resolve(name));
            }
            for (String name : names) {
                if (!marked.contains(name)) {
                    Files.write(Files.createDirectories(directory).resolve(name), new byte[0]);
                }
            }
        } catch (IOException e) {
            LOG.warn("Cannot update {}, so the node's next start may misreport a kill: {}", directory, e.toString());
        }
        marked = names;
        return ended;
    }
}
