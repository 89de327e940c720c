package carousel.console.internal.support;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import java.util.Objects;

/** Converts records to and from the JSON that is exchanged with browsers and other nodes. */
public final class JsonBytes {
    private static final Gson GSON = new Gson();
    private static final int BAD_REQUEST = 400;

    private JsonBytes() {}

    /** Encodes a value on one line. */
    public static byte[] of(Object value) {
        return GSON.toJson(value).getBytes(UTF_8);
    }

    /**
     * Decodes a record. Missing members become null, so records received from outside must validate their components.
     */
    public static <T> T read(byte[] json, Class<T> type) {
        try {
            return Objects.requireNonNull(GSON.fromJson(new String(json, UTF_8), type));
        } catch (RuntimeException e) {
            throw new ConsoleException(BAD_REQUEST, "Invalid JSON: expected a complete " + type.getSimpleName() + ".");
        }
    }
}
