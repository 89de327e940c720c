package carousel.console.internal.support;

import static java.nio.charset.StandardCharsets.UTF_8;

import carousel.api.internal.maglev.Backend;
import carousel.api.internal.maglev.BalancerStatus;
import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonElement;
import com.google.gson.TypeAdapter;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonWriter;
import java.io.IOException;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Supplier;

/** Converts records to and from the JSON that is exchanged with browsers and other nodes. */
public final class JsonBytes {
    private static final Gson GSON = builder().create();
    private static final Gson WITH_NULLS = builder().serializeNulls().create();

    private static final int MAX_BYTES = 4 << 20;
    private static final int BAD_REQUEST = 400;

    private JsonBytes() {}

    /** The page expects the states of the load balancer in lower case. */
    private static GsonBuilder builder() {
        return new GsonBuilder()
                .registerTypeAdapter(Backend.State.class, lowerCase(Backend.State.class))
                .registerTypeAdapter(BalancerStatus.AdminState.class, lowerCase(BalancerStatus.AdminState.class))
                .registerTypeAdapter(BalancerStatus.OwnCheck.class, lowerCase(BalancerStatus.OwnCheck.class))
                .registerTypeAdapter(BalancerStatus.Role.class, lowerCase(BalancerStatus.Role.class));
    }

    private static <E extends Enum<E>> TypeAdapter<E> lowerCase(Class<E> type) {
        return new TypeAdapter<E>() {
            @Override
            public void write(JsonWriter output, E constant) throws IOException {
                output.value(constant.name().toLowerCase(Locale.ROOT));
            }

            @Override
            public E read(JsonReader input) throws IOException {
                return Enum.valueOf(type, input.nextString().toUpperCase(Locale.ROOT));
            }
        }.nullSafe();
    }

    /** Encodes a value on one line. */
    public static byte[] of(Object value) {
        return GSON.toJson(value).getBytes(UTF_8);
    }

    /**
     * Decodes a record. Missing members become null, so records received from outside must validate their components.
     */
    public static <T> T read(byte[] json, Class<T> type) {

        if (json.length > MAX_BYTES) {
            throw new ConsoleException(BAD_REQUEST, "The data exceeds the limit of " + MAX_BYTES + " bytes.");
        }
        return decode(type, () -> GSON.fromJson(new String(json, UTF_8), type));
    }

    /** Decodes another node's data, and rejects it if any string or record in it is missing. */
    public static <T> T readComplete(byte[] json, Class<T> type) {
        T value = read(json, type);
        return decode(type, () -> requireComplete(value));
    }

    /** Decodes a part of another node's data in the same way. */
    public static <T> T readComplete(JsonElement json, Class<T> type) {
        return decode(type, () -> requireComplete(GSON.fromJson(json, type)));
    }

    private static <T> T decode(Class<T> type, Supplier<T> decoder) {
        try {
            return Objects.requireNonNull(decoder.get());
        } catch (RuntimeException e) {
            throw new ConsoleException(BAD_REQUEST, "Invalid JSON: expected a complete " + type.getSimpleName() + ".");
        }
    }

    private static <T> T requireComplete(T value) {
        rejectNulls(WITH_NULLS.toJsonTree(value));
        return value;
    }

    private static void rejectNulls(JsonElement element) {
        if (element.isJsonObject()) {
            element.getAsJsonObject().asMap().values().forEach(JsonBytes::rejectNulls);
        } else if (element.isJsonArray()) {
            element.getAsJsonArray().forEach(JsonBytes::rejectNulls);
        } else if (element.isJsonNull()) {
            throw new IllegalArgumentException("A value is missing.");
        }
    }
}
