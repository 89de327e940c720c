package carousel.service.sam.internal.application.output;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;

/** Trims the output files on another thread, so that a stalled disk cannot delay heartbeats. Thread-safe. */
public final class OutputTrimmer {
    /** A file that has not grown is checked only at every fifth poll. */
    public static final int MAX_POLLS_PER_CHECK = 5;

    private record Checked(long sizeBytes, int pollsToSkip) {}

    private final Executor thread;
    private final Function<String, OutputFile> files;
    private final Consumer<String> truncated;
    private final Set<String> pending = ConcurrentHashMap.newKeySet();
    private final Map<String, Checked> checked = new ConcurrentHashMap<>();

    /** @param truncated gets the name of an application after its file has been emptied */
    public OutputTrimmer(Executor thread, Function<String, OutputFile> files, Consumer<String> truncated) {
        this.thread = thread;
        this.files = files;
        this.truncated = truncated;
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
            if (file.trim()) {
                truncated.accept(name);
                forget(name);
            } else {
                checked.put(name, new Checked(sizeBytes, sizeBytes == earlierBytes ? MAX_POLLS_PER_CHECK - 1 : 0));
            }
        } finally {
            pending.remove(name);
        }
    }
}
