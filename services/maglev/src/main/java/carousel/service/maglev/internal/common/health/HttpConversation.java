package carousel.service.maglev.internal.common.health;

import carousel.service.maglev.internal.common.health.Check.Content;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Sends a GET request, and checks the status and the body of the response. */
final class HttpConversation extends Conversation {
    /** The length of the version and status, as in {@code HTTP/1.1 200}. */
    private static final int STATUS_BYTES = 12;

    private static final int FIRST_FINAL_STATUS = 200;

    /** The beginning of a line shows all that the check needs. */
    private static final int MAX_LINE_LENGTH = 128;

    private static final Pattern STATUS = Pattern.compile("HTTP/1\\.[01] ([0-9]{3})");
    private static final Pattern CHUNKED = Pattern.compile("(?i)transfer-encoding:.*chunked");
    private static final Pattern CHUNK_SIZE = Pattern.compile("[0-9a-fA-F]{1,7}");

    /** The part of the response to which the next byte belongs. */
    private enum Part {
        STATUS,
        /** The headers of an interim response, such as 103. */
        INTERIM_HEADERS,
        HEADERS,
        CHUNK_SIZE,
        BODY
    }

    private final Content content;
    private final String host;
    private final StreamSearch search;
    private final StringBuilder line = new StringBuilder();
    private Part part = Part.STATUS;
    private boolean isChunked;
    private int remainingBodyBytes;
    private int receivedBytes;

    HttpConversation(Check check, InetAddress backend) {
        content = check.content();
        search = new StreamSearch(content.expect());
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
        String text = text(data);
        for (int at = 0; at < text.length() && result() == null; ) {
            if (part == Part.BODY) {
                int end = at + Math.min(remainingBodyBytes, text.length() - at);
                readBody(text.substring(at, end));
                at = end;
            } else {
                readCharacter(text.charAt(at++));
            }
        }
        receivedBytes += data.length;
        if (receivedBytes >= MAX_RESPONSE_BYTES) {
            closed();
        }
        return NOTHING;
    }

    private void readCharacter(char next) {
        if (next == '\n' && part != Part.STATUS) {
            readLine(line.toString().strip());
            line.setLength(0);
        } else if (line.length() < MAX_LINE_LENGTH) {
            line.append(next);
            if (part == Part.STATUS && line.length() == STATUS_BYTES) {
                readStatus();
            }
        }
    }

    /** Leaves the line in place, so that its end does not look like the empty line after the headers. */
    private void readStatus() {
        Matcher matcher = STATUS.matcher(line);
        if (!matcher.matches()) {
            conclude(CheckResult.failed("the response is not HTTP"));
            return;
        }
        int status = Integer.parseInt(matcher.group(1));
        part = status < FIRST_FINAL_STATUS ? Part.INTERIM_HEADERS : Part.HEADERS;
        if (part == Part.HEADERS && !content.statuses().contains(status)) {
            conclude(CheckResult.failed("HTTP status " + status));
        } else if (part == Part.HEADERS && content.expect().isEmpty()) {
            conclude(CheckResult.PASSED);
        }
    }

    private void readLine(String text) {
        if (part == Part.INTERIM_HEADERS && text.isEmpty()) {
            part = Part.STATUS;
        } else if (part == Part.HEADERS && text.isEmpty()) {
            part = isChunked ? Part.CHUNK_SIZE : Part.BODY;
            remainingBodyBytes = Integer.MAX_VALUE;
        } else if (part == Part.HEADERS) {
            isChunked |= CHUNKED.matcher(text).lookingAt();
        } else if (part == Part.CHUNK_SIZE && !text.isEmpty()) { // An empty line ends the previous chunk.
            Matcher size = CHUNK_SIZE.matcher(text);
            remainingBodyBytes = size.lookingAt() ? Integer.parseInt(size.group(), 16) : 0;
            part = Part.BODY;
            if (remainingBodyBytes == 0) {
                closed();
            }
        }
    }

    private void readBody(String text) {
        if (search.findsIn(text)) {
            conclude(CheckResult.PASSED);
        }
        remainingBodyBytes -= text.length();
        if (remainingBodyBytes == 0) {
            part = Part.CHUNK_SIZE;
        }
    }

    @Override
    String missing() {
        return part == Part.STATUS ? "no HTTP response" : "the body lacks the expected content";
    }
}
