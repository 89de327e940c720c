package carousel.service.maglev.internal.control;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.itest.doubles.ManualLoop;
import carousel.service.maglev.internal.packet.Packets;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses hook scripts that log their arguments. */
class RouteAnnouncerTest {
    private static final InetAddress WEB = Packets.address("192.0.2.10");
    private static final InetAddress SIX = Packets.address("2001:db8:f:0:0:0:0:10");

    @TempDir
    Path directory;

    private final ManualLoop clock = new ManualLoop();
    private final RouteAnnouncer announcer = new RouteAnnouncer(Runnable::run, clock::nanoTime, Duration.ofMinutes(1));
    private Path log;

    @BeforeEach
    void makeLog() throws IOException {
        log = Files.createFile(directory.resolve("log"));
    }

    /** Creates a hook that logs its arguments and then runs this line. */
    private String program(String name, String line) throws IOException {
        Path program = directory.resolve(name);
        Files.writeString(program, "#!/bin/sh\necho \"" + name + "$#: $*\" >> " + log + "\n" + line + "\n");
        Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
        return program.toString();
    }

    private List<String> hookCalls() throws IOException {
        List<String> hookCalls = Files.readAllLines(log);
        Files.writeString(log, "");
        return hookCalls;
    }

    @Test
    void announcesAndWithdrawsEachAddressOnce() throws IOException {
        announcer.setHook(program("a", ""));
        announcer.setAddresses(Set.of(WEB));
        announcer.setAddresses(Set.of(WEB, SIX));
        assertEquals(List.of("a2: announce 192.0.2.10", "a2: announce 2001:db8:f::10"), hookCalls());
        announcer.setAddresses(Set.of(SIX));
        assertEquals(List.of("a2: withdraw 192.0.2.10"), hookCalls());
        assertTrue(announcer.withdrawAll().join());
        assertEquals(List.of("a2: withdraw 2001:db8:f::10"), hookCalls());
        assertFalse(announcer.withdrawAll().join(), "no address is announced any more");
    }

    @Test
    void movesAnnouncementsToNewHook() throws IOException {
        announcer.setAddresses(Set.of(WEB));
        announcer.setHook(program("a", ""));
        announcer.setHook(program("b", ""));
        announcer.setHook("");
        assertEquals(
                List.of(
                        "a2: announce 192.0.2.10",
                        "a2: withdraw 192.0.2.10",
                        "b2: announce 192.0.2.10",
                        "b2: withdraw 192.0.2.10"),
                hookCalls());
    }

    /** A routing daemon may start after the node. */
    @Test
    void retriesFailedHook() throws IOException {
        announcer.setHook(program("a", "test -e " + directory.resolve("daemon")));
        announcer.setAddresses(Set.of(WEB));
        announcer.retryFailed();
        assertEquals(List.of("a2: announce 192.0.2.10"), hookCalls(), "not immediately");
        clock.advanceMillis(10_000);
        announcer.retryFailed();
        assertEquals(List.of("a2: announce 192.0.2.10"), hookCalls());
        Files.createFile(directory.resolve("daemon"));
        clock.advanceMillis(10_000);
        announcer.retryFailed();
        clock.advanceMillis(10_000);
        announcer.retryFailed();
        assertEquals(List.of("a2: announce 192.0.2.10"), hookCalls());
    }

    @Test
    void killsHookAfterTimeout() throws IOException {
        RouteAnnouncer withShortTimeout = new RouteAnnouncer(Runnable::run, clock::nanoTime, Duration.ofSeconds(3));
        withShortTimeout.setHook(program("a", "sleep 600 & echo $! >> " + log + "; wait"));
        withShortTimeout.setAddresses(Set.of(WEB));
        List<String> hookCalls = hookCalls();
        assertEquals("a2: announce 192.0.2.10", hookCalls.get(0));
        long end = System.nanoTime() + Duration.ofSeconds(20).toNanos();
        while (runs(hookCalls.get(1)) && System.nanoTime() - end < 0) {
            Thread.onSpinWait();
        }
        assertFalse(runs(hookCalls.get(1)), "the hook's child process still runs");
        assertFalse(withShortTimeout.withdrawAll().join(), "it was never announced");
    }

    /** A zombie process still exists, but has no command line. */
    private static boolean runs(String process) {
        try {
            return !Files.readString(Path.of("/proc", process, "cmdline")).isEmpty();
        } catch (IOException e) {
            return false;
        }
    }

    /** The hook is a file name and is never interpreted by a shell. */
    @Test
    void doesNotPassHookToShell() throws IOException {
        announcer.setHook("touch " + directory.resolve("made") + "; true");
        announcer.setAddresses(Set.of(WEB));
        assertFalse(Files.exists(directory.resolve("made")));
        assertFalse(announcer.withdrawAll().join());
    }
}
