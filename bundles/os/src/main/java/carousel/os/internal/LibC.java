package carousel.os.internal;

import carousel.api.internal.os.SystemCallException;
import com.sun.jna.Native;
import com.sun.jna.NativeLibrary;
import com.sun.jna.Platform;
import com.sun.jna.Pointer;
import java.lang.ref.WeakReference;

/**
 * JNA direct mappings of the C library that the JVM runs on. The functions on the packet path take only primitives and
 * pointers, so calling them creates no garbage. {@link Native#getLastError()} returns the errno of the thread's last
 * call.
 */
final class LibC {
    static final int EINTR = 4;

    private static final int SUPPORTED_POINTER_BYTES = 8;

    /** Cleared when no {@link LibCUser} is left. The launcher reads this field before it unbinds an old version. */
    static volatile WeakReference<Object> users = new WeakReference<>(null);

    private static boolean loaded;

    private LibC() {}

    /**
     * Binds the functions, unless they are already bound.
     *
     * @throws UnsatisfiedLinkError if JNA cannot load its own library, or the platform's structures are not known
     * @throws NoClassDefFoundError if JNA has failed to load before
     */
    static synchronized void load() {
        if (loaded) {
            return;
        }
        if (!Platform.isLinux() || Native.POINTER_SIZE != SUPPORTED_POINTER_BYTES) {
            throw new UnsatisfiedLinkError("only 64-bit Linux is supported");
        }
        if (!CpuArchitecture.isSupported(CpuArchitecture.name())) {
            throw new UnsatisfiedLinkError("the CPU architecture " + CpuArchitecture.name() + " is not supported");
        }
        Native.register(LibC.class, NativeLibrary.getProcess());
        loaded = true;
    }

    /** See recvmsg(2); returns -1 on failure. */
    static native long recvmsg(int fileDescriptor, Pointer message, int flags);

    static native int socket(int domain, int type, int protocol);

    static native int connect(int fileDescriptor, byte[] address, int addressLength);

    static native long send(int fileDescriptor, byte[] bytes, long length, int flags);

    static native int close(int fileDescriptor);

    static native int bind(int fileDescriptor, byte[] address, int addressLength);

    static native int listen(int fileDescriptor, int backlog);

    /** See setsockopt(2); the value is one int. */
    static native int setsockopt(int fileDescriptor, int level, int option, int[] value, int valueLength);

    /** See getsockopt(2); the value is one int. */
    static native int getsockopt(int fileDescriptor, int level, int option, int[] value, int[] valueLength);

    static native int open(String path, int flags, int mode);

    static native int ioctl(int fileDescriptor, long request, long argument);

    /** See ioctl(2); the argument is one int, used for input and output. */
    static native int ioctl(int fileDescriptor, long request, int[] value);

    static native long read(int fileDescriptor, long address, long length);

    static native long read(int fileDescriptor, byte[] bytes, long length);

    static native long write(int fileDescriptor, long address, long length);

    static native long write(int fileDescriptor, byte[] bytes, long length);

    static native int poll(long descriptors, long count, int timeoutMillis);

    static native int eventfd(int value, int flags);

    static native int reboot(int how);

    static native int pipe2(int[] descriptors, int flags);

    static native int kill(int pid, int signal);

    static native int waitpid(int pid, long statusAddress, int options);

    static native int sigfillset(Pointer signals);

    /** See posix_spawn(3); all functions of this family return the error number instead of setting errno. */
    static native int posix_spawnp(
            int[] pid, String file, Pointer actions, Pointer attributes, Pointer arguments, Pointer environment);

    static native int posix_spawnattr_init(Pointer attributes);

    static native int posix_spawnattr_setflags(Pointer attributes, short flags);

    static native int posix_spawnattr_setsigdefault(Pointer attributes, Pointer signals);

    static native int posix_spawn_file_actions_init(Pointer actions);

    static native int posix_spawn_file_actions_adddup2(Pointer actions, int fileDescriptor, int copy);

    static native int posix_spawn_file_actions_addclose(Pointer actions, int fileDescriptor);

    static native int posix_spawn_file_actions_destroy(Pointer actions);

    static native long lseek(int fileDescriptor, long offset, int whence);

    static native int unlink(String path);

    static native int chmod(String path, int mode);

    static native int fchown(int fileDescriptor, int userId, int groupId);

    /** See posix_fallocate(3); returns the error number instead of setting errno. */
    static native int posix_fallocate(int fileDescriptor, long offset, long length);

    /** See mmap(2); returns the address, or -1 on failure. */
    static native long mmap(long address, long length, int protection, int flags, int fileDescriptor, long offset);

    static native int getpagesize();

    static native int munmap(long address, long length);

    static native int sem_init(long semaphore, int shared, int value);

    static native int sem_post(long semaphore);

    static native int mlockall(int flags);

    /** See setrlimit(2); the array holds the soft and the hard limit. */
    static native int setrlimit(int resource, long[] limits);

    static native int getrlimit(int resource, long[] limits);

    /** See sched_setscheduler(2); the array holds only the priority. */
    static native int sched_setscheduler(int threadId, int policy, int[] parameters);

    static native int sched_get_priority_max(int policy);

    static native int setpriority(int which, int who, int nice);

    /** See getaddrinfo(3); returns the error code instead of setting errno. */
    static native int getaddrinfo(String node, Pointer service, Pointer hints, Pointer result);

    static native void freeaddrinfo(Pointer first);

    /** See getnameinfo(3); returns the error code instead of setting errno. */
    static native int getnameinfo(
            Pointer address,
            int addressLength,
            Pointer host,
            int hostLength,
            Pointer service,
            int serviceLength,
            int flags);

    static native String gai_strerror(int failure);

    static native String strerror(int errno);

    /** Returns an exception for the errno of this thread's last call. */
    static SystemCallException failure() {
        return failure(Native.getLastError());
    }

    static SystemCallException failure(int errno) {
        return new SystemCallException(strerror(errno), errno);
    }
}
