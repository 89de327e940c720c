package carousel.console.internal.query;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The process that runs a node.
 *
 * @param platform the versions of Java and of the operating system
 * @param residentBytes 0 if the system does not report it
 */
record ProcessDetails(
        long processId, String platform, long uptimeMillis, long residentBytes, long heapBytes, long maxHeapBytes) {
    private static final Pattern RESIDENT = Pattern.compile("VmRSS:\\s*(\\d+) kB");

    static ProcessDetails current() {
        Runtime runtime = Runtime.getRuntime();
        return new ProcessDetails(
                ProcessHandle.current().pid(),
                "Java " + System.getProperty("java.version") + ", " + System.getProperty("os.name") + " "
                        + System.getProperty("os.version"),
                ManagementFactory.getRuntimeMXBean().getUptime(),
                readResidentBytes(),
                runtime.totalMemory() - runtime.freeMemory(),
                runtime.maxMemory());
    }

    private static long readResidentBytes() {
        try {
            Matcher line = RESIDENT.matcher(Files.readString(Path.of("/proc/self/status")));
            return line.find() ? Long.parseLong(line.group(1)) * 1024 : 0;
        } catch (IOException e) {
            return 0;
        }
    }
}
