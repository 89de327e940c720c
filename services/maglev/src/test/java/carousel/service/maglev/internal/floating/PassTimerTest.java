package carousel.service.maglev.internal.floating;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.sam.ApplicationStatus;
import carousel.api.sam.ApplicationStatus.State;
import carousel.api.sam.Sam;
import carousel.api.sam.SingletonStatus;
import carousel.api.sam.SingletonStatus.Phase;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Waits in simulated time, after a pass that has seen quorum and a running application. */
class PassTimerTest {
    private static final long INTERVAL_MILLIS = 1400;

    private final OwnerRequirements requirements = new OwnerRequirements();
    private long nowMillis;
    private long stopMillis = Long.MAX_VALUE;
    private long quorumLossMillis = Long.MAX_VALUE;
    private int polls;

    private final Semaphore wakeups = new Semaphore(0) {
        private static final long serialVersionUID = 1L;

        @Override
        public boolean tryAcquire(long timeout, TimeUnit unit) {
            boolean isAcquired = tryAcquire();
            nowMillis += isAcquired ? 0 : unit.toMillis(timeout);
            return isAcquired;
        }
    };

    PassTimerTest() {
        requirements.setApplications(applications());
        requirements.onChange(wakeups::release);
        requirements.bind((Sam) Proxy.newProxyInstance(
                Sam.class.getClassLoader(), new Class<?>[] {Sam.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("equals")) {
                        return true;
                    }
                    polls++;
                    return CompletableFuture.completedFuture(applications());
                }));
        polls = 0;
    }

    private List<ApplicationStatus> applications() {
        State state = nowMillis < stopMillis ? State.RUNNING : State.STOPPED;
        return List.of(new ApplicationStatus("db", state, 1, 0, 0, 0, "", "", null));
    }

    private long nextPassMillis(boolean needsPolls) throws InterruptedException {
        new PassTimer(
                        wakeups,
                        () -> TimeUnit.MILLISECONDS.toNanos(nowMillis),
                        () -> nowMillis < quorumLossMillis,
                        requirements)
                .await(TimeUnit.MILLISECONDS.toNanos(INTERVAL_MILLIS), needsPolls, true);
        return nowMillis;
    }

    @ParameterizedTest
    @CsvSource({"0, 250", "251, 500", "1250, 1250", "1251, 1400"})
    void passFollowsAStoppedApplicationWithinOnePoll(long eventMillis, long passMillis) throws InterruptedException {
        stopMillis = eventMillis;

        assertEquals(passMillis, nextPassMillis(true));
    }

    @ParameterizedTest
    @CsvSource({"0, 250", "251, 500", "1250, 1250", "1251, 1400"})
    void passFollowsALossOfQuorumWithinOnePoll(long eventMillis, long passMillis) throws InterruptedException {
        quorumLossMillis = eventMillis;

        assertEquals(passMillis, nextPassMillis(true));
    }

    @ParameterizedTest
    @CsvSource({"true, 5", "false, 0"})
    void waitsForTheWholeIntervalIfNothingChanges(boolean needsPolls, int expectedPolls) throws InterruptedException {
        assertEquals(INTERVAL_MILLIS, nextPassMillis(needsPolls));
        assertEquals(expectedPolls, polls);
    }

    @ParameterizedTest
    @CsvSource({"STANDBY, STOPPING", "STANDBY, STARTING", "STANDBY, DOWN", "RUNNING, RUNNING"})
    void passFollowsWhenASingletonNoLongerRunsElsewhere(State state, Phase phase) {
        setSingleton(State.STANDBY, Phase.RUNNING);
        assertTrue(requirements.runsElsewhere("db"));
        assertFalse(requirements.runsElsewhere("unknown"));
        wakeups.drainPermits();

        setSingleton(state, phase);

        assertFalse(requirements.runsElsewhere("db"));
        assertEquals(1, wakeups.availablePermits());
    }

    private void setSingleton(State state, Phase phase) {
        requirements.setApplications(
                List.of(new ApplicationStatus("db", state, 0, 0, 0, 0, "", "", new SingletonStatus(2, 7, "", phase))));
    }

    @Test
    void notificationReplacesThePolls() throws InterruptedException {
        requirements.refresh(TimeUnit.SECONDS.toNanos(10));
        polls = 0;
        requirements.refresh(TimeUnit.SECONDS.toNanos(14));
        assertEquals(0, polls);
        requirements.refresh(TimeUnit.SECONDS.toNanos(15));
        assertEquals(1, polls);
        stopMillis = 0;
        requirements.applicationsChanged();
        assertEquals(0, nextPassMillis(false));
    }

    @Test
    void wakeupEndsTheWaitImmediately() throws InterruptedException {
        wakeups.release(2);

        assertEquals(0, nextPassMillis(true));
        assertEquals(0, nextPassMillis(false));
    }
}
