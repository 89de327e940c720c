package carousel.itest.verify;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One datagram as stored in a recording. */
final class RecordedDatagram {
    /** Indicates that the recording does not specify the datagram's crypto slot. */
    static final int UNKNOWN_SLOT = -1;

    /** Its number in the capture. */
    final int number;

    final boolean isFromA;
    final int link;
    final int lengthBytes;

    /** Its bytes; only the first of them when {@link #isCut}. */
    final byte[] bytes;

    final boolean isCut;

    /** The header fields, or null if the receiver cannot read the datagram. */
    final @Nullable JsonNode decoded;

    final int slot;
    final boolean isDropped;

    private final JsonNode json;

    /** Reads a datagram, or throws {@link Mismatch} if it is invalid. */
    RecordedDatagram(JsonNode json) {
        this.json = json;
        number = JsonFields.number(json, "n", Mismatch.WHOLE_FILE);
        String direction = JsonFields.text(json, "dir", number);
        isFromA = direction.equals("A>B");
        if (!isFromA && !direction.equals("B>A")) {
            throw new Mismatch(number, "\"dir\" is " + direction + ", expected A>B or B>A");
        }
        link = json.path("link").asInt(0);
        lengthBytes = JsonFields.number(json, "len", number);
        isCut = json.path("cut").asBoolean();
        byte[] given = JsonFields.hex(json, "hex", number);
        bytes = json.has("zeros")
                ? Arrays.copyOf(given, given.length + JsonFields.number(json, "zeros", number))
                : given;
        if (isCut ? bytes.length > lengthBytes : bytes.length != lengthBytes) {
            throw new Mismatch(number, "the datagram has " + bytes.length + " bytes, but \"len\" is " + lengthBytes);
        }
        JsonNode fields = json.get("decoded");
        decoded = fields == null || fields.isNull() ? null : fields;
        slot = json.path("crypto_slot").asInt(UNKNOWN_SLOT);
        isDropped = json.path("dropped_by_relay").asBoolean();
    }

    /** Returns the length before encryption, or -1 if it is not recorded. */
    int plainBytes() {
        return json.path("plain_len").asInt(-1);
    }

    /** Returns the hash of the complete bytes of a truncated datagram. */
    String sha256() {
        return JsonFields.text(json, "sha256", number);
    }

    /** Returns the number of the datagram of which this one is a prefix, or -1. */
    int prefixOf() {
        return json.path("prefix_of").asInt(-1);
    }

    /** What libknet delivered when it got this datagram, of a recording of a scripted peer. */
    List<JsonNode> delivers() {
        List<JsonNode> delivers = new ArrayList<>();
        JsonFields.field(json, "delivers", number).forEach(delivers::add);
        return delivers;
    }

    boolean isOfType(String type) {
        return decoded != null && decoded.path("type").asText().equals(type);
    }

    /** A numeric header field. */
    int field(String name) {
        if (decoded == null) {
            throw new Mismatch(number, "the field \"decoded\" is missing");
        }
        return JsonFields.number(decoded, name, number);
    }
}
