package carousel.service.sam.internal.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.service.sam.internal.host.SimulatedServer.Link;
import carousel.service.sam.internal.host.SimulatedTarget.Response;
import carousel.service.sam.internal.singleton.placement.EarlierOwners;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests single rules of {@code reservation.sh}, on two servers with two paths each. */
class ReservationScriptTest {
    private final SimulatedTarget target = new SimulatedTarget();
    private SimulatedServer first;
    private SimulatedServer second;

    @TempDir
    Path directory;

    @BeforeEach
    void connect() throws IOException {
        first = new SimulatedServer("a", new ScriptHost(directory, null), List.of(target), 2);
        second = new SimulatedServer("b", new ScriptHost(directory, null), List.of(target), 2);
    }

    @AfterEach
    void end() {
        first.close();
        second.close();
    }

    private static void hold(SimulatedServer server, long token, EarlierOwners earlier) throws IOException {
        server.start("hold", token);
        server.setEarlierOwners(earlier);
        server.runPass();
    }

    private static void stop(SimulatedServer server) throws IOException {
        server.isStopping = true;
        server.runPass();
        assertEquals(0, server.token);
    }

    private static void assertFailure(SimulatedServer server, String reason) throws IOException {
        assertFalse(server.isReserved());
        assertEquals("/dev/dm-0 " + reason, server.file("db.unreserved"));
    }

    private String check(long token) throws IOException {
        second.start("check", token);
        second.runPass();
        return second.file("output");
    }

    @Test
    void simulatedTargetRespondsLikeThatOfLinux() throws IOException {
        try (InputStream in = getClass().getResourceAsStream("/target-commands.txt")) {
            for (String line : new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .replaceAll("#.*\n", "")
                    .lines()
                    .toList()) {
                List<String> words = List.of(line.split(" ", -1));
                Response response;
                do {
                    response = target.execute(words.get(0), words);
                } while (response.status() == SimulatedTarget.UNIT_ATTENTION);
                String keys = Pattern.compile("(?<!generation=)0x\\w+")
                        .matcher(response.output())
                        .results()
                        .map(MatchResult::group)
                        .collect(Collectors.joining(","));
                assertEquals(
                        words.get(1) + " " + words.get(2),
                        response.status() + " " + (keys.isEmpty() ? "-" : keys),
                        line);
            }
        }
    }

    @Test
    void successorStartsImmediatelyAndTheFormerOwnerNotices() throws IOException {
        hold(first, 1, EarlierOwners.RELEASED);
        hold(second, 2, EarlierOwners.UNKNOWN);
        assertEquals("1\ndm-0 yes yes", second.file("db.reserved"));
        first.runPass();
        assertFailure(first, "is now reserved with the key 0x4000000000000002");
    }

    @Test
    void restartOfTheSuccessorKeepsTheReservationAndDoesNotWait() throws IOException {
        hold(first, 1, EarlierOwners.RELEASED);
        hold(second, 2, EarlierOwners.UNKNOWN);
        stop(second);
        assertFalse(target.accepts(first.paths.get(0).connection));
        hold(second, 3, EarlierOwners.UNKNOWN);
        assertTrue(second.isReserved());
    }

    @Test
    void successorWaitsIfTheTargetCannotAbort() throws IOException {
        target.canAbort = false;
        target.canPersist = false;
        hold(first, 1, EarlierOwners.RELEASED);
        hold(second, 2, EarlierOwners.UNKNOWN);
        second.runPass();
        assertFalse(second.isReserved());
        assertFalse(target.accepts(first.paths.get(0).connection));
        second.setEarlierOwners(EarlierOwners.TIMED_OUT);
        second.runPass();
        assertEquals("1\ndm-0 no no", second.file("db.reserved"));
    }

    @Test
    void vanishedReservationIsNoticedAndMakesTheSuccessorWait() throws IOException {
        target.canPersist = false;
        hold(first, 1, EarlierOwners.RELEASED);
        target.restart();
        first.runPass();
        assertFailure(first, "has lost its reservation, for example in a restart of the target");
        hold(second, 2, EarlierOwners.UNKNOWN);
        assertFalse(second.isReserved());
    }

    @Test
    void diskThatEnforcesNothingFailsTheCheckAndTheTakeover() throws IOException {
        hold(first, 1, EarlierOwners.RELEASED);
        assertEquals("", check(1));
        assertEquals("/dev/dm-0 does not show the reservation of the owner", check(2));
        target.enforces = false;
        assertEquals("/dev/dm-0 accepts writes although the owner has reserved it", check(1));
        hold(second, 2, EarlierOwners.RELEASED);
        assertFailure(second, "accepts writes although another server has reserved it");
    }

    @Test
    void serversThatShareAConnectionFailTheCheck() throws IOException {
        second.paths.forEach(link -> link.connection = "a-" + link.name);
        hold(first, 1, EarlierOwners.RELEASED);
        assertTrue(check(1).contains("accepts writes"));
    }

    @Test
    void rebootedOwnerWaitsBecauseItsOwnWritesShowNothing() throws IOException {
        target.isPerServer = true;
        hold(first, 1, EarlierOwners.RELEASED);
        first.reboot();
        first.paths.forEach(link -> link.connection += "'");
        hold(first, 2, EarlierOwners.UNKNOWN);
        assertFalse(first.isReserved());
        first.setEarlierOwners(EarlierOwners.TIMED_OUT);
        first.runPass();
        assertTrue(first.isReserved());
    }

