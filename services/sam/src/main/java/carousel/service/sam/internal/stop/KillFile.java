package carousel.service.sam.internal.stop;

import carousel.api.internal.diagnosis.Problem;
import carousel.common.file.AtomicFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the {@link KillLog}. Each line has the application, the message and the advice, separated by tabs. A note has
 * the further field {@code note}, so that release 0.8.0 skips it. The log has the same facts, so an error of the file
 * is only logged.
 */
public final class KillFile {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");
    private static final int FIELDS = 3;
    private static final String NOTE = "note";

    private final Path file;

    /** Uses a file in the supervisor's directory. Its name starts with a dot, unlike that of an application. */
    public KillFile(Path directory) {
        file = directory.resolve(".kills");
    }

    public List<Problem> read() {
        try {
            return Files.readAllLines(file).stream()
                    .map(line -> line.split("\t", -1))
                    .filter(fields ->
                            fields.length == FIELDS || (fields.length == FIELDS + 1 && fields[FIELDS].equals(NOTE)))
                    .map(fields -> new Problem(
                            fields.length == FIELDS ? Problem.Severity.WARNING : Problem.Severity.NOTE,
                            KillLog.KILLED,
                            fields[0],
                            fields[1],
                            fields[2]))
                    .toList();
        } catch (NoSuchFileException e) {
            return List.of();
        } catch (IOException e) {
            LOG.warn("Cannot read {}, so the status omits kills from before this start: {}", file, e.toString());
            return List.of();
        }
    }

    public void write(List<Problem> kills) {
        String content = kills.stream()
                .map(kill -> kill.subject() + "\t" + kill.message() + "\t" + kill.advice()
                        + (kill.isFault() ? "" : "\t" + NOTE) + "\n")
                .collect(Collectors.joining());
        try {
            AtomicFiles.writeDurable(file, content.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            LOG.warn("Cannot write {}, so a restart of this node loses a change of it: {}", file, e.toString());
        }
    }
}
