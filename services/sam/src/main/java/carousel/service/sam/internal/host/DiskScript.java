package carousel.service.sam.internal.host;

import carousel.api.process.ChildProcesses;
import carousel.service.sam.internal.disk.DeviceStack;
import carousel.service.sam.internal.disk.Disk;
import carousel.service.sam.internal.disk.DiskProbe;
import carousel.service.sam.internal.disk.MountPoints;
import carousel.service.sam.internal.disk.ProbeResponse;
import carousel.service.sam.internal.disk.Superblock;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Probes a disk through one process of {@code disk.sh}, which starts with the first read. */
final class DiskScript implements DiskProbe {
    static final String FILE = ".disk.sh";

    /** The path /dev/GROUP/VOLUME. The excluded directories belong to other software. */
    private static final Pattern VOLUME_PATH =
            Pattern.compile("/dev/(?!(bcache|disk|drbd|mapper|md|rbd|zvol)/)[\\w.+-]+/[\\w.+-]+");

    private static final Pattern MAPPER_PATH = Pattern.compile("/dev/mapper/[\\w.+-]+-[\\w.+-]+");

    private final String application;
    private final Disk disk;
    private final UnitScript units;
    private final Executor threads;
    private volatile @Nullable Process process;
    private volatile boolean isClosed;
    private volatile boolean isVolume;

    DiskScript(String application, Disk disk, UnitScript units, Executor threads) {
        this.application = application;
        this.disk = disk;
        this.units = units;
        this.threads = threads;
        isVolume = VOLUME_PATH.matcher(disk.device()).matches();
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
        boolean isIdle = !isHeld && !isOfHost(mountsOfDevice(table));
        boolean mayBeInactiveVolume = disk.isActivated()
                && (isVolume || MAPPER_PATH.matcher(disk.device()).matches());
        String role = !isIdle ? "held" : mayBeInactiveVolume ? "volume" : "idle";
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
        ProbeResponse parsed = ProbeResponse.parse(response);
        isVolume |= parsed.isKnownVolume();
        Reading reading = parsed.reading(isVolume);
        if (own.isPresent() && reading.state() == State.ABSENT) {
            return new Reading(State.UNREADABLE, reading.detail());
        }
        if (!parsed.isReadable()) {
            return reading;
        }
        if (own.filter(MountPoints.Mount::isAborted).isPresent()) {
            return new Reading(State.ABORTED, "");
        }
        Superblock superblock = Superblock.parse(Files.readAllBytes(Path.of(lockFile() + ".block")));
        return ofReadableDevice(reading, superblock, DeviceStack.of(device), isIdle);
    }

    /** Returns the most urgent finding. {@code space} is that for the free space. */
    private static Reading ofReadableDevice(Reading space, Superblock superblock, DeviceStack stack, boolean isIdle) {
        if (isIdle && !stack.volumes().isEmpty()) {
            return new Reading(stack.volumes().size() == 1 ? State.ACTIVE_VOLUME : State.ACTIVE_STACK, "");
        }
        if (isIdle && stack.sizeBytes() > 0 && stack.sizeBytes() < superblock.sizeBytes()) {
            return new Reading(State.TOO_SMALL, "the device is smaller than its file system");
        }
        return superblock.isDamaged() && space.state() == State.READABLE ? new Reading(State.DAMAGED, "") : space;
    }

    private String lockFile() {
        return units.record(disk.unit()) + ".probe";
    }

    private Process runningProcess() throws IOException {
        Process running = process;
        if (running == null || !running.isAlive()) {
            units.createDirectory();
            // In the node's cgroup, a blocked read would delay each stop of the node.
            running = Systemd.startInScope(() -> {
                List<String> command = new ArrayList<>(Systemd.inOwnScope("probe", application));
                command.addAll(List.of("sh", units.script().resolveSibling(FILE).toString(), lockFile()));
                return ChildProcesses.builder(command).redirectError(ProcessBuilder.Redirect.DISCARD);
            });
            process = running;
        }
        return running;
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
        String number = DeviceStack.number(disk.device());
        return table.stream()
                .filter(mount -> mount.number().equals(number)
                        || (!number.isEmpty()
                                && mount.source().startsWith("/dev/")
                                && number.equals(DeviceStack.number(mount.source()))))
                .map(MountPoints.Mount::point)
                .toList();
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
