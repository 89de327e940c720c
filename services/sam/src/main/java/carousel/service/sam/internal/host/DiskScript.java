package carousel.service.sam.internal.host;

import carousel.api.process.ChildProcesses;
import carousel.service.sam.internal.disk.Disk;
import carousel.service.sam.internal.disk.DiskProbe;
import carousel.service.sam.internal.disk.MountPoints;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Probes a disk through one process of {@code disk.sh}, which starts with the first read. */
final class DiskScript implements DiskProbe {
    static final String FILE = ".disk.sh";

    // A file system counts as full below both limits, because a database fails before the last block is used.
    private static final long FULL_PERCENT = 5;
    private static final long FULL_BYTES = 1L << 30;

    private final String application;
    private final Disk disk;
    private final UnitScript units;
    private final Executor threads;
    private volatile @Nullable Process process;
    private volatile boolean isClosed;

    DiskScript(String application, Disk disk, UnitScript units, Executor threads) {
        this.application = application;
        this.disk = disk;
        this.units = units;
        this.threads = threads;
    }

    @Override
    public CompletableFuture<Reading> read(boolean isHeld) {
        return CompletableFuture.completedFuture(isHeld).thenApplyAsync(this::readOrExplain, threads);
    }

    private Reading readOrExplain(boolean isHeld) {
        try {
            return readNow(isHeld);
        } catch (IOException e) {
            stopProcess();
            return new Reading(State.UNKNOWN, String.valueOf(e.getMessage()));
        } finally {
            if (isClosed) {
                stopProcess();
            }
        }
    }

    private Reading readNow(boolean isHeld) throws IOException {
        List<MountPoints.Mount> table = MountPoints.table();
        String point = MountPoints.of(disk.unit());
        Optional<MountPoints.Mount> own = table.stream()
                .filter(mount -> isHeld && mount.point().equals(point))
                .reduce((lower, upper) -> upper);
        Process running = runningProcess();
        String role = isHeld || isOfHost(mountsOfDevice(table)) ? "held" : "idle";
        String device = own.map(MountPoints.Mount::source)
                .filter(source -> source.startsWith("/dev/") && !new File(disk.device()).exists())
                .orElse(disk.device());
        String directory = own.isPresent() && !point.contains("\n") ? "/proc/1/root" + point : "";
        OutputStream requests = running.getOutputStream();
        requests.write((role + "\n" + device + "\n").getBytes(StandardCharsets.UTF_8));
        requests.write((directory + "\n").getBytes(StandardCharsets.ISO_8859_1));
        requests.flush();
        String response = running.inputReader(StandardCharsets.UTF_8).readLine();
        if (response == null) {
            throw new IOException("the process that reads it has exited");
        }
        Reading reading = parse(response);
        if (own.isPresent() && reading.state() == State.ABSENT) {
            return new Reading(State.UNREADABLE, reading.detail());
        }
        boolean isAborted = own.filter(MountPoints.Mount::isAborted).isPresent();
        return isAborted && response.startsWith("readable") ? new Reading(State.ABORTED, "") : reading;
    }

    private Process runningProcess() throws IOException {
        Process running = process;
        if (running == null || !running.isAlive()) {
            units.createDirectory();
            // In the node's cgroup, a blocked read would delay each stop of the node.
            List<String> command = new ArrayList<>(Systemd.inOwnScope("probe", application));
            command.addAll(List.of(
                    "sh", units.script().resolveSibling(FILE).toString(), units.record(disk.unit()) + ".probe"));
            running = ChildProcesses.start(
                    ChildProcesses.builder(command).redirectError(ProcessBuilder.Redirect.DISCARD));
            process = running;
        }
        return running;
    }

    static Reading parse(String response) {
        String[] words = (response + " ").split(" ", 2);
        String detail = words[1].strip();
        return switch (words[0]) {
            case "readable" -> space(detail);
            case "in-use" -> new Reading(State.IN_USE, "");
            case "absent" -> new Reading(State.ABSENT, "the device does not exist");
            case "unreadable" -> new Reading(State.UNREADABLE, detail);
            default -> new Reading(State.UNKNOWN, detail);
        };
    }

    private static Reading space(String statistics) {
        if (statistics.matches("\\d{1,16}( \\d{1,16}){4}")) {
            long[] values =
                    Stream.of(statistics.split(" ")).mapToLong(Long::parseLong).toArray();
            if (values[0] * 100 < values[1] * FULL_PERCENT && values[0] * values[2] < FULL_BYTES) {
                return new Reading(State.FULL, "less than " + FULL_PERCENT + " % of its space is free");
            }
            if (values[3] * 100 < values[4]) {
                return new Reading(State.FULL, "less than 1 % of its inodes are free");
            }
        }
        return new Reading(State.READABLE, "");
    }

    @Override
    public Optional<String> mountPoint() {
        try {
            List<String> points = mountsOfDevice(MountPoints.table());
            return isOfHost(points) ? Optional.empty() : points.stream().findFirst();
        } catch (IOException e) {
            return Optional.of("an unknown directory");
        }
    }

    /** Returns whether the singleton only mounts a subvolume of a file system that the host itself needs. */
    private static boolean isOfHost(List<String> points) {
        return points.stream().anyMatch(MountPoints::isPointOfHost);
    }

    /** Compares numbers, because a device has many names. Btrfs has its own numbers, so its source is looked up. */
    private List<String> mountsOfDevice(List<MountPoints.Mount> table) {
        String number = number(disk.device());
        return table.stream()
                .filter(mount -> mount.number().equals(number)
                        || (!number.isEmpty()
                                && mount.source().startsWith("/dev/")
                                && number.equals(number(mount.source()))))
                .map(MountPoints.Mount::point)
                .toList();
    }

    /** Returns MAJOR:MINOR, or an empty string if the device does not exist. */
    static String number(String device) {
        try {
            long number = (Long) Files.getAttribute(Path.of(device), "unix:rdev");
            return ((number >> 8) & 0xfff) + ":" + ((number & 0xff) | ((number >> 12) & 0xfff00));
        } catch (IOException | InvalidPathException e) {
            return "";
        }
    }

    @Override
    public void close() {
        isClosed = true;
        stopProcess();
    }

    private void stopProcess() {
        Process running = process;
        if (running != null) {
            running.toHandle().destroyForcibly(); // closing its streams could wait for the reading thread
        }
    }
}
