package carousel.os.internal;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Finds the threads of this process in proc(5). */
final class ProcessThreads {
    private static final String TASKS = "/proc/self/task";

    private ProcessThreads() {}

    /** Returns the ids of the threads whose names start with one of these prefixes. Linux keeps 15 characters. */
    static List<Integer> named(List<String> prefixes) {
        List<Integer> threadIds = new ArrayList<>();
        for (String threadId : Objects.requireNonNullElse(new File(TASKS).list(), new String[0])) {
            if (prefixes.stream().anyMatch(name(threadId)::startsWith)) {
                threadIds.add(Integer.valueOf(threadId));
            }
        }
        return threadIds;
    }

    private static String name(String threadId) {
        try {
            return Files.readString(Path.of(TASKS, threadId, "comm"), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return ""; // The thread has exited.
        }
    }
}
