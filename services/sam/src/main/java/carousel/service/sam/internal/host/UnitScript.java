package carousel.service.sam.internal.host;

import carousel.api.sam.Application;
import carousel.common.process.Program;
import carousel.service.sam.internal.disk.DeviceStack;
import carousel.service.sam.internal.disk.Disk;
import carousel.service.sam.internal.disk.MountPoints;
import carousel.service.sam.internal.stop.UnitKill;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls {@code unit.sh}. Its process stands for an application's systemd units, so that the supervisor and the guard
 * can treat them like any other instance. Thread-safe; the methods block.
 *
 * @param script the unpacked script
 * @param directory holds the files that {@code parts.sh} describes; only root may open the locks in it
 */
record UnitScript(Path script, Path directory) {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");
    private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(60);
    private static final String PARTS = ".parts";
    private static final String KILLS = ".kills";
    private static final int NOT_RELEASED_STATUS = 3;
    private static final int MAX_NAMED_USERS = 4;
    private static final long MILLIS_PER_TICK = 10;

    void createDirectory() throws IOException {
        if (!Files.isDirectory(directory)) {
            Files.createDirectories(directory.resolveSibling(""));
            Files.createDirectories(
                    directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        }
    }

    /** Returns the prefix of an application's files. */
    String record(String name) {
        return directory.resolve(name).toString();
    }

    /** Deletes the files that remain after the release of an application. */
    void deleteRecords(String name) throws IOException {
        for (String suffix : List.of(
                ".check",
                ".earlier",
                ".excluded",
                ".foreign",
                KILLS,
                ".lock",
                ".unenforced",
                ".unreserved",
                ".users")) {
            Files.deleteIfExists(Path.of(record(name) + suffix));
        }
    }

    private List<String> command(String action, String name) {
        return new ArrayList<>(List.of("sh", script.toString(), action, record(name)));
    }

    /** Finds the kernel's names of the devices that take the reservations for disks. */
    @FunctionalInterface
    interface KernelNames {
        List<String> of(List<Disk> disks) throws IOException;
    }

    /** Returns the command of an instance. */
    List<String> instanceCommand(Application application, UnitChain chain, KernelNames names) throws IOException {
        createDirectory();
        List<String> command = new ArrayList<>(Systemd.inOwnScope("instance", application.name()));
        // At a shutdown, systemd stops the node, then this scope, and only then the parts. The node thus stops them in
        // their order. Ordering the units themselves would also apply at the boot, and to "systemctl stop corosync".
        command.add("--property=Conflicts=shutdown.target");
        command.add("--property=Before=" + Systemd.NODE_UNIT);
        for (String unit : chain.units()) {
            if (!chain.stoppedBeforeNode().contains(unit)) {
                command.add("--property=After=" + unit.replace("\\", "\\\\"));
            }
        }
        if (application.reservesDisks()) {
            command.add("--setenv=CAROUSEL_SAM_RESERVE=" + String.join(" ", names.of(chain.disks())));
        }
        command.add("--setenv=CAROUSEL_SAM_VOLUMES=" + String.join(" ", activeVolumes(chain.disks())));
        command.addAll(command("run", application.name()));
        command.addAll(chain.parts());
        return command;
    }

    /** Returns the logical volumes that are active before the start. One that this host has mounted is up to date. */
    private static List<String> activeVolumes(List<Disk> disks) throws IOException {
        Set<String> mounted = new TreeSet<>();
        MountPoints.table().forEach(mount -> mounted.add(mount.source()));
        return disks.stream()
                .flatMap(
                        disk -> DeviceStack.of(disk.device()).volumes().stream().limit(1))
                .filter(volume -> !mounted.contains(volume))
                .toList();
    }

    /** Implements {@link Units#mountUsers}. */
    List<String> mountUsers(String name, Duration maxAge) {
        File file = new File(record(name) + ".users");
        if (System.currentTimeMillis() - file.lastModified() > maxAge.toMillis()) {
            return List.of();
        }
        try (Stream<String> lines = Files.lines(file.toPath(), StandardCharsets.ISO_8859_1)) {
            return lines.limit(MAX_NAMED_USERS).toList();
        } catch (IOException | UncheckedIOException e) {
            return List.of(); // the next instance deletes the file
        }
    }

    /** Implements {@link Units#takeKill}. */
    Optional<UnitKill> takeKill(String name) throws IOException {
        Path file = Path.of(record(name) + KILLS);
        if (file.toFile().length() == 0) {
            // A script may just have created the file. After the release, it is empty only because /run is full.
            return !hasRecord(name) && file.toFile().delete()
                    ? Optional.of(new UnitKill("one of its units", UnitKill.Killer.NODE))
                    : Optional.empty();
        }
        String[] fields = Files.readAllLines(file).get(0).split(" ", 2);
        Files.delete(file);
        UnitKill.Killer killer = Stream.of(UnitKill.Killer.values())
                .filter(each -> each.name().equalsIgnoreCase(fields[0]))
                .findAny()
                .orElse(UnitKill.Killer.NODE);
        return Optional.of(new UnitKill(fields[fields.length - 1], killer));
    }

    /** Returns whether an application has started parts and not released them. */
    boolean hasRecord(String name) {
        return Files.exists(Path.of(record(name) + PARTS));
    }

    /** Returns whether all units have become active since the current instance started them. */
    boolean isReady(Application application, long guardId) throws IOException {
        try {
            // The record has the real names, and begins with the last unit.
            String parts = Files.readString(Path.of(record(application.name()) + PARTS));
            String last = parts.lines().findFirst().orElse("").replaceFirst("^\\S+ ", "");
            return Files.readString(directory.resolve(last + ".ready")).equals(guardId + "\n");
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    /** Implements {@link Units#unreleased}. */
    Set<String> unreleased() {
        Set<String> names = new TreeSet<>();
        String[] files = directory.toFile().list();
        for (String file : files == null ? new String[0] : files) {
            if (file.endsWith(PARTS)) {
                names.add(file.substring(0, file.length() - PARTS.length()));
            }
        }
        return names;
    }

    /** Implements {@link Units#release}. */
    String release(String name, List<String> parts, long graceMillis) throws IOException {
        try {
            createDirectory();
        } catch (IOException e) {
            LOG.debug("The release works without its directory", e);
        }
        List<String> command = command("release", name);
        command.add(Long.toString(graceMillis / MILLIS_PER_TICK));
        command.addAll(parts);
        Program.Result result = Programs.run(Program.of(command), RELEASE_TIMEOUT.plusMillis(graceMillis));
        if (result.status() == NOT_RELEASED_STATUS && !result.output().isBlank()) {
            return result.output().strip().lines().reduce("", (earlier, last) -> last);
        }
        if (!result.succeeded()) {
            throw new IOException(Programs.failure(result));
        }
        return "";
    }
}
