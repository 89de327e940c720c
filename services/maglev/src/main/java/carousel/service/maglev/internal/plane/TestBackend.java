package carousel.service.maglev.internal.plane;

import carousel.service.maglev.internal.packet.Unwrapper;
import com.sun.jna.Native;
import com.sun.jna.Pointer;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A backend for tests on kernels that cannot decapsulate packets: {@code TestBackend DEVICE NAME}. Packets routed to
 * the device are written back decapsulated, and a web server on port 80 responds with the name. Runs until it is
 * killed.
 */
public final class TestBackend {
    private static final int ROOM = 65_575;
    private static final int GUE_PORT = 6080;
    private static final int IDLE_MILLIS = 60_000;

    private TestBackend() {}

    /** Starts the web server, then decapsulates the device's packets. */
    public static void main(String[] arguments) throws IOException {
        if (arguments.length != 2) {
            System.err.println("usage: TestBackend DEVICE NAME");
            System.exit(2);
        }
        LibC.load();
        Unwrapper unwrapper = new Unwrapper(GUE_PORT);
        ByteBuffer room = ByteBuffer.allocateDirect(ROOM);
        long address = Pointer.nativeValue(Native.getDirectBufferPointer(room));
        new TestPage(arguments[1]).start();
        try (TunDevice device = TunDevice.open(arguments[0], false, PacketCalls.ByJna::new)) {
            while (true) {
                int length = device.read(address, ROOM);
                if (length == 0) {
                    device.await(IDLE_MILLIS);
                } else {
                    unwrapper.accept(
                            room, 0, length, (bytes, start, end) -> device.write(address + start, end - start));
                }
            }
        }
    }
}
