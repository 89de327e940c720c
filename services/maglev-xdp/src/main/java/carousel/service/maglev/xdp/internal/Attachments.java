package carousel.service.maglev.xdp.internal;

import carousel.api.os.SystemCallException;
import com.sun.jna.Memory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Attaches the XDP program to network interfaces with BPF links. The kernel keeps pinned links after the process exits.
 */
final class Attachments {
    private static final Logger LOG = LoggerFactory.getLogger("MAGLEV");

    private static final int XDP = 37;
    private static final int GENERIC = 1 << 1;
    private static final int NATIVE = 1 << 2;
    private static final String ETHERNET = "1";
    private static final String PIN_PREFIX = "link-";

    /** Escapes a dot, which the BPF file system does not allow in names. */
    private static final String DOT = "%2e";

    private final @Nullable Path pins;
    private final boolean vethPeersReady;
    private final Map<String, Integer> links = new HashMap<>();

    /** The last error logged for each interface. Attaching may be retried every second and must not flood the log. */
    private Map<String, String> loggedErrors = Map.of();

    /**
     * Creates an instance without attaching anything.
     *
     * @param pins the directory in which BPF links are pinned, by this process or an earlier one; null if the links
     *     should end with this process
     * @param vethPeersReady whether the peers of veth interfaces accept packets sent by native XDP
     */
    Attachments(@Nullable Path pins, boolean vethPeersReady) {
        this.pins = pins;
        this.vethPeersReady = vethPeersReady;
    }

    /**
     * Attaches the program to these interfaces. An earlier Carousel program is replaced atomically, so no packet
     * bypasses both.
     *
     * @param interfaces at least one
     * @throws IOException the first interface's error, if no interface accepts the program
     */
    void attach(int program, List<String> interfaces) throws IOException {
        Map<String, IOException> failures = new LinkedHashMap<>();
        for (String name : interfaces) {
            try {
                attach(program, name);
            } catch (IOException e) {
                failures.put(name, e);
            }
        }
        if (failures.size() == interfaces.size()) {
            throw failures.values().iterator().next();
        }
        Map<String, String> next = new HashMap<>();
        failures.forEach((name, failure) -> {
            String message = String.valueOf(failure.getMessage());
            if (!message.equals(loggedErrors.get(name))) {
                LOG.warn("{}", message);
            }
            next.put(name, message);
        });
        loggedErrors = next;
    }

    private void attach(int program, String name) throws IOException {
        int index = indexOfEthernet(name);
        Integer link = links.containsKey(name) ? links.get(name) : pinned(name);
        if (link != null) {
            links.put(name, link);
            int result = LibBpf.bpf_link_update(link, program, null);
            if (result == 0) {
                return;
            }
            if (result != -LibC.ENOLINK) {
                throw LibC.failure(-result);
            }
            detach(name); // the interface was deleted, and a new one has its name
        }
        int created = create(program, name, index);
        if (pins != null) {
            int result = LibBpf.bpf_obj_pin(created, pin(pins, name).toString());
            if (result < 0) {
                LibC.close(created);
                throw LibC.failure(-result);
            }
        }
        links.put(name, created);
    }

    /** Returns the link that an earlier process pinned, or null. */
    private @Nullable Integer pinned(String name) throws SystemCallException {
        if (pins == null) {
            return null;
        }
        int link = LibBpf.bpf_obj_get(pin(pins, name).toString());
        return link == -LibC.ENOENT ? null : LibBpf.check(link);
    }

    private static Path pin(Path pins, String name) {
        return pins.resolve(PIN_PREFIX + name.replace(".", DOT));
    }

    private static int indexOfEthernet(String name) throws IOException {
        int index = LibC.if_nametoindex(name);
        if (index == 0) {
            throw new IOException("Network interface " + name + " does not exist. Correct maglev.interfaces.");
        }
        Path type = Path.of("/sys/class/net", name, "type");
        if (Files.isReadable(type) && !Files.readString(type).strip().equals(ETHERNET)) {
            throw new IOException("Network interface " + name
                    + " does not use Ethernet, which the XDP program requires. Remove it from maglev.interfaces.");
        }
        return index;
    }

    private int create(int program, String name, int index) throws IOException {
        // Use generic XDP on a veth interface by default. Its peer silently drops packets from native XDP unless it has
        // NAPI enabled, and the peer cannot be checked if it is in another network namespace.
        boolean useGenericMode = !vethPeersReady && InterfaceDriver.of(name).equals("veth");
        int result = create(program, index, useGenericMode ? GENERIC : NATIVE);
        if (!useGenericMode && result < 0 && result != -LibC.EBUSY && result != -LibC.EPERM) {
            SystemCallException failure = LibC.failure(-result);
            result = create(program, index, GENERIC);
            if (result >= 0) {
                LOG.info(
                        "The driver of {} does not support native XDP ({}). Using generic XDP, which is slower.",
                        name,
                        failure.getMessage());
            }
        }
        if (result >= 0) {
            return result;
        }
        SystemCallException failure = LibC.failure(-result);
        throw switch (failure.errno()) {
            case LibC.EPERM -> failure;
            case LibC.EBUSY ->
                new IOException(
                        "Network interface " + name
                                + " already has another XDP program (see \"bpftool net\"). Detach that program, or remove the interface from maglev.interfaces.");
            default ->
                new IOException("Cannot attach the XDP program to " + name + ": " + failure.getMessage()
                        + ". Remove the interface from maglev.interfaces.");
        };
    }

    private static int create(int program, int index, int mode) {
        Memory options = Structs.options(16);
        options.setInt(8, mode);
        return LibBpf.bpf_link_create(program, index, XDP, options);
    }

    /** Detaches the program from all other interfaces, including those that an earlier process attached. */
    void retainOnly(List<String> interfaces) throws IOException {
        for (String name : attached()) {
            if (!interfaces.contains(name)) {
                detach(name);
            }
        }
    }

    private List<String> attached() throws IOException {
        List<String> names = new ArrayList<>(links.keySet());
        if (pins != null && Files.isDirectory(pins)) {
            try (var files = Files.list(pins)) {
                files.map(file -> file.getFileName().toString())
                        .filter(file -> file.startsWith(PIN_PREFIX))
                        .map(file -> file.substring(PIN_PREFIX.length()).replace(DOT, "."))
                        .filter(name -> !links.containsKey(name))
                        .forEach(names::add);
            }
        }
        return names;
    }

    private void detach(String name) throws IOException {
        if (pins != null) {
            Files.deleteIfExists(pin(pins, name));
        }
        Integer link = links.remove(name);
        if (link != null) {
            LibC.close(link);
        }
    }

    /** Closes the link descriptors. Pinned links stay attached. */
    void close() {
        links.values().forEach(LibC::close);
        links.clear();
    }
}
