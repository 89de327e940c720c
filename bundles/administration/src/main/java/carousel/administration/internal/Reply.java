package carousel.administration.internal;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collection;

/**
 * A node's reply to a request.
 *
 * @param status 0 on success, like a shell's exit status
 * @param content the requested data
 * @param problem the error message; for a command, its standard error
 */
record Reply(int status, ByteBuffer content, String problem) {
    static final Reply DONE = of(ByteBuffer.allocate(0));

    static Reply of(ByteBuffer content) {
        return new Reply(0, content, "");
    }

    static Reply failed(String problem) {
        return new Reply(1, ByteBuffer.allocate(0), problem);
    }

    static Reply ofProblems(Collection<String> problems) {
        return problems.isEmpty() ? DONE : failed(String.join("; ", problems));
    }

    static Reply read(ByteBuffer bytes) {
        return new Reply(bytes.getInt(), Wire.bytes(bytes), Wire.text(bytes));
    }

    Wire write(Wire wire) {
        return wire.put(status).put(content).put(problem);
    }

    boolean isDone() {
        return status == 0;
    }

    String text() {
        return StandardCharsets.UTF_8.decode(content.duplicate()).toString();
    }
}
