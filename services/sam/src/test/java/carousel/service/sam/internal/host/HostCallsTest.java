package carousel.service.sam.internal.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import carousel.api.sam.Application;
import carousel.service.sam.internal.singleton.lease.GuardLease;
import carousel.service.sam.internal.singleton.lease.NodeLease;
import carousel.service.sam.internal.singleton.lease.Permit;
import carousel.service.sam.internal.singleton.placement.FakeWatchdog;
import carousel.service.sam.internal.singleton.placement.TestPermits;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what the supervisor concludes from programs and clocks. A second JVM has only fake programs on its PATH. */
class HostCallsTest {
    private static final String UNIT = "carousel-test.mount";

    @TempDir
    Path directory;

    @Test
    void releaseNeedsTheExitStatusZeroAndNoRemainingUnit() throws IOException {
        Path file = directory.resolve("unit.sh");
        UnitScript script = new UnitScript(file, directory);
        for (String failure : List.of("echo srv.mount; exit 1", "exit 3", "kill -s KILL $$")) {
            Files.writeString(file, failure);
            assertThrows(IOException.class, () -> script.release("db", List.of(), 0));
        }
        Files.writeString(file, "echo a warning; echo srv.mount; exit 3");
        assertEquals("srv.mount", script.release("db", List.of(), 0));
        Files.writeString(file, "[ $3 = 150 ]");
        assertEquals("", script.release("db", List.of(), 1500));
    }

    @Test
    void releaseThatCannotRunFails() throws IOException {
        SystemdUnits units = new SystemdUnits(directory, new UnitScript(directory.resolve("missing"), directory));
        assertThrows(CompletionException.class, units.release("db", List.of(), 0)::join);
        units.close();
        assertThrows(CompletionException.class, units.release("db", List.of(), 0)::join);
    }

    @Test
    void dropInIsSyncedAndFailedProgramsAreErrors() throws Exception {
        runInSecondJvm(List.of(), "programs");
    }

    @Test
    void mountStartsOnlyWithAHeldWatchdogAndAValidPermit() throws Exception {
        assumeTrue(Files.isDirectory(Path.of("/etc/systemd/system")), "the host has no directory for units");
        runInSecondJvm(List.of(), "watchdog");
    }

    @Test
    void guardGetsItsDeadlineInUptimeOnAHostThatWasSuspended() throws Exception {
        String unshare = "unshare --map-root-user --time --boottime 100000 --fork";
        assumeTrue(new ProcessBuilder("sh", "-c", unshare + " true").start().waitFor() == 0, "no time namespaces");
        runInSecondJvm(List.of(unshare.split(" ", -1)), "uptime");
    }

    private void runInSecondJvm(List<String> prefix, String check) throws Exception {
        List<String> command = new ArrayList<>(prefix);
        command.addAll(List.of("env", "PATH=" + directory, System.getProperty("java.home") + "/bin/java"));
        command.addAll(List.of("-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path")));
        command.addAll(List.of(Checks.class.getName(), check));
        Process jvm = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .start();
        String output = new String(jvm.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, jvm.waitFor(), output);
    }

    /** The main class of the second JVM. */
    public static final class Checks {
        private static final Path HERE = Path.of("").toAbsolutePath();

        private Checks() {}

        public static void main(String[] arguments) throws Exception {
            fake("setsid", "exec \"$@\"");
            fake("systemctl", "echo ActiveState=inactive");
            fake("systemd-run", "");
            fake("sync", "echo \"$@\" > synced");
            switch (arguments[0]) {
                case "programs" -> programs();
                case "watchdog" -> watchdog();
                default -> uptime();
            }
        }

        private static void fake(String program, String code) throws IOException {
            assertTrue(Files.writeString(HERE.resolve(program), "#!/bin/sh\n" + code)
                    .toFile()
                    .setExecutable(true));
        }

        private static void programs() throws IOException {
            UnitDropIns dropIns = new UnitDropIns(HERE, new UnitScript(HERE, HERE));
            dropIns.write("db", UNIT, UNIT, null, Map.of("KillMode", "mixed"));
            Path file = UnitDropIns.file(UNIT);
            assertEquals(file + " " + file.getParent() + " /etc/systemd/system\n", Files.readString(Path.of("synced")));
            fake("sync", "exit 1");
            assertThrows(IOException.class, () -> dropIns.write("db", UNIT, UNIT, null, Map.of("KillMode", "mixed")));

            assertFalse(Systemd.isAnyInUse(List.of(UNIT)));
            fake("systemctl", "echo ActiveState=inactive; exit 1");
            assertThrows(IOException.class, () -> Systemd.isAnyInUse(List.of(UNIT)));
        }

        private static void watchdog() throws Exception {
            LocalHost host = new LocalHost(HERE.resolve("sam"), HERE);
            Application db = Application.ofUnit("db", UNIT).asSingleton();
            NodeLease lease = new NodeLease(System::nanoTime);
            assertThrows(IOException.class, () -> host.start(db, 1, 0, TestPermits.grant(lease, 1)));

            FakeWatchdog watchdog = new FakeWatchdog();
            lease.useWatchdog(watchdog);
            host.start(db, 2, 0, TestPermits.grant(lease, 2)).waitFor();
            assertTrue(watchdog.isHeld());

            Permit expired = TestPermits.grant(lease, 3);
            expired.expire();
            assertThrows(IOException.class, () -> host.start(db, 3, 0, expired));
        }

        private static void uptime() throws IOException {
            Process guard = new ProcessBuilder("/bin/sh", "-c", "read -r _; read -r _ end _; echo $end").start();
            new GuardLease(guard).begin(1, "TERM").setEnd(OptionalLong.of(System.nanoTime()));
            long endSeconds = Long.parseLong(guard.inputReader().readLine()) / 100;
            double uptimeSeconds =
                    Double.parseDouble(Files.readString(Path.of("/proc/uptime")).split(" ", -1)[0]);
            assertTrue(endSeconds >= 100_000 && endSeconds <= uptimeSeconds + 1, endSeconds + " s");
            assertTrue(endSeconds > TimeUnit.NANOSECONDS.toSeconds(System.nanoTime()));
        }
    }
}
