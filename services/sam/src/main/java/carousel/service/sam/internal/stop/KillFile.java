package carousel.service.sam.internal.stop;

import carousel.api.diagnosis.Problem;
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
 * Stores the warnings of the {@link KillLog}. Each line has the application, the message and the advice, separated by
 * tabs. The log has the same facts, so an error of the file is only logged.
 */
public final class KillFile {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");
    private static final int FIELDS = 3;

    private final Path file;

    /** Uses a file in the supervisor's directory. Its name starts with a dot, unlike that of an application. */
    public KillFile(Path directory) {
        file = directory.resolve(".kills");
    }

    public List<Problem> read() {
        try {
            return Files.readAllLines(file).stream()
                    .map(line -> line.split("\t", -1))
                    .filter(fields -> fields.length == FIELDS)
                    .map(fields ->
                            new Problem(Problem.Severity.WARNING, KillLog.KILLED, fields[0], fields[1], fields[2]))
                    .toList();
        } catch (NoSuchFileException e) {
            return List.of();
        } catch (IOException e) {
            LOG.warn("Cannot read {}, so the status omits kills from before this start: {}", file, e.toString());
            return List.of();
        }
    }

    public void write(List<Problem> warnings) {
        String content = warnings.stream()
                .map(warning -> warning.subject() + "\t" + warning.message() + "\t" + warning.advice() + "\n")
                .collect(Collectors.joining());
        try {
            AtomicFiles.writeDurable(file, content.getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            LOG.warn("Cannot write {}, so a restart of this node loses a change of it: {}", file, e.toString());
        }
    }
}
