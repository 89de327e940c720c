package carousel.os.internal;

import carousel.api.internal.os.SystemCallException;
import carousel.api.internal.os.Watchdogs;
import com.sun.jna.Native;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Implements watchdogs with the Linux watchdog API (Documentation/watchdog/watchdog-api.rst) and reboot(2). */
final class LibCWatchdogs extends LibCUser implements Watchdogs {
    private static final int O_WRONLY = 1;

    /** Prevents blocking if the path is a pipe instead of a device. */
    private static final int O_NONBLOCK = 0x800;

    private static final int O_CLOEXEC = 0x80000;
    private static final long WDIOC_SETTIMEOUT = 0xc004_5706L;
    private static final long WDIOC_GETTIMEOUT = 0x8004_5707L;
    private static final int RB_AUTOBOOT = 0x0123_4567;
    private static final int RB_POWER_OFF = 0x4321_fedc;

    /** Writing any byte except 'V' is a keepalive. 'V' makes the next close disarm the watchdog ("magic close"). */
    private static final byte[] KEEPALIVE = {0};

    private static final byte[] MAGIC = {'V'};

    /** Loads the C library. Throws a {@link LinkageError} if it cannot be called. */
    LibCWatchdogs() {
        LibC.load();
    }

    @Override
    public Watchdog open(Path device, int timeoutSeconds) throws SystemCallException {
        int descriptor = LibC.open(device.toString(), O_WRONLY | O_NONBLOCK | O_CLOEXEC, 0);
        if (descriptor < 0) {
            throw LibC.failure();
        }
        int[] timeout = {timeoutSeconds};
        boolean isKnown = LibC.ioctl(descriptor, WDIOC_SETTIMEOUT, timeout) == 0
                || LibC.ioctl(descriptor, WDIOC_GETTIMEOUT, timeout) == 0;
        return new Device(descriptor, isKnown ? timeout[0] : 0, this);
    }

    @Override
    public void restart() throws SystemCallException {
        reboot(RB_AUTOBOOT);
    }

    @Override
    public void powerOff() throws SystemCallException {
        reboot(RB_POWER_OFF);
    }

    private static void reboot(int how) throws SystemCallException {
        if (LibC.reboot(how) != 0) {
            throw LibC.failure();
        }
    }

    private record Device(int descriptor, int timeoutSeconds, LibCUser origin) implements Watchdog {
        @Override
        public void keepAlive() throws SystemCallException {
            write(KEEPALIVE);
        }

        @Override
        public Keeper share(List<String> command) throws IOException {
            return new KeeperProcess(command, descriptor);
        }

        @Override
        public void close() throws SystemCallException {
            try {
                write(MAGIC);
            } finally {
                LibC.close(descriptor);
            }
        }

        private void write(byte[] bytes) throws SystemCallException {
            while (LibC.write(descriptor, bytes, bytes.length) < 0) {
                if (Native.getLastError() != LibC.EINTR) {
                    throw LibC.failure();
                }
            }
        }
    }
}
