package carousel.service.maglev.internal.common.reconcile;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.maglev.PlaneStatus;
import carousel.itest.doubles.ManualLoop;
import carousel.service.maglev.internal.balancer.packet.Packets;
import carousel.service.maglev.internal.common.agreement.AgreedState;
import carousel.service.maglev.internal.common.config.ConfigurationParser;
import carousel.service.maglev.internal.common.config.MaglevSettings;
import carousel.service.maglev.internal.common.control.TestCluster;
import carousel.service.maglev.internal.common.reconcile.AddressReadiness.Level;
import carousel.service.maglev.internal.common.reconcile.RouteAnnouncer.Announcement;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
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

    private static Map<InetAddress, Level> ready(InetAddress... addresses) {
        Map<InetAddress, Level> levels = new LinkedHashMap<>();
        List.of(addresses).forEach(address -> levels.put(address, Level.READY));
        return levels;
    }

    private List<String> hookCalls() throws IOException {
        List<String> hookCalls = Files.readAllLines(log);
        Files.writeString(log, "");
        return hookCalls;
    }

    @Test
    void announcesAndWithdrawsEachAddressOnce() throws IOException {
        announcer.setHook(program("a", ""));
        announcer.setAddresses(ready(WEB));
        announcer.setAddresses(ready(WEB, SIX));
        assertEquals(List.of("a2: announce 192.0.2.10", "a2: announce 2001:db8:f::10"), hookCalls());
        announcer.setAddresses(ready(SIX));
        assertEquals(List.of("a2: withdraw 192.0.2.10"), hookCalls());
        assertTrue(announcer.withdrawAll().join());
        assertEquals(List.of("a2: withdraw 2001:db8:f::10"), hookCalls());
        assertFalse(announcer.withdrawAll().join(), "no address is announced any more");
    }

    @Test
    void movesAnnouncementsToNewHook() throws IOException {
        announcer.setAddresses(ready(WEB));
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
        announcer.setAddresses(ready(WEB));
        announcer.setAddresses(ready(WEB));
        assertEquals(List.of("a2: announce 192.0.2.10"), hookCalls(), "not immediately");
        clock.advanceMillis(2_000);
        announcer.setAddresses(ready(WEB));
        assertEquals(List.of("a2: announce 192.0.2.10"), hookCalls());
        Files.createFile(directory.resolve("daemon"));
        clock.advanceMillis(2_000);
        announcer.setAddresses(ready(WEB));
        clock.advanceMillis(2_000);
        announcer.setAddresses(ready(WEB));
        assertEquals(List.of("a2: announce 192.0.2.10"), hookCalls());
    }

    @Test
    void killsHookAfterTimeout() throws IOException {
        RouteAnnouncer withShortTimeout = new RouteAnnouncer(Runnable::run, clock::nanoTime, Duration.ofSeconds(3));
        withShortTimeout.setHook(program("a", "sleep 600 & echo $! >> " + log + "; wait"));
        withShortTimeout.setAddresses(ready(WEB));
        List<String> hookCalls = hookCalls();
        assertEquals("a2: announce 192.0.2.10", hookCalls.get(0));
        long end = System.nanoTime() + Duration.ofSeconds(20).toNanos();
        while (runs(hookCalls.get(1)) && System.nanoTime() - end < 0) {
            Thread.onSpinWait();
        }
        assertFalse(runs(hookCalls.get(1)), "the hook's child process still runs");
        assertEquals(Map.of(WEB, Announcement.UNKNOWN), withShortTimeout.announcements());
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
        announcer.setAddresses(ready(WEB));
        assertFalse(Files.exists(directory.resolve("made")));
        assertEquals(1, announcer.problems().size());
    }

    /** The failed run may have left a file behind that breaks the routing daemon for all addresses. */
    @Test
    void withdrawsAddressWhoseAnnouncementFailed() throws IOException {
        String hook = program("a", "test $1 = withdraw");
        announcer.setHook(hook);
        announcer.setAddresses(ready(WEB));
        assertEquals(Map.of(WEB, Announcement.UNKNOWN), announcer.announcements());
        assertTrue(announcer.problems().get(0).message().startsWith('"' + hook + " announce 192.0.2.10\" exited"));
        announcer.setAddresses(Map.of());
        assertEquals(List.of("a2: announce 192.0.2.10", "a2: withdraw 192.0.2.10"), hookCalls());
        assertEquals(List.of(), announcer.problems());
        assertEquals(Map.of(), announcer.announcements());
    }

    @Test
    void announcesAgainAfterFailedWithdrawal() throws IOException {
        announcer.setHook(program("a", "test $1 = announce"));
        announcer.setAddresses(ready(WEB));
        announcer.setAddresses(Map.of(WEB, Level.BLOCKED));
        announcer.setAddresses(ready(WEB));
        assertEquals(
                List.of("a2: announce 192.0.2.10", "a2: withdraw 192.0.2.10", "a2: announce 192.0.2.10"), hookCalls());
    }

    /** A killed node may have left an announcement behind, which a persistent plane may still need. */
    @Test
    void withdrawsAtStartOnlyOnceAddressIsKnownToBeBlocked() throws IOException {
        announcer.setHook(program("a", ""));
        announcer.setAddresses(Map.of(WEB, Level.PENDING));
        assertEquals(List.of(), hookCalls());
        announcer.setAddresses(Map.of(WEB, Level.BLOCKED));
        announcer.setAddresses(Map.of(WEB, Level.BLOCKED));
        assertEquals(List.of("a2: withdraw 192.0.2.10"), hookCalls());
    }

    /** The routing daemon may have restarted without its state. */
    @Test
    void repeatsAnnouncement() throws Exception {
        SortedMap<String, String> keys = new TreeMap<>(TestCluster.keys());
        keys.remove("check.web.port");
        MaglevSettings configuration = ConfigurationParser.parse(keys);
        AddressReadiness readiness = new AddressReadiness(
                new StateFactory(1)
                        .build(
                                new AgreedState(1, 1, keys, new TreeMap<>(), Set.of(), Set.of(1)),
                                configuration,
                                Set.of(),
                                Set.of()),
                configuration,
                Map.of(),
                List.of(new PlaneStatus(List.of(), Set.of(WEB), Set.of(), List.of(), false)));
        announcer.setHook(program("a", ""));
        for (int seconds = 0; seconds < 100; seconds++) {
            announcer.reconcile(readiness);
            clock.advanceMillis(1000);
        }
        assertEquals(List.of("a2: announce 192.0.2.10", "a2: announce 192.0.2.10"), hookCalls());
    }
}
