package carousel.service.maglev.internal.common.file;

import carousel.api.os.FileErrors;
import carousel.common.concurrent.SerialExecutor;
import carousel.common.file.AtomicFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The file in the state directory that holds the stored form of a {@link LocalSection}. */
public final class SectionFile {
    private static final Logger LOG = LoggerFactory.getLogger("MAGLEV");

    private final Path file;
    private final Executor writes;

    /** The content that the next write takes, or null if none is scheduled. A hung disk thus queues only one copy. */
    private final AtomicReference<byte @Nullable []> pending = new AtomicReference<>();

    /** {@code threads} runs the writes. */
    public SectionFile(Path stateDirectory, Executor threads) {
        file = stateDirectory.resolve("maglev_changes");
        writes = new SerialExecutor(threads, failure -> LOG.warn("Cannot write {}", file, failure));
    }

    /** Returns the content, or no bytes if the file is missing or unreadable. It blocks. */
    public byte[] read() {
        try {
            return Files.readAllBytes(file);
        } catch (NoSuchFileException e) {
            return new byte[0];
        } catch (IOException e) {
            LOG.warn("Cannot read {}, so run-time changes such as drains may be lost: {}", file, FileErrors.reason(e));
            return new byte[0];
        }
    }

    /** Replaces the content in the background. */
    public void write(byte[] content) {
        if (pending.getAndSet(content) == null) {
            writes.execute(this::writePending);
        }
    }

    private void writePending() {
        try {
            AtomicFiles.writePrivate(file, Objects.requireNonNull(pending.getAndSet(null)));
        } catch (IOException e) {
            LOG.warn(
                    "Cannot write {}, so a restart of all nodes may lose run-time changes such as drains: {}",
                    file,
                    FileErrors.reason(e));
        }
    }
}
