package carousel.shell.internal.bundle;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.Dictionary;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import org.osgi.dto.DTO;
import org.osgi.framework.FrameworkUtil;

/** Converts the data transfer objects, dictionaries and arrays of OSGi for {@code --json}. */
final class JsonValues {
    private JsonValues() {}

    /** Returns maps, lists and simple values. An object of any other class becomes a string. Null members and elements are omitted. */
    static Object of(Object value) {
        if (value instanceof DTO) {
            return of(fields(value));
        }
        if (value instanceof Map<?, ?> map) {
            Map<String, Object> object = new LinkedHashMap<>();
            map.forEach((key, member) -> {
                if (member != null) {
                    object.put(key.toString(), of(member));
                }
            });
            return object;
        }
        if (value instanceof Dictionary<?, ?> dictionary) {
            return of(FrameworkUtil.asMap(dictionary));
        }
        if (value.getClass().isArray()) {
            return of(IntStream.range(0, Array.getLength(value))
                    .mapToObj(i -> Array.get(value, i))
                    .toList());
        }
        if (value instanceof Collection<?> list) {
            return list.stream().filter(Objects::nonNull).map(JsonValues::of).toList();
        }
        return value instanceof Number || value instanceof Boolean ? value : value.toString();
    }

    private static Map<String, Object> fields(Object dto) {
        Map<String, Object> fields = new LinkedHashMap<>();
        for (Field field : dto.getClass().getFields()) {
            try {
                if (!Modifier.isStatic(field.getModifiers())) {
                    fields.put(field.getName().replaceAll("[A-Z]", "_$0").toLowerCase(Locale.ROOT), field.get(dto));
                }
            } catch (IllegalAccessException e) {
                throw new IllegalStateException("Cannot read " + field, e);
            }
        }
        return fields;
    }
}
