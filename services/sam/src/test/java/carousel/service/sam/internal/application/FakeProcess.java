package carousel.service.sam.internal.application;

import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** A process that exits when the test calls {@link #exit}. */
final class FakeProcess extends Process {
    final List<CompletableFuture<Process>> exitFutures = new ArrayList<>();

    /** Whether the futures of {@link #onExit} miss the exit. */
    boolean losesExit;

    private final long pid;
    private final Consumer<String> reader;
    private final CompletableFuture<Integer> status = new CompletableFuture<>();

    private final OutputStream input = new ByteArrayOutputStream() {
        @Override
        public void flush() {
            toString(StandardCharsets.UTF_8).lines().forEach(reader);
            reset();
        }
    };

    /** Creates a process that passes each line of its standard input to {@code reader}. */
    FakeProcess(long pid, Consumer<String> reader) {
        this.pid = pid;
        this.reader = reader;
    }

    void exit(int exitStatus) {
        status.complete(exitStatus);
    }

    @Override
    public long pid() {
        return pid;
    }

    @Override
    public CompletableFuture<Process> onExit() {
        CompletableFuture<Process> exit = status.thenCompose(
                ended -> losesExit ? new CompletableFuture<>() : CompletableFuture.completedFuture(this));
        exitFutures.add(exit);
        return exit;
    }

    @Override
    public boolean isAlive() {
        return !status.isDone();
    }

    @Override
    public OutputStream getOutputStream() {
        return input;
    }

    @Override
    public InputStream getInputStream() {
        return InputStream.nullInputStream();
    }

    @Override
    public InputStream getErrorStream() {
        return InputStream.nullInputStream();
    }

    @Override
    public int waitFor() {
        return status.join();
    }

    @Override
    public int exitValue() {
        return status.join();
    }

    @Override
    public void destroy() {
        exit(143);
    }

    @Override
    public Process destroyForcibly() {
        exit(137);
        return this;
    }
}
