package carousel.service.sam.internal.host;

import carousel.api.sam.Application;
import carousel.api.sam.ApplicationStatus.State;
import carousel.common.process.Program;
import carousel.service.sam.internal.disk.DeviceStack;
import carousel.service.sam.internal.disk.Disk;
import carousel.service.sam.internal.disk.ReservableDisk;
import carousel.service.sam.internal.disk.Reservations;
import carousel.service.sam.internal.singleton.placement.EarlierOwners;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Calls {@code reservation.sh}, and reads the files that it describes. */
record ReservationScript(UnitScript units, Executor threads) implements Reservations {
    private static final Logger LOG = LoggerFactory.getLogger("SAM");

    static final String FILE = ".reservation.sh";

    private static final Duration CHECK_TIMEOUT = Duration.ofMinutes(2);

    /** Returns why this host cannot reserve the disks, or null. An absent disk is no reason, because it may appear. */
    static @Nullable String problem(Application application) {
        try {
            List<Disk> disks = UnitSafety.disks(application);
            requireDisk(disks);
            List<String> programs = new ArrayList<>(List.of("sg_persist", "sg_raw", "blockdev", "perl"));
            for (Disk disk : disks) {
                if (!DeviceStack.number(disk.device()).isEmpty()
                        && kernelName(disk).startsWith("dm-")) {
                    programs.addAll(List.of("mpathpersist", "multipathd"));
                }
            }
            for (String program : programs) {
                if (HostRequirements.programProblem(application, Path.of("/"), program) != null) {
                    return "its key disk_reservation needs the program " + program
                            + (program.startsWith("sg_") ? "; install sg3-utils" : "");
                }
            }
            return null;
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        }
    }

    private static void requireDisk(List<Disk> disks) throws IOException {
        if (disks.isEmpty()) {
            throw new IOException("it has disk_reservation, but no mount of a block device; list the mount in unit");
        }
    }

    /** Returns the arguments that name these disks for the script. */
    static List<String> kernelNames(List<Disk> disks) throws IOException {
        requireDisk(disks);
        Set<String> names = new LinkedHashSet<>();
        for (Disk disk : disks) {
            names.add(kernelName(disk));
        }
        return List.copyOf(names);
    }

    private static String kernelName(Disk disk) throws IOException {
        String number = DeviceStack.number(disk.device());
        if (number.isEmpty()) {
            throw new IOException("its disk " + disk.device() + " does not exist");
        }
        return ReservableDisk.of(disk.device(), Path.of("/sys/dev/block", number));
    }

    @Override
    public State state(String name, List<Disk> disks) {
        List<String> lines = lines(name, ".reserved");
        Map<String, Held> byKernelName = new HashMap<>();
        lines.stream()
                .map(line -> line.split(" ", -1))
                .filter(words -> words.length == 3)
                .forEach(words -> byKernelName.put(words[0], new Held(words[1].equals("yes"), words[2].equals("yes"))));
        Map<String, Held> held = new HashMap<>();
        for (Disk disk : byKernelName.isEmpty() ? List.<Disk>of() : disks) {
            // A device that has vanished has lost its name. It then counts as the weakest of the singleton's disks.
            Held weakest = new Held(
                    byKernelName.values().stream().allMatch(Held::aborts),
                    byKernelName.values().stream().allMatch(Held::persists));
            try {
                held.put(disk.device(), byKernelName.getOrDefault(kernelName(disk), weakest));
            } catch (IOException e) {
                held.put(disk.device(), weakest);
            }
        }
        long confirmations = lines.isEmpty() || !lines.get(0).matches("\\d{1,18}") ? 0 : Long.parseLong(lines.get(0));
        return new State(
                confirmations,
                held,
                String.join(" ", lines(name, ".foreign")),
                String.join(" ", lines(name, ".unreserved")),
                Files.exists(Path.of(units.record(name) + ".unenforced")));
    }

    private List<String> lines(String name, String suffix) {
        try {
            return Files.readAllLines(Path.of(units.record(name) + suffix), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            return List.of(); // the script creates and deletes its files at any time
        }
    }

    @Override
    public void setEarlierOwners(String name, long token, EarlierOwners state) throws IOException {
        units.createDirectory();
        Path staged = Files.writeString(Path.of(units.record(name) + ".earlier.new"), token + " " + state + "\n");
        Files.move(staged, Path.of(units.record(name) + ".earlier"), StandardCopyOption.ATOMIC_MOVE);
    }

    @Override
    public CompletableFuture<String> check(String name, long token, List<Disk> disks) {
        return CompletableFuture.completedFuture(name).thenApplyAsync(same -> checkNow(name, token, disks), threads);
    }

    private String checkNow(String name, long token, List<Disk> disks) {
        try {
            return run("check", name, token, kernelNames(disks));
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        }
    }

    @Override
    public CompletableFuture<List<Leftover>> leftovers(String name, List<Disk> disks) {
        return CompletableFuture.completedFuture(disks).thenApplyAsync(all -> leftoversNow(name, all), threads);
    }

    private List<Leftover> leftoversNow(String name, List<Disk> disks) {
        List<Leftover> leftovers = new ArrayList<>();
        for (Disk disk : disks) {
            try {
                String kernelName = kernelName(disk);
                String key = run("leftover", name, 0, List.of(kernelName));
                if (!key.isEmpty()) {
                    leftovers.add(new Leftover(disk, key, ReservableDisk.path(Path.of("/sys/block", kernelName))));
                }
            } catch (IOException e) {
                LOG.debug("{} is not searched for a reservation: {}", disk, e.getMessage());
            }
        }
        return leftovers;
    }

    /** Runs the script as a service. Returns its output if it fails, and otherwise an empty string. */
    private String run(String action, String name, long token, List<String> kernelNames) throws IOException {
        units.createDirectory();
        Path output = Files.writeString(Path.of(units.record(name) + ".check"), "");
        // The fixed name keeps a hung path from collecting further checks.
        List<String> command = new ArrayList<>(List.of(
                "systemd-run",
                "--quiet",
                "--collect",
                "--service-type=oneshot",
                "--unit=carousel-check-" + name + ".service",
                "--description=Carousel: check of the disks of the application " + name,
                "--property=DefaultDependencies=no",
                "--property=LogLevelMax=warning",
                "--property=StandardOutput=file:" + output,
                "--property=StandardError=null",
                "sh",
                units.script().resolveSibling(FILE).toString(),
                action,
                units.record(name),
                Long.toString(token)));
        command.addAll(kernelNames);
        Program.Result result = Systemd.request(command, CHECK_TIMEOUT);
        String reason = String.join(" ", lines(name, ".check"));
        if (!result.succeeded() && reason.isEmpty()) {
            throw new IOException("the check cannot run: " + Programs.failure(result));
        }
        return result.succeeded() ? "" : reason;
    }
}
