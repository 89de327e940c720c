package carousel.blocks.internal.machines;

import static java.nio.charset.StandardCharsets.UTF_8;

import carousel.api.cpg.GroupMember;
import carousel.blocks.StateMachine;
import carousel.blocks.internal.callbacks.Callbacks;
import carousel.blocks.internal.callbacks.MapWatch;
import carousel.blocks.internal.callbacks.MapWatches;
import carousel.blocks.internal.objects.Tree;
import carousel.blocks.internal.objects.Utf8;
import carousel.blocks.internal.replication.ChunkedSnapshots;
import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state of a {@code ReplicatedMap}. Its encoding and its decisions must stay those of the previous
 * release, whose members share the group during a rolling upgrade.
 *
 * <pre>
 * string    i32 length, or -1 for null; then that many bytes of UTF-8
 * command   u8 kind, string key, string expected, string value
 * response  string previous value, or i32 -2 if the map is full
 * state     string key, string value; repeated for each entry. A chunk of a snapshot has the same format
 * </pre>
 */
public final class MapTable implements StateMachine, ChunkedSnapshots {
    private static final int FULL = -2;

    /** The command that sets or removes a key unconditionally. */
    public static final byte PUT = 0;

    /** The command that sets or removes a key only if it has the expected value. */
    public static final byte REPLACE = 1;

    /** The only table of {@link #watches}. */
    private static final String TABLE = "";

    private final MapWatches<String> watches;
    private final @Nullable MapWatch<String> watch;
    private final long maxBytes;

    // Written only by the state machine's thread.
    private volatile Tree<String> values = Tree.empty();
    private long bytes;

    public MapTable(String name, MapWatch.@Nullable Receiver<String> listener, long maxBytes, Callbacks callbacks) {
        this.maxBytes = maxBytes;
        watches = new MapWatches<>(table -> values);
        watch = listener == null ? null : new MapWatch<>(name, "", String::length, listener, callbacks);
        if (watch != null) {
            watches.add(TABLE, watch);
        }
    }

    public @Nullable String get(String key) {
        return values.get(key);
    }

    /** Runs a task after the listener, if there is one, has received the changes so far. */
    public void afterListener(Runnable task) {
        if (watch == null) {
            task.run();
        } else {
            watch.afterQueuedChanges(task);
        }
    }

    public SortedMap<String, String> copy() {
        SortedMap<String, String> copy = new TreeMap<>();
        values.entries().forEach(entry -> copy.put(entry.getKey(), entry.getValue()));
        return copy;
    }

    public static ByteBuffer command(byte kind, String key, @Nullable String expected, @Nullable String value) {
        return new Encoder()
                .putByte(kind)
                .putString(key)
                .putNullableBytes(utf8(expected))
                .putNullableBytes(utf8(value))
                .toBuffer();
    }

    private static byte @Nullable [] utf8(@Nullable String text) {
        return text == null ? null : text.getBytes(UTF_8);
    }

    /** Reads the next string, which may be null. */
    public static @Nullable String readString(Decoder source) {
        byte[] bytes = source.getNullableBytes();
        return bytes == null ? null : new String(bytes, UTF_8);
    }

    public static boolean isMapFull(byte[] response) {
        return ByteBuffer.wrap(response).getInt() == FULL;
    }

    @Override
    public byte[] apply(GroupMember sender, long stamp, ByteBuffer encoded) {
        Decoder command = new Decoder(encoded);
        int kind = command.getByte();
        String key = command.getString();
        String expected = readString(command);
        String value = readString(command);
        String before = values.get(key);
        if (kind == PUT || Objects.equals(before, expected)) {
            long after = bytes + size(key, value) - size(key, before);
            if (value != null && after > maxBytes) {
                return new Encoder().putInt(FULL).toArray();
            }
            bytes = after;
            values = values.with(key, value);
            watches.entriesChanged(TABLE, List.of(key));
        }
        return new Encoder().putNullableBytes(utf8(before)).toArray();
    }

    private static long size(String key, @Nullable String value) {
        return value == null ? 0 : Utf8.length(key) + Utf8.length(value);
    }

    @Override
    public Snapshot snapshot() {
        Iterator<Map.Entry<String, String>> entries = values.entries().iterator();
        return () -> entries.hasNext() ? encode(entries, CHUNK_BYTES) : null;
    }

    @Override
    public byte[] save() {
        return encode(values.entries().iterator(), Integer.MAX_VALUE);
    }

    private static byte[] encode(Iterator<Map.Entry<String, String>> entries, int enoughBytes) {
        Encoder chunk = new Encoder();
        while (entries.hasNext() && chunk.size() < enoughBytes) {
            Map.Entry<String, String> entry = entries.next();
            chunk.putString(entry.getKey()).putString(entry.getValue());
        }
        return chunk.toArray();
    }

    @Override
    public Restore restore() {
        return new Restore() {
            private Tree<String> loaded = Tree.empty();
            private long loadedBytes;

            @Override
            public void addChunk(byte[] chunk) {
                for (Decoder source = new Decoder(chunk); source.hasRemaining(); ) {
                    String key = source.getString();
                    String value = source.getString();
                    loaded = loaded.with(key, value);
                    loadedBytes += size(key, value);
                }
            }

            @Override
            public void finish() {
                values = loaded;
                bytes = loadedBytes;
                watches.replaced();
            }
        };
    }

    @Override
    public void load(byte[] saved) {
        Restore restore = restore();
        restore.addChunk(saved);
        restore.finish();
    }
}
