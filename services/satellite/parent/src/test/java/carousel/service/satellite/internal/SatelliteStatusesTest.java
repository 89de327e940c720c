package carousel.service.satellite.internal;

import static carousel.service.satellite.internal.roster.TestRosters.FIRST;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.cmap.CmapValue;
import carousel.api.internal.CertificateValidity;
import carousel.api.internal.NodeNames;
import carousel.api.satellite.SatelliteOverview;
import carousel.api.satellite.SatelliteOverview.Rebalancing;
import carousel.api.satellite.SatelliteStatus.State;
import carousel.itest.doubles.FakeIcmap;
import carousel.itest.doubles.ManualLoop;
import carousel.satellite.link.TrustAnchor;
import carousel.service.satellite.internal.roster.Notice;
import carousel.service.satellite.internal.roster.Roster;
import carousel.service.satellite.internal.roster.TestRosters;
import carousel.service.satellite.internal.send.Pacer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Follows the outcomes of connection attempts into the list, the command's output and cmap. */
class SatelliteStatusesTest {
    private static final Instant EXPIRY = Instant.parse("2031-03-01T09:00:00Z");

    private final Roster roster = TestRosters.of(2, 1000);
    private final SatelliteStatuses list =
            new SatelliteStatuses(roster, () -> new NodeNames(Map.of(1, "one", 2, "two")));
    private int notices;

    private SatelliteOverview poll() {
        list.flush(notice -> {
            notices++;
            list.received(1, (Notice.Outcomes) notice);
        });
        return new SatelliteOverview(
                list.satellites(Map.of()), list.parents(), new Rebalancing(Rebalancing.State.ON, "", 0), List.of());
    }

    private SatelliteOverview connect() {
        roster.held(1, FIRST);
        list.connected(FIRST, new CertificateValidity(Instant.EPOCH, EXPIRY), 0, "0.8.0");
        return poll();
    }

    @Test
    void repeatedFailuresCauseNoTraffic() {
        for (int second = 0; second < 20; second++) {
            roster.satellites().keySet().forEach(id -> list.failed(id, false, "refused"));
            poll();
        }
        assertEquals(5, notices);
        assertTrue(poll().satellites().stream().allMatch(satellite -> satellite.state() == State.UNREACHABLE));
    }

    @Test
    void warnsBeforeACertificateExpiresAndAfterTheSatelliteIsRejected() {
        SatelliteOverview connected = connect();
        assertFalse(new OverviewText(connected, EXPIRY.minus(Duration.ofDays(31)))
                .status()
                .contains("Warning"));
        assertTrue(new OverviewText(connected, EXPIRY.minus(Duration.ofDays(29)))
                .status()
                .contains("Warning"));
        roster.released(1, FIRST, 0);
        list.failed(FIRST, true, "not\nvalid");
        assertEquals(
                "1001 (s1001) has no parent: not?valid; its certificate expired at 2031-03-01T09:00:00Z",
                new OverviewText(poll(), EXPIRY.plusSeconds(1))
                        .list("0.8.0")
                        .lines()
                        .findFirst()
                        .orElseThrow());
    }

    @Test
    void warnsOfAShortLivedCertificateOnlyInItsLastQuarter() {
        roster.held(1, FIRST);
        list.connected(FIRST, new CertificateValidity(EXPIRY.minus(Duration.ofHours(24)), EXPIRY), 1, "0.9.0");
        SatelliteOverview connected = poll();
        assertFalse(new OverviewText(connected, EXPIRY.minus(Duration.ofHours(7)))
                .status()
                .contains("Warning"));
        assertTrue(new OverviewText(connected, EXPIRY.minus(Duration.ofHours(5)))
                .status()
                .contains("Warning"));
    }

    @Test
    void namesTheSatellitesOfEachSecretAlsoWhileTheyAreDown() {
        TrustAnchor old = new TrustAnchor(TrustAnchor.Kind.JOIN_SECRET, "old");
        TrustAnchor next = new TrustAnchor(TrustAnchor.Kind.JOIN_SECRET, "new");
        list.setAnchors(Map.of(old, "the extra secret /old", next, "/new"));
        roster.configure(roster.satellites().headMap(FIRST + 15));
        for (int id = FIRST; id < FIRST + 14; id++) {
            roster.held(1, id);
            list.connected(id, null, (id < FIRST + 2 ? old : next).id(), "0.9.0");
        }
        poll();
        roster.released(1, FIRST, 0);
        list.failed(FIRST, false, "refused");

        OverviewText text = new OverviewText(poll(), Instant.EPOCH);

        List<String> lines = text.credentials().lines().toList();
        assertEquals("1 of 15 satellites have unknown credentials: 1015 (s1015)", lines.get(0));
        assertTrue(
                lines.get(1).matches("12 of 15 satellites present /new: 1003 .*s1012\\) and 2 more.*"),
                lines::toString);
        assertEquals("2 of 15 satellites present the extra secret /old: 1001 (s1001), 1002 (s1002)", lines.get(2));
        assertTrue(text.json().contains("\"credentials\": \"the extra secret /old\""));
    }

    @Test
    void ignoresALateFailureOfAnotherParent() {
        connect();
        list.received(2, new Notice.Outcomes(Map.of(FIRST, new Notice.Outcome(State.UNREACHABLE, "late", null, ""))));
        assertEquals(EXPIRY, poll().satellites().get(0).certificateExpiry());
    }

    @Test
    void listsTheReleaseAlsoAfterAFailure() {
        connect();
        roster.held(1, FIRST + 1);
        list.connected(FIRST + 1, null, 0, "0.9.0");
        poll();
        roster.released(1, FIRST + 1, 0);
        list.failed(FIRST + 1, false, "refused");

        OverviewText text = new OverviewText(poll(), Instant.EPOCH);

        assertEquals(
                List.of("1001 (s1001) parent 1", "1002 (s1002) has no parent: refused; release 0.9.0"),
                text.list("0.8.0").lines().limit(2).toList());
        assertTrue(text.status().contains("Release 0.8.0: 1 of 1000\nRelease 0.9.0: 1 of 1000\n"));
        assertTrue(text.json().contains("\"release\": \"0.8.0\""));
    }

    @Test
    void keepsCmapUpToDate() {
        ManualLoop loop = new ManualLoop();
        SatelliteKeys keys = new SatelliteKeys(new Pacer(loop));
        FakeIcmap map = new FakeIcmap();
        list.failed(FIRST, false, "refused");
        keys.publish(map, poll());
        loop.advanceMillis(1000);
        assertEquals(CmapValue.of("refused"), map.get("runtime.satellites.1001.reason"));

        roster.configure(roster.satellites().headMap(FIRST + 999));
        keys.publish(map, connect());
        loop.advanceMillis(1000);
        assertNull(map.get("runtime.satellites.1001.reason"));
        assertEquals(CmapValue.unsigned32(1), map.get("runtime.satellites.1001.parent"));
        assertEquals(CmapValue.of("0.8.0"), map.get("runtime.satellites.1001.release"));
        assertEquals(Map.of(), map.entries("runtime.satellites.2000."));

        FakeIcmap replacement = new FakeIcmap();
        keys.publish(replacement, poll());
        loop.advanceMillis(1000);
        assertEquals(map.keys, replacement.keys);
        keys.close();
        assertEquals(Map.of(), replacement.keys);
    }
}
