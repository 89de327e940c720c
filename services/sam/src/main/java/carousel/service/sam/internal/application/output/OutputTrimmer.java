package carousel.service.sam.internal.application.output;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.ObjLongConsumer;

/** Trims the output files on another thread, so that a stalled disk cannot delay heartbeats. Thread-safe. */
public final class OutputTrimmer {
    /** A file that has not grown is checked only at every fifth poll. */
    public static final int MAX_POLLS_PER_CHECK = 5;

    private record Checked(long sizeBytes, int pollsToSkip) {}

    private final Executor thread;
    private final Function<String, OutputFile> files;
    private final ObjLongConsumer<String> trimmed;
    private final Set<String> pending = ConcurrentHashMap.newKeySet();
    private final Map<String, Checked> checked = new ConcurrentHashMap<>();

    /** @param trimmed gets the name of an application, and the number of bytes removed from the start of its file */
    public OutputTrimmer(Executor thread, Function<String, OutputFile> files, ObjLongConsumer<String> trimmed) {
        this.thread = thread;
        this.files = files;
        this.trimmed = trimmed;
    }

    /** Checks the file of an application if that is due. Call it once per second. */
    public void poll(String name) {
        Checked last = checked.get(name);
        if (last != null && last.pollsToSkip() > 0) {
            checked.put(name, new Checked(last.sizeBytes(), last.pollsToSkip() - 1));
        } else if (pending.add(name)) {
            thread.execute(() -> trim(name, last == null ? -1 : last.sizeBytes()));
        }
    }

    /** Forgets what is known about a file, so that the next poll checks it. */
    public void forget(String name) {
        checked.remove(name);
    }

    private void trim(String name, long earlierBytes) {
        try {
            OutputFile file = files.apply(name);
            long sizeBytes = file.sizeBytes();
            long removedBytes = file.trim();
            if (removedBytes > 0) {
                trimmed.accept(name, removedBytes);
                forget(name);
            } else {
                checked.put(name, new Checked(sizeBytes, sizeBytes == earlierBytes ? MAX_POLLS_PER_CHECK - 1 : 0));
            }
        } finally {
            pending.remove(name);
        }
    }
}
