package carousel.service.sam.internal.host;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.sam.Application;
import carousel.service.sam.internal.config.ApplicationKeys;
import carousel.service.sam.internal.disk.Disk;
import carousel.service.sam.internal.singleton.placement.EarlierOwners;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Follows the key {@code disk_reservation} through the instance's command and both scripts to the disk. */
class ReservationKeyTest {
    /** Runs the service of reservation.sh inside unit.sh, so that its commands reach the simulated target. */
    private static final String SYSTEMD = """
            CAROUSEL_SAM_GUARD=db/5 CAROUSEL_SAM_FENCING_TOKEN=7
            systemd_run() {
                until [ "$1" = sh ]; do shift; done
                fake_script=$2
                shift 2
                . "$fake_script"
            }
            """;

    @ParameterizedTest
    @CsvSource({"yes, 0x4000000000000007", "no, 0"})
    void onlyTheKeyReservesTheDisk(String value, String expectedKey, @TempDir Path directory) throws Exception {
        Application db = ApplicationKeys.parse(
                Map.of("name", "db", "unit", "srv.mount", "singleton", "yes", "disk_reservation", value),
                (mainClass, classPath, options) -> List.of());
        UnitChain chain = new UnitChain(
                db.units(),
                Map.of(),
                false,
                List.of(),
                List.of(new Disk("srv.mount", "/dev/absent", false)),
                Map.of(),
                Map.of());
        ScriptHost host = new ScriptHost(directory, null);
        List<String> command =
                new UnitScript(Path.of("unit"), host.path(".")).instanceCommand(db, chain, disks -> List.of("sda"));

        SimulatedTarget target = new SimulatedTarget();
        try (SimulatedServer server = new SimulatedServer("a", host, List.of(target), 1)) {
            host.define(SYSTEMD);
            host.write("proc/5/exe", "");
            host.write("proc/5/cgroup", "0::/carousel-guard-db.scope\n");
            host.write("systemd/srv.mount", "ActiveState=active\n");
            for (String argument : command) {
                if (argument.startsWith("--setenv=")) {
                    host.define("export '" + argument.substring("--setenv=".length()) + "'");
                }
            }
            server.token = 7;
            server.setEarlierOwners(EarlierOwners.RELEASED);
            server.launch(String.join(" ", command.subList(command.indexOf("sh") + 1, command.size())), 7);
            server.runPass();
        }
        assertEquals(Long.decode(expectedKey), target.keys.getOrDefault("a-sda", 0L));
        assertEquals(value.equals("no"), target.accepts("another server"));
    }
}
