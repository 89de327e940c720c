package carousel.service.maglev.xdp.internal;

import carousel.api.internal.os.SystemCallException;
import com.sun.jna.Native;
import com.sun.jna.NativeLibrary;
import com.sun.jna.Platform;

/** The C library calls used with libbpf's descriptors, named as in their man pages, and the errno values. */
final class LibC {
    static final int EPERM = 1;
    static final int ENOENT = 2;
    static final int ENOMEM = 12;
    static final int EBUSY = 16;
    static final int EEXIST = 17;
    static final int EINVAL = 22;
    static final int ENOSYS = 38;

    private static final int POINTER_BYTES = 8;

    private static boolean loaded;

    private LibC() {}

    /**
     * Binds the functions once.
     *
     * @throws LinkageError if JNA cannot load or the system is not 64-bit Linux
     */
    static synchronized void load() {
        if (!loaded) {
            if (!Platform.isLinux() || Native.POINTER_SIZE != POINTER_BYTES) {
                throw new UnsatisfiedLinkError("XDP requires 64-bit Linux");
            }
            Native.register(LibC.class, NativeLibrary.getProcess());
            // JNA's weak cache of options refers to its own key, which would keep this bundle's classes forever.
            Native.getLibraryOptions(LibC.class).values().remove(LibC.class);
            loaded = true;
        }
    }

    static native int close(int descriptor);

    /** See mmap(2). Returns the address, or -1. */
    static native long mmap(long address, long length, int protection, int flags, int descriptor, long offset);

    static native int munmap(long address, long length);

    static native int socket(int domain, int type, int protocol);

    /** See ioctl(2). The argument is the address of a structure for every request. */
    static native int ioctl(int descriptor, long request, long address);

    /** See if_nametoindex(3). Returns 0 for an unknown name. */
    static native int if_nametoindex(String name);

    static native String strerror(int errno);

    static SystemCallException failure(int errno) {
        return new SystemCallException(strerror(errno), errno);
    }
}
