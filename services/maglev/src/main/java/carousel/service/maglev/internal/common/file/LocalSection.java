package carousel.service.maglev.internal.common.file;

import carousel.common.wire.Decoder;
import carousel.common.wire.Encoder;
import carousel.service.maglev.internal.common.agreement.Overlay;
import carousel.service.maglev.internal.common.config.MapKeys;
import java.nio.BufferUnderflowException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's section {@code maglev} of corosync.conf, and what the node stores about it across restarts. Use only on
 * the event loop.
 *
 * <p>The stored form is the format's version (1 byte), the cluster's name, the {@link Overlay}, the programs of the
 * file, and the programs of the file before it.
 */
public final class LocalSection {
    private static final Logger LOG = LoggerFactory.getLogger("MAGLEV");
    private static final int FORMAT = 1;
    private static final String PROGRAM_PREFIX = MapKeys.PREFIX + MapKeys.COMMAND_PREFIX;
    private static final String QUOTED = ".quoted";

    private final String clusterName;
    private final Consumer<byte[]> writer;
    private final Consumer<Map<String, String>> keysListener;
    private byte[] stored;
    private Map<String, String> fileKeys = Map.of();
    private SortedMap<String, String> replicated = new TreeMap<>();
    private @Nullable Overlay overlay;
    private SortedMap<String, String> programs = new TreeMap<>();
    private SortedMap<String, String> earlierPrograms = new TreeMap<>();
    private boolean isPending;

    /**
     * Creates a section without keys.
     *
     * @param stored what {@code writer} last got, or no bytes
     * @param keysListener gets the keys of corosync.conf, with the programs that the running configuration needs
     */
    public LocalSection(
            String clusterName, byte[] stored, Consumer<byte[]> writer, Consumer<Map<String, String>> keysListener) {
        this.clusterName = clusterName;
        this.stored = stored;
        this.writer = writer;
        this.keysListener = keysListener;
        try {
            Decoder input = new Decoder(stored);
            if (input.hasRemaining()
                    && input.getByte() == FORMAT
                    && input.getString().equals(clusterName)) {
                overlay = Overlay.read(input);
                programs = readPrograms(input);
                earlierPrograms = readPrograms(input);
            }
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            LOG.warn("The stored run-time changes of the load balancer, such as drains, are damaged and are ignored.");
            overlay = null;
            programs = new TreeMap<>();
        }
    }

    /** Returns a section that stores nothing. */
    public static LocalSection of(Map<String, String> fileKeys) {
        LocalSection section = new LocalSection("", new byte[0], bytes -> {}, keys -> {});
        section.setFile(fileKeys);
        return section;
    }

    private static SortedMap<String, String> readPrograms(Decoder input) {
        SortedMap<String, String> keys = new TreeMap<>();
        input.getList(in -> Map.entry(in.getString(), in.getString()))
                .forEach(entry -> keys.put(entry.getKey(), entry.getValue()));
        return keys;
    }

    /** Takes all keys of corosync.conf, after the node has read that file. */
    public void setFile(Map<String, String> keys) {
        fileKeys = Map.copyOf(keys);
        replicated = MapKeys.ofFile(keys);
        SortedMap<String, String> current = new TreeMap<>(keys);
        current.keySet().removeIf(key -> !key.startsWith(PROGRAM_PREFIX));
        if (!current.equals(programs)) {
            earlierPrograms = programs;
            programs = current;
        }
        if (replicated.isEmpty()) {
            overlay = null;
        }
        write();
        publishKeys();
    }

    /** Returns the keys that the nodes replicate, without the prefix. */
    public SortedMap<String, String> keys() {
        return replicated;
    }

    /** Returns the stored overlay, or null if there is none. */
    @Nullable
    Overlay overlay() {
        return overlay;
    }

    void store(Overlay next) {
        if (!replicated.isEmpty() && !next.equals(overlay)) {
            overlay = next;
            write();
        }
    }

    /** Sets whether the balancers still run an earlier file, whose checks and notify commands this one may lack. */
    void setPending(boolean pending) {
        if (isPending != pending) {
            isPending = pending;
            publishKeys();
        }
    }

    private void publishKeys() {
        Map<String, String> keys = new HashMap<>(fileKeys);
        if (isPending) {
            earlierPrograms.forEach((key, value) -> {
                String plain = key.endsWith(QUOTED) ? key.substring(0, key.length() - QUOTED.length()) : key;
                if (!programs.containsKey(plain) && !programs.containsKey(plain + QUOTED)) {
                    keys.put(key, value);
                }
            });
        }
        keysListener.accept(keys);
    }

    private void write() {
        Encoder output = new Encoder();
        if (overlay != null) {
            overlay.write(output.putByte(FORMAT).putString(clusterName));
            for (SortedMap<String, String> keys : List.of(programs, earlierPrograms)) {
                output.putList(
                        keys.entrySet(),
                        (key, out) -> out.putString(key.getKey()).putString(key.getValue()));
            }
        }
        byte[] bytes = output.toArray();
        if (!Arrays.equals(bytes, stored)) {
            stored = bytes;
            writer.accept(bytes);
        }
    }
}
