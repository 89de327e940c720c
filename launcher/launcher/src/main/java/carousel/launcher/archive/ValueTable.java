package carousel.launcher.archive;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32;
import org.apache.felix.framework.capabilityset.SimpleFilter;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Version;
import org.osgi.framework.VersionRange;

/**
 * Converts the values of parsed manifests to bytes and back: strings, numbers, versions, filters, and lists and maps of
 * them. Equal values are stored and decoded once, so callers must not modify a decoded list or map.
 *
 * <p>The bytes are a count of codes, the codes, all strings as one text, and a checksum. Each value is a type code, a
 * count, and the positions of that many earlier values. For a string, the count is its length. This layout lets a JVM
 * that has just started decode it with few interpreted calls.
 */
final class ValueTable {
    private static final int STRING = 0;
    private static final int LONG = 1;
    private static final int DOUBLE = 2;
    private static final int VERSION = 3;
    private static final int RANGE = 4;
    private static final int FILTER = 5;
    private static final int LIST = 6;
    private static final int MAP = 7;

    private final Map<@Nullable Object, Integer> positions = new HashMap<>();
    private final List<Integer> codes = new ArrayList<>();
    private final StringBuilder text = new StringBuilder();

    private ValueTable() {
        positions.put(null, 0);
    }

    /** @throws IOException if the list contains a value of an unknown type */
    static byte[] encode(List<?> root) throws IOException {
        ValueTable table = new ValueTable();
        table.add(root);
        byte[] text = table.text.toString().getBytes(StandardCharsets.UTF_8);
        ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES * (1 + table.codes.size()) + text.length + Long.BYTES);
        bytes.putInt(table.codes.size());
        table.codes.forEach(bytes::putInt);
        bytes.put(text);
        return bytes.putLong(checksum(bytes.array(), bytes.position())).array();
    }

    /** Adds a value after its parts, unless it is already present, and returns its position. */
    private int add(@Nullable Object value) throws IOException {
        Integer known = positions.get(value);
        if (known != null) {
            return known;
        }
        if (value instanceof String string) {
            codes.addAll(List.of(STRING, string.length()));
            text.append(string);
        } else if (value instanceof Long) {
            addParts(LONG, value.toString());
        } else if (value instanceof Double) {
            addParts(DOUBLE, value.toString());
        } else if (value instanceof Version) {
            addParts(VERSION, value.toString());
        } else if (value instanceof VersionRange) {
            addParts(RANGE, value.toString());
        } else if (value instanceof SimpleFilter filter) {
            addParts(FILTER, filter.getName(), filter.getValue(), (long) filter.getOperation());
        } else if (value instanceof List<?> list) {
            addParts(LIST, list.toArray());
        } else if (value instanceof Map<?, ?> map) {
            List<Object> parts = new ArrayList<>();
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                parts.add(entry.getKey());
                parts.add(entry.getValue());
            }
            addParts(MAP, parts.toArray());
        } else {
            throw new IOException("the value " + value + " has an unknown type");
        }
        int position = positions.size();
        positions.put(value, position);
        return position;
    }

    private void addParts(int type, @Nullable Object... parts) throws IOException {
        List<Integer> entry = new ArrayList<>(List.of(type, parts.length));
        for (Object part : parts) {
            entry.add(add(part));
        }
        codes.addAll(entry);
    }

    /** @throws IOException if the bytes are damaged */
    static List<?> decode(byte[] bytes) throws IOException {
        int length = bytes.length - Long.BYTES;
        ByteBuffer buffer = ByteBuffer.wrap(bytes);
        if (length < Integer.BYTES || buffer.getLong(length) != checksum(bytes, length)) {
            throw new IOException("the file is damaged");
        }
        int[] codes = new int[buffer.getInt()];
        buffer.asIntBuffer().get(codes);
        int textOffset = Integer.BYTES * (1 + codes.length);
        String text = new String(bytes, textOffset, length - textOffset, StandardCharsets.UTF_8);
        Object[] values = new Object[1 + codes.length / 2];
        int last = 0;
        int textPosition = 0;
        int next = 0;
        while (next < codes.length) {
            int type = codes[next++];
            int count = codes[next++];
            if (type == STRING) {
                values[++last] =
                        text.substring(textPosition, textPosition + count).intern();
                textPosition += count;
            } else {
                Object[] parts = new Object[count];
                for (int i = 0; i < count; i++) {
                    parts[i] = values[codes[next++]];
                }
                values[++last] = value(type, parts);
            }
        }
        return (List<?>) values[last];
    }

    private static Object value(int type, Object[] parts) throws IOException {
        return switch (type) {
            case LONG -> Long.valueOf((String) parts[0]);
            case DOUBLE -> Double.valueOf((String) parts[0]);
            case VERSION -> new Version((String) parts[0]);
            case RANGE -> new VersionRange((String) parts[0]);
            case FILTER -> new SimpleFilter((String) parts[0], parts[1], ((Long) parts[2]).intValue());
            case LIST -> Arrays.asList(parts);
            case MAP -> map(parts);
            default -> throw new IOException("the file has the unknown type code " + type);
        };
    }

    private static Map<Object, Object> map(Object[] keysAndValues) {
        Map<Object, Object> map = new HashMap<>();
        for (int i = 0; i < keysAndValues.length; i += 2) {
            map.put(keysAndValues[i], keysAndValues[i + 1]);
        }
        return map;
    }

    /** Returns the CRC-32 of the first bytes of an array. */
    static long checksum(byte[] bytes, int length) {
        CRC32 crc = new CRC32();
        crc.update(bytes, 0, length);
        return crc.getValue();
    }
}
