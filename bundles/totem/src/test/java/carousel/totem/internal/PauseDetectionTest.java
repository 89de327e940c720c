package carousel.totem.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.internal.knet.HeartbeatUser;
import carousel.api.totem.RingState;
import carousel.api.totem.TotemSettings;
import carousel.itest.doubles.ManualLoop;
import carousel.totem.internal.wire.Join;
import carousel.totem.internal.wire.MessageType;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PauseDetectionTest {
    private static final TotemSettings SETTINGS = TotemSettings.defaults(1, 1000);

    private final ManualLoop loop = new ManualLoop();
    private final RecordingMember recording = new RecordingMember(loop);
    private final PauseDetection detection = new PauseDetection(recording.context());

    private boolean isDiscarded(MessageType type) {
        detection.received(type);
        return detection.isFlushing();
    }

    @Test
    void P1_processesJoinWithoutPause() {
        detection.start();
        loop.advanceMillis(5000);
        assertEquals(false, isDiscarded(MessageType.JOIN));
        loop.sleepMillis(500); // up to half the token time-out
        assertEquals(false, isDiscarded(MessageType.JOIN));
    }

    /** The timers still run at the old interval, which is longer than the new pause threshold. */
    @Test
    void shorterTokenTimeoutIsNotMistakenForPause() {
        recording.context().settings = TotemSettings.defaults(1, 10_000);
        detection.start();
        loop.advanceMillis(20_000);
        recording.context().settings = SETTINGS;
        detection.settingsChanged();
        loop.advanceMillis(900);
        assertEquals(false, isDiscarded(MessageType.JOIN));
    }

    @Test
    void P1_discardsQueuedDatagramsAfterPauseUntilTimersRun() {
        detection.start();
        loop.advanceMillis(1000);
        loop.sleepMillis(501);
        assertEquals(false, isDiscarded(MessageType.MCAST), "before a join nothing is lost");
        assertEquals(true, isDiscarded(MessageType.JOIN));
        for (MessageType type : MessageType.values()) {
            assertEquals(true, isDiscarded(type));
        }
        loop.advanceMillis(0);
        for (MessageType type : MessageType.values()) {
            assertEquals(false, isDiscarded(type));
        }
    }

    /** Runs heartbeats for a minute, each 1 ms late as on a real host, and returns how often a timer fired in between. */
    private int ownWakeUpsAmongHeartbeats() {
        int wakeUps = 0;
        for (int heartbeat = 0; heartbeat < 300; heartbeat++) {
            long dueNanos = loop.nanoTime() + HeartbeatUser.HEARTBEAT_NANOS + 1_000_000;
            while (loop.expireNext(dueNanos - loop.nanoTime())) {
                wakeUps++;
            }
            loop.advanceNanos(dueNanos - loop.nanoTime());
            detection.afterHeartbeat();
        }
        return wakeUps;
    }

    @ParameterizedTest
    @ValueSource(longs = {3000, 3650, 10_000})
    void P1_sharesTheHeartbeatsWakeUpsAndStillDetectsAPause(long tokenMillis) {
        recording.context().settings = TotemSettings.defaults(1, tokenMillis);
        detection.start();
        assertEquals(0, ownWakeUpsAmongHeartbeats());
        loop.advanceMillis(2 * tokenMillis);
        assertEquals(false, isDiscarded(MessageType.JOIN), "the timer takes over when the heartbeats end");

        assertEquals(true, ownWakeUpsAmongHeartbeats() <= 1);
        loop.sleepMillis(tokenMillis / 2 + 1);
        assertEquals(true, isDiscarded(MessageType.JOIN));
    }

    @Test
    void P1_ignoresStaleJoinOfNonMemberAfterPause() {
        TwoMembers members = new TwoMembers(SETTINGS, TotemSettings.defaults(2, 1000));
        members.formRing();
        int views = members.first().views;
        int joins = members.first().sent(MessageType.JOIN);
        members.pauseMillis(members.first(), 600);
        ByteBuffer join = ByteBuffer.allocate(Join.length(1, 0)).order(ByteOrder.LITTLE_ENDIAN);
        Join.put(join, 0, 9, 9, 1, 1, 0);
        join.putInt(Join.procList(0), 9);
        members.first().totem.received(join);
        assertEquals(RingState.OPERATIONAL, members.first().totem.status().state());
        members.runMillis(2000);
        assertEquals(views, members.first().views);
        assertEquals(joins, members.first().sent(MessageType.JOIN));
        members.first().totem.received(join);
        assertEquals(RingState.GATHER, members.first().totem.status().state());
    }
}
