package carousel.engine.internal.ring;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;

/**
 * A reading of the kernel's clock, which two processes of the same machine can compare.
 *
 * @param bootMillis the reading at which process 1 started. A container boots later than its kernel
 */
record Uptime(UUID machineId, UUID bootId, long bootMillis, long millis) {
    static final UUID NO_ID = new UUID(0, 0);

    private static final long TICK_MILLIS = 10;

    /** The index of the start time among the fields of /proc/PID/stat that follow the program's name. */
    private static final int START_TIME_FIELD = 19;

    static Uptime now() {
        UUID bootId = NO_ID;
        long millis = 0;
        try {
            String seconds = firstLine("/proc/uptime").split(" ", 2)[0];
            bootId = UUID.fromString(firstLine("/proc/sys/kernel/random/boot_id"));
            millis = Math.round(Double.parseDouble(seconds) * 1000);
            String[] init = firstLine("/proc/1/stat").replaceFirst(".*\\) ", "").split(" ", -1);
            String machine = firstLine("/etc/machine-id");
            UUID machineId =
                    new UUID(Long.parseUnsignedLong(machine, 0, 16, 16), Long.parseUnsignedLong(machine, 16, 32, 16));
            return new Uptime(machineId, bootId, Long.parseLong(init[START_TIME_FIELD]) * TICK_MILLIS, millis);
        } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException e) {
            return new Uptime(NO_ID, bootId, millis, millis); // This is not Linux, or a container lacks the files.
        }
    }

    private static String firstLine(String file) throws IOException {
        return Files.readAllLines(Path.of(file), StandardCharsets.ISO_8859_1).get(0);
    }

    /** Returns the time that has certainly passed since an earlier reading. A machine's boots do not overlap. */
    long millisSince(Uptime earlier) {
        if (bootId.equals(earlier.bootId)) {
            return Math.max(0, millis - earlier.millis - TICK_MILLIS);
        }
        boolean hasRebooted = !machineId.equals(NO_ID) && machineId.equals(earlier.machineId);
        return hasRebooted ? Math.max(0, millis - bootMillis - TICK_MILLIS) : 0;
    }
}
