package carousel.service.sam.internal.host;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds processes by their initial environment, even if they have left their process group. */
final class LeftoverProcesses {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");
    private static final Path PROC = Path.of("/proc");

    private LeftoverProcesses() {}

    /**
     * Kills all processes that have a matching environment variable.
     *
     * @param variable the name of the variable
     * @param sparedId the pid of a process to keep; 0 for none
     * @param matches tests the value of the variable
     * @return the number of processes killed
     */
    static int kill(String variable, long sparedId, Predicate<String> matches) {
        int count = 0;
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(PROC, "[0-9]*")) {
            for (Path process : processes) {
                String value = value(process, variable + "=");
                long pid = Long.parseLong(process.getFileName().toString());
                if (value != null && pid != sparedId && matches.test(value)) {
                    boolean isKilled = ProcessHandle.of(pid)
                            .filter(ProcessHandle::destroyForcibly)
                            .isPresent();
                    count += isKilled ? 1 : 0;
                }
            }
        } catch (IOException | DirectoryIteratorException e) {
            LOG.warn("Cannot read /proc, so leftover processes of applications may keep running: {}", e.getMessage());
        }
        return count;
    }

    private static @Nullable String value(Path process, String start) {
        String environment;
        try {
            environment = new String(Files.readAllBytes(process.resolve("environ")), StandardCharsets.UTF_8);
        } catch (IOException e) {
            return null; // the process has exited or belongs to another user
        }
        return Stream.of(environment.split("\0", -1))
                .filter(entry -> entry.startsWith(start))
                .findFirst()
                .map(entry -> entry.substring(start.length()))
                .orElse(null);
    }
}
