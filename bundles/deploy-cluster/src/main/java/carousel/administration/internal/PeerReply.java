package carousel.administration.internal;

import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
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
record PeerReply(int status, ByteBuffer content, String problem) {
    static final PeerReply DONE = of(ByteBuffer.allocate(0));

    static PeerReply of(ByteBuffer content) {
        return new PeerReply(0, content, "");
    }

    static PeerReply failed(String problem) {
        return new PeerReply(1, ByteBuffer.allocate(0), problem);
    }

    static PeerReply ofProblems(Collection<String> problems) {
        return problems.isEmpty() ? DONE : failed(String.join("; ", problems));
    }

    static PeerReply read(Decoder bytes) {
        return new PeerReply(bytes.getInt(), bytes.getBuffer(), bytes.getString());
    }

    Encoder write(Encoder out) {
        return out.putInt(status).putBytes(content).putString(problem);
    }

    boolean isDone() {
        return status == 0;
    }

    String text() {
        return StandardCharsets.UTF_8.decode(content.duplicate()).toString();
    }
}
