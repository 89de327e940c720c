package carousel.shell.internal.server;

import carousel.shell.internal.command.FailureMessages;
import carousel.shell.internal.interpreter.CommandResolver;
import carousel.shell.internal.interpreter.Interpreter;
import carousel.text.ShellFrame;
import carousel.text.command.Caller;
import carousel.text.command.CommandFailure;
import carousel.text.command.ExitStatus;
import carousel.text.command.ToolOutput;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.function.Supplier;
import org.apache.felix.service.command.CommandProcessor;
import org.apache.felix.service.command.CommandSession;
import org.jspecify.annotations.Nullable;

/**
 * Runs the command lines of one connection sequentially on a dedicated thread.
 *
 * <p>Interrupting a command closes the whole Gogo shell session, which interrupts all its threads. The next line gets a
 * new session with the same variables. A plain thread interrupt would be unsafe: it can close the session's output
 * channels permanently, or reach a Gogo job before its thread has started, so that the job never finishes. A command
 * that ignores the interrupt is abandoned, and its output is discarded.
 */
final class CommandRunner implements Runnable {
    /** The number of lines that a client may send without waiting for their results. */
    private static final int MAX_QUEUED_LINES = 64;

    private final CommandProcessor processor;
    private final Supplier<CommandResolver> commands;
    private final FrameWriter writer;
    private final ClientRequests client;
    private final BlockingQueue<String> lines = new ArrayBlockingQueue<>(MAX_QUEUED_LINES);
    private final Object lock = new Object();

    private FrameWriter.FrameStream out;
    private FrameWriter.FrameStream err;
    private volatile CommandSession session;
    private @Nullable Thread executing;

    /**
     * The number of command lines submitted so far. It identifies the line that an interrupt applies to: the oldest
     * unfinished one, even if it has not started.
     */
    private long submittedLines;

    private long finishedLines;
    private long interruptedLine;
    private volatile boolean closed;

    CommandRunner(CommandProcessor processor, Supplier<CommandResolver> commands, FrameWriter writer) {
        this.commands = commands;
        this.processor = processor;
        this.writer = writer;
        this.out = writer.stream(ShellFrame.OUTPUT);
        this.err = writer.stream(ShellFrame.ERROR);
        this.client = new ClientRequests(writer);
        this.session = processor.createSession(InputStream.nullInputStream(), out, err);
        session.put(Caller.CLIENT, client);
    }

    ClientRequests client() {
        return client;
    }

    /** Returns the current session, for tab completion. */
    CommandSession session() {
        return session;
    }

    /** Queues a line. Returns false if the queue is full. */
    boolean submit(String line) {
        synchronized (lock) {
            submittedLines++;
        }
        return lines.offer(line);
    }

    @Override
    public void run() {
        try {
            while (!closed) {
                String line = lines.take();
                int status = execute(line);
                if (!closed) {
                    writer.sendStatus(status);
                }
            }
        } catch (InterruptedException e) {
            // Between two commands, an interrupt can only come from close(), so exit.
            Thread.currentThread().interrupt();
        } finally {
            session.close();
        }
    }

    private int execute(String line) throws InterruptedException {
        synchronized (lock) {
            if (interruptedLine == finishedLines + 1) {
                finishedLines++;
                return ExitStatus.INTERRUPTED;
            }
            executing = Thread.currentThread();
        }
        Throwable failure = null;
        try {
            ToolOutput output = new ToolOutput(
                    new PrintStream(out, false, StandardCharsets.UTF_8),
                    new PrintStream(err, false, StandardCharsets.UTF_8));
            new Interpreter(commands.get()).run(session, line, output);
        } catch (Exception | LinkageError | StackOverflowError | OutOfMemoryError e) {
            failure = e;
        }
        boolean wasInterrupted;
        synchronized (lock) {
            executing = null;
            finishedLines++;
            wasInterrupted = interruptedLine == finishedLines;
            // Clear an interrupt that arrived just after the command had finished.
            Thread.interrupted();
        }
        if (!closed && (wasInterrupted || out.isClosed() || err.isClosed())) {
            renewSession();
        }
        if (wasInterrupted) {
            return ExitStatus.INTERRUPTED;
        }
        return failure == null ? ExitStatus.SUCCESS : report(failure);
    }

    private int report(Throwable failure) throws InterruptedException {
        if (failure instanceof CommandFailure commandFailure) {
            if (!commandFailure.message().isEmpty()) {
                writer.send(ShellFrame.ERROR, commandFailure.message() + "\n");
            }
            return commandFailure.status();
        }
        writer.send(ShellFrame.ERROR, FailureMessages.of(failure) + "\n");
        return ExitStatus.FAILED;
    }

    private void renewSession() {
        CommandSession before = session;
        out.close();
        err.close();
        out = writer.stream(ShellFrame.OUTPUT);
        err = writer.stream(ShellFrame.ERROR);
        CommandSession next = processor.createSession(InputStream.nullInputStream(), out, err);
        if (before.get(null) instanceof Set<?> names) {
            for (Object name : names) {
                next.put(name.toString(), before.get(name.toString()));
            }
        }
        next.put(Caller.CLIENT, client);
        next.currentDir(before.currentDir());
        synchronized (lock) {
            session = next;
        }
        before.close();
    }

    /** Interrupts the line that is running or about to run, if any. */
    void interrupt() {
        synchronized (lock) {
            if (finishedLines == submittedLines) {
                return;
            }
            interruptedLine = finishedLines + 1;
            if (executing != null) {
                session.close();
                executing.interrupt();
            }
        }
    }

    /** Interrupts the running command and closes the session. */
    void close(Thread runner) {
        closed = true;
        interrupt();
        session.close();
        runner.interrupt();
    }
}
