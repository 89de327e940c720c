package carousel.service.sam.internal.application;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.CorosyncException;
import carousel.api.CorosyncStatus;
import carousel.api.sam.Application;
import carousel.api.sam.ApplicationStatus;
import carousel.api.sam.ApplicationStatus.State;
import carousel.api.sam.Health;
import carousel.api.sam.Recovery;
import carousel.api.sam.RestartRules;
import carousel.sam.protocol.Frame;
import carousel.sam.protocol.Frame.Kind;
import carousel.service.sam.internal.application.FakeMachine.FakeChild;
import carousel.service.sam.internal.io.ChildListener;
import carousel.service.sam.internal.stop.StopTimeouts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the application lifecycle with a manual clock and fake processes. */
class SupervisorTest {
    private static final Application PLAIN = Application.of("app", List.of("program"));
    private static final Application BEATING = PLAIN.withHealth(new Health.Heartbeat(), 1000);

    private final FakeMachine machine = new FakeMachine();
    private Supervisor supervisor = supervisor();

    private Supervisor supervisor() {
        return new Supervisor(machine.context(), (mainClass, classPath, options) -> List.of(mainClass));
    }

    private ApplicationStatus add(Application application) {
        supervisor.add(application);
        machine.loop.run();
        return status();
    }

    private ApplicationStatus status() {
        return supervisor.status().get(0);
    }

    private State state() {
        return status().state();
    }

    private void advance(long millis) {
        machine.loop.advanceMillis(millis);
    }

    private FakeChild connect(int instance) throws IOException {
        FakeChild child = new FakeChild();
        supervisor.connected("app", instance, child);
        return child;
    }

    private void send(FakeChild child, Frame frame) throws IOException {
        supervisor.connected("app", status().instance(), new FakeChild()).received(child, frame);
        machine.loop.run();
    }

    private void send(FakeChild child, Kind kind) throws IOException {
        send(child, Frame.of(kind));
    }

    private void stop() {
        var _ = supervisor.stop("app");
    }

    private void quorum(boolean isQuorate) {
        machine.isQuorate = isQuorate;
        supervisor.quorumChanged(isQuorate);
        machine.loop.run();
    }

    @Test
    void restartsImmediatelyThenWithBackoff() {
        add(PLAIN);
        assertEquals(State.RUNNING, state());
        machine.exitLastInstance(1);
        assertEquals(2, status().instance());
        assertEquals("exited with status 1", status().lastFailure());
        for (long delayMillis : new long[] {500, 1000, 2000, 4000, 8000, 16_000, 30_000, 30_000}) {
            machine.exitLastInstance(137);
            int instance = status().instance();
            assertEquals(State.PAUSING, state());
            advance(delayMillis - 1);
            assertEquals(instance, status().instance());
            advance(1);
            assertEquals(instance + 1, status().instance());
        }
        assertEquals("was killed by signal 9", status().lastFailure());
        advance(60_000);
        machine.exitLastInstance(0);
        assertEquals(State.RUNNING, state(), "a long run resets the restart count");
        assertEquals(10, status().restarts());
    }

    @Test
    void stopsRestartingAtLimitOrFinalStatus() {
        add(PLAIN.withRestarts(new RestartRules(0, 0, 60_000, 2, Set.of(0, 3))));
        machine.exitLastInstance(1);
        machine.exitLastInstance(1);
        assertEquals(State.RUNNING, state());
        machine.exitLastInstance(1);
        assertEquals(State.FAILED, state());
        supervisor.start("app");
        assertEquals(State.RUNNING, state());
        machine.exitLastInstance(3);
        assertEquals(State.FAILED, state());
        assertEquals("exited with status 3", status().lastFailure());
        supervisor.start("app");
        machine.exitLastInstance(0);
        assertEquals(State.STOPPED, state(), "it has done its work");
    }

    @Test
    void warnsThenKillsWithoutHeartbeats() throws IOException {
        add(BEATING);
        machine.exitsOnWarning = false;
        advance(100_000);
        assertEquals(State.STARTING, state(), "an application that has not started has no timeout");
        FakeChild child = connect(1);
        send(child, Kind.START);
        for (int i = 0; i < 10; i++) {
            advance(999);
            send(child, Kind.BEAT);
        }
        assertEquals(List.of(), machine.signals);
        advance(1000);
        assertEquals(List.of("TERM"), machine.signals);
        send(child, Kind.BEAT);
        send(child, Kind.STOP);
        advance(999);
        assertEquals(1, status().instance());
        advance(1);
        assertEquals(List.of("TERM", "KILL"), machine.signals, "it was too late for any word");
        assertEquals(2, status().instance());
        assertEquals(
                "passed no health check for 1000 ms, and was killed, because it did not stop within 1 s",
                status().lastFailure());
    }

