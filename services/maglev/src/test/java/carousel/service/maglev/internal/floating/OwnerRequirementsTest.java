package carousel.service.maglev.internal.floating;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import carousel.api.internal.maintenance.MaintenanceState;
import carousel.api.sam.ApplicationStatus;
import carousel.api.sam.ApplicationStatus.State;
import carousel.api.sam.Sam;
import carousel.api.sam.SingletonStatus;
import carousel.service.maglev.internal.common.config.FloatingSettings;
import carousel.service.maglev.internal.common.reconcile.AddressReadiness.Level;
import carousel.service.maglev.internal.common.reconcile.HealthFinding;
import carousel.service.maglev.internal.common.reconcile.HealthFinding.Basis;
import carousel.service.maglev.internal.floating.FloatingHost.Abstention;
import carousel.service.maglev.internal.floating.OwnerRequirements.Verdict;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OwnerRequirementsTest {
    private static final SingletonStatus SINGLETON = new SingletonStatus(1, 1, "");

    private final OwnerRequirements requirements = new OwnerRequirements();

    @ParameterizedTest
    @CsvSource({
        "  0, '', passes,  READY,     0, 0",
        "  0, '', fails,   BLOCKED,   0, 0",
        "  0, one, passes, BLOCKED,   0, 0",
        "  0, one, fails,  READY,     0, 0",
        " +5, '', passes,  READY,     5, 0",
        "  5, '', fails,   READY,     0, 1",
        " -5, '', passes,  READY,     0, 0",
        " -5, '', fails,   READY,    -5, 1",
        "  5, one, passes, READY,    -5, 1",
        "  5, one, fails,  READY,     0, 0",
        " -5, one, passes, READY,     0, 1",
        " -5, one, fails,  READY,     5, 0"
    })
    void weighsChecksLikeKeepalived(
            String weight, String reverse, String result, Level level, int change, int warnings) {
        FloatingSettings floating = TestElectors.parse(
                "a", "addr: 192.0.2.1", "check: one", "weight.one: " + weight, "reverse: " + reverse);
        HealthFinding finding = new HealthFinding(!result.equals("fails"), "");
        Verdict verdict =
                requirements.of(floating, 1, Map.of(floating.probes().get(0).name(), finding));
        assertEquals(level, verdict.status().level());
        assertEquals(change, verdict.priorityChange());
        assertEquals(warnings, verdict.warnings().size());
    }

    @ParameterizedTest
    @CsvSource({
        " 0, '',  true,  NONE,   READY,   true,   0",
        " 0, '',  true,  STALE,  READY,   true,   0",
        " 0, '',  true,  RECENT, READY,   false,  0",
        " 0, '',  false, STALE,  BLOCKED, false,  0",
        " 0, one, true,  NONE,   READY,   true,   0",
        " 0, one, false, STALE,  READY,   true,   0",
        " 0, one, false, RECENT, READY,   false,  0",
        " 0, one, true,  RECENT, BLOCKED, false,  0",
        " 5, '',  true,  NONE,   READY,   false,  0",
        " 5, '',  true,  RECENT, READY,   false,  5",
        "-5, '',  true,  NONE,   READY,   false, -5",
        " 5, one, true,  NONE,   READY,   false, -5",
        "-5, one, true,  NONE,   READY,   false,  0"
    })
    void checkThatCannotRunDoesNotPass(
            String weight, String reverse, boolean isAlive, Basis basis, Level level, boolean isUnchecked, int change) {
        FloatingSettings floating = TestElectors.parse(
                "a", "addr: 192.0.2.1", "check: one", "weight.one: " + weight, "reverse: " + reverse);
        HealthFinding finding = new HealthFinding(isAlive, "no such file", basis);
        Verdict verdict =
                requirements.of(floating, 1, Map.of(floating.probes().get(0).name(), finding));
        assertEquals(level, verdict.status().level());
        assertEquals(isUnchecked, verdict.isUnchecked());
        assertEquals(change, verdict.priorityChange());
        assertTrue(verdict.warnings().getFirst().contains("(no such file)"), verdict.warnings()::toString);
    }

    @Test
    void newWeightedCheckDoesNotDisqualifyOwner() {
        FloatingSettings floating = TestElectors.parse("a", "addr: 192.0.2.1", "check: one", "weight.one: 5");
        Verdict verdict = requirements.of(floating, 1, Map.of());
        assertEquals(Level.READY, verdict.status().level());
        assertTrue(verdict.isPending());
    }

    private Abstention withSingleton(State state, int nodeId) {
        requirements.setApplications(List.of(new ApplicationStatus("db", state, 1, 0, 0, 0, "", "", SINGLETON)));
        return requirements
                .of(TestElectors.parse("a", "addr: 192.0.2.1", "application: db"), nodeId, Map.of())
                .abstention();
    }

    @Test
    void singletonKeepsItsAddressUntilItHasStoppedButDoesNotGainItWhileStopping() {
        assertEquals(Abstention.NONE, withSingleton(State.RUNNING, 1));
        assertEquals(Abstention.NONE, withSingleton(State.STOPPING, 1));
        assertEquals(Abstention.NONE, withSingleton(State.STOPPING, 1));
        withSingleton(State.STARTING, 1);
        assertEquals(Abstention.SINGLETON, withSingleton(State.STOPPING, 1));
    }

    @ParameterizedTest
    @CsvSource({
        "http://192.0.2.1:8080/ready, READY",
        "http://[2001:DB8:0::1]:80/, READY",
        "command pg_isready -h 192.0.2.1, READY",
        "http://192.0.2.10/, PENDING",
        "http://127.0.0.1/, PENDING"
    })
    void startingSingletonGetsItsAddressOnlyIfItsHealthCheckNamesIt(String health, Level level) {
        requirements.configure(Map.of(
                "sam.application.0.name",
                "db",
                "sam.application.0.singleton",
                "Yes",
                "sam.application.0.health",
                health));
        withSingleton(State.STARTING, 1);
        FloatingSettings floating = TestElectors.parse("a", "addr: 192.0.2.1 2001:db8::1", "application: db");
        assertEquals(level, requirements.of(floating, 1, Map.of()).status().level());
    }

    @Test
    @SuppressWarnings("ReferenceEquality") // compares instances
    void singletonLosesItsAddressWithItsSupervisor() {
        Sam sam = (Sam) Proxy.newProxyInstance(
                Sam.class.getClassLoader(),
                new Class<?>[] {Sam.class},
                (self, method, arguments) -> arguments[0] == self);
        requirements.bind(sam);
        assertEquals(Abstention.NONE, withSingleton(State.RUNNING, 1));
        requirements.unbind(sam);
        assertEquals(Abstention.SINGLETON, withSingleton(State.RUNNING, 1));
    }

    @Test
    void nodeInStandbyKeepsOnlyAddressOfRunningSingletonAndReactsImmediately() {
        AtomicInteger wakeups = new AtomicInteger();
        requirements.onChange(wakeups::incrementAndGet);
        requirements.setModes(new MaintenanceState(Set.of(1), Set.of(), Set.of(), Map.of()));
        assertEquals(1, wakeups.get());
        FloatingSettings plain = TestElectors.parse("a", "addr: 192.0.2.1");
        assertEquals(Abstention.MAINTENANCE, requirements.of(plain, 1, Map.of()).abstention());
        assertEquals(Abstention.NONE, requirements.of(plain, 2, Map.of()).abstention());
        assertEquals(Abstention.NONE, withSingleton(State.RUNNING, 1));
        assertEquals(Abstention.MAINTENANCE, withSingleton(State.STANDBY, 1));
        assertEquals(Abstention.SINGLETON, withSingleton(State.STANDBY, 2));
        assertEquals(3, wakeups.get(), "an unchanged state must not start a pass, which polls again");
    }
}
