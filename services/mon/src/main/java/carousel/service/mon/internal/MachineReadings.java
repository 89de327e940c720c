package carousel.service.mon.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/** Reads memory use and load from {@code /proc}, without any disk access. */
final class MachineReadings {
    private static final double PERCENT = 100;
    private static final int LOAD_15_MINUTES = 2;

    private final Path proc;

    /** Reads from {@code proc}, the mount point of the proc file system. */
    MachineReadings(Path proc) {
        this.proc = proc;
    }

    /**
     * Returns the share of memory and swap that is neither free nor page cache, in whole percent. As in Corosync, which
     * uses libstatgrab, buffers and kernel caches count as used.
     */
    double memoryUsedPercent() throws IOException {
        Map<String, Long> kibibytes = new HashMap<>();
        for (String line : Files.readAllLines(proc.resolve("meminfo"))) {
            String[] fields = line.split("[: ]+", -1);
            if (fields.length > 1 && !fields[1].isEmpty()) {
                kibibytes.put(fields[0], number(fields[1]));
            }
        }
        double total = get(kibibytes, "MemTotal") + get(kibibytes, "SwapTotal");
        double free = get(kibibytes, "MemFree") + get(kibibytes, "Cached") + get(kibibytes, "SwapFree");
        return Math.floor((total - free) * PERCENT / total);
    }

    private static long get(Map<String, Long> kibibytes, String name) throws IOException {
        Long value = kibibytes.get(name);
        if (value == null || value < 0) {
            throw new IOException("/proc/meminfo has no " + name);
        }
        return value;
    }

    private static long number(String field) {
        return field.chars().allMatch(Character::isDigit) ? Long.parseLong(field) : -1;
    }

    double load15Minutes() throws IOException {
        String text = Files.readString(proc.resolve("loadavg"));
        String[] fields = text.split(" ", -1);
        try {
            return Double.parseDouble(fields[LOAD_15_MINUTES]);
        } catch (NumberFormatException | ArrayIndexOutOfBoundsException e) {
            throw new IOException("/proc/loadavg is " + text.strip() + ", expected three numbers", e);
        }
    }
}