    @Test
    void startWaitsForQuorumAndItsLossIsAFailure() throws IOException {
        add(BEATING.withPolicy(Recovery.RESTART, true, true));
        FakeChild child = connect(1);
        send(child, Kind.START);
        assertEquals(List.of(Kind.WELCOME), child.kinds());
        assertEquals(State.WAITING_FOR_QUORUM, state());
        assertEquals("waiting for quorum", String.valueOf(machine.map.get("resources.process.101.state")));
        quorum(true);
        assertEquals(
                List.of(Kind.WELCOME, Kind.DONE),
                child.kinds().stream().filter(kind -> kind != Kind.QUORUM).toList());
        assertEquals(State.RUNNING, state());
        quorum(false);
        assertEquals(List.of("TERM"), machine.signals);
        assertEquals("was stopped because quorum was lost", status().lastFailure());
        assertEquals(2, status().instance());
        assertEquals(State.STARTING, state());
    }

    @Test
    void startsPlainApplicationOnlyWithQuorum() {
        add(PLAIN.withPolicy(Recovery.RESTART, true, false));
        assertEquals(State.WAITING_FOR_QUORUM, state());
        assertEquals(0, status().processId());
        quorum(true);
        assertEquals(State.RUNNING, state());
        quorum(false);
        assertEquals(State.WAITING_FOR_QUORUM, state());
        assertEquals(1, status().instance());
    }

    @Test
    void ignoresFinalStatusAfterWarningSignal() {
        add(PLAIN.withPolicy(Recovery.RESTART, true, false)
                .withRestarts(new RestartRules(0, 0, 60_000, 0, Set.of(143))));
        quorum(true);
        quorum(false);
        assertEquals(List.of("TERM"), machine.signals);
        quorum(true);
        assertEquals(State.RUNNING, state());
        machine.exitLastInstance(143);
        assertEquals(State.FAILED, state());
    }

    @Test
    void usesProbeResultsAsHealth() {
        add(PLAIN.withHealth(new Health.Command(List.of("probe")), 1000));
        assertEquals(State.STARTING, state());
        machine.isHealthy = true;
        advance(500);
        assertEquals(State.RUNNING, state());
        advance(10_000);
        assertEquals(1, status().instance());
        machine.isHealthy = false;
        advance(1500);
        assertEquals(2, status().instance());
    }

    @Test
    void toleratesSlowProbes() {
        machine.isHealthy = true;
        machine.probeMillis = 900;
        add(PLAIN.withHealth(new Health.Command(List.of("probe")), 1000));
        advance(10_000);
        assertEquals(State.RUNNING, state());
        assertEquals(1, status().instance());
    }

    @Test
    void ignoresLateFramesOfPreviousInstance() throws IOException {
        add(BEATING);
        FakeChild child = new FakeChild();
        ChildListener first = supervisor.connected("app", 1, child);
        first.received(child, Frame.of(Kind.START));
        machine.exitLastInstance(137);
        send(connect(2), Kind.START);
        first.received(child, Frame.of(Kind.STOP));
        assertEquals(State.RUNNING, state());
    }

    @Test
    void passesDataStoredDuringStopToNextInstance() throws IOException {
        add(BEATING);
        FakeChild child = connect(1);
        send(child, Frame.of(Kind.STORE, new byte[] {9}));
        machine.exitsOnWarning = false;
        stop();
        send(child, Frame.of(Kind.STORE, new byte[] {1, 2, 3}));
        assertEquals(List.of(Kind.WELCOME, Kind.DONE, Kind.DONE), child.kinds());
        machine.exitLastInstance(143);
        supervisor.start("app");
        ByteBuffer welcome = connect(2).received.get(0).content();
        assertEquals(1000, welcome.getLong());
        assertEquals(ByteBuffer.wrap(new byte[] {1, 2, 3}), welcome.position(welcome.position() + 2));
        assertThrows(IOException.class, () -> connect(1), "that instance is gone");
    }

    @Test
    void staysStoppedUntilStarted() {
        add(PLAIN);
        machine.exitsOnWarning = false;
        var stopped = supervisor.stop("app");
        advance(3000);
        var stoppedAgain = supervisor.stop("app");
        advance(86_999);
        assertEquals(State.STOPPING, state());
        assertFalse(stopped.isDone());
        advance(1);
        assertTrue(stopped.isDone() && stoppedAgain.isDone(), "the second word gives it no more time");
        assertEquals(List.of("TERM", "KILL"), machine.signals);
        assertEquals(State.STOPPED, state());
        advance(100_000);
        assertEquals(0, status().processId());
        supervisor.start("app");
        assertEquals(2, status().instance());
    }

    @Test
    void restartsWhenStartedDuringStop() {
        add(PLAIN);
        machine.exitsOnWarning = false;
        stop();
        supervisor.start("app");
        assertEquals(State.STOPPING, state());
        advance(StopTimeouts.COMMAND_MILLIS);
        assertEquals(State.RUNNING, state());
        assertEquals(2, status().instance());
        stop();
        supervisor.start("app");
        stop();
        advance(StopTimeouts.COMMAND_MILLIS);
        assertEquals(State.STOPPED, state());
    }

