package carousel.service.mon.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;

/** Knows the driver that can take longer to reset the machine than the timeout that it reports. */
final class WatchdogDrivers {
    /** Depending on the chipset and the firmware, Intel's TCO timer resets the machine only at its second expiry. */
    private static final String INTEL_TCO = "iTCO_wdt";

    private WatchdogDrivers() {}

    /** Returns how many timeouts may pass until the reset. {@code classDirectory} is {@code /sys/class/watchdog}. */
    static int timeoutsUntilReset(Path classDirectory, String device) {
        try {
            String name = String.valueOf(Path.of(device).toRealPath().getFileName());
            Path directory = classDirectory.resolve(name.equals("watchdog") ? "watchdog0" : name);
            // Unlike the file "identity", this one does not need CONFIG_WATCHDOG_SYSFS.
            Path alias = directory.resolve("device/modalias");
            return Files.exists(alias) && Files.readString(alias).contains(INTEL_TCO) ? 2 : 1;
        } catch (IOException | InvalidPathException e) {
            return 2; // the driver is unknown
        }
    }
}
