package carousel.common.group;

import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;

/**
 * The result of a request to one peer of a {@link PeerGroup}.
 *
 * @param status 0 on success, like a shell's exit status
 * @param content the requested data
 * @param problem the error message; for a command, its standard error
 */
public record PeerReply(Outcome outcome, int status, ByteBuffer content, String problem) {
    private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    public static final PeerReply DONE = of(EMPTY);

    static final PeerReply LEFT = new PeerReply(Outcome.LEFT, 1, EMPTY, "the node has left");

    /** Unless the peer has replied, the caller cannot know whether the request had an effect. */
    public enum Outcome {
        REPLIED,
        /** The peer or the caller has left the group. */
        LEFT,
        TIMED_OUT
    }

    public PeerReply(int status, ByteBuffer content, String problem) {
        this(Outcome.REPLIED, status, content, problem);
    }

    public static PeerReply of(ByteBuffer content) {
        return new PeerReply(0, content, "");
    }

    public static PeerReply failed(String problem) {
        return new PeerReply(1, EMPTY, problem);
    }

    public static PeerReply ofProblems(Collection<String> problems) {
        return problems.isEmpty() ? DONE : failed(String.join("; ", problems));
    }

    static PeerReply timedOut(Duration timeout) {
        return new PeerReply(Outcome.TIMED_OUT, 1, EMPTY, "no reply within " + timeout.toSeconds() + " s");
    }

    public static PeerReply read(Decoder bytes) {
        return new PeerReply(bytes.getInt(), bytes.getBuffer(), bytes.getString());
    }

    public Encoder write(Encoder out) {
        return out.putInt(status).putBytes(content).putString(problem);
    }

    public boolean isDone() {
        return status == 0;
    }

    public String text() {
        return StandardCharsets.UTF_8.decode(content.duplicate()).toString();
    }
}
