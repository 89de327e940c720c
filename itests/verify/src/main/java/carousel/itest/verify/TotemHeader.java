package carousel.itest.verify;

import carousel.knet.internal.wire.Data;
import com.fasterxml.jackson.databind.JsonNode;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Objects;

/** Checks the Totem header at the start of the payloads between two daemons (knet-wire 8.2). */
final class TotemHeader {
    private static final int VERSION_OFFSET = 2;
    private static final int TYPE_OFFSET = 3;
    private static final int NODE_OFFSET = 5;
    private static final int TARGET_OFFSET = 9;

    private TotemHeader() {}

    /** Compares the header with the recorded fields, if any. A message without a target is a broadcast. */
    static void check(RecordedMessage message, byte[] content) {
        JsonNode totem =
                Objects.requireNonNull(message.first().datagram().decoded).path("totem");
        if (totem.isMissingNode()) {
            return;
        }
        int datagram = message.first().number();
        ByteBuffer header = ByteBuffer.wrap(content).order(ByteOrder.LITTLE_ENDIAN);
        Mismatch.requireEqual(
                datagram,
                "totem magic",
                JsonFields.text(totem, "magic", datagram),
                String.format("%04x", header.getShort(0) & 0xffff));
        check(datagram, totem, "version", header.get(VERSION_OFFSET));
        check(datagram, totem, "type", header.get(TYPE_OFFSET));
        check(datagram, totem, "nodeid", header.getInt(NODE_OFFSET));
        check(datagram, totem, "target_nodeid", header.getInt(TARGET_OFFSET));
        check(datagram, totem, "length", content.length);
        ByteBuffer data = message.header();
        Mismatch.requireEqual(datagram, "bcast", Data.isBroadcast(data, 0), header.getInt(TARGET_OFFSET) == 0);
    }

    private static void check(int datagram, JsonNode totem, String name, int own) {
        Mismatch.requireEqual(datagram, "totem " + name, JsonFields.number(totem, name, datagram), own);
    }
}
