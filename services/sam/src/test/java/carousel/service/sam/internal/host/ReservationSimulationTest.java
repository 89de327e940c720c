package carousel.service.sam.internal.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.service.sam.internal.host.ScriptHost.Bug;
import carousel.service.sam.internal.host.SimulatedServer.Link;
import carousel.service.sam.internal.host.SimulatedTarget.Write;
import carousel.service.sam.internal.singleton.placement.EarlierOwners;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Interleaves the commands of three servers, whose instances start at any time, whatever the placement would allow. The
 * invariant is that no write of an earlier owner completes after a later one has mounted the disks. With multipath, each
 * working path must also accept the writes of an owner that has not been preempted.
 */
@Tag("long")
class ReservationSimulationTest {
    private static final int SEEDS = Integer.getInteger("carousel.seeds", 24);
    private static final int EVENTS = 120;

    @TempDir
    Path directory;

    private final List<SimulatedTarget> targets = new ArrayList<>();
    private final List<SimulatedServer> servers = new ArrayList<>();
    private Random random = new Random(0);
    private long newestToken;
    private long newestMountedToken;
    private int takeovers;
    private int rejectedWrites;

    @Test
    void noWriteOfAnEarlierOwnerReachesTheDisk() throws Exception {
        simulate(null);
        assertTrue(
                takeovers > SEEDS && rejectedWrites > SEEDS, takeovers + " takeovers, " + rejectedWrites + " writes");
    }

    static Stream<Bug> bugs() {
        return Stream.of(
                new Bug("reservation", "[ $((other <= $1)) = 1 ] ||", "true ||"),
                new Bug("reservation", "are_earlier_owners RELEASED && is_free", "is_free"),
                new Bug("reservation", "    exclude_earlier_owners\n", "preempt=--preempt; exclude_earlier_owners\n"),
                new Bug("reservation", "is_free || fail", "true || fail"),
                new Bug("scsi", "$program --param-aptpl", "$program"));
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void findsADeliberateBug(Bug bug) throws Exception {
        new ScriptHost(directory, bug).write("matches", "");
        assertThrows(AssertionError.class, () -> simulate(bug));
    }

    private void simulate(@Nullable Bug bug) throws IOException {
        for (int seed = 1; seed <= SEEDS; seed++) {
            try {
                setUp(seed, bug);
                for (int i = 0; i < EVENTS; i++) {
                    nextEvent(pick(servers));
                }
                requireTakeoverAndRelease();
            } catch (AssertionError e) {
                throw new AssertionError("Seed " + seed + ": " + e.getMessage(), e);
            } finally {
                servers.forEach(SimulatedServer::close);
            }
        }
    }

    private void setUp(int seed, @Nullable Bug bug) throws IOException {
        random = new Random(seed * 7919L);
        newestToken = 0;
        newestMountedToken = 0;
        targets.clear();
        servers.clear();
        Stream.generate(SimulatedTarget::new).limit(seed % 3 == 0 ? 2 : 1).forEach(targets::add);
        targets.forEach(target -> target.isPerServer = seed % 4 < 2);
        for (String name : List.of("a", "b", "c")) {
            servers.add(new SimulatedServer(name, new ScriptHost(directory, bug), targets, 1 + seed % 2));
        }
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private void nextEvent(SimulatedServer server) throws IOException {
        Link link = pick(server.paths);
        int choice = random.nextInt(100);
        if (choice < 55) {
            // A server is paused between any two commands, for as long as it gets no steps.
            for (int steps = 1 + random.nextInt(random.nextBoolean() ? 3 : 30); steps > 0; steps--) {
                step(server);
            }
        } else if (choice < 72) {
            start(server);
        } else if (choice < 80) {
            unmount(server);
            server.isStopping = true;
        } else if (choice < 82) {
            server.close(); // the script is killed, and the mount stays
        } else if (choice < 85) {
            server.reboot();
        } else if (choice < 88) {
            server.logInAgain(link);
        } else if (choice < 97) {
            server.setUp(link, choice > 90);
        } else {
            link.target.restart();
        }
        exchangeWrites();
    }

    private void start(SimulatedServer server) throws IOException {
        if (server.token == 0) {
            newestToken += random.nextInt(10) == 0 ? 1L << 56 : 1; // a restore skips tokens
            server.start("hold", newestToken);
        }
    }

    private static void unmount(SimulatedServer server) {
        server.paths.forEach(link -> link.target.endSession(link.connection));
        server.mountedToken = 0;
    }

    private void step(SimulatedServer server) throws IOException {
        boolean isAlone =
                servers.stream().allMatch(other -> other == server || (other.token == 0 && other.mountedToken == 0));
        // The time of the watchdog proves nothing about a paused server, so it may always have passed.
        server.setEarlierOwners(isAlone ? EarlierOwners.RELEASED : EarlierOwners.TIMED_OUT);
        server.step();
        if (server.isReserved() && !server.isStopping && server.mountedToken == 0) {
            takeovers += isAlone ? 0 : 1;
            server.mountedToken = server.token;
            newestMountedToken = Math.max(newestMountedToken, server.token);
        }
        exchangeWrites();
    }

    /** Checks the writes that could complete now, and sends another through each usable path of each mount. */
    private void exchangeWrites() {
        for (SimulatedServer server : servers) {
            for (Link link : server.paths) {
                Write write = new Write(link.connection, server.mountedToken);
                if (write.token() == 0 || !link.isUp || link.target.pending.contains(write)) {
                    continue;
                }
                if (link.target.accepts(link.connection)) {
                    link.target.pending.add(write);
                } else {
                    assertFalse(
                            !link.disk.equals(link.name) && link.target.keys.containsValue((1L << 62) + write.token()),
                            "A working path of a multipath device rejects its owner");
                    rejectedWrites++;
                }
            }
        }
        targets.stream()
                .flatMap(target -> target.pending.stream())
                .forEach(write ->
                        assertTrue(write.token() >= newestMountedToken, () -> write + " after " + newestMountedToken));
    }

    /** The newest instance gets all disks wherever the others are paused, and the last one leaves no key. */
    private void requireTakeoverAndRelease() throws IOException {
        SimulatedServer last = servers.get(0);
        last.reboot();
        for (Link link : last.paths) {
            last.setUp(link, true);
        }
        start(last);
        for (int steps = 0; steps < 200 && last.mountedToken == 0; steps++) {
            step(last);
        }
        assertEquals(newestToken, last.mountedToken, last.file("output"));
        servers.get(1).reboot();
        servers.get(2).reboot();
        unmount(last);
        last.isStopping = true;
        while (last.token != 0) {
            step(last);
        }
        targets.forEach(target -> assertEquals(Map.of(), target.keys));
    }
}
