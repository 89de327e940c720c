package carousel.os.internal;

import carousel.api.internal.os.LocalSockets;
import carousel.api.internal.os.SystemCallException;
import com.sun.jna.Native;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/** Unix domain sockets, bound to 110-byte addresses in the abstract namespace or to files. */
public final class LibCLocalSockets extends LibCUser implements LocalSockets {
    private static final int AF_UNIX = 1;
    private static final int SOCK_STREAM = 1;
    private static final int SOCK_DGRAM = 2;
    private static final int SOCK_NONBLOCK = 0x800;
    private static final int SOCK_CLOEXEC = 0x80000;
    private static final int SOL_SOCKET = 1;
    private static final int SO_SNDBUF = 7;
    private static final int SO_RCVBUF = 8;

    /**
     * The size of {@code sockaddr_un}: the family and the whole {@code sun_path}. Trailing zeros are part of an
     * abstract name, so a shorter address would name a different socket (ipc-wire 1).
     */
    private static final int ADDRESS_BYTES = 2 + 108;

    private static final int MAX_PATH_BYTES = 107;
    /** The socket file's mode. As with libqb, any user may connect, and the server then checks the credentials. */
    private static final int ALL_USERS_MODE = 0777;

    private static final int EAGAIN = 11;
    private static final int ENAMETOOLONG = 36;
    private static final int EADDRINUSE = 98;

    /**
     * Loads the C library.
     *
     * @throws LinkageError if the C library cannot be called
     */
    public LibCLocalSockets() {
        LibC.load();
    }

    @Override
    public int listen(String name, int backlog) throws SystemCallException {
        int descriptor = bound(SOCK_STREAM, address(name));
        if (LibC.listen(descriptor, backlog) != 0) {
            throw closeAfterFailure(descriptor);
        }
        return descriptor;
    }

    @Override
    public int listen(Path file, int backlog) throws SystemCallException {
        byte[] address = address(file);
        String path = file.toString();
        if (hasListener(address)) {
            throw LibC.failure(EADDRINUSE);
        }
        LibC.unlink(path);
        int descriptor = bound(SOCK_STREAM, address);
        if (LibC.chmod(path, ALL_USERS_MODE) != 0 || LibC.listen(descriptor, backlog) != 0) {
            SystemCallException failure = closeAfterFailure(descriptor);
            LibC.unlink(path);
            throw failure;
        }
        return descriptor;
    }

    private static boolean hasListener(byte[] address) throws SystemCallException {
        int descriptor = LibC.socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
        if (descriptor < 0) {
            throw LibC.failure();
        }
        boolean answered = LibC.connect(descriptor, address, address.length) == 0 || Native.getLastError() == EAGAIN;
        LibC.close(descriptor);
        return answered;
    }

    @Override
    public int openDatagrams(String name, int bufferBytes) throws SystemCallException {
        int descriptor = bound(SOCK_DGRAM, address(name));
        growBuffer(descriptor, SO_SNDBUF, bufferBytes);
        growBuffer(descriptor, SO_RCVBUF, bufferBytes);
        return descriptor;
    }

    /** Enlarges a socket buffer. A failure is ignored, because a small buffer only prevents long messages. */
    private static void growBuffer(int descriptor, int option, int bytes) {
        int[] now = new int[1];
        if (LibC.getsockopt(descriptor, SOL_SOCKET, option, now, new int[] {Integer.BYTES}) != 0 || now[0] <= bytes) {
            LibC.setsockopt(descriptor, SOL_SOCKET, option, new int[] {bytes}, Integer.BYTES);
        }
    }

    @Override
    public void connect(int fileDescriptor, String name) throws SystemCallException {
        if (LibC.connect(fileDescriptor, address(name), ADDRESS_BYTES) != 0) {
            throw LibC.failure();
        }
    }

    @Override
    public void close(int fileDescriptor) {
        LibC.close(fileDescriptor);
    }

    private static int bound(int type, byte[] address) throws SystemCallException {
        int descriptor = LibC.socket(AF_UNIX, type | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
        if (descriptor < 0) {
            throw LibC.failure();
        }
        if (LibC.bind(descriptor, address, address.length) != 0) {
            throw closeAfterFailure(descriptor);
        }
        return descriptor;
    }

    private static SystemCallException closeAfterFailure(int descriptor) {
        SystemCallException failure = LibC.failure();
        LibC.close(descriptor);
        return failure;
    }

    private static byte[] address(Path file) throws SystemCallException {
        byte[] bytes = file.toString().getBytes(StandardCharsets.UTF_8);
        if (bytes.length > MAX_PATH_BYTES) {
            throw LibC.failure(ENAMETOOLONG);
        }
        return ByteBuffer.allocate(ADDRESS_BYTES)
                .order(ByteOrder.nativeOrder())
                .putShort((short) AF_UNIX)
                .put(bytes)
                .array();
    }

    private static byte[] address(String name) {
        byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(ADDRESS_BYTES)
                .order(ByteOrder.nativeOrder())
                .putShort((short) AF_UNIX)
                .put((byte) 0)
                .put(bytes, 0, Math.min(bytes.length, MAX_NAME_BYTES))
                .array();
    }
}
