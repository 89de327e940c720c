package carousel.service.maglev.internal.plane;

import com.sun.jna.Native;
import com.sun.jna.NativeLibrary;

/**
 * The Linux calls for a TUN device and for raw and netlink sockets, named as in their man pages. Addresses are plain {@code long} values, so packets
 * cause no allocation.
 */
final class LibC {
    static final int EPERM = 1;
    static final int ENOENT = 2;
    static final int EINTR = 4;
    static final int EAGAIN = 11;
    static final int EBUSY = 16;
    static final int EADDRNOTAVAIL = 99;

    private static boolean loaded;

    private LibC() {}

    /** Binds the functions once. Throws {@link UnsatisfiedLinkError} if JNA cannot load its native library. */
    static synchronized void load() {
        if (!loaded) {
            Native.register(LibC.class, NativeLibrary.getProcess());
            loaded = true;
        }
    }

    static native int open(String path, int flags);

    static native int close(int fileDescriptor);

    static native int ioctl(int fileDescriptor, long request, long argument);

    static native long read(int fileDescriptor, long address, long length);

    static native long write(int fileDescriptor, long address, long length);

    static native int poll(long descriptors, long count, int timeoutMillis);

    static native int socket(int domain, int type, int protocol);

    static native int setsockopt(int socket, int level, int option, int[] value, int valueBytes);

    static native long sendto(int socket, long address, long length, int flags, long destination, int destinationBytes);

    static native int eventfd(int value, int flags);

    static native String strerror(int errno);
}
