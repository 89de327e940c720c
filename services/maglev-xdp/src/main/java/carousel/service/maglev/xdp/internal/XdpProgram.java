package carousel.service.maglev.xdp.internal;

import carousel.api.internal.os.SystemCallException;
import com.sun.jna.Memory;
import com.sun.jna.Pointer;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The load balancer's XDP program and its BPF maps, loaded into the kernel. */
final class XdpProgram implements AutoCloseable {
    private static final String CONNECTIONS = "connections";

    private static final String AFFINITIES = "affinities";

    /** The maps that outlive a program and are reused by the next one. */
    private static final List<String> PERSISTENT_MAPS = List.of(
            "backends", "ways", "last_ways", CONNECTIONS, AFFINITIES, "service_counters", "counter_owners", "outcomes");

    private static final String OBJECT = "/maglev.bpf.o";
    private static final int SLOTS_PER_ROW = 4;
    private static final int ARRAY = 2;

    /** The length of the part of struct bpf_map_info that is requested. */
    private static final int INFO_BYTES = 24;

    private static final int ENTRIES_IN_INFO = 16;
    private static final int MMAPABLE = 1 << 10;

    private final Pointer object;
    private final int buckets;
    private final List<Mapping> mappings = new ArrayList<>();
    private final List<VerifierLog> logs = new ArrayList<>();

    /**
     * Loads the program.
     *
     * @param buckets the number of buckets in the connection table
     * @param slots the capacity for the lookup tables of all pools
     * @param pins the directory in which the persistent maps are pinned; null if they end with this process
     * @param before an earlier program of this process, whose persistent maps are reused if {@code pins} is null
     */
    XdpProgram(int buckets, int slots, @Nullable Path pins, @Nullable XdpProgram before) throws IOException {
        this(read(), buckets, slots, pins, before);
    }

    /** Loads the program from the content of an object file. */
    XdpProgram(byte[] elf, int buckets, int slots, @Nullable Path pins, @Nullable XdpProgram before)
            throws IOException {
        this.buckets = buckets;
        Memory bytes = Structs.of(elf);
        Memory name = Structs.of("maglev");
        Memory options = Structs.options(16);
        options.setPointer(8, name);
        object = LibBpf.check(LibBpf.bpf_object__open_mem(bytes, elf.length, options));
        try {
            LibBpf.check(LibBpf.bpf_map__set_max_entries(find(CONNECTIONS), buckets));
            LibBpf.check(LibBpf.bpf_map__set_max_entries(find("all_shown_flows"), buckets));
            LibBpf.check(LibBpf.bpf_map__set_max_entries(find(AFFINITIES), AffinityTable.buckets(buckets)));
            LibBpf.check(LibBpf.bpf_map__set_max_entries(find("slots"), slots / SLOTS_PER_ROW));
            for (String map : PERSISTENT_MAPS) {
                if (pins != null) {
                    LibBpf.check(LibBpf.bpf_map__set_pin_path(
                            find(map), pins.resolve(map).toString()));
                } else if (before != null
                        && (buckets == before.buckets || !(map.equals(CONNECTIONS) || map.equals(AFFINITIES)))) {
                    LibBpf.check(LibBpf.bpf_map__reuse_fd(find(map), before.map(map)));
                }
            }
            load();
        } catch (IOException e) {
            LibBpf.bpf_object__close(object);
            throw e;
        } finally {
            Reference.reachabilityFence(name);
            Reference.reachabilityFence(bytes);
        }
    }

    private void load() throws IOException {
        for (String name : List.of("maglev", "trace")) {
            logs.add(new VerifierLog(LibBpf.check(LibBpf.bpf_object__find_program_by_name(object, name))));
        }
        try {
            LibBpf.check(LibBpf.bpf_object__load(object));
        } catch (SystemCallException e) {
            Optional<String> reason =
                    logs.stream().flatMap(log -> log.reason().stream()).reduce((accepted, rejected) -> rejected);
            if (reason.isEmpty()) {
                throw e;
            }
            throw new IOException(
                    "The verifier of Linux " + System.getProperty("os.version") + " rejected the XDP program: "
                            + reason.get()
                            + ". Packets are forwarded in user space instead. The program needs Linux 6.1"
                            + " or newer, and without root the capability CAP_PERFMON.",
                    e);
        }
    }

    /** Removes the pinned tables that do not fit a connection table of this size, because they cannot be reused. */
    static void unpinIfResized(Path pins, int buckets) throws IOException {
        unpinUnlessSized(pins.resolve(CONNECTIONS), buckets);
        unpinUnlessSized(pins.resolve(AFFINITIES), AffinityTable.buckets(buckets));
    }

