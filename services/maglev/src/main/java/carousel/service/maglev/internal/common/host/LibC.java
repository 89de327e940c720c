package carousel.service.maglev.internal.common.host;

import com.sun.jna.Native;
import com.sun.jna.NativeLibrary;

/**
 * The Linux calls for TUN devices and sockets, named as in their man pages. Call {@link #load} first. The packet path
 * uses the functions that take memory addresses as {@code long} values, because they cause no allocation.
 */
public final class LibC {
    public static final int EPERM = 1;
    public static final int ENOENT = 2;
    public static final int EINTR = 4;
    public static final int EAGAIN = 11;
    public static final int EBUSY = 16;
    public static final int EADDRNOTAVAIL = 99;
    public static final int ENETUNREACH = 101;

    private static boolean loaded;

    private LibC() {}

    /** Binds the functions once. Throws {@link UnsatisfiedLinkError} if JNA cannot load its native library. */
    public static synchronized void load() {
        if (!loaded) {
            Native.register(LibC.class, NativeLibrary.getProcess());
            // JNA's weak cache of options refers to its own key, which would keep this bundle's classes forever.
            Native.getLibraryOptions(LibC.class).values().remove(LibC.class);
            loaded = true;
        }
    }

    public static native int open(String path, int flags);

    public static native int close(int fileDescriptor);

    public static native int ioctl(int fileDescriptor, long request, long argument);

    public static native long read(int fileDescriptor, long address, long length);

    public static native long write(int fileDescriptor, long address, long length);

    public static native int poll(long descriptors, long count, int timeoutMillis);

    public static native int socket(int domain, int type, int protocol);

    public static native int setsockopt(int socket, int level, int option, int[] value, int valueBytes);

    public static native long sendto(
            int socket, long address, long length, int flags, long destination, int destinationBytes);

    static native int bind(int socket, byte[] address, int length);

    static native int listen(int socket, int backlog);

    static native int getsockname(int socket, byte[] address, int[] length);

    static native int setsockopt(int socket, int level, int option, byte[] value, int valueBytes);

    static native long sendto(int socket, byte[] data, long length, int flags, byte[] address, int addressBytes);

    static native long send(int socket, byte[] data, long length, int flags);

    static native long write(int fileDescriptor, byte[] data, long length);

    static native long recv(int socket, byte[] data, long length, int flags);

    static native int poll(byte[] descriptors, long count, int timeoutMillis);

    public static native int eventfd(int value, int flags);

    public static native String strerror(int errno);
}
