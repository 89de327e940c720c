package carousel.shell.internal.server;

import carousel.api.process.DaemonThreads;
import carousel.shell.internal.interpreter.CommandResolver;
import carousel.text.ShellFrame;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.function.Supplier;
import org.apache.felix.service.command.CommandProcessor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves one client of the shell server. Its thread reads frames; two more threads run commands and write frames. */
final class ShellClientHandler implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger("MAIN");

    private final SocketChannel channel;
    private final Supplier<String> hello;
    private final Completer completer;
    private final FrameWriter writer;
    private final CommandRunner runner;

    ShellClientHandler(
            SocketChannel channel,
            CommandProcessor processor,
            Supplier<CommandResolver> commands,
            Completer completer,
            Supplier<String> hello) {
        this.channel = channel;
        this.hello = hello;
        this.completer = completer;
        this.writer = new FrameWriter(channel);
        this.runner = new CommandRunner(processor, commands, writer);
    }

    @Override
    public void run() {
        Thread writing = DaemonThreads.start("carousel-shell-writer", writer);
        Thread running = DaemonThreads.create("carousel-shell-runner", runner);
        try {
            running.start();
            writer.send(ShellFrame.HELLO, hello.get());
            while (true) {
                handle(ShellFrame.read(channel));
            }
        } catch (IOException e) {
            LOG.debug("A shell connection was closed: {}", e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            // Stop the writer first: a command that is blocked on it would not notice that it must stop.
            writer.stop();
            runner.close(running);
            close();
            writing.interrupt();
        }
    }

    private void handle(ShellFrame frame) throws IOException, InterruptedException {
        ByteBuffer content = frame.payload();
        switch (frame.type()) {
            case ShellFrame.EXECUTE -> {
                if (!runner.submit(frame.text())) {
                    throw new IOException("the client sent too many command lines without waiting for results");
                }
            }
            case ShellFrame.COMPLETE -> {
                if (content.remaining() < Integer.BYTES) {
                    throw new IOException("the completion request has no cursor position");
                }
                int cursor = content.getInt();
                List<String> candidates = completer.complete(frame.text(), cursor, runner.session());
                writer.send(ShellFrame.CANDIDATES, String.join("\n", candidates));
            }
            case ShellFrame.ACCEPT, ShellFrame.DECLINE -> runner.client().receive(frame);
            case ShellFrame.INTERRUPT -> runner.interrupt();
            default -> throw new IOException("unknown frame type " + frame.type());
        }
    }

    /** Closes the connection. May be called from any thread. */
    void close() {
        try {
            channel.close();
        } catch (IOException e) {
            LOG.debug("Cannot close a shell connection: {}", e.getMessage());
        }
    }
}
