package carousel.itest.verify;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HexFormat;

/** Reads typed fields of a recording. A missing field or a wrong type causes a {@link Mismatch}. */
final class JsonFields {
    private JsonFields() {}

    static JsonNode field(JsonNode object, String name, int datagram) {
        JsonNode value = object.get(name);
        if (value == null || value.isNull()) {
            throw new Mismatch(datagram, "the field \"" + name + "\" is missing");
        }
        return value;
    }

    static int number(JsonNode object, String name, int datagram) {
        JsonNode value = field(object, name, datagram);
        if (!value.canConvertToInt()) {
            throw new Mismatch(datagram, "\"" + name + "\" is not a number");
        }
        return value.intValue();
    }

    static String text(JsonNode object, String name, int datagram) {
        JsonNode value = field(object, name, datagram);
        if (!value.isTextual()) {
            throw new Mismatch(datagram, "\"" + name + "\" is not a string");
        }
        return value.textValue();
    }

    static byte[] hex(JsonNode object, String name, int datagram) {
        try {
            return HexFormat.of().parseHex(text(object, name, datagram));
        } catch (IllegalArgumentException e) {
            throw new Mismatch(datagram, "\"" + name + "\" is not made of pairs of hexadecimal digits");
        }
    }
}
