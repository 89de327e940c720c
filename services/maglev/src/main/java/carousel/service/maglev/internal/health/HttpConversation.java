package carousel.service.maglev.internal.health;

import carousel.service.maglev.internal.health.Check.Content;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Sends a GET request, and checks the status and the body of the response. */
final class HttpConversation extends Conversation {
    /** The length of the version and status, as in {@code HTTP/1.1 200}. */
    private static final int STATUS_BYTES = 12;

    private static final int FIRST_FINAL_STATUS = 200;
    private static final String END_OF_HEADERS = "\r\n\r\n";
    private static final Pattern STATUS = Pattern.compile("HTTP/1\\.[01] ([0-9]{3})");
    private static final Pattern CHUNKED = Pattern.compile("(?im)^transfer-encoding:.*chunked");
    private static final Pattern CHUNK_SIZE = Pattern.compile("(?:\r\n)?([0-9a-fA-F]{1,7})[^\r\n]*\r\n");

    private final Content content;
    private final String host;
    private final StringBuilder response = new StringBuilder();
    private int receivedBytes;

    HttpConversation(Check check, InetAddress backend) {
        content = check.content();
        String address = backend.getHostAddress();
        host = content.host().isEmpty()
                ? (backend instanceof Inet6Address ? "[" + address + "]" : address) + ":" + check.port()
                : content.host();
    }

    @Override
    byte[] start() {
        return bytes("GET " + content.path() + " HTTP/1.1\r\nHost: " + host
                + "\r\nUser-Agent: carousel\r\nConnection: close\r\n\r\n");
    }

    @Override
    byte[] receive(byte[] data) {
        response.append(text(data));
        receivedBytes += data.length;
        evaluate();
        if (receivedBytes >= MAX_RESPONSE_BYTES) {
            closed();
        }
        return NOTHING;
    }

    private void evaluate() {
        while (response.length() >= STATUS_BYTES) {
            Matcher line = STATUS.matcher(response);
            if (!line.lookingAt()) {
                conclude(CheckResult.failed("the response is not HTTP"));
                return;
            }
            int status = Integer.parseInt(line.group(1));
            int headersEnd = response.indexOf(END_OF_HEADERS);
            if (status >= FIRST_FINAL_STATUS) {
                evaluate(status, headersEnd);
                return;
            }
            if (headersEnd < 0) {
                return;
            }
            response.delete(0, headersEnd + END_OF_HEADERS.length()); // an interim response, such as 103
        }
    }

    private void evaluate(int status, int headersEnd) {
        if (!content.statuses().contains(status)) {
            conclude(CheckResult.failed("HTTP status " + status));
        } else if (content.expect().isEmpty()
                || (headersEnd >= 0 && body(headersEnd).contains(content.expect()))) {
            conclude(CheckResult.PASSED);
        }
    }

    /** Returns the part of the body that has arrived, without the framing of chunks. */
    private String body(int headersEnd) {
        String framed = response.substring(headersEnd + END_OF_HEADERS.length());
        if (!CHUNKED.matcher(response).region(0, headersEnd).find()) {
            return framed;
        }
        StringBuilder body = new StringBuilder();
        Matcher size = CHUNK_SIZE.matcher(framed);
        int at = 0;
        while (size.region(at, framed.length()).lookingAt()) {
            at = Math.min(framed.length(), size.end() + Integer.parseInt(size.group(1), 16));
            body.append(framed, size.end(), at);
        }
        return body.toString();
    }

    @Override
    String missing() {
        return response.length() < STATUS_BYTES ? "no HTTP response" : "the body lacks the expected content";
    }
}