    @Test
    void diskWithoutReservationsIsRejected() throws IOException {
        target.hasReservations = false;
        hold(first, 1, EarlierOwners.RELEASED);
        assertFailure(first, "does not support SCSI-3 persistent reservations");
    }

    @Test
    void keysOfOtherSoftwareAndOfEqualTokensStay() throws IOException {
        hold(first, 1, EarlierOwners.RELEASED);
        hold(second, 1, EarlierOwners.RELEASED);
        assertFailure(second, "belongs to another instance, with the fencing token 1");
        stop(first);
        target.keys.put("pacemaker", 0x9c0e0001L);
        hold(first, 2, EarlierOwners.RELEASED);
        assertFailure(first, "is registered by other software, with the key 0x9c0e0001");
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 19})
    void diskWithoutAptplIsReservedWithEitherReleaseOfSg3Utils(int status) throws IOException {
        target.canPersist = false;
        target.invalidParameterStatus = status;
        try (SimulatedServer server = new SimulatedServer("c", new ScriptHost(directory, null), List.of(target), 1)) {
            hold(server, 1, EarlierOwners.RELEASED);
            assertEquals("1\nsda yes no", server.file("db.reserved"));
        }
    }

    @Test
    void busyTargetOnlyDelaysTheStart() throws IOException {
        target.busyCommands = 3;
        hold(first, 1, EarlierOwners.RELEASED);
        for (int pass = 0; pass < 3; pass++) {
            assertFalse(first.isReserved());
            first.runPass();
        }
        assertTrue(first.isReserved());
    }

    @Test
    void commandThatFailsWithItsPathIsNoLossOfTheReservation() throws IOException {
        hold(first, 1, EarlierOwners.RELEASED);
        for (Link path : first.paths) {
            first.setUp(path, false);
        }
        first.runPass();
        assertEquals("1\ndm-0 yes yes", first.file("db.reserved"));
        first.setUp(first.paths.get(1), true);
        first.runPass();
        assertEquals("2\ndm-0 yes yes", first.file("db.reserved"));
    }

    @Test
    void cachedBlocksAreDroppedAfterTheWaitForEarlierOwners() throws IOException {
        hold(first, 1, EarlierOwners.UNKNOWN);
        assertEquals(List.of("open", "blockdev --flushbufs /dev/dm-0"), first.calls.subList(0, 2));
        first.calls.clear();
        first.setEarlierOwners(EarlierOwners.TIMED_OUT);
        first.runPass();
        assertTrue(first.isReserved() && first.calls.contains("blockdev --flushbufs /dev/dm-0"));
    }

    @Test
    void returningPathIsRegisteredOnlyForTheOwner() throws IOException {
        Link late = first.paths.get(0);
        first.setUp(late, false);
        hold(first, 1, EarlierOwners.RELEASED);
        first.setUp(late, true);
        assertTrue(first.isReserved() && target.accepts(late.connection));

        first.setUp(late, false);
        hold(second, 2, EarlierOwners.UNKNOWN);
        first.setUp(late, true);
        assertFalse(target.accepts(late.connection));
    }

    @Test
    void startWaitsForAPathWhoseLossMultipathdHasNotNoticed() throws IOException {
        Link brief = first.paths.get(0);
        first.setUpUnnoticed(brief, false);
        hold(first, 1, EarlierOwners.RELEASED);
        assertFalse(first.isReserved());
        first.setUpUnnoticed(brief, true);
        first.runPass();
        assertTrue(first.isReserved() && target.accepts(brief.connection));
    }

    @Test
    void multipathdWithoutAKeyFileGetsOneButKeepsAFixedKey() throws IOException {
        first.host.write("multipathd.conf", "defaults {\n}\nmultipaths {\n\treservation_key 0x7\n}\n");
        hold(first, 1, EarlierOwners.RELEASED);
        first.runPass();
        assertTrue(first.isReserved());

        second.host.write("multipathd.conf", "defaults {\n\treservation_key 0x7\n}\n");
        assertTrue(check(1).contains("which have a fixed key"));
        assertEquals("", second.file("etc/multipath/conf.d/carousel.conf"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"0x4000000000000001", "0x1234"})
    void ownerRemovesAndReportsAForeignKey(String key) throws IOException {
        hold(second, 2, EarlierOwners.RELEASED);
        target.execute("late", List.of("--out", "--register-ignore", "--param-sark=" + key));
        second.runPass();
        assertFalse(target.accepts("late"));
        assertEquals(key + " on /dev/dm-0", second.file("db.foreign"));
    }

    @Test
    void ownerLeavesTheKeyOfItsSuccessor() throws IOException {
        hold(first, 1, EarlierOwners.RELEASED);
        target.execute("next", List.of("--out", "--register-ignore", "--param-sark=0x4000000000000002"));
        first.runPass();
        assertTrue(target.accepts("next"));
        assertEquals("", first.file("db.foreign"));
    }

    @Test
    void reservationOfADeadOwnerIsFoundWithoutTheKey() throws IOException {
        second.start("leftover", 0);
        second.runPass();
        assertEquals("", second.file("output"));
        hold(first, 1, EarlierOwners.RELEASED);
        first.close();
        second.start("leftover", 0);
        second.runPass();
        assertEquals("0x4000000000000001", second.file("output"));
    }
}
