package carousel.service.sam.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import carousel.api.quorum.QuorumState;
import carousel.api.sam.Application;
import carousel.api.sam.ApplicationStatus.State;
import carousel.api.sam.Recovery;
import carousel.api.totem.RingId;
import carousel.service.sam.internal.application.FakeMachine;
import carousel.service.sam.internal.application.Supervisor;
import java.util.List;
import org.junit.jupiter.api.Test;

class QuorumNotificationsTest {
    private final FakeMachine machine = new FakeMachine();
    private final Supervisor supervisor =
            new Supervisor(machine.context(), (mainClass, classPath, options) -> List.of(mainClass));
    private final QuorumState current = state(true, 12);
    private final QuorumNotifications notifications =
            new QuorumNotifications(machine.loop, () -> current, supervisor::quorumChanged);

    private static QuorumState state(boolean isQuorate, long sequence) {
        return new QuorumState(true, isQuorate, new RingId(1, sequence), List.of(1));
    }

    private void start() {
        machine.isQuorate = true;
        machine.mayStart = notifications::mayStart;
        supervisor.add(Application.of("app", List.of("program")).withPolicy(Recovery.QUIT, true, false));
    }

    private void assertState(State expected) {
        machine.loop.run();
        assertEquals(expected, supervisor.status().get(0).state());
    }

    @Test
    void queuedLossDoesNotReachALaterInstance() {
        notifications.add(current);
        machine.loop.run();
        notifications.add(state(false, 12));
        notifications.add(current);
        start();
        assertState(State.RUNNING);
    }

    @Test
    void lossThatIsReportedLateDoesNotReachALaterInstance() {
        notifications.add(state(true, 4));
        machine.loop.run();
        start();
        notifications.add(state(false, 8));
        notifications.add(current);
        assertState(State.RUNNING);
    }

    @Test
    void lossAfterTheStartCountsEvenIfItIsOver() {
        notifications.add(current);
        start();
        assertState(State.RUNNING);
        notifications.add(state(false, 12));
        notifications.add(current);
        assertState(State.FAILED);
    }
}
