package carousel.engine.internal.ring;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;

/** A reading of the kernel's clock, which two processes of the same boot can compare. */
record Uptime(UUID bootId, long millis) {
    static final Uptime UNKNOWN = new Uptime(new UUID(0, 0), 0);

    private static final long RESOLUTION_MILLIS = 10;

    static Uptime now() {
        try {
            String bootId = Files.readAllLines(Path.of("/proc/sys/kernel/random/boot_id"))
                    .get(0);
            String seconds = Files.readAllLines(Path.of("/proc/uptime")).get(0).split(" ", 2)[0];
            return new Uptime(UUID.fromString(bootId), Math.round(Double.parseDouble(seconds) * 1000));
        } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException e) {
            return UNKNOWN; // This is not Linux, or a container hides the files.
        }
    }

    /** Returns the time that has certainly passed since an earlier reading. Another boot may be another host. */
    long millisSince(Uptime earlier) {
        return bootId.equals(earlier.bootId) ? Math.max(0, millis - earlier.millis - RESOLUTION_MILLIS) : 0;
    }
}
