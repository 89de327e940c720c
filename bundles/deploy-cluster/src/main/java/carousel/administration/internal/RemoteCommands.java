package carousel.administration.internal;

import carousel.api.cpg.GroupMember;
import carousel.api.process.DaemonThreads;
import carousel.api.process.ThreadPools;
import carousel.api.process.ThreadStartException;
import carousel.common.group.PeerReply;
import carousel.common.log.Futures;
import carousel.text.command.CommandFailure;
import carousel.text.command.ExitStatus;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.apache.felix.gogo.runtime.CommandNotFoundException;
import org.apache.felix.service.command.CommandProcessor;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Converter;
import org.apache.felix.service.command.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the shell commands that peers send, each in its own session and thread. */
final class RemoteCommands {
    static final int MAX_RUNNING = 8;

    /** The most that one command may write to standard output. Standard error has the same limit. */
    static final int MAX_OUTPUT_BYTES = 256 * 1024;

    private static final Logger LOG = LoggerFactory.getLogger("ADMIN");
    private static final int TIMED_OUT = 124;

    private record CommandId(GroupMember sender, long number) {}

    private record Exit(int status, String message) {}

    private final CommandProcessor processor;
    private final AuthenticatedPeers peers;
    private final Map<CommandId, CompletableFuture<Exit>> running = new ConcurrentHashMap<>();

    RemoteCommands(CommandProcessor processor, AuthenticatedPeers peers) {
        this.processor = processor;
        this.peers = peers;
    }

    void run(GroupMember sender, PeerRequest.Run request, Consumer<PeerReply> reply) {
        if (running.size() >= MAX_RUNNING) {
            reply.accept(PeerReply.failed(MAX_RUNNING + " commands are already running on this node; try again later"));
            return;
        }
        CommandId line = new CommandId(sender, request.number());
        CompletableFuture<Exit> exit = new CompletableFuture<>();
        Capture output = new Capture(exit);
        Capture errors = new Capture(exit);
        CommandSession session = processor.createSession(InputStream.nullInputStream(), output, errors);
        running.put(line, exit);
        Thread thread = DaemonThreads.create("carousel-on", () -> {
            LOG.info("{} runs: {}", peers.describe(sender), withoutArguments(request.line()));
            exit.complete(execute(session, request.line(), output));
        });
        try {
            thread.start();
        } catch (ThreadStartException e) {
            exit.complete(new Exit(1, String.valueOf(e.getMessage())));
        }
        Exit timedOut = new Exit(TIMED_OUT, "interrupted after " + request.timeoutSeconds() + " s");
        Futures.logFailure(
                exit.completeOnTimeout(timedOut, request.timeoutSeconds(), TimeUnit.SECONDS)
                        .thenAcceptAsync(
                                end -> {
                                    running.remove(line);
                                    reply.accept(new PeerReply(
                                            end.status,
                                            ByteBuffer.wrap(output.bytes.toByteArray()),
                                            errors.bytes.toString(StandardCharsets.UTF_8) + end.message));
                                    session.close(); // interrupts the Gogo shell threads that run the command
                                    thread.interrupt();
                                },
                                ThreadPools.shared()),
                LOG,
                "Replying to a remote command");
    }

    /**
     * Returns only the first command name of a command line, for logging. The rest is omitted because it may contain a
     * password.
     */
    static String withoutArguments(String line) {
        String stripped = line.strip();
        String name = stripped.replaceFirst("(?s)[^\\w:.-].*", "");
        return name.equals(stripped) ? name : name + " (the rest of the line is not logged)";
    }

    void cancel(GroupMember sender, long number) {
        CompletableFuture<Exit> exit = running.get(new CommandId(sender, number));
        if (exit != null) {
            exit.complete(new Exit(ExitStatus.INTERRUPTED, "interrupted"));
        }
    }

    void cancelAll(GroupMember sender) {
        running.keySet().forEach(line -> cancel(sender, line.number));
    }

    private static Exit execute(CommandSession session, String line, Capture output) {
        try {
            // The node's shell adds its built-in commands, such as grep. Without it, Gogo runs the line.
            Object result = session.get("shell:eval") instanceof Function shell
                    ? shell.execute(session, List.of(line))
                    : session.execute(line);
            if (result != null) {
                String text = session.format(result, Converter.INSPECT).toString();
                output.write((text.endsWith("\n") ? text : text + "\n").getBytes(StandardCharsets.UTF_8));
            }
            return new Exit(0, "");
        } catch (Exception | LinkageError | StackOverflowError e) {
            int status = switch (e) {
                case CommandFailure failure -> failure.status();
                case IntSupplier own -> own.getAsInt();
                case CommandNotFoundException _ -> ExitStatus.NOT_FOUND;
                default -> ExitStatus.FAILED;
            };
            return new Exit(status, Objects.requireNonNullElse(e.getMessage(), e.toString()));
        }
    }

    /** Collects output, and stops the command when it exceeds the limit. */
    private static final class Capture extends OutputStream {
        final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        private final CompletableFuture<Exit> exit;

        Capture(CompletableFuture<Exit> exit) {
            this.exit = exit;
        }

        @Override
        public void write(int octet) {
            write(new byte[] {(byte) octet}, 0, 1);
        }

        @Override
        public synchronized void write(byte[] source, int offset, int length) {
            int remainingBytes = MAX_OUTPUT_BYTES - bytes.size();
            bytes.write(source, offset, Math.min(length, remainingBytes));
            if (length > remainingBytes) {
                exit.complete(
                        new Exit(ExitStatus.FAILED, "interrupted after " + MAX_OUTPUT_BYTES + " bytes of output"));
            }
        }
    }
}
