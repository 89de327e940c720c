package carousel.service.sam.internal.application;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import carousel.api.cmap.CmapEvent;
import carousel.api.cmap.CmapValue;
import carousel.api.sam.Application;
import carousel.api.sam.ApplicationStatus.State;
import carousel.api.sam.Health;
import carousel.api.sam.Recovery;
import carousel.sam.protocol.Frame;
import carousel.sam.protocol.Frame.Kind;
import carousel.service.sam.internal.io.ChildListener;
import carousel.service.sam.internal.stop.StopTimeouts;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests an application's cmap keys. The expected order was observed with libsam 3.1.7 and a daemon. */
class PublishedKeysTest {
    private static final String PREFIX = "resources.process.";
    private static final Application BEATING =
            Application.of("app", List.of("program")).withHealth(new Health.Heartbeat(), 1000);

    private final FakeMachine machine = new FakeMachine();
    private final Supervisor supervisor =
            new Supervisor(machine.context(), (mainClass, classPath, options) -> List.of(mainClass));

    /** Changes of values, without the time in {@code last_updated}. */
    private final List<String> events = new ArrayList<>();

    @BeforeEach
    void trackKeys() {
        machine.map.trackAll(PREFIX, EnumSet.allOf(CmapEvent.Kind.class), Runnable::run, event -> {
            String name = event.key().substring(event.key().lastIndexOf('.') + 1);
            boolean isTime = name.equals("last_updated");
            events.add(
                    event.kind() == CmapEvent.Kind.DELETE
                            ? "no " + name
                            : isTime ? name : name + "=" + event.newValue());
        });
    }

    private void add(Recovery recovery) {
        supervisor.add(BEATING.withPolicy(recovery, false, true));
        machine.loop.run();
    }

    private void send(Kind... kinds) throws IOException {
        int instance = supervisor.status().get(0).instance();
        FakeMachine.FakeChild child = new FakeMachine.FakeChild();
        ChildListener listener = supervisor.connected("app", instance, child);
        for (Kind kind : kinds) {
            listener.received(child, Frame.of(kind));
            machine.loop.run();
        }
    }

    private State state() {
        return supervisor.status().get(0).state();
    }

    @Test
    void changesKeysLikeLibsam() throws IOException {
        add(Recovery.RESTART);
        send(Kind.START);
        machine.exitLastInstance(137);
        send(Kind.START);
        machine.loop.advanceMillis(10);
        send(Kind.STOP);
        machine.exitLastInstance(7);
        assertEquals(
                List.of(
                        "recovery=restart",
                        "poll_period=1000",
                        "state=stopped",
                        "last_updated",
                        "state=running",
                        "state=stopped",
                        "state=running",
                        "last_updated",
                        "state=stopped",
                        "no last_updated",
                        "no poll_period",
                        "no recovery",
                        "no state"),
                events);
        assertEquals(State.STOPPED, state());
    }

    @Test
    void keepsKeysOfFailedApplicationUntilRestart() throws IOException {
        add(Recovery.QUIT);
        send(Kind.START);
        machine.exitLastInstance(3);
        machine.loop.advanceMillis(100_000);
        assertEquals(State.FAILED, state());
        assertEquals("failed", String.valueOf(machine.map.get(PREFIX + "101.state")));
        Supervisor next = new Supervisor(machine.context(), (mainClass, classPath, options) -> List.of(mainClass));
        next.resume(supervisor.handOver());
        next.start("app");
        assertEquals("stopped", String.valueOf(machine.map.get(PREFIX + "103.state")));
        assertEquals(4, machine.map.keys.size(), "all other keys are deleted");
    }

    @Test
    void showsStoppedDuringHandover() throws IOException {
        add(Recovery.QUIT);
        send(Kind.START);
        var handover = supervisor.handOver();
        assertEquals("stopped", String.valueOf(machine.map.get(PREFIX + "101.state")));
        machine.loop.advanceMillis(10_000);
        new Supervisor(machine.context(), (mainClass, classPath, options) -> List.of(mainClass)).resume(handover);
        assertEquals("running", String.valueOf(machine.map.get(PREFIX + "101.state")));
        assertEquals(CmapValue.unsigned64(machine.loop.nanoTime()), machine.map.get(PREFIX + "101.last_updated"));
    }

