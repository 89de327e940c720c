package carousel.service.sam.internal.host;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds processes by their initial environment, even if they have left their process group. */
final class LeftoverProcesses {
    /** The variable that marks all descendants of an application. */
    static final String GUARD_VARIABLE = "CAROUSEL_SAM_GUARD";

    /** The variable that marks a subreaper, which must outlive those descendants. */
    static final String REAPER_VARIABLE = "CAROUSEL_SAM_REAPER";

    private static final Logger LOG = LoggerFactory.getLogger("SAM");
    private static final Path PROC = Path.of("/proc");

    private LeftoverProcesses() {}

    /**
     * Kills all processes with a matching mark. A subreaper is told to kill its descendants instead.
     *
     * @param sparedId the pid of a process to keep, together with its subreaper; 0 for none
     * @param matches tests the mark
     * @return the number of processes that were signalled
     */
    static int kill(long sparedId, Predicate<String> matches) {
        return count(sparedId, matches, ProcessHandle::destroy, ProcessHandle::destroyForcibly);
    }

    /** Returns whether {@link #kill} would find a process. */
    static boolean exist(long sparedId, Predicate<String> matches) {
        return count(sparedId, matches, ProcessHandle::isAlive, ProcessHandle::isAlive) > 0;
    }

    private static int count(
            long sparedId,
            Predicate<String> matches,
            Predicate<ProcessHandle> ofReaper,
            Predicate<ProcessHandle> ofOther) {
        long sparedParent = sparedId == 0
                ? 0
                : ProcessHandle.of(sparedId)
                        .flatMap(ProcessHandle::parent)
                        .map(ProcessHandle::pid)
                        .orElse(0L);
        int count = 0;
        try (DirectoryStream<Path> processes = Files.newDirectoryStream(PROC, "[0-9]*")) {
            for (Path process : processes) {
                long pid = Long.parseLong(process.getFileName().toString());
                if (pid == sparedId || pid == sparedParent) {
                    continue;
                }
                List<String> environment = environment(process);
                boolean isReaper = has(environment, REAPER_VARIABLE, matches);
                if (isReaper || has(environment, GUARD_VARIABLE, matches)) {
                    count += ProcessHandle.of(pid)
                                    .filter(isReaper ? ofReaper : ofOther)
                                    .isPresent()
                            ? 1
                            : 0;
                }
            }
        } catch (IOException | DirectoryIteratorException e) {
            LOG.warn("Cannot read /proc, so leftover processes of applications may keep running: {}", e.getMessage());
        }
        return count;
    }

    private static List<String> environment(Path process) {
        try {
            return List.of(
                    new String(Files.readAllBytes(process.resolve("environ")), StandardCharsets.UTF_8).split("\0", -1));
        } catch (IOException e) {
            return List.of(); // the process has exited or belongs to another user
        }
    }

    private static boolean has(List<String> environment, String variable, Predicate<String> matches) {
        String start = variable + "=";
        return environment.stream()
                .anyMatch(entry -> entry.startsWith(start) && matches.test(entry.substring(start.length())));
    }
}
