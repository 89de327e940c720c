package carousel.os.internal;

import carousel.api.internal.os.SystemCallException;
import carousel.api.internal.os.Watchdogs;
import com.sun.jna.Memory;
import com.sun.jna.Native;
import com.sun.jna.StringArray;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** A child process that inherits an open device. It uses posix_spawn(3), because the JDK passes on no descriptors. */
final class KeeperProcess extends LibCUser implements Watchdogs.Keeper {
    private static final int DEVICE_DESCRIPTOR = 3;
    private static final int O_CLOEXEC = 0x80000;
    private static final long FIONBIO = 0x5421;
    private static final int WNOHANG = 1;
    private static final int SIGKILL = 9;
    private static final short POSIX_SPAWN_SETSIGDEF = 0x04;
    private static final short POSIX_SPAWN_SETSIGMASK = 0x08;
    private static final short POSIX_SPAWN_SETSID = 0x80;

    /** More than each of the opaque structures needs in glibc and musl. */
    private static final int STRUCTURE_BYTES = 1024;

    /** Allows for the descriptors that other threads open during the start. */
    private static final int SPARE_DESCRIPTORS = 1024;

    private static final int MAX_OUTPUT_BYTES = 1024;

    private final int pid;
    private final int inputPipe;
    private final int outputPipe;
    private String output = "";
    private boolean hasExited;
    private boolean isKilled;

    KeeperProcess(List<String> command, int device) throws IOException {
        int[] in = {-1, -1};
        int[] out = {-1, -1};
        try {
            if (LibC.pipe2(in, O_CLOEXEC) != 0
                    || LibC.pipe2(out, O_CLOEXEC) != 0
                    || LibC.ioctl(out[0], FIONBIO, new int[] {1}) != 0) {
                throw LibC.failure();
            }
            pid = spawn(command, in[0], out[1], device);
        } catch (IOException e) {
            LibC.close(in[1]);
            LibC.close(out[0]);
            throw e;
        } finally {
            LibC.close(in[0]);
            LibC.close(out[1]);
        }
        inputPipe = in[1];
        outputPipe = out[0];
    }

    private static int spawn(List<String> command, int input, int output, int device) throws IOException {
        String path = "PATH=" + System.getenv().getOrDefault("PATH", "/usr/bin:/bin");
        try (Memory actions = new Memory(STRUCTURE_BYTES);
                Memory attributes = new Memory(STRUCTURE_BYTES);
                Memory signals = new Memory(STRUCTURE_BYTES);
                StringArray arguments = new StringArray(command.toArray(String[]::new));
                StringArray environment = new StringArray(new String[] {path})) {
            LibC.sigfillset(signals);
            check(LibC.posix_spawnattr_init(attributes));
            check(LibC.posix_spawnattr_setsigdefault(attributes, signals));
            check(LibC.posix_spawnattr_setflags(
                    attributes, (short) (POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSID)));
            check(LibC.posix_spawn_file_actions_init(actions));
            try {
                check(LibC.posix_spawn_file_actions_adddup2(actions, input, 0));
                check(LibC.posix_spawn_file_actions_adddup2(actions, output, 1));
                check(LibC.posix_spawn_file_actions_adddup2(actions, output, 2));
                check(LibC.posix_spawn_file_actions_adddup2(actions, device, DEVICE_DESCRIPTOR));
                closeOtherDescriptors(actions);
                int[] pid = new int[1];
                check(LibC.posix_spawnp(pid, command.get(0), actions, attributes, arguments, environment));
                return pid[0];
            } finally {
                LibC.posix_spawn_file_actions_destroy(actions);
            }
        }
    }

    /** The JVM's sockets lack O_CLOEXEC. In the child, they would keep the ports of a dead node in use. */
    private static void closeOtherDescriptors(Memory actions) throws IOException {
        int highest;
        try (Stream<Path> open = Files.list(Path.of("/proc/self/fd"))) {
            highest = open.mapToInt(file -> Integer.parseInt(String.valueOf(file.getFileName())))
                    .max()
                    .orElse(0);
        }
        for (int descriptor = DEVICE_DESCRIPTOR + 1; descriptor <= highest + SPARE_DESCRIPTORS; descriptor++) {
            int errno = LibC.posix_spawn_file_actions_addclose(actions, descriptor);
            if (descriptor <= highest) {
                check(errno); // A higher number may exceed the limit on open files.
            }
        }
    }

    private static void check(int errno) throws SystemCallException {
        if (errno != 0) {
            throw LibC.failure(errno);
        }
    }

    @Override
    public long pid() {
        return pid;
    }

    @Override
    public synchronized boolean isRunning() {
        hasExited = hasExited || isKilled || LibC.waitpid(pid, 0, WNOHANG) != 0;
        return !hasExited;
    }

    @Override
    public synchronized String output() {
        if (!isKilled && output.length() < MAX_OUTPUT_BYTES) {
            byte[] bytes = new byte[MAX_OUTPUT_BYTES - output.length()];
            int length = (int) Math.max(0, LibC.read(outputPipe, bytes, bytes.length));
            output += new String(bytes, 0, length, StandardCharsets.UTF_8);
        }
        return output;
    }

    @Override
    public void kill() {
        boolean wasRunning;
        synchronized (this) {
            if (isKilled) {
                return;
            }
            wasRunning = isRunning();
            isKilled = true;
        }
        // The id cannot have been reused, because the child has not been reaped.
        if (wasRunning && LibC.kill(pid, SIGKILL) == 0) {
            int result;
            do {
                result = LibC.waitpid(pid, 0, 0);
            } while (result < 0 && Native.getLastError() == LibC.EINTR);
        }
        LibC.close(inputPipe);
        LibC.close(outputPipe);
    }
}
