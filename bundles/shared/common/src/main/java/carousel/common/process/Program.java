package carousel.common.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import carousel.api.process.ChildProcesses;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs a program to completion, without a shell and always with a timeout.
 *
 * <p>By default, the input is empty, and standard output and standard error are captured together through a pipe. The
 * pipe closes when the program exits, so a background process that writes to it later gets SIGPIPE. For scripts that
 * may start such a process, use {@link #discardOutput} or {@link #outputTo}.
 *
 * <p>Instances are not thread-safe and must not be used on the event loop.
 */
public final class Program {
    private static final int DEFAULT_MAX_OUTPUT_BYTES = 1 << 20;
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int NOT_EXECUTABLE_STATUS = 126;
    private static final int NOT_FOUND_STATUS = 127;

    /**
     * The result of a run.
     *
     * @param status the exit status, or -1 after a timeout
     * @param output the start of the captured output, decoded as UTF-8
     * @param timedOut whether the program and its descendants were killed because the timeout expired
     */
    public record Result(int status, String output, boolean timedOut) {
        public boolean succeeded() {
            return status == 0;
        }
    }

    /** The result of a program that was run as a check. */
    public enum Outcome {
        /** The program exited with status 0. */
        PASSED,
        /** The program exited with another status, or timed out. */
        FAILED,
        /** The node could not run the program, so the state of the checked thing is unknown. */
        NOT_RUN
    }

    /**
     * The result of {@link #check}.
     *
     * @param reason why the check did not pass, such as {@code exited with status 1}; empty if it passed
     */
    public record Verdict(Outcome outcome, String reason) {}

    private final ProcessBuilder builder;
    private @Nullable String input;
    private int maxOutputBytes = DEFAULT_MAX_OUTPUT_BYTES;

    private Program(ProcessBuilder builder) {
        this.builder = builder.redirectInput(new File("/dev/null"))
                .redirectOutput(Redirect.PIPE)
                .redirectError(Redirect.DISCARD)
                .redirectErrorStream(true);
    }

    /** Prepares a command with the signals and the environment of {@link ChildProcesses#builder}. */
    public static Program of(List<String> command) {
        return new Program(ChildProcesses.builder(command));
    }

    /** Takes over a builder with its command, directory and environment. Its redirections are replaced. */
    public static Program of(ProcessBuilder builder) {
        return new Program(builder);
    }

    /** Adds environment variables. */
    public Program environment(Map<String, String> variables) {
        builder.environment().putAll(variables);
        return this;
    }

    /** Sets the standard input, which is passed as UTF-8 in a temporary file that only this user can read. */
    public Program input(String text) {
        input = text;
        return this;
    }

    /** Sets how much output is captured; the rest is read and dropped. The default is 1 MiB. */
    public Program maxOutputBytes(int bytes) {
        maxOutputBytes = bytes;
        return this;
    }

    /** Discards standard error instead of merging it with standard output. */
    public Program discardErrors() {
        builder.redirectErrorStream(false);
        return this;
    }

    /** Sends the output to {@code /dev/null} instead of capturing it. */
    public Program discardOutput() {
        builder.redirectOutput(Redirect.DISCARD);
        return this;
    }

    /** Writes all output to a file instead of capturing it. */
    public Program outputTo(Path file) {
        builder.redirectOutput(file.toFile());
        return this;
    }

    /**
     * Runs the program and blocks until it exits or the timeout expires. Does not wait for its background processes.
     *
     * @throws IOException if the program cannot be started, or its input or output fails
     * @throws InterruptedException after killing the program and its descendants
     */
    public Result run(Duration timeout) throws IOException, InterruptedException {
        Process process = start();
        long deadline = System.nanoTime() + timeout.toNanos();
        ByteArrayOutputStream output = new ByteArrayOutputStream();
        // The JDK closes the pipe when the program exits. Closing it earlier could kill the program with SIGPIPE
        // before its descendants are listed.
        InputStream pipe = process.getInputStream();
        try {
            boolean exited = builder.redirectOutput().equals(Redirect.PIPE)
                    ? capture(process, pipe, output, deadline)
                    : process.waitFor(timeout.toNanos(), TimeUnit.NANOSECONDS);
            return new Result(exited ? process.exitValue() : -1, output.toString(UTF_8), !exited);
        } finally {
            ChildProcesses.waitOrKill(process, 0);
        }
    }

    /**
     * Runs the program like {@link #run}, and tells a failed check from one that the node could not run. A check was not
     * run if it could not be started, or if it exited with status 126 or 127. Shells and wrappers such as {@code env}
     * and {@code setsid} use these for a command that they cannot execute.
     *
     * @throws InterruptedException after killing the program and its descendants
     */
    public Verdict check(Duration timeout) throws InterruptedException {
        Result result;
        try {
            result = run(timeout);
        } catch (IOException e) {
            return new Verdict(Outcome.NOT_RUN, "could not be started: " + e.getMessage());
        }
        if (result.timedOut()) {
            return new Verdict(Outcome.FAILED, "did not exit within " + timeout.toMillis() + " ms and was killed");
        }
        String exit = "exited with status " + result.status();
        return switch (result.status()) {
            case 0 -> new Verdict(Outcome.PASSED, "");
            case NOT_EXECUTABLE_STATUS -> new Verdict(Outcome.NOT_RUN, exit + " (command not executable)");
            case NOT_FOUND_STATUS -> new Verdict(Outcome.NOT_RUN, exit + " (command not found)");
            default -> new Verdict(Outcome.FAILED, exit);
        };
    }

    private Process start() throws IOException {
        if (input == null) {
            return ChildProcesses.start(builder);
        }
        // Writing to a pipe would block if the program does not read it.
        Path file = Files.createTempFile("carousel", ".input");
        try {
            Files.writeString(file, input);
            return ChildProcesses.start(builder.redirectInput(file.toFile()));
        } finally {
            Files.deleteIfExists(file);
        }
    }

    /**
     * Polls the pipe, because a blocking read has no timeout and would also wait for background processes.
     *
     * @return whether the program exited before the deadline
     */
    private boolean capture(Process process, InputStream pipe, ByteArrayOutputStream output, long deadline)
            throws IOException, InterruptedException {
        while (process.isAlive()) {
            long remainingNanos = deadline - System.nanoTime();
            if (remainingNanos <= 0) {
                return false;
            }
            boolean hadOutput = readAvailable(pipe, output);
            process.waitFor(hadOutput ? 0 : Math.min(remainingNanos, POLL_NANOS), TimeUnit.NANOSECONDS);
        }
        // Everything that the program wrote is buffered by now.
        readAvailable(pipe, output);
        return true;
    }

    private boolean readAvailable(InputStream pipe, ByteArrayOutputStream output) throws IOException {
        byte[] bytes = pipe.readNBytes(pipe.available());
        output.write(bytes, 0, Math.min(bytes.length, maxOutputBytes - output.size()));
        return bytes.length > 0;
    }
}
