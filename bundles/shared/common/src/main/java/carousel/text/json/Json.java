package carousel.text.json;

import com.google.gson.FieldNamingPolicy;
import com.google.gson.FormattingStyle;
import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import com.google.gson.JsonSerializationContext;
import com.google.gson.JsonSerializer;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.lang.reflect.Field;
import java.lang.reflect.Type;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes records, maps, collections and simple values as JSON. The first call loads Gson, so call this class only when
 * JSON is requested. Thread-safe.
 *
 * <ul>
 *   <li>The components of a record become members, in the same order. A component that is null is left out.
 *   <li>Names follow the style of Corosync's keys: {@code latencyUs} becomes {@code latency_us}, and {@code isInRing}
 *       becomes {@code in_ring}.
 *   <li>An enum constant is written as its name in lower case, and an {@link Instant} in ISO 8601.
 *   <li>An {@code int} is signed, so a node id needs a {@code long}.
 * </ul>
 */
public final class Json {
    /** The characters that Gson does not escape, although a terminal acts on them or UTF-8 cannot encode them. */
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\x7f-\\x9f\\p{Cs}]");

    /** Sets the name of a member that a record component cannot have, such as {@code new}. */
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.FIELD)
    public @interface Name {
        /** Returns the name in JSON. */
        String value();
    }

    private record Merged(List<Object> parts) {}

    /** Belongs to one call, because Gson caches the classes that it has written, which would pin replaced bundles. */
    private final Gson gson = new GsonBuilder()
            .disableHtmlEscaping()
            .setFormattingStyle(FormattingStyle.COMPACT.withSpaceAfterSeparators(true))
            .setFieldNamingStrategy(Json::name)
            .registerTypeHierarchyAdapter(Enum.class, (JsonSerializer<Enum<?>>) Json::constant)
            .registerTypeAdapter(
                    Instant.class, (JsonSerializer<Instant>) (time, _, _) -> new JsonPrimitive(time.toString()))
            .registerTypeAdapter(Double.class, (JsonSerializer<Number>) Json::decimal)
            .registerTypeAdapter(Float.class, (JsonSerializer<Number>) Json::decimal)
            .registerTypeAdapter(Merged.class, (JsonSerializer<Merged>) Json::members)
            .create();

    private Json() {}

    /** Formats a value on one line. */
    public static String line(Object value) {
        return escape(new Json().gson.toJson(value));
    }

    /**
     * Formats a record or map with one member per line. A nested object that contains no objects stays on one line, so
     * that {@code grep} prints a whole element of a list.
     */
    public static String text(Object object) {
        Json json = new Json();
        return escape(json.expand(json.gson.toJsonTree(object).getAsJsonObject()));
    }

    /** Returns a value that is written as one object with the members of the given records and maps, skipping null. */
    public static Object merge(@Nullable Object... parts) {
        return new Merged(Stream.of(parts).filter(Objects::nonNull).toList());
    }

    private String expand(JsonObject object) {
        return object.isEmpty()
                ? "{}"
                : block(
                        "{",
                        object.keySet().stream().map(key -> gson.toJson(key) + ": " + layOut(object.get(key))),
                        "}");
    }

    private String layOut(JsonElement value) {
        return switch (value) {
            case JsonObject object when !object.asMap().values().stream().allMatch(Json::isFlat) -> expand(object);
            case JsonArray array
            when !isFlat(array) -> block("[", array.asList().stream().map(this::layOut), "]");
            default -> gson.toJson(value);
        };
    }

    private static boolean isFlat(JsonElement value) {
        return value instanceof JsonArray array
                ? array.asList().stream().allMatch(JsonElement::isJsonPrimitive)
                : value.isJsonPrimitive();
    }

    private static String block(String open, Stream<String> elements, String close) {
        return open + "\n" + elements.collect(Collectors.joining(",\n")).indent(2) + close;
    }

    private static String escape(String json) {
        return UNPRINTABLE.matcher(json).replaceAll(match -> "\\\\u%04x".formatted((int) json.charAt(match.start())));
    }

    private static String name(Field field) {
        Name name = field.getAnnotation(Name.class);
        return name != null
                ? name.value()
                : FieldNamingPolicy.LOWER_CASE_WITH_UNDERSCORES
                        .translateName(field)
                        .replaceFirst("^is_", "");
    }

    private static JsonElement constant(Enum<?> constant, Type type, JsonSerializationContext context) {
        return new JsonPrimitive(constant.name().toLowerCase(Locale.ROOT));
    }

    /** Writes NaN and infinity as strings, because JSON numbers cannot express them. */
    private static JsonElement decimal(Number number, Type type, JsonSerializationContext context) {
        return Double.isFinite(number.doubleValue()) ? new JsonPrimitive(number) : new JsonPrimitive(number.toString());
    }

    private static JsonElement members(Merged merged, Type type, JsonSerializationContext context) {
        JsonObject all = new JsonObject();
        merged.parts()
                .forEach(part ->
                        context.serialize(part).getAsJsonObject().asMap().forEach(all::add));
        return all;
    }
}