    @Test
    void rejectsInvalidApplicationWithReason() {
        machine.problems.put("app", "there is no program x");
        CorosyncException failure = assertThrows(CorosyncException.class, () -> supervisor.add(PLAIN));
        assertEquals(CorosyncStatus.INVALID_PARAM, failure.status());
        assertEquals("The application app cannot be run: there is no program x.", failure.getMessage());
        assertEquals(List.of(), supervisor.status());
        assertThrows(CorosyncException.class, () -> supervisor.add(PLAIN.withHealth(new Health.Heartbeat(), 0)));
        machine.problems.clear();
        add(PLAIN);
        assertEquals(
                CorosyncStatus.EXIST,
                assertThrows(CorosyncException.class, () -> supervisor.add(PLAIN))
                        .status());
    }

    @Test
    void retriesMissingProgramPeriodically() {
        add(PLAIN.withRestarts(new RestartRules(0, 0, 60_000, 0, Set.of())));
        machine.problems.put("app", "there is no program x");
        machine.exitLastInstance(1);
        assertEquals(State.PAUSING, state());
        assertEquals("cannot be started: there is no program x", status().lastFailure());
        advance(2000);
        assertEquals(5, status().restarts(), "each half second");
        machine.problems.clear();
        advance(500);
        assertEquals(State.RUNNING, state());
        assertEquals(2, status().instance());
    }

    @Test
    void restartsApplicationWhenGuardDies() {
        long guard = add(PLAIN).supervisorId();
        machine.process(guard).exit(137);
        machine.loop.run();
        assertEquals(2, status().instance());
        assertTrue(status().supervisorId() > guard);
        assertEquals(State.RUNNING, state());
    }

    @Test
    void nextSupervisorKeepsSameProcesses() throws IOException {
        add(BEATING.withPolicy(Recovery.RESTART, false, true));
        send(connect(1), Kind.START);
        ApplicationStatus before = status();
        var handover = supervisor.handOver();
        advance(100_000);
        assertEquals(List.of("leave"), machine.signals, "the one that left does nothing any more");
        supervisor = supervisor();
        supervisor.resume(handover);
        assertEquals(before, status());
        assertEquals(List.of("leave", "stay"), machine.signals);
        advance(4999); // the instance gets time to reconnect
        FakeChild child = connect(1);
        send(child, Kind.BEAT);
        advance(999);
        assertEquals(List.of("leave", "stay"), machine.signals);
        advance(1);
        assertEquals(List.of("leave", "stay", "TERM"), machine.signals);
        assertEquals(2, status().instance());
    }

    @Test
    void nextSupervisorCompletesPendingStopsAndRestarts() {
        machine.exitsOnWarning = false;
        add(PLAIN);
        stop();
        supervisor.add(Application.of("broken", List.of("program")));
        machine.exitLastInstance(1);
        machine.exitLastInstance(1);
        assertEquals(State.PAUSING, supervisor.status().get(1).state());
        var handover = supervisor.handOver();
        supervisor = supervisor();
        supervisor.resume(handover);
        advance(StopTimeouts.COMMAND_MILLIS);
        assertEquals(
                List.of(State.STOPPED, State.RUNNING),
                supervisor.status().stream().map(ApplicationStatus::state).toList());
        assertEquals(3, supervisor.status().get(1).instance());
    }

    /** Every instance, including the first, starts its work on a line from standard input. */
    @Test
    void spareIsTheNextInstance() {
        long first = add(PLAIN.withSpare()).processId();
        assertEquals(List.of(first), machine.signalledToStart);
        long spare = first + 1;
        assertTrue(machine.process(spare).isAlive());
        machine.process(first).exit(137);
        machine.loop.run();
        assertEquals(spare, status().processId());
        assertEquals(2, status().instance());
        assertEquals(List.of(first, spare), machine.signalledToStart);
        long next = spare + 1;
        assertTrue(machine.process(next).isAlive(), "there is another one");
        machine.process(next).exit(1);
        machine.process(spare).exit(137);
        advance(500);
        assertEquals(3, status().instance(), "it does without one that has ended");
        assertEquals(List.of(first, spare, next + 1), machine.signalledToStart);
        stop();
        machine.loop.run();
        assertEquals(State.STOPPED, state());
        assertTrue(machine.processes.entrySet().stream()
                .noneMatch(process -> process.getValue().isAlive() && !machine.guards.contains(process.getKey())));
    }

    @ParameterizedTest
    @ValueSource(ints = {128, 145, 156, 193, 255})
    void statusThatNoSignalCausesIsReportedAsAStatus(int status) {
        add(PLAIN);
        machine.exitLastInstance(status);
        assertEquals("exited with status " + status, status().lastFailure());
    }
}
