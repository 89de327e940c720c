package carousel.service.maglev.xdp.internal;

import com.sun.jna.Memory;
import com.sun.jna.Pointer;
import java.lang.ref.Reference;
import java.nio.charset.StandardCharsets;

/** Finds the driver of a network interface. */
final class InterfaceDriver {
    private static final int AF_INET = 2;
    private static final int SOCK_DGRAM = 2;
    private static final int CLOSE_ON_EXEC = 0x80000;
    private static final long ETHTOOL = 0x8946;
    private static final int GET_DRIVER = 3;

    // struct ifreq and struct ethtool_drvinfo
    private static final int REQUEST_BYTES = 40;
    private static final int MAX_NAME_BYTES = 15;
    private static final int REQUEST_DATA = 16;
    private static final int DRIVER_BYTES = 196;
    private static final int DRIVER_NAME = 4;

    private InterfaceDriver() {}

    /** Returns the driver name, such as {@code veth}, or an empty string if it is unavailable. */
    static String of(String networkInterface) {
        Memory driver = Structs.zeroed(DRIVER_BYTES);
        driver.setInt(0, GET_DRIVER);
        Memory request = Structs.zeroed(REQUEST_BYTES);
        byte[] name = networkInterface.getBytes(StandardCharsets.UTF_8);
        request.write(0, name, 0, Math.min(name.length, MAX_NAME_BYTES));
        request.setPointer(REQUEST_DATA, driver);
        int socket = LibC.socket(AF_INET, SOCK_DGRAM | CLOSE_ON_EXEC, 0);
        if (socket < 0) {
            return "";
        }
        try {
            int result = LibC.ioctl(socket, ETHTOOL, Pointer.nativeValue(request));
            return result < 0 ? "" : driver.getString(DRIVER_NAME);
        } finally {
            Reference.reachabilityFence(request);
            LibC.close(socket);
        }
    }
}
