package carousel.service.maglev.internal.common.health;

import carousel.service.maglev.internal.common.health.Check.Content;
import java.nio.ByteBuffer;
import java.util.List;

/** Sends a DNS query (RFC 1035), and requires a response without an error code. */
final class DnsConversation extends Conversation {
    private static final int HEADER_BYTES = 12;
    private static final int MAX_QUERY_BYTES = 512;
    private static final short RECURSION_DESIRED = 0x0100;
    private static final int IS_RESPONSE = 0x8000;
    private static final short CLASS_INTERNET = 1;
    private static final List<String> CODES =
            List.of("NOERROR", "FORMERR", "SERVFAIL", "NXDOMAIN", "NOTIMP", "REFUSED");

    private final Content content;
    private final short id;

    DnsConversation(Content content, short id) {
        this.content = content;
        this.id = id;
    }

    @Override
    byte[] start() {
        ByteBuffer query = ByteBuffer.allocate(MAX_QUERY_BYTES)
                .putShort(id)
                .putShort(RECURSION_DESIRED)
                .putShort((short) 1)
                .position(HEADER_BYTES);
        for (String label : content.query().split("\\.", -1)) {
            if (!label.isEmpty()) {
                query.put((byte) label.length()).put(bytes(label));
            }
        }
        query.put((byte) 0).putShort((short) content.queryType()).putShort(CLASS_INTERNET);
        return written(query);
    }

    @Override
    byte[] receive(byte[] data) {
        ByteBuffer response = ByteBuffer.wrap(data);
        if (data.length < HEADER_BYTES || response.getShort(0) != id || (response.getShort(2) & IS_RESPONSE) == 0) {
            conclude(CheckResult.failed("the response is not DNS"));
            return NOTHING;
        }
        int code = response.getShort(2) & 0xf;
        conclude(
                code == 0
                        ? CheckResult.PASSED
                        : CheckResult.failed(
                                "DNS error " + (code < CODES.size() ? CODES.get(code) : Integer.toString(code))));
        return NOTHING;
    }

    @Override
    String missing() {
        return "no DNS response";
    }
}
