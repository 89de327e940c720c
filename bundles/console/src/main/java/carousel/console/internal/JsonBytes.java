package carousel.console.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.Gson;
import java.util.Objects;

/** Records as they travel to browsers and to other nodes. */
final class JsonBytes {
    private static final Gson GSON = new Gson();
    private static final int BAD_REQUEST = 400;

    private JsonBytes() {}

    /** One line. */
    static byte[] of(Object value) {
        return GSON.toJson(value).getBytes(UTF_8);
    }

    /** A member that is missing becomes null, so records that others send check theirs. */
    static <T> T read(byte[] json, Class<T> type) {
        try {
            return Objects.requireNonNull(GSON.fromJson(new String(json, UTF_8), type));
        } catch (RuntimeException e) {
            throw new Refusal(BAD_REQUEST, "Expected JSON with all members of " + type.getSimpleName() + ".");
        }
    }
}
