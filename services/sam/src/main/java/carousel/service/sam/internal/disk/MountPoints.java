package carousel.service.sam.internal.disk;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Relates mount units to paths. A path has one character per byte, so that its encoding does not matter. */
public final class MountPoints {
    private static final String SUFFIX = ".mount";
    private static final Pattern UNIT_ESCAPE = Pattern.compile("\\\\x([0-9a-fA-F]{2})");
    private static final Pattern KERNEL_ESCAPE = Pattern.compile("\\\\([0-7]{3})");

    /** The node has its own mount namespace, so the host's mounts are those of process 1. */
    private static final Path MOUNT_TABLE = Path.of("/proc/1/mountinfo");

    private static final Pattern MOUNT_LINE =
            Pattern.compile("\\d+ \\d+ (\\S+) \\S+ (\\S+) (\\S+).* - \\S+ (\\S*) (\\S+).*", Pattern.DOTALL);

    private static final Pattern ABORTED = Pattern.compile("(^|,)(ro|emergency_ro|shutdown)(,|$)");

    /** The host or the node needs these directories, and therefore also the mounts above them. */
    private static final List<String> NEEDED =
            List.of("/boot", "/etc/corosync", "/run", "/tmp", "/usr/lib", "/var/lib/corosync", "/var/log", "/var/tmp");

    private static final List<String> KERNEL_DIRECTORIES = List.of("/dev", "/proc", "/sys");

    /**
     * A line of the mount table.
     *
     * @param number the file system's device as MAJOR:MINOR
     * @param isAborted whether it is mounted for writing, but the kernel no longer allows that
     */
    public record Mount(String number, String point, String source, boolean isAborted) {}

    private MountPoints() {}

    public static boolean isMount(String unit) {
        return unit.endsWith(SUFFIX);
    }

    /** Returns the mount point that a mount unit's name stands for (systemd.unit(5)). */
    public static String of(String unit) {
        String path = unit.substring(0, unit.length() - SUFFIX.length()).replace('-', '/');
        return path.equals("/") ? path : "/" + unescape(path, UNIT_ESCAPE, 16);
    }

    /** Returns whether unmounting this unit, and ending the processes that use it, would break the host. */
    public static boolean belongsToHost(String unit) {
        return isPointOfHost(of(unit));
    }

    public static boolean isPointOfHost(String point) {
        return NEEDED.stream().anyMatch(needed -> contains(point, needed))
                || KERNEL_DIRECTORIES.stream().anyMatch(directory -> contains(directory, point));
    }

    private static boolean contains(String directory, String path) {
        return directory.equals("/") || (path + "/").startsWith(directory + "/");
    }

    /** Returns the host's current mount points. */
    public static Set<String> mounted() throws IOException {
        return table().stream().map(Mount::point).collect(Collectors.toSet());
    }

    public static List<Mount> table() throws IOException {
        return parse(Files.readString(MOUNT_TABLE, StandardCharsets.ISO_8859_1));
    }

    public static List<Mount> parse(String mountTable) {
        return Stream.of(mountTable.split("\n"))
                .map(MOUNT_LINE::matcher)
                .filter(Matcher::matches)
                .map(line -> new Mount(
                        line.group(1),
                        unescape(line.group(2), KERNEL_ESCAPE, 8),
                        unescape(line.group(4), KERNEL_ESCAPE, 8),
                        line.group(3).startsWith("rw")
                                && ABORTED.matcher(line.group(5)).find()))
                .toList();
    }

    private static String unescape(String text, Pattern escape, int radix) {
        return escape.matcher(text)
                .replaceAll(match ->
                        Matcher.quoteReplacement(String.valueOf((char) Integer.parseInt(match.group(1), radix))));
    }
}
