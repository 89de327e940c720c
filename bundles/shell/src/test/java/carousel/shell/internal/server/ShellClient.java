package carousel.shell.internal.server;

import carousel.text.ShellFrame;
import java.io.EOFException;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/** A shell client that can send arbitrary frames, including invalid ones. */
final class ShellClient implements AutoCloseable {
    record Outcome(int status, String output, String error) {}

    private final SocketChannel channel;

    ShellClient(Path socket) throws IOException {
        channel = SocketChannel.open(StandardProtocolFamily.UNIX);
        channel.connect(UnixDomainSocketAddress.of(socket));
    }

    void send(char type, byte[] content) throws IOException {
        ByteBuffer frame = ByteBuffer.allocate(5 + content.length);
        frame.put((byte) type).putInt(content.length).put(content).flip();
        write(frame);
    }

    void send(char type, String content) throws IOException {
        send(type, content.getBytes(StandardCharsets.UTF_8));
    }

    void write(ByteBuffer bytes) throws IOException {
        while (bytes.hasRemaining()) {
            channel.write(bytes);
        }
    }

    /** Returns the next frame's type followed by its text, or "end" if the server has closed the connection. */
    String next() throws IOException {
        try {
            ShellFrame frame = ShellFrame.read(channel);
            return frame.type() + frame.text();
        } catch (EOFException e) {
            return "end";
        }
    }

    /** Reads until the status of a command. */
    Outcome outcome() throws IOException {
        StringBuilder output = new StringBuilder();
        StringBuilder error = new StringBuilder();
        while (true) {
            ShellFrame frame = ShellFrame.read(channel);
            switch (frame.type()) {
                case 'O' -> output.append(frame.text());
                case 'E' -> error.append(frame.text());
                case 'S' -> {
                    return new Outcome(frame.number(), output.toString(), error.toString());
                }
                case 'H' -> {}
                default -> throw new IOException("unexpected frame " + frame.type());
            }
        }
    }

    Outcome execute(String line) throws IOException {
        send('X', line);
        return outcome();
    }

    List<String> complete(String line, int cursor) throws IOException {
        byte[] text = line.getBytes(StandardCharsets.UTF_8);
        send('C', ByteBuffer.allocate(4 + text.length).putInt(cursor).put(text).array());
        String answer = next();
        if (answer.charAt(0) != 'L') {
            throw new IOException("unexpected answer " + answer);
        }
        return answer.length() == 1 ? List.of() : List.of(answer.substring(1).split("\n", -1));
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
