package carousel.service.maglev.xdp.internal;

import carousel.api.internal.os.SystemCallException;
import com.sun.jna.Memory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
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
    private static final String PIN_PREFIX = "link-";

    /** Escapes a dot, which the BPF file system does not allow in names. */
    private static final String DOT = "%2e";

    // Fields of struct bpf_link_info and struct bpf_prog_info.
    private static final int INFO_BYTES = 24;
    private static final int OWN_ID = 4;
    private static final int PROGRAM_ID = 8;
    private static final int INTERFACE_INDEX = 16;

    private final @Nullable Path pins;
    private final boolean vethPeersReady;
    private final Map<String, Integer> links = new HashMap<>();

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
     * Makes the program run on exactly these interfaces, whatever has happened to its links since the last call. An
     * earlier Carousel program is replaced atomically, so no packet bypasses both.
     *
     * @param problems receives the reason for each interface that does not accept the program
     * @return the names of the interfaces on which the program runs
     */
    List<String> attach(int program, List<NetworkPort> ports, Consumer<String> problems) throws IOException {
        retainOnly(ports.stream().map(NetworkPort::name).toList());
        List<String> running = new ArrayList<>();
        for (NetworkPort port : ports) {
            try {
                attach(program, port);
                running.add(port.name());
            } catch (SystemCallException e) {
                detach(port.name()); // an earlier program would continue with its old tables
                problems.accept(String.valueOf(XdpPlane.withRemedy(e).getMessage()));
            } catch (IOException e) {
                detach(port.name());
                problems.accept(String.valueOf(e.getMessage()));
            }
        }
        return running;
    }

    private void attach(int program, NetworkPort port) throws IOException {
        String name = port.name();
        Integer link = link(name);
        if (link != null && LibBpf.info(link, INFO_BYTES).getInt(INTERFACE_INDEX) != port.index()) {
            LOG.warn("The XDP program was no longer attached to {}. Attaching it again.", name);
            detach(name);
            link = null;
        }
        if (link == null) {
            link = create(program, name, port.index());
            links.put(name, link);
        } else if (LibBpf.info(link, INFO_BYTES).getInt(PROGRAM_ID)
                != LibBpf.info(program, INFO_BYTES).getInt(OWN_ID)) {
            LibBpf.check(LibBpf.bpf_link_update(link, program, null));
        }
        if (pins != null && Files.notExists(pin(pins, name))) {
            LibBpf.check(LibBpf.bpf_obj_pin(link, pin(pins, name).toString()));
        }
    }

    /** Returns the link of an interface, which an earlier process may have created, or null. */
    private @Nullable Integer link(String name) throws SystemCallException {
        Integer link = links.containsKey(name) ? links.get(name) : pinned(name);
        if (link != null) {
            links.put(name, link);
        }
        return link;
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

    private int create(int program, String name, int index) throws IOException {
        // Use generic XDP on a veth interface by default. Its peer silently drops packets from native XDP unless it has
        // NAPI enabled, and the peer cannot be checked if it is in another network namespace.
        boolean useGenericMode = !vethPeersReady && NetworkPort.driver(name).equals("veth");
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
            case LibC.EBUSY, LibC.EEXIST -> // EEXIST if the other program runs in the other mode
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
        Integer link = link(name);
        if (link != null) {
            LibBpf.bpf_link_detach(link); // closing and unpinning would detach the program only a little later
            LibC.close(link);
            links.remove(name);
        }
        if (pins != null) {
            Files.deleteIfExists(pin(pins, name));
        }
    }

    /** Closes the link descriptors. Pinned links stay attached. */
    void close() {
        links.values().forEach(LibC::close);
        links.clear();
    }
}
