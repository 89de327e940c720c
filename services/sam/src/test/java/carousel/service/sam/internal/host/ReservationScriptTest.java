package carousel.service.sam.internal.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.service.sam.internal.host.SimulatedServer.Link;
import carousel.service.sam.internal.host.SimulatedTarget.Response;
import carousel.service.sam.internal.singleton.EarlierOwners;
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

/** Tests single rules of {@code reservation.sh}, on two servers with two paths each. */
class ReservationScriptTest {
    private final SimulatedTarget target = new SimulatedTarget();
    private SimulatedServer first;
    private SimulatedServer second;

    @BeforeEach
    void connect(@TempDir Path directory) throws IOException {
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
        target.isPerServer = true;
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
        assertEquals("/dev/dm-0 does not show the reservation of the owner on the path sda", check(2));
        target.enforces = false;
        assertEquals("/dev/dm-0 accepts writes on the path sda although the owner has reserved it", check(1));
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

    @Test
    void pathWithoutTheKeyIsDisabledUntilTheNextStart() throws IOException {
        Link late = first.paths.get(0);
        first.setUp(late, false);
        hold(first, 1, EarlierOwners.RELEASED);
        first.setUp(late, true);
        first.runPass();
        assertTrue(first.isReserved() && late.isDisabled);
        stop(first);
        hold(first, 2, EarlierOwners.RELEASED);
        assertTrue(!late.isDisabled && target.accepts(late.connection));
    }

    @Test
    void newSessionsAreNoticedAlthoughTheKeyIsStillListed() throws IOException {
        hold(first, 1, EarlierOwners.RELEASED);
        first.paths.get(0).connection = "new";
        first.runPathTest();
        assertTrue(first.isReserved() && first.paths.get(0).isDisabled);
        first.paths.get(1).connection = "newer";
        first.runPathTest();
        assertFailure(first, "rejects this server's writes, for example after a new iSCSI session");
    }

    @Test
    void ownerRemovesTheLateRegistrationOfAnEarlierInstance() throws IOException {
        hold(second, 2, EarlierOwners.RELEASED);
        target.execute("late", List.of("--out", "--register-ignore", "--param-sark=0x4000000000000001"));
        second.runPathTest();
        assertFalse(target.accepts("late"));
    }
}
