package carousel.totem.internal.token;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.totem.RingState;
import carousel.api.totem.TotemSettings;
import carousel.itest.doubles.ChangedSettings;
import carousel.totem.internal.RecordingLogger;
import carousel.totem.internal.SettingsReport;
import carousel.totem.internal.TwoMembers;
import carousel.totem.internal.wire.MessageType;
import java.util.List;
import org.junit.jupiter.api.Test;

class TokenHeartbeatTest {
    private static final long TOKEN_MILLIS = 3000;
    private static final long RETRANSMIT_MILLIS = 714;
    /** Two allowed failures plus the network delay. */
    private static final long HEARTBEAT_MILLIS = 2 * RETRANSMIT_MILLIS + 50;

    private static TotemSettings settings(int nodeId, int failuresAllowed) {
        return ChangedSettings.of(
                TotemSettings.defaults(nodeId, TOKEN_MILLIS), "heartbeatFailuresAllowed", failuresAllowed);
    }

    private static TwoMembers ring(int failuresAllowed) {
        TwoMembers members = new TwoMembers(settings(1, failuresAllowed), settings(2, failuresAllowed));
        members.formRing();
        members.runMillis(6000); // idle: the token is held
        assertEquals(RingState.OPERATIONAL, members.first().totem.status().state());
        return members;
    }

    private static long millisToGather(TwoMembers members, TwoMembers.Member member) {
        long millis = 0;
        while (member.totem.status().state() != RingState.GATHER) {
            members.runMillis(1);
            assertTrue(++millis < 2 * TOKEN_MILLIS, "no gather");
        }
        return millis;
    }

    @Test
    void B1_timeoutAddsAllowedFailuresAndNetworkDelay() {
        assertEquals(HEARTBEAT_MILLIS, TokenHeartbeat.timeoutMillis(settings(1, 2)));
        assertTrue(TokenHeartbeat.isUsed(settings(1, 2)));
        assertFalse(TokenHeartbeat.isUsed(settings(1, 0)), "off");
        assertFalse(TokenHeartbeat.isUsed(settings(1, 5)), "later than the token time-out");
    }

    @Test
    void B1_logsUnusableHeartbeat() {
        RecordingLogger log = new RecordingLogger();
        SettingsReport.write(log, settings(1, 5));
        assertTrue(
                log.lines.contains("INFO total heartbeat_timeout (3620 ms) is not less than token timeout (3000 ms)"),
                log.lines.toString());
        log.lines.clear();
        SettingsReport.write(log, settings(1, 2));
        assertTrue(log.lines.contains("DEBUG total heartbeat_timeout (1478 ms)"), log.lines.toString());
    }

    @Test
    void B2_tokensAndDuplicatesRestartHeartbeat() {
        TwoMembers members = ring(2);
        int views = members.second().views;
        members.runMillis(20_000);
        assertEquals(views, members.second().views);
        assertEquals(0, members.second().totem.status().tokenLosses());
        // The second member is mute: the first receives nothing, and the second receives only retransmissions.
        members.second().mute = true;
        int tokens = members.first().sent(MessageType.ORF_TOKEN);
        members.runMillis(HEARTBEAT_MILLIS - 200);
        assertEquals(RingState.OPERATIONAL, members.second().totem.status().state());
        assertTrue(members.first().sent(MessageType.ORF_TOKEN) > tokens);
    }

    @Test
    void B3_losesTokenWhenHeartbeatExpires() {
        TwoMembers members = ring(2);
        members.first().mute = true;
        long millis = millisToGather(members, members.second());
        assertTrue(millis <= HEARTBEAT_MILLIS + 5, "took " + millis);
        assertTrue(millis > HEARTBEAT_MILLIS - 600, "took " + millis); // the token may have been held
        assertEquals(1, members.second().totem.status().tokenLosses());
    }

    @Test
    void B1_usesFullTokenTimeoutWithoutHeartbeat() {
        for (int failuresAllowed : List.of(0, 5)) {
            TwoMembers members = ring(failuresAllowed);
            members.first().mute = true;
            assertTrue(millisToGather(members, members.second()) > TOKEN_MILLIS - 600);
        }
    }

    @Test
    void B2_stopsHeartbeatWhileHoldingToken() {
        TwoMembers members = new TwoMembers(
                ChangedSettings.of(settings(1, 1), "holdMillis", 1500L), ChangedSettings.of(settings(2, 0)));
        members.formRing();
        int views = members.first().views;
        members.runMillis(20_000);
        assertEquals(views, members.first().views);
        assertEquals(0, members.first().totem.status().tokenLosses());
    }
}
