package carousel.launcher.shell;

import carousel.text.ShellFrame;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A connection to the shell of a running node. Not thread-safe, except for {@link #interrupt} and {@link #close}. */
public final class ShellConnection implements AutoCloseable {
    private final SocketChannel channel;
    private final String version;
    private final String nodeName;
    private @Nullable Dialogue dialogue;

    private ShellConnection(SocketChannel channel) throws IOException {
        this.channel = channel;
        ShellFrame hello = receive();
        String text = hello.text();
        List<String> lines = List.of(text.split("\n", 0));
        if (hello.type() != ShellFrame.HELLO || text.isBlank()) {
            throw new IOException("the server on this socket is not a Carousel shell");
        }
        this.version = lines.get(0);
        this.nodeName = lines.size() > 1 ? lines.get(1) : "node";
    }

    /**
     * Connects to the node that uses a state directory.
     *
     * @throws NodeAbsentException if no node is running there
     * @throws IOException if the node belongs to another user, or the connection fails
     */
    public static ShellConnection open(Path state) throws IOException, NodeAbsentException {
        Path socket;
        try {
            socket = Path.of(Files.readString(state.resolve("shell.address")).strip());
        } catch (NoSuchFileException e) {
            socket = state.resolve("shell.sock"); // A full disk may have prevented writing shell.address.
            if (!Files.exists(socket)) {
                throw new NodeAbsentException(
                        "no node with a shell is running in " + state + "; " + RunningNodes.startAdvice());
            }
        } catch (AccessDeniedException e) {
            throw new IOException(
                    "the node in " + state + " belongs to " + Files.getOwner(state)
                            + "; run the command as that user or with sudo",
                    e);
        }
        SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            channel.connect(UnixDomainSocketAddress.of(socket));
        } catch (IOException e) {
            channel.close();
            throw new NodeAbsentException(
                    "cannot connect to the shell of the node in " + state + ": " + e.getMessage(), e);
        }
        try {
            return new ShellConnection(channel);
        } catch (IOException e) {
            channel.close();
            throw e;
        }
    }

    /** Returns the node's product name and version, such as {@code carousel 0.1.0}. */
    public String version() {
        return version;
    }

    /** Returns the node's name. */
    public String nodeName() {
        return nodeName;
    }

    /** Lets the following commands ask questions and run the editor. */
    void offer(Dialogue newDialogue) throws IOException {
        dialogue = newDialogue;
        execute(newDialogue.variables(), OutputStream.nullOutputStream(), System.err);
    }

    /**
     * Runs a command line and forwards its output as it arrives. Blocks until the command has finished.
     *
     * @return the exit status: 0 for success, 1 for failure, 127 if the command is unknown, 130 if it was interrupted
     */
    public int execute(String line, OutputStream output, OutputStream errors) throws IOException {
        int status = -1;
        try {
            status = exchange(line, output, errors);
            return status;
        } finally {
            if (dialogue != null) {
                dialogue.finish(status == 0 && !line.contains("--dry-run"), errors);
            }
        }
    }

    private int exchange(String line, OutputStream output, OutputStream errors) throws IOException {
        send(ShellFrame.ofText(ShellFrame.EXECUTE, line));
        while (true) {
            ShellFrame frame = receive();
            switch (frame.type()) {
                case ShellFrame.OUTPUT -> print(frame, output);
                case ShellFrame.ERROR -> print(frame, errors);
                case ShellFrame.CONFIRM, ShellFrame.EDIT -> {
                    if (dialogue == null) {
                        throw unexpected(frame);
                    }
                    send(dialogue.respond(frame, errors));
                }
                case ShellFrame.STATUS -> {
                    return frame.number();
                }
                default -> throw unexpected(frame);
            }
        }
    }

    /** Returns the completion candidates at the cursor. */
    public List<String> complete(String line, int cursor) throws IOException {
        send(ShellFrame.completion(line, cursor));
        ShellFrame frame = receive();
        if (frame.type() != ShellFrame.CANDIDATES) {
            throw unexpected(frame);
        }
        return frame.text().lines().filter(candidate -> !candidate.isEmpty()).toList();
    }

    /** Interrupts the running command, if any. */
    public void interrupt() throws IOException {
        send(new ShellFrame(ShellFrame.INTERRUPT, ByteBuffer.allocate(0)));
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }

    private ShellFrame receive() throws IOException {
        try {
            return ShellFrame.read(channel);
        } catch (EOFException e) {
            throw new IOException("the node closed the connection", e);
        }
    }

    private synchronized void send(ShellFrame frame) throws IOException {
        frame.write(channel);
    }

    private static void print(ShellFrame frame, OutputStream stream) throws IOException {
        ByteBuffer bytes = frame.payload();
        stream.write(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining());
        stream.flush();
    }

    private static IOException unexpected(ShellFrame frame) {
        return new IOException("the node's shell sent a frame of the unexpected type " + frame.type());
    }
}
