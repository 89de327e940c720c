package carousel.blocks;

import static java.nio.charset.StandardCharsets.UTF_8;

import carousel.api.cpg.GroupMember;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state of a {@link ReplicatedMap}, and its encoding.
 *
 * <pre>
 * string    i32 length, or -1 for null; then that many bytes of UTF-8
 * command   u8 kind, string key, string expected, string value
 * response  string previous value, or i32 -2 if the map is full
 * state     string key, string value; repeated for each entry
 * </pre>
 */
final class MapTable implements StateMachine {
    private static final int NONE = -1;
    private static final int FULL = -2;

    /** The command that sets or removes a key unconditionally. */
    static final byte PUT = 0;

    /** The command that sets or removes a key only if it has the expected value. */
    static final byte REPLACE = 1;

    private final ReplicatedMap.Listener listener;
    private final long maxBytes;

    // Guarded by this.
    private TreeMap<String, String> values = new TreeMap<>();
    private long bytes;

    MapTable(ReplicatedMap.Listener listener, long maxBytes) {
        this.listener = listener;
        this.maxBytes = maxBytes;
    }

    synchronized @Nullable String get(String key) {
        return values.get(key);
    }

    synchronized SortedMap<String, String> copy() {
        return new TreeMap<>(values);
    }

    static ByteBuffer command(byte kind, String key, @Nullable String expected, @Nullable String value) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.write(kind);
        put(bytes, key);
        put(bytes, expected);
        put(bytes, value);
        return ByteBuffer.wrap(bytes.toByteArray());
    }

    private static void put(ByteArrayOutputStream target, @Nullable String text) {
        byte[] bytes = text == null ? new byte[0] : text.getBytes(UTF_8);
        target.writeBytes(ByteBuffer.allocate(Integer.BYTES)
                .putInt(text == null ? NONE : bytes.length)
                .array());
        target.writeBytes(bytes);
    }

    /** Reads the next string, which may be null. */
    static @Nullable String readString(ByteBuffer source) {
        int length = source.getInt();
        if (length < 0) {
            return null;
        }
        byte[] bytes = new byte[length];
        source.get(bytes);
        return new String(bytes, UTF_8);
    }

    static boolean isMapFull(byte[] response) {
        return ByteBuffer.wrap(response).getInt() == FULL;
    }

    @Override
    public byte[] apply(GroupMember sender, long stamp, ByteBuffer command) {
        byte kind = command.get();
        String key = Objects.requireNonNull(readString(command), "key");
        String expected = readString(command);
        String value = readString(command);
        String before;
        synchronized (this) {
            before = values.get(key);
            if (kind == PUT || Objects.equals(before, expected)) {
                long after = bytes + size(key, value) - size(key, before);
                if (value != null && after > maxBytes) {
                    return ByteBuffer.allocate(Integer.BYTES).putInt(FULL).array();
                }
                bytes = after;
                set(key, value);
            } else {
                value = before;
            }
        }
        if (!Objects.equals(before, value)) {
            listener.changed(key, Optional.ofNullable(value));
        }
        ByteArrayOutputStream response = new ByteArrayOutputStream();
        put(response, before);
        return response.toByteArray();
    }

    private void set(String key, @Nullable String value) {
        if (value == null) {
            values.remove(key);
        } else {
            values.put(key, value);
        }
    }

    private static long size(String key, @Nullable String value) {
        return value == null ? 0 : (long) key.getBytes(UTF_8).length + value.getBytes(UTF_8).length;
    }

    @Override
    public byte[] save() {
        ByteArrayOutputStream saved = new ByteArrayOutputStream();
        copy().forEach((key, value) -> {
            put(saved, key);
            put(saved, value);
        });
        return saved.toByteArray();
    }

    @Override
    public void load(byte[] saved) {
        TreeMap<String, String> loaded = new TreeMap<>();
        long loadedBytes = 0;
        for (ByteBuffer source = ByteBuffer.wrap(saved); source.hasRemaining(); ) {
            String key = Objects.requireNonNull(readString(source), "key");
            String value = Objects.requireNonNull(readString(source), "value");
            loaded.put(key, value);
            loadedBytes += size(key, value);
        }
        TreeMap<String, String> before;
        synchronized (this) {
            before = values;
            values = loaded;
            bytes = loadedBytes;
        }
        TreeSet<String> keys = new TreeSet<>(before.keySet());
        keys.addAll(loaded.keySet());
        for (String key : keys) {
            String value = loaded.get(key);
            if (!Objects.equals(before.get(key), value)) {
                listener.changed(key, Optional.ofNullable(value));
            }
        }
    }
}
