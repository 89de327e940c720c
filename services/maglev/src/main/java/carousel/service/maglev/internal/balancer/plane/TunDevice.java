package carousel.service.maglev.internal.balancer.plane;

import carousel.service.maglev.internal.common.host.LibC;
import com.sun.jna.Memory;
import com.sun.jna.Native;
import com.sun.jna.Pointer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.IntFunction;

/** A TUN device. One thread reads and waits; any thread may call {@link #wake} and {@link #close}. */
public final class TunDevice implements AutoCloseable {
    private static final int READ_WRITE = 2;
    private static final int NON_BLOCKING = 0x800;
    private static final int CLOSE_ON_EXEC = 0x80000;
    private static final long SET_INTERFACE = 0x400454CAL;
    private static final long SET_PERSISTENT = 0x400454CBL;
    private static final short TUN_WITHOUT_PREFIX = 0x1001;
    private static final int REQUEST_BYTES = 40;
    private static final int FLAGS_OFFSET = 16;
    private static final short READABLE = 1;

    private final int descriptor;
    private final PacketCalls calls;
    private final int wakeupDescriptor;

    /** Two poll(2) entries: the device, and the eventfd that interrupts a wait. */
    private final Memory polled = new Memory(16);

    private final Memory number = new Memory(Long.BYTES);
    private boolean isClosed;

    private TunDevice(int descriptor, PacketCalls calls, int wakeupDescriptor) {
        this.descriptor = descriptor;
        this.calls = calls;
        this.wakeupDescriptor = wakeupDescriptor;
        polled.clear();
        polled.setInt(0, descriptor);
        polled.setShort(4, READABLE);
        polled.setInt(8, wakeupDescriptor);
        polled.setShort(12, READABLE);
        number.setLong(0, 1);
    }

    /**
     * Creates the device, or attaches to an existing unused one.
     *
     * @param persistent whether the device remains after it is closed
     * @param calls creates the read and write calls for the descriptor
     * @throws IOException with the cause and a remedy
     */
    static TunDevice open(String name, boolean persistent, IntFunction<PacketCalls> calls) throws IOException {
        int descriptor = LibC.open("/dev/net/tun", READ_WRITE | NON_BLOCKING | CLOSE_ON_EXEC);
        if (descriptor < 0) {
            throw new IOException("/dev/net/tun cannot be opened (" + LibC.strerror(Native.getLastError())
                    + "); load the module tun, and run the node as root or with CAP_NET_ADMIN.");
        }
        try (Memory request = new Memory(REQUEST_BYTES)) {
            request.clear();
            byte[] text = name.getBytes(StandardCharsets.US_ASCII);
            request.write(0, text, 0, Math.min(text.length, FLAGS_OFFSET - 1));
            request.setShort(FLAGS_OFFSET, TUN_WITHOUT_PREFIX);
            if (LibC.ioctl(descriptor, SET_INTERFACE, address(request)) < 0) {
                throw failure(name, descriptor);
            }
            if (LibC.ioctl(descriptor, SET_PERSISTENT, persistent ? 1 : 0) < 0) {
                throw failure(name, descriptor);
            }
        }
        int wakeupDescriptor = LibC.eventfd(0, NON_BLOCKING | CLOSE_ON_EXEC);
        if (wakeupDescriptor < 0) {
            throw failure(name, descriptor);
        }
        return new TunDevice(descriptor, calls.apply(descriptor), wakeupDescriptor);
    }

    /** Creates a device that is removed when it is closed, for programs outside a node. */
    public static TunDevice openTemporary(String name) throws IOException {
        LibC.load();
        return open(name, false, PacketCalls.ByJna::new);
    }

    private static long address(Memory memory) {
        return Pointer.nativeValue(memory);
    }

    private static IOException failure(String name, int descriptor) {
        int errno = Native.getLastError();
        LibC.close(descriptor);
        String remedy = switch (errno) {
            case LibC.EPERM -> "run the node as root or with CAP_NET_ADMIN.";
            case LibC.EBUSY -> "another process uses it. Stop that process, or change maglev.device.";
            default -> "see the kernel's log.";
        };
        return new IOException("Cannot create the TUN device " + name + " (" + LibC.strerror(errno) + "); " + remedy);
    }

    /** Sets whether the device remains after it is closed. */
    synchronized void persist(boolean persistent) throws IOException {
        if (!isClosed && LibC.ioctl(descriptor, SET_PERSISTENT, persistent ? 1 : 0) < 0) {
            throw new IOException("Cannot make the TUN device " + (persistent ? "persistent" : "temporary") + ": "
                    + LibC.strerror(Native.getLastError()));
        }
    }

    /** Reads a packet to a memory address. Returns its length, or 0 if none is available. */
    public int read(long address, int capacityBytes) throws IOException {
        try {
            return calls.read(address, capacityBytes);
        } catch (IOException e) {
            throw new IOException("Cannot read from the TUN device: " + e.getMessage(), e);
        }
    }

    /** Writes a packet for the kernel to route. Returns false if the kernel rejects it. */
    public boolean write(long address, int length) {
        return calls.write(address, length);
    }

    /** Writes a packet from any thread, unless the device is closed. */
    synchronized void inject(ByteBuffer packet) {
        if (!isClosed) {
            try (Memory copy = new Memory(packet.remaining())) {
                copy.getByteBuffer(0, packet.remaining()).put(packet.duplicate());
                LibC.write(descriptor, address(copy), packet.remaining());
            }
        }
    }

    /** Blocks until a packet arrives, {@link #wake} is called, or the timeout expires. */
    public void await(int timeoutMillis) {
        LibC.poll(address(polled), 2, timeoutMillis);
    }

    /** Interrupts the current or next wait. */
    synchronized void wake() {
        if (!isClosed) {
            LibC.write(wakeupDescriptor, address(number), Long.BYTES);
        }
    }

    /** Closes the device. Call only after the last read. */
    @Override
    public synchronized void close() {
        isClosed = true;
        LibC.close(descriptor);
        LibC.close(wakeupDescriptor);
        polled.close();
        number.close();
    }
}