    @Test
    void killsApplicationMarkedAsFailed() throws IOException {
        add(Recovery.RESTART);
        send(Kind.START, Kind.FAIL);
        assertEquals(List.of("KILL"), machine.signals);
        machine.loop.advanceMillis(100_000);
        assertEquals(State.FAILED, state());
        assertEquals("failed", String.valueOf(machine.map.get(PREFIX + "101.state")));
    }

    @Test
    void republishesKeysInNewMap() throws IOException {
        add(Recovery.RESTART);
        send(Kind.START);
        Map<String, ?> before = Map.copyOf(machine.map.keys);
        machine.map.keys.clear();
        supervisor.mapChanged();
        assertEquals(before, machine.map.keys);
        assertEquals(4, before.size());
    }

    private String shownState() {
        return String.valueOf(machine.map.get(PREFIX + "101.state"));
    }

    private void quorum(boolean isQuorate) {
        machine.isQuorate = isQuorate;
        supervisor.quorumChanged(isQuorate);
        machine.loop.run();
    }

    /** Starts an application that needs quorum, is not restarted, and exits only when the test says so. */
    private void runUntilQuorumIsLost(Health health) throws IOException {
        machine.exitsOnWarning = false;
        machine.isHealthy = true;
        quorum(true);
        supervisor.add(BEATING.withHealth(health, 1000).withPolicy(Recovery.QUIT, true, true));
        machine.loop.run();
        if (health instanceof Health.Heartbeat) {
            send(Kind.START);
        }
        assertEquals("running", shownState());
        quorum(false);
    }

    @ParameterizedTest
    @ValueSource(strings = {"stop", "remove", "shutdown"})
    void showStoppedAsSoonAsTheApplicationIsAskedToStop(String cause) throws IOException {
        machine.exitsOnWarning = false;
        add(Recovery.QUIT);
        send(Kind.START);
        var _ = switch (cause) {
            case "stop" -> supervisor.stop("app");
            case "remove" -> supervisor.remove("app");
            default -> supervisor.stopAll(5000);
        };
        assertEquals("stopped", shownState());
        machine.loop.advanceMillis(StopTimeouts.COMMAND_MILLIS);
        assertEquals(Map.of(), machine.map.keys);
        assertFalse(events.contains("state=failed"), events::toString);
    }

    @Test
    void timeIsUpdatedWhenQuorumArrives() throws IOException {
        supervisor.add(BEATING.withPolicy(Recovery.QUIT, true, true));
        send(Kind.START);
        machine.loop.advanceMillis(60_000);
        events.clear();
        quorum(true);
        assertEquals(List.of("last_updated", "state=running"), events);
    }

    @Test
    void callOfStopAfterALossOfQuorumIsNoFailureForTheWatchdog() throws IOException {
        runUntilQuorumIsLost(new Health.Heartbeat());
        send(Kind.STOP);
        assertEquals("stopped", shownState());
        machine.exitLastInstance(143);
        assertEquals(Map.of(), machine.map.keys);
        assertEquals(State.FAILED, state());
    }

    @Test
    void exitWithoutStopAfterALossOfQuorumIsAFailureAsWithLibsam() throws IOException {
        runUntilQuorumIsLost(new Health.Heartbeat());
        machine.exitLastInstance(0);
        assertEquals("failed", shownState());
    }

    @ParameterizedTest
    @CsvSource({"0, null", "143, failed"})
    void statusOfAProbedApplicationDecidesAfterALossOfQuorum(int status, String shown) throws IOException {
        runUntilQuorumIsLost(new Health.Command(List.of("probe")));
        assertEquals("stopped", shownState());
        machine.exitLastInstance(status);
        assertEquals(shown, shownState());
    }
}
