package carousel.service.maglev.internal.common.health;

import carousel.service.maglev.internal.common.health.Check.Content;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** The application protocol of one health check, independent of how its bytes are sent. Not thread-safe. */
abstract class Conversation {
    static final byte[] NOTHING = {};

    /** The length of a response that is searched for the expected bytes. */
    static final int MAX_RESPONSE_BYTES = 65_536;

    private @Nullable CheckResult result;

    static Conversation of(Check check, InetAddress backend) throws IOException {
        Content content = check.content();
        return switch (check.type()) {
            case HTTP -> new HttpConversation(check, backend);
            case HTTPS -> new TlsConversation(check, backend, new HttpConversation(check, backend));
            case DNS ->
                new DnsConversation(content, (short) ThreadLocalRandom.current().nextInt());
            case TCP -> new PayloadConversation(content, true);
            case UDP, ICMP, COMMAND -> new PayloadConversation(content, false);
        };
    }

    /** Returns the bytes to send when the connection is established. */
    abstract byte[] start() throws IOException;

    /** Takes a datagram or the next bytes of a stream, and returns the bytes to send in response. */
    abstract byte[] receive(byte[] data) throws IOException;

    /** Returns why the check has failed if no more bytes arrive. */
    abstract String missing();

    /** Returns the result, or null while it is open. */
    final @Nullable CheckResult result() {
        return result;
    }

    /** Sets the result. Only the first call has an effect. */
    final void conclude(@Nullable CheckResult newResult) {
        if (result == null) {
            result = newResult;
        }
    }

    /** Handles the end of the stream. */
    final void closed() {
        conclude(CheckResult.failed(missing()));
    }

    /** Returns the bytes before the buffer's position. */
    static byte[] written(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.position()];
        buffer.get(0, bytes);
        return bytes;
    }

    static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }
}
