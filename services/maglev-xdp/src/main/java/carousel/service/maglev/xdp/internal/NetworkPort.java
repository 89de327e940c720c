package carousel.service.maglev.xdp.internal;

import com.sun.jna.Memory;
import com.sun.jna.Pointer;
import java.io.IOException;
import java.lang.ref.Reference;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * An Ethernet interface as the kernel has it now.
 *
 * @param mac the MAC address, as the lower six bytes of a little-endian word
 * @param hasNativeXdp whether its driver runs an XDP program
 */
record NetworkPort(String name, int index, long mac, boolean hasNativeXdp) {
    private static final int AF_INET = 2;
    private static final int SOCK_DGRAM = 2;
    private static final int CLOSE_ON_EXEC = 0x80000;
    private static final long GET_HARDWARE_ADDRESS = 0x8927;
    private static final long ETHTOOL = 0x8946;
    private static final int GET_DRIVER = 3;
    private static final int XDP_DRIVER_MODE = 1 << 2;
    private static final short ETHERNET = 1;
    private static final long MAC_MASK = 0xffff_ffff_ffffL;

    // struct ifreq and struct ethtool_drvinfo
    private static final int REQUEST_BYTES = 40;
    private static final int MAX_NAME_BYTES = 15;
    private static final int REQUEST_DATA = 16;
    private static final int DRIVER_BYTES = 196;
    private static final int DRIVER_NAME = 4;

    /** Returns the interfaces with these names, and reports each name that has no Ethernet interface. */
    static List<NetworkPort> find(List<String> names, Consumer<String> problems) {
        List<NetworkPort> ports = new ArrayList<>();
        for (String name : names.stream().distinct().toList()) {
            try {
                ports.add(find(name));
            } catch (IOException e) {
                problems.accept(String.valueOf(e.getMessage()));
            }
        }
        return ports;
    }

    private static NetworkPort find(String name) throws IOException {
        int index = LibC.if_nametoindex(name);
        Memory request = Structs.zeroed(REQUEST_BYTES);
        if (index == 0 || !query(name, GET_HARDWARE_ADDRESS, request)) {
            throw new IOException("Network interface " + name + " does not exist. Correct maglev.interfaces.");
        }
        if (request.getShort(REQUEST_DATA) != ETHERNET) {
            throw new IOException("Network interface " + name
                    + " does not use Ethernet, which the XDP program requires. Remove it from maglev.interfaces.");
        }
        long mac = request.getLong(REQUEST_DATA + Short.BYTES) & MAC_MASK;
        return new NetworkPort(name, index, mac, hasNativeXdp(index));
    }

    private static boolean hasNativeXdp(int index) {
        Memory programId = Structs.zeroed(Integer.BYTES);
        return LibBpf.bpf_xdp_query_id(index, XDP_DRIVER_MODE, programId) == 0 && programId.getInt(0) != 0;
    }

    /** Returns the name of an interface's driver, such as {@code veth}, or an empty string if it is unavailable. */
    static String driver(String name) {
        Memory driver = Structs.zeroed(DRIVER_BYTES);
        driver.setInt(0, GET_DRIVER);
        Memory request = Structs.zeroed(REQUEST_BYTES);
        request.setPointer(REQUEST_DATA, driver);
        return query(name, ETHTOOL, request) ? driver.getString(DRIVER_NAME) : "";
    }

    private static boolean query(String name, long command, Memory request) {
        byte[] text = name.getBytes(StandardCharsets.UTF_8);
        request.write(0, text, 0, Math.min(text.length, MAX_NAME_BYTES));
        int socket = LibC.socket(AF_INET, SOCK_DGRAM | CLOSE_ON_EXEC, 0);
        if (socket < 0) {
            return false;
        }
        try {
            return LibC.ioctl(socket, command, Pointer.nativeValue(request)) >= 0;
        } finally {
            Reference.reachabilityFence(request);
            LibC.close(socket);
        }
    }
}
