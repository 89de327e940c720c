package carousel.service.sam.internal.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.sam.Application;
import carousel.service.sam.internal.FakeKernel;
import carousel.service.sam.internal.config.ApplicationKeys;
import carousel.service.sam.internal.disk.DeviceStack;
import carousel.service.sam.internal.disk.Disk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows a host's devices and mounts through the instance's command to what {@code unit.sh} does with the volumes. */
class ActiveVolumesTest {
    // Only root can create a block device, so two character devices lend their numbers to the disks.
    private static final String DATA = "/dev/null";
    private static final String JOURNAL = "/dev/zero";

    private static final String RELOAD_DATA = "lvm lvchange --refresh /dev/mapper/shop-data";
    private static final String RELOAD_JOURNAL = "lvm lvchange --refresh /dev/mapper/shop-journal";
    private static final String START = "systemctl start -- srv.mount";

    private ScriptHost host;

    @BeforeEach
    void createHost(@TempDir Path directory) throws IOException {
        host = new ScriptHost(directory, null);
        host.define("CAROUSEL_SAM_GUARD=db/5 CAROUSEL_SAM_FENCING_TOKEN=7");
        host.write("proc/5/exe", "");
        host.write("proc/5/cgroup", "0::/carousel-guard-db.scope\n");
        host.write("proc/1/mountinfo", "20 1 8:1 / / rw - ext4 /dev/sda1 rw\n");
        host.write("systemd/srv.mount", "ActiveState=active\n");
    }

    @Test
    void activeVolumesAreReloadedBeforeTheMount() throws Exception {
        attach(DATA, volume("shop-data"));
        attach(JOURNAL, volume("shop-journal"));

        assertEquals(List.of(RELOAD_DATA, RELOAD_JOURNAL, START), start(DATA, JOURNAL));
    }

    @Test
    void volumeThatThisHostHasMountedIsNotReloaded() throws Exception {
        attach(DATA, volume("shop-data"));
        attach(JOURNAL, volume("shop-journal"));
        host.write("proc/1/mountinfo", "31 20 253:0 / /srv rw - ext4 /dev/mapper/shop-data rw\n");

        assertEquals(List.of(RELOAD_JOURNAL, START), start(DATA, JOURNAL));
    }

    @Test
    void onlyTheTopOfSeveralVolumesIsReloaded() throws Exception {
        Path top = volume("shop-data");
        Files.createSymbolicLink(Files.createDirectory(top.resolve("slaves")).resolve("dm-1"), volume("shop-pvmove0"));
        attach(DATA, top);

        assertEquals(List.of(RELOAD_DATA, START), start(DATA));
    }

    @Test
    void plainDiskAndInactiveVolumeNeedNoReload() throws Exception {
        attach(DATA, Files.createDirectories(host.path("sys/devices/sdb")));

        assertEquals(List.of(START), start(DATA, "/dev/shop/inactive"));
    }

    @Test
    void volumeThatCannotBeReloadedIsNotMounted() throws Exception {
        attach(DATA, volume("shop-data"));
        host.define("systemd_run() { echo \"systemd_run $*\" >> calls; return 1; }");

        assertEquals(List.of(RELOAD_DATA), start(DATA));
    }

    /** Creates an active logical volume, and returns its directory in sysfs. */
    private Path volume(String name) throws IOException {
        host.write("sys/devices/" + name + "/dm/name", name + "\n");
        host.write("sys/devices/" + name + "/dm/uuid", "LVM-" + name + "\n");
        return host.path("sys/devices/" + name);
    }

    private void attach(String device, Path entry) throws IOException {
        Path numbers = Files.createDirectories(host.path("sys/dev/block"));
        Files.createSymbolicLink(numbers.resolve(DeviceStack.number(device)), entry);
    }

    /** Runs an instance with these disks, and returns its reloads and starts in their order. */
    private List<String> start(String... devices) throws Exception {
        Path root = host.path("");
        Object result = new FakeKernel(root).call(ActiveVolumesTest.class, "instanceCommand", root, List.of(devices));
        List<String> command = ((List<?>) result).stream().map(String::valueOf).toList();
        for (String argument : command) {
            if (argument.startsWith("--setenv=")) {
                host.define("export '" + argument.substring("--setenv=".length()) + "'");
            }
        }
        host.run(String.join(" ", command.subList(command.indexOf("sh") + 1, command.size())));
        assertTrue(Files.exists(host.path("db.parts")), host.read("errors"));
        return host.read("calls")
                .lines()
                .filter(call -> call.startsWith("systemd_run ") || call.startsWith("systemctl start "))
                .map(call -> call.replaceFirst("^systemd_run (--\\S+ )*", ""))
                .toList();
    }

    /** Runs on the {@link FakeKernel}. */
    static List<String> instanceCommand(Path directory, List<String> devices) throws IOException {
        Application db = ApplicationKeys.parse(
                Map.of("name", "db", "unit", "srv.mount", "singleton", "yes"),
                (mainClass, classPath, options) -> List.of());
        List<Disk> disks = devices.stream()
                .map(device -> new Disk("srv.mount", device, false))
                .toList();
        UnitChain chain = new UnitChain(db.units(), Map.of(), false, List.of(), disks, Map.of(), Map.of());
        return new UnitScript(Path.of("unit"), directory).instanceCommand(db, chain, _ -> List.of());
    }
}