    private static void unpinUnlessSized(Path pin, int entries) throws IOException {
        int map = LibBpf.bpf_obj_get(pin.toString());
        if (map < 0) {
            return;
        }
        try {
            if (LibBpf.info(map, INFO_BYTES).getInt(ENTRIES_IN_INFO) != entries) {
                Files.delete(pin);
            }
        } finally {
            LibC.close(map);
        }
    }

    /** Pins the persistent maps whose files have been deleted. */
    void restorePins(Path pins) throws IOException {
        for (String name : PERSISTENT_MAPS) {
            Path pin = pins.resolve(name);
            if (Files.notExists(pin)) {
                Files.createDirectories(pins);
                LibBpf.check(LibBpf.bpf_obj_pin(map(name), pin.toString()));
            }
        }
    }

    static byte[] read() {
        try (InputStream stream = XdpProgram.class.getResourceAsStream(OBJECT)) {
            if (stream == null) {
                throw new IllegalStateException("The bundle has no " + OBJECT + ".");
            }
            return stream.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Pointer find(String map) throws SystemCallException {
        return LibBpf.check(LibBpf.bpf_object__find_map_by_name(object, map));
    }

    /** Returns the descriptor of a map. */
    int map(String name) throws SystemCallException {
        return LibBpf.check(LibBpf.bpf_map__fd(find(name)));
    }

    /** Returns the memory of a map, shared with the kernel. It must not be accessed after {@link #close}. */
    ByteBuffer memory(String map, long bytes) throws SystemCallException {
        Mapping mapping = new Mapping(map(map), bytes);
        mappings.add(mapping);
        return mapping.bytes();
    }

    /** Returns the descriptor of the program {@code maglev} or {@code trace}. */
    int entry(String name) throws SystemCallException {
        return LibBpf.check(
                LibBpf.bpf_program__fd(LibBpf.check(LibBpf.bpf_object__find_program_by_name(object, name))));
    }

    /** Writes a new configuration version (epoch) into a fresh BPF map. Returns the map for {@link #exchangeEpoch}. */
    static int prepareEpoch(Epoch next) throws IOException {
        Memory options = Structs.options(32);
        options.setInt(28, MMAPABLE);
        int map = LibBpf.check(LibBpf.bpf_map_create(ARRAY, "epoch", Integer.BYTES, EpochImage.BYTES, 1, options));
        try (Mapping memory = new Mapping(map, EpochImage.BYTES)) {
            next.write(memory.bytes());
            return map;
        } catch (IOException e) {
            LibC.close(map);
            throw e;
        }
    }

    /** Activates a prepared configuration version (epoch). When this returns, no packet uses the previous one. */
    void exchangeEpoch(int next) throws SystemCallException {
        try {
            put("epochs", 0, Structs.of(next));
        } finally {
            LibC.close(next); // the map "epochs" keeps its own reference
        }
    }

    interface Epoch {
        void write(ByteBuffer image) throws IOException;
    }

    void put(String map, int key, Memory value) throws SystemCallException {
        LibBpf.check(LibBpf.bpf_map_update_elem(map(map), Structs.of(key), value, 0));
    }

    Memory get(String map, int key, int bytes) throws SystemCallException {
        Memory value = Structs.zeroed(bytes);
        LibBpf.check(LibBpf.bpf_map_lookup_elem(map(map), Structs.of(key), value));
        return value;
    }

    /** Returns the 64-bit counters at the start of a per-CPU row, summed over all CPUs. */
    long[] sums(String map, int key, int rowBytes, int counters) throws SystemCallException {
        int processors = LibBpf.libbpf_num_possible_cpus();
        Memory values = get(map, key, processors * rowBytes);
        long[] sums = new long[counters];
        for (int i = 0; i < counters; i++) {
            for (int processor = 0; processor < processors; processor++) {
                sums[i] += values.getLong((long) processor * rowBytes + (long) i * Long.BYTES);
            }
        }
        return sums;
    }

    /** Zeroes a per-CPU row on all CPUs. */
    void clear(String map, int key, int rowBytes) throws SystemCallException {
        put(map, key, Structs.zeroed((long) LibBpf.libbpf_num_possible_cpus() * rowBytes));
    }

    /** Releases the program. If it is attached, it continues to run. */
    @Override
    public void close() {
        mappings.forEach(Mapping::close);
        LibBpf.bpf_object__close(object);
    }
}
