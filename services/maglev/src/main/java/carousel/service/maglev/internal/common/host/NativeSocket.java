package carousel.service.maglev.internal.common.host;

import com.sun.jna.Memory;
import com.sun.jna.Native;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** A non-blocking Linux socket of a kind that Java does not offer. Do not close it while another thread uses it. */
public final class NativeSocket implements AutoCloseable {
    static final int NETLINK = 16;
    public static final int PACKET = 17;
    public static final int STREAM = 1;
    public static final int DATAGRAM = 2;
    public static final int RAW = 3;

    private static final int INET = 2;
    private static final int INET6 = 10;
    private static final int NON_BLOCKING = 0x800;
    private static final int CLOSE_ON_EXEC = 0x80000;
    private static final int SOCKET_LEVEL = 1;
    private static final int RECEIVE_BUFFER_FORCE = 33;
    private static final int ATTACH_FILTER = 26;
    private static final short READABLE = 1;
    private static final int POLL_ENTRY_BYTES = 8;
    private static final int ADDRESS_BYTES = 28;

    /** Limits a wait if the process has no descriptor left for the signal that would end it. */
    private static final int UNSIGNALLED_WAIT_MILLIS = 1000;

    private final int descriptor;
    private volatile boolean isWaitStopped;

    // Guarded by this.
    private boolean isClosed;
    private int stopSignal = -1;

    private NativeSocket(int descriptor) {
        this.descriptor = descriptor;
    }

    /** Opens a socket. The arguments are those of socket(2). */
    public static NativeSocket open(int family, int type, int protocol) throws IOException {
        loadLibC();
        return new NativeSocket(checked(LibC.socket(family, type | NON_BLOCKING | CLOSE_ON_EXEC, protocol)));
    }

    /** Binds the C functions on first use, so that a node that needs none does not load JNA. */
    static void loadLibC() throws IOException {
        try {
            LibC.load();
        } catch (LinkageError e) {
            throw new IOException("JNA cannot load its native library", e);
        }
    }

    /** Returns the socket family for an address. */
    public static int familyOf(InetAddress address) {
        return address instanceof Inet4Address ? INET : INET6;
    }

    private static int checked(long result) throws IOException {
        if (result < 0) {
            int errno = Native.getLastError();
            throw new IOException(LibC.strerror(errno));
        }
        return (int) result;
    }

    /** Returns a buffer for a C structure. */
    static ByteBuffer structure(int lengthBytes) {
        return ByteBuffer.allocate(lengthBytes).order(ByteOrder.nativeOrder());
    }

    private static byte[] socketAddress(InetAddress address) {
        return structure(ADDRESS_BYTES)
                .putShort(0, (short) familyOf(address))
                .put(address instanceof Inet4Address ? 4 : 8, address.getAddress())
                .array();
    }

    void bind(byte[] socketAddress) throws IOException {
        checked(LibC.bind(descriptor, socketAddress, socketAddress.length));
    }

    /** Binds the socket to a free port of a local address, and returns the port. */
    public int bindToFreePort(InetAddress address) throws IOException {
        bind(socketAddress(address));
        byte[] bound = new byte[ADDRESS_BYTES];
        checked(LibC.getsockname(descriptor, bound, new int[] {bound.length}));
        return Short.toUnsignedInt(ByteBuffer.wrap(bound).getShort(2));
    }

    public void listen() throws IOException {
        checked(LibC.listen(descriptor, 1));
    }

    /** Enlarges the receive buffer. Without {@code CAP_NET_ADMIN}, the buffer keeps its size. */
    public void enlargeReceiveBuffer(int sizeBytes) {
        byte[] value = structure(Integer.BYTES).putInt(sizeBytes).array();
        LibC.setsockopt(descriptor, SOCKET_LEVEL, RECEIVE_BUFFER_FORCE, value, value.length);
    }

    /** Replaces the filter that decides which packets the socket receives. */
    public void setFilter(SocketFilter filter) throws IOException {
        byte[] code = filter.code();
        try (Memory instructions = new Memory(code.length);
                Memory program = new Memory(2L * Native.POINTER_SIZE)) {
            instructions.write(0, code, 0, code.length);
            program.clear();
            program.setShort(0, (short) filter.length());
            program.setPointer(Native.POINTER_SIZE, instructions);
            byte[] value = program.getByteArray(0, 2 * Native.POINTER_SIZE);
            checked(LibC.setsockopt(descriptor, SOCKET_LEVEL, ATTACH_FILTER, value, value.length));
        }
    }

    public void send(byte[] data, InetAddress destination) throws IOException {
        checked(LibC.sendto(descriptor, data, data.length, 0, socketAddress(destination), ADDRESS_BYTES));
    }

    /** Sends through the interface of a bound packet socket. */
    public void send(byte[] data) throws IOException {
        checked(LibC.send(descriptor, data, data.length, 0));
    }

    void setOption(int level, int option, byte[] value) throws IOException {
        checked(LibC.setsockopt(descriptor, level, option, value, value.length));
    }

    /** Receives one datagram, and truncates it if it does not fit. Returns its length, or -1 if there is none. */
    public int receive(byte[] buffer) throws IOException {
        long length = LibC.recv(descriptor, buffer, buffer.length, 0);
        if (length < 0 && (Native.getLastError() == LibC.EAGAIN || Native.getLastError() == LibC.EINTR)) {
            return -1;
        }
        return checked(length);
    }

    /** Blocks until the socket has data or an error, or until {@link #stopWaiting} has been called. */
    public void await() {
        int signal = stopSignal();
        ByteBuffer entries = ByteBuffer.allocate(2 * POLL_ENTRY_BYTES).order(ByteOrder.nativeOrder());
        entries.putInt(descriptor).putShort(READABLE).putShort((short) 0);
        entries.putInt(signal).putShort(READABLE).putShort((short) 0);
        if (!isWaitStopped) {
            LibC.poll(entries.array(), 2, signal < 0 ? UNSIGNALLED_WAIT_MILLIS : -1);
        }
    }

    private synchronized int stopSignal() {
        if (stopSignal < 0) {
            stopSignal = LibC.eventfd(0, NON_BLOCKING | CLOSE_ON_EXEC);
        }
        return stopSignal;
    }

    /** Ends the current and all later calls of {@link #await}. Thread-safe, also after the socket has been closed. */
    public synchronized void stopWaiting() {
        isWaitStopped = true;
        if (stopSignal >= 0 && !isClosed) {
            LibC.write(stopSignal, structure(Long.BYTES).putLong(1).array(), Long.BYTES);
        }
    }

    @Override
    public synchronized void close() {
        if (!isClosed) {
            isClosed = true;
            LibC.close(descriptor);
            if (stopSignal >= 0) {
                LibC.close(stopSignal);
            }
        }
    }
}
