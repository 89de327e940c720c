package carousel.itest.doubles;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;

/** Observes the real syncs of all threads with Java Flight Recorder. */
public final class Syncs {
    /** The code whose syncs are observed. */
    public interface Action {
        void run() throws Exception;
    }

    private Syncs() {}

    /**
     * Returns the files that were synced during an action, in order, with the names that they had when they were opened.
     *
     * @param directory the base of the returned names, which itself appears as ".". Files outside it are left out
     */
    public static List<String> during(Path directory, Action action) throws Exception {
        Path events = Files.createTempFile("syncs", ".jfr");
        try (Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            action.run();
            recording.stop();
            recording.dump(events);
            return RecordingFile.readAllEvents(events).stream()
                    .sorted(Comparator.comparing(RecordedEvent::getStartTime))
                    .map(event -> Path.of(event.getString("path")))
                    .filter(path -> path.startsWith(directory))
                    .map(path -> path.equals(directory)
                            ? "."
                            : directory.relativize(path).toString())
                    .toList();
        } finally {
            Files.delete(events);
        }
    }
}
